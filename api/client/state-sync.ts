// Derives from a Testnet whether its clients take snapshots (for groups with `sync: snapshot`) or prune blocks, and
// which nodes keep the blocks that the others need to catch up.

import { describeProtocol, executionSpecs } from '../../clients/families/specs.ts'
import { settingIn } from '../../clients/spec/setting-in.ts'
import { required } from '../../foundation/required.ts'
import { clientWithPeriods, type PeriodsSpec } from '../testnet/preset-calendar.ts'
import type { Protocol } from '../testnet/protocols.ts'
import { protocols } from '../testnet/protocols.ts'
import { type Testnet, topologyOf } from '../testnet/testnet.ts'

const stateSyncProtocols: readonly Protocol[] = protocols.filter(name => describeProtocol(name).snapshotInterval)

/** Returns whether the clients of the testnet are set to take snapshots, because some of them start from one. */
export const hasStateSync = ({ chain: { protocol = 'trellis' } = {}, groups }: PeriodsSpec): boolean =>
  stateSyncProtocols.includes(protocol) && groups.some(({ sync }) => sync === 'snapshot')

/**
 * Returns the height of the testnet's first snapshot, which is also the longest wait for the next. Returns undefined if
 * it has none.
 */
export function firstSnapshotHeight(spec: PeriodsSpec): number | undefined {
  if (spec.chain?.execution && spec.groups.some(({ sync }) => sync === 'snapshot'))
    return executionSpecs[spec.chain.execution].firstSnapshotHeight
  if (!hasStateSync(spec)) return undefined
  const snapshotInterval = required(describeProtocol(spec.chain?.protocol).snapshotInterval, 'the snapshot interval')
  const intervals = spec.groups.map(({ client }) => snapshotInterval(clientWithPeriods(spec, client))).filter(Boolean)
  return intervals.length > 0 ? Math.min(...intervals) : undefined
}

const prunes = (spec: PeriodsSpec, client: unknown): boolean =>
  Number(settingIn(clientWithPeriods(spec, client), 'retain-blocks')) > 0

/** Returns whether some nodes are configured to delete old blocks. */
export const prunesBlocks = (spec: PeriodsSpec): boolean =>
  Boolean(describeProtocol(spec.chain?.protocol).canPrune) && spec.groups.some(({ client }) => prunes(spec, client))

/**
 * Returns the names of the nodes from which every other node can catch up. Such a node is a peer of all nodes, is there
 * from the start, and prunes nothing. It may have started from a snapshot only if all nodes do.
 * Returns undefined if no client prunes blocks or starts from a snapshot, because then every node has all blocks.
 */
export function blockKeepers(spec: Testnet['spec']): string[] | undefined {
  const { groups } = spec
  if (!hasStateSync(spec) && !prunesBlocks(spec)) return undefined
  if (topologyOf(spec).shape !== 'full' || groups.some(({ peers }) => peers)) return []
  const needsFirstBlock = groups.some(({ sync }) => sync !== 'snapshot')
  return groups
    .filter(
      ({ joins, twinOf, client, sync }) =>
        !joins && !twinOf && !prunes(spec, client) && !(sync === 'snapshot' && needsFirstBlock),
    )
    .flatMap(({ name, count }) => Array.from({ length: count }, (_, index) => `${name}-${index}`))
}
