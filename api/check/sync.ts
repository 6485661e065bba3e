// Rules of groups that start from a snapshot.
import type { RuleViolation } from '../errors.ts'
import { isOlder } from '../protocols.ts'
import { firstSnapshotHeight, hasStateSync, settingIn, snapshotInterval, stateSyncProtocols } from '../state-sync.ts'
import { protocolOf, runsClients, type Testnet, type TestnetGroup } from '../testnet.ts'
import type { Rule } from './rules.ts'

const OF_CLIENTS = 'of the clients of other projects, only geth, CometBFT and Cosmos nodes can start from a snapshot'
const OF_LIGHT_NODES = 'a light node keeps no state, so it cannot start from a snapshot'
const FIRST_WITH_E2E = 'v0.34.14'
/** A final block is up to three intervals old, and geth asks for an older state still. Its peers keep 128. */
const MAX_SNAP_CHECKPOINT_INTERVAL = 16

export function checkSync({ spec }: Testnet): RuleViolation[] {
  if (hasStateSync(spec) || (spec.chain.execution && protocolOf(spec) === 'trellis')) return checkStateSync(spec)
  const obstacle = ({ role }: TestnetGroup): string | false =>
    runsClients(spec) ? OF_CLIENTS : role === 'light' && OF_LIGHT_NODES
  return spec.groups.flatMap((group, index) => {
    const message = group.sync === 'snapshot' && obstacle(group)
    return message ? [{ path: ['spec', 'groups', index, 'sync'], message, fix: 'remove `sync`' }] : []
  })
}

function checkStateSync(spec: Testnet['spec']): RuleViolation[] {
  const [protocol, first] = [protocolOf(spec), firstSnapshotHeight(spec)]
  return spec.groups.flatMap(({ sync, client, joins, role }, index): RuleViolation[] => {
    const path = ['spec', 'groups', index]
    if (protocol === 'cometbft' && snapshotInterval(protocol, client) === 0) {
      const message = `its application ${settingIn(client, 'proxy-app')} has no snapshots, which \`sync: snapshot\` needs`
      return [{ path: [...path, 'client'], message, fix: 'remove `proxy_app`, so that all nodes run the built-in e2e' }]
    }
    if (protocol === 'cometbft' && !settingIn(client, 'proxy-app') && isOlder(client?.version, FIRST_WITH_E2E)) {
      const message = 'has no built-in application with snapshots, which `sync: snapshot` needs'
      return [
        { path: [...path, 'client', 'version'], message, fix: `use ${FIRST_WITH_E2E} or later, or remove \`sync\`` },
      ]
    }
    if (sync !== 'snapshot') return []
    if (spec.chain.execution && (role !== 'full' || !joins?.height)) {
      const message = 'geth can start from a snapshot only on a full node that joins at a height'
      return [
        {
          path: [...path, 'sync'],
          message,
          fix: `write \`role: full\` and \`joins: { height: ${first} }\`, or remove \`sync\``,
        },
      ]
    }
    if (spec.chain.execution && spec.chain.finality.checkpointInterval > MAX_SNAP_CHECKPOINT_INTERVAL) {
      const message = 'blocks become final too late for a snap sync of geth'
      const fix = `set \`chain.finality.checkpointInterval\` to at most ${MAX_SNAP_CHECKPOINT_INTERVAL}, or remove \`sync\``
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

const fromSnapshot = "has(g.sync) && g.sync == 'snapshot'"

/** The rules of protocols and of light nodes, for the API server. */
export const syncRules: readonly Rule[] = [
  {
    path: 'spec',
    rule: `self.chain.?protocol.orValue('trellis') in ['trellis', '${stateSyncProtocols.join("', '")}'] || !self.groups.exists(g, ${fromSnapshot})`,
    message: `${OF_CLIENTS}: remove sync`,
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `!self.groups.exists(g, g.role == 'light' && ${fromSnapshot})`,
    message: `${OF_LIGHT_NODES}: remove sync`,
    fieldPath: '.groups',
  },
]
