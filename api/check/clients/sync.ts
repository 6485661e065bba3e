// Rules of groups that start from a snapshot.

import { describeProtocol, executionSpecs } from '../../../clients/families/specs.ts'
import { firstSnapshotHeight, hasStateSync } from '../../client/state-sync.ts'
import type { RuleViolation } from '../../parsing/errors.ts'
import { protocolOf, runsClients, type Testnet, type TestnetGroup } from '../../testnet/testnet.ts'

const OF_CLIENTS = 'of the clients of other projects, only geth, CometBFT and Cosmos nodes can start from a snapshot'
const OF_LIGHT_NODES = 'a light node keeps no state, so it cannot start from a snapshot'

/** Checks that each group with `sync: snapshot` can start from a snapshot, and that one exists when it joins. */
export function checkSync({ spec }: Testnet): RuleViolation[] {
  if (hasStateSync(spec) || (spec.chain.execution && protocolOf(spec) === 'trellis')) return checkStateSync(spec)
  const obstacle = ({ role }: TestnetGroup): string | undefined => {
    if (runsClients(spec)) return OF_CLIENTS
    return role === 'light' ? OF_LIGHT_NODES : undefined
  }
  return spec.groups.flatMap((group, index) => {
    const message = group.sync === 'snapshot' && obstacle(group)
    return message ? [{ path: ['spec', 'groups', index, 'sync'], message, fix: 'remove `sync`' }] : []
  })
}

/** Checks the groups of a testnet whose clients can sync from a snapshot. `first` is the first snapshot's height. */
function checkStateSync(spec: Testnet['spec']): RuleViolation[] {
  const protocol = protocolOf(spec)
  const first = firstSnapshotHeight(spec)
  const { execution, finality } = spec.chain
  const longestInterval = execution ? executionSpecs[execution].maxCheckpointInterval : Infinity
  return spec.groups.flatMap(({ sync, client, joins, role }, index): RuleViolation[] => {
    const path = ['spec', 'groups', index]
    const problem = describeProtocol(protocol).checkSnapshots?.(client)
    if (problem) return [{ ...problem, path: [...path, ...problem.path] }]
    if (sync !== 'snapshot') return []
    if (execution && (role !== 'full' || !joins?.height)) {
      const message = `${execution} can start from a snapshot only on a full node that joins at a height`
      return [
        {
          path: [...path, 'sync'],
          message,
          fix: `write \`role: full\` and \`joins: { height: ${first} }\`, or remove \`sync\``,
        },
      ]
    }
    if (finality.checkpointInterval > longestInterval) {
      const message = `blocks become final too late for a snap sync of ${execution}`
      const fix = `set \`chain.finality.checkpointInterval\` to at most ${longestInterval}, or remove \`sync\``
      return [{ path: [...path, 'sync'], message, fix }]
    }
    if (first === undefined)
      return [
        {
          path: [...path, 'sync'],
          message: 'no node takes snapshots',
          fix: 'remove `snapshot-interval: 0` or `pruning: everything`',
        },
      ]
    if (joins?.height === undefined || joins.height >= first) return []
    const message = `is below the first snapshot, at height ${first}`
    return [{ path: [...path, 'joins', 'height'], message, fix: `write ${first} or more, or remove \`sync\`` }]
  })
}
