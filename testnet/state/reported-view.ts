// Turns the status that a node reports into the fields of its `NodeView`.

import type { NodeView } from '../../api/cluster/read-api.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'

export type ReportedView = Pick<
  NodeView,
  | 'height'
  | 'head'
  | 'headAgeMs'
  | 'aheadMs'
  | 'consensus'
  | 'validators'
  | 'finalized'
  | 'inbound'
  | 'outbound'
  | 'reachable'
  | 'pool'
  | 'reorgs'
  | 'deepestReorg'
  | 'meshes'
  | 'sync'
  | 'startedAt'
  | 'closedPorts'
  | 'parameters'
>

/** Among the statuses that have a validator set, returns the one with the highest head. */
export const withNewestSet = (statuses: readonly (NodeStatus | null | undefined)[]): NodeStatus | undefined =>
  statuses.flatMap(status => (status?.validators ? status : [])).sort((a, b) => b.head.height - a.head.height)[0]

/**
 * Returns the fields of a node's view that come from its own status. They are null or absent if the node does not
 * answer. `newest` is the result of `withNewestSet`: only that node's view gets the validator set.
 */
export const reportedView = (status: NodeStatus | undefined, newest: NodeStatus | undefined): ReportedView => ({
  height: status?.head.height ?? null,
  head: status?.head.hash ?? null,
  ...(status && status.head.height > 0 && { headAgeMs: Math.max(0, status.now - status.head.timestamp) }),
  ...(status?.jumped && { aheadMs: status.jumped.aheadMs }),
  ...(status?.consensus && { consensus: status.consensus }),
  ...(status === newest && newest?.validators && { validators: newest.validators }),
  finalized: status?.finalized.height ?? null,
  inbound: status?.peers?.inbound ?? null,
  outbound: status?.peers?.outbound ?? null,
  ...(status?.nat && { reachable: false }),
  pool: status?.pool.count ?? null,
  reorgs: status?.reorgs.count ?? null,
  deepestReorg: status?.reorgs.deepest ?? null,
  meshes: status?.mesh ?? null,
  sync: status?.sync ?? null,
  startedAt: status?.startedAt ?? null,
  ...(status?.closedPorts && { closedPorts: status.closedPorts }),
  ...(status?.parameters && { parameters: status.parameters }),
})
