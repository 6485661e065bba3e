// The snapshots that nodes of CometBFT, Cosmos and geth serve when a group has `sync: snapshot`, and the blocks that they keep (docs/how-it-works/built-in-node.md).
import type { Protocol } from './protocols.ts'
import { type Testnet, topologyOf } from './testnet.ts'

/** A spec, with or without its defaults. */
interface SyncSpec {
  readonly chain?: { readonly protocol?: Protocol | undefined; readonly execution?: string | undefined } | undefined
  readonly groups: readonly { readonly sync?: string | undefined; readonly client?: unknown }[]
}

export const stateSyncProtocols: readonly Protocol[] = ['cometbft', 'cosmos']

/** Blocks between two snapshots. CometBFT's built-in application `e2e` has no setting for it. */
export const SNAPSHOT_INTERVALS = { cometbft: 100, cosmos: 20 } as const

/** In a snap sync, geth downloads the state so many blocks below its target (eth/downloader, `fsMinFullBlocks`). */
export const GETH_PIVOT_BLOCKS = 64
/** At about this height, a block above that distance is final. */
const GETH_FIRST_SNAPSHOT = 80

/** Whether the clients of the testnet are set to take snapshots, because some of them start from one. */
export const hasStateSync = ({ chain: { protocol = 'trellis' } = {}, groups }: SyncSpec): boolean =>
  stateSyncProtocols.includes(protocol) && groups.some(({ sync }) => sync === 'snapshot')

/** Returns the first word of the value that the `client` of a group gives an option, in an argument, a variable or a file. */
export const settingIn = (settings: unknown, option: string): string | undefined =>
  new RegExp(`${option.replaceAll('-', '[_-]')}(?: *=|"[:,]|(?<=--[\\w.-]+) )\\W*(\\w+)`, 'i').exec(
    JSON.stringify(settings ?? {}),
  )?.[1]

/** Returns the blocks between the snapshots of a group: 0 if it takes none, and 1 if only its application knows. */
export function snapshotInterval(protocol: Protocol, settings: unknown): number {
  if (protocol === 'cosmos') {
    if (settingIn(settings, 'pruning') === 'everything') return 0
    return Number(settingIn(settings, 'snapshot-interval') ?? SNAPSHOT_INTERVALS.cosmos)
  }
  const application = settingIn(settings, 'proxy-app') ?? 'e2e'
  if (application.startsWith('e2e')) return SNAPSHOT_INTERVALS.cometbft
  return /^((persistent_)?kvstore|noop)/.test(application) ? 0 : 1
}

/** Returns the height of the testnet's first snapshot, which is also the longest wait for the next; undefined if it has none. */
export function firstSnapshotHeight(spec: SyncSpec): number | undefined {
  if (spec.chain?.execution && spec.groups.some(({ sync }) => sync === 'snapshot')) return GETH_FIRST_SNAPSHOT
  if (!hasStateSync(spec)) return undefined
  const intervals = spec.groups.map(({ client }) => snapshotInterval(spec.chain!.protocol!, client)).filter(Boolean)
  return intervals.length > 0 ? Math.min(...intervals) : undefined
}

const prunes = (client: unknown): boolean => Number(settingIn(client, 'retain-blocks')) > 0

/** Whether some nodes are configured to delete old blocks. */
export const prunesBlocks = ({ chain, groups }: SyncSpec): boolean =>
  chain?.protocol === 'cosmos' && groups.some(({ client }) => prunes(client))

/**
 * Returns the nodes from which any other can catch up, where some clients prune blocks or start from snapshots; otherwise undefined.
 * Such a node is a peer of all and prunes nothing. It may have begun at a snapshot only if no node needs the first block.
 */
export function blockKeepers(spec: Testnet['spec']): string[] | undefined {
  const { groups } = spec
  if (!hasStateSync(spec) && !prunesBlocks(spec)) return undefined
  if (topologyOf(spec).shape !== 'full' || groups.some(({ peers }) => peers)) return []
  const needsFirstBlock = groups.some(({ sync }) => sync !== 'snapshot')
  return groups
    .filter(
      ({ joins, twinOf, client, sync }) =>
        !joins && !twinOf && !prunes(client) && !(sync === 'snapshot' && needsFirstBlock),
    )
    .flatMap(({ name, count }) => Array.from({ length: count }, (_, index) => `${name}-${index}`))
}
