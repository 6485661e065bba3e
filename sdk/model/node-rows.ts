// Builds one row for each node, from the record of its process or pod and from its own status.

import type { NodeView, NodeViewState } from '../../api/cluster/read-api.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { followsChain, isTwin, TWIN_NOTE } from '../../api/testnet/roles.ts'
import type { NodeRecord, NodeState } from '../../local/state/record.ts'
import { reportedView, withNewestSet } from '../../testnet/state/reported-view.ts'

/** A row has the same fields as the operator's read API, so that programs can read both alike. */
export interface NodeRow extends Omit<NodeView, 'state'> {
  /** `silent` means that the process runs but does not answer. */
  readonly state: NodeState | NodeViewState
  /** This is null in a cluster. */
  readonly pid: number | null
}

export function nodeRows(nodes: readonly NodeRecord[], statuses: ReadonlyMap<string, NodeStatus | null>): NodeRow[] {
  const newest = withNewestSet([...statuses.values()])
  return nodes.map(node => {
    const status = statuses.get(node.name) ?? undefined
    // The record may lag behind the node's own status.
    const trouble = status?.storeFailure ?? status?.problem
    const isUnable = node.state === 'ready' && trouble !== undefined
    const isSilent = node.state === 'ready' && status === undefined && followsChain(node)
    let state: NodeRow['state'] = node.state
    if (isUnable) state = 'unable'
    else if (isSilent) state = 'silent'
    return {
      name: node.name,
      role: node.role,
      group: node.group,
      region: node.region,
      state,
      ...reportedView(status, newest),
      restarts: node.restarts,
      peerId: node.peerId,
      url: `http://${node.address.host}:${node.address.http}`,
      pod: '',
      machine: '',
      reason: node.reason ?? trouble ?? (isTwin(node) ? TWIN_NOTE : ''),
      pid: node.process?.pid ?? null,
    }
  })
}

export const podRows = (views: readonly NodeView[]): NodeRow[] => views.map(view => ({ ...view, pid: null }))
