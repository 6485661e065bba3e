// Reads a consensus client of Ethereum over the Beacon API. The API has no heights, and slots can be empty. So the
// sidecar takes the number of a block's ancestors as its height, and counts them itself.

import { z } from 'zod'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import { type CountedBlock, CountedBlocks, MAX_COUNTED_BLOCKS } from '../generic/counted-blocks.ts'
import type { ApiClient } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { askDateHeader } from '../observer/json-request.ts'
import type { ObservedNode } from '../observer/observed-node.ts'
import { beaconAnswers } from './beacon-answers.ts'
import { type AskBeacon, beaconRequests, decimal, headerSchema, prefixedHash, withData } from './beacon-requests.ts'
import { type BeaconChain, BeaconValidators, ownersOf, type ValidatorWork } from './beacon-validators.ts'

export interface BeaconApiParts extends Pick<ChainApiParts, 'peerAt'> {
  readonly config: Pick<ObservedNode, 'dataDir' | 'genesis' | 'genesisHash'> & { readonly client: ApiClient }
}

/**
 * The work of the validators is read for at most this many of the blocks that are new in one poll. A client that syncs
 * has thousands of new blocks.
 */
const EXAMINED_BLOCKS = 64

const genesisSchema = withData(z.object({ genesis_time: decimal }))
/** `SLOT_DURATION_MS` is the newer field, and replaces `SECONDS_PER_SLOT`. */
const specSchema = withData(
  z.object({ SECONDS_PER_SLOT: decimal.default(0), SLOT_DURATION_MS: decimal.optional(), SLOTS_PER_EPOCH: decimal }),
)
const versionSchema = withData(z.object({ version: z.string().max(256) }))
const listSchema = withData(z.array(z.unknown()))
const checkpointsSchema = withData(z.object({ finalized: z.object({ root: prefixedHash }) }))
const syncingSchema = withData(
  z.object({ is_syncing: z.boolean(), sync_distance: decimal, el_offline: z.boolean().nullish() }),
)
const peersSchema = withData(
  z.array(
    z.object({ peer_id: z.string(), last_seen_p2p_address: z.string(), direction: z.enum(['inbound', 'outbound']) }),
  ),
)
/** The specification names the status of an error `code`; servers built on Fastify name it `statusCode`. */
const headerOrNoneSchema = z.union([
  headerSchema,
  z.object({ code: z.literal(404) }),
  z.object({ statusCode: z.literal(404) }),
])
type BeaconHeader = z.infer<typeof headerSchema>['data']

interface BeaconFacts extends BeaconChain {
  readonly version: string
  readonly slotMs: number
}

export function beaconApi({ config, peerAt }: BeaconApiParts): ChainApi {
  const { genesis, genesisHash } = config
  const ask = beaconRequests(config.client)
  const work = new Map<string, ValidatorWork>()
  /**
   * These three are set when the client first answers. `known` reads its blocks from the client's data folder, and any
   * earlier it could read blocks that a wipe is about to delete.
   */
  let facts: BeaconFacts
  let known: CountedBlocks
  let validators: BeaconValidators
  let head: CountedBlock | undefined

  /** Counts this block and its ancestors, down to a known one or to the genesis. Returns the new ones, lowest first. */
  async function countUpTo(newest: BeaconHeader, onAnswer: () => void): Promise<CountedBlock[]> {
    const unknown: BeaconHeader[] = []
    for (let next = newest; next.header.message.slot > 0 && !known.get(next.root);) {
      if (unknown.push(next) > MAX_COUNTED_BLOCKS)
        throw new Error(`its height is unknown: it has more than ${MAX_COUNTED_BLOCKS} blocks to count`)
      const parent = next.header.message.parent_root
      if (known.get(parent)) break
      next = (await ask(headerSchema, `v1/beacon/headers/0x${parent}`)).data
      onAnswer()
    }
    return unknown.reverse().map(({ root: hash, header: { message } }) => {
      const { hash: parent = genesisHash, height = 0 } = known.get(message.parent_root) ?? {}
      return known.add({ hash, parent, height: height + 1, slot: message.slot, proposer: message.proposer_index })
    })
  }

  /** Stores in `work` what the validators did in the newest of these blocks, such as missed slots and votes. */
  async function readWork(blocks: readonly CountedBlock[], onAnswer: () => void): Promise<void> {
    const newest = blocks.at(-1)
    if (newest) await validators.readDuties(newest)
    for (const block of blocks.slice(-EXAMINED_BLOCKS)) {
      onAnswer()
      work.set(block.hash, await validators.workIn(block))
    }
    dropOldest(work, 2 * EXAMINED_BLOCKS)
  }

  const toClientBlock = ({ hash, parent, height, slot, proposer }: CountedBlock): ClientBlock => ({
    hash,
    parent,
    height,
    timestamp: facts.timeOf(slot),
    producer: facts.ownerOf(proposer) ?? '',
    transactionCount: 0,
    ...work.get(hash),
  })

  return {
    reportsBlocks: false,
    surveys: [beaconAnswers(ask)],
    transactions: async () => [],
    pool: async () => ({ count: 0, bytes: 0 }),
    start: async () => {},
    time: () => askDateHeader(config.client),
    async head(onAnswer = () => {}) {
      facts ??= await readFacts(ask, genesis)
      known ??= new CountedBlocks(config.dataDir)
      validators ??= new BeaconValidators(ask, facts, known)
      const syncing = await ask(syncingSchema, 'v1/node/syncing')
      // The checkpoints are read before the head, so that the finalized block is one of the head's ancestors.
      const checkpoints = await ask(checkpointsSchema, 'v1/beacon/states/head/finality_checkpoints')
      const { data, execution_optimistic } = await ask(headerSchema, 'v1/beacon/headers/head')
      await readWork(await countUpTo(data, onAnswer), onAnswer)
      head = known.get(data.root)
      const final = known.get(checkpoints.data.finalized.root)
      const problem =
        mismatchOf(facts, genesis) ?? (syncing.data.el_offline ? 'its execution client is offline' : undefined)
      const lag = lagOf(syncing.data, execution_optimistic === true)
      return {
        version: facts.version,
        height: head?.height ?? 0,
        ...(head && { hash: head.hash }),
        ...(final && { finalized: { hash: final.hash, height: final.height } }),
        ...(lag !== undefined && problem === undefined && { problem: lag, isCatchingUp: true }),
        ...(problem !== undefined && { problem }),
      }
    },
    async blocks(from, to) {
      const blocks: ClientBlock[] = []
      for (let block = head; block && block.height >= from; block = known.get(block.parent))
        if (block.height <= to) blocks.push(toClientBlock(block))
      return blocks.reverse()
    },
    async reread({ hash, height }) {
      const answer = await ask(
        headerOrNoneSchema,
        `v1/beacon/headers/${required(known.get(hash), 'counted block', hash).slot}`,
      )
      if (!('data' in answer)) return undefined
      const { root, header } = answer.data
      const { slot, proposer_index: proposer, parent_root } = header.message
      return toClientBlock({ hash: root, parent: height === 1 ? genesisHash : parent_root, height, slot, proposer })
    },
    async peers() {
      const { data } = await ask(peersSchema, 'v1/node/peers?state=connected')
      return data.map(({ peer_id, last_seen_p2p_address: address, direction }) => ({
        id: peerAt(address) ?? peer_id,
        address,
        direction,
      }))
    },
  }
}

/** Reads what does not change during a run: the client's version, the times of slots, and each validator's node. */
async function readFacts(ask: AskBeacon, genesis: ObservedNode['genesis']): Promise<BeaconFacts> {
  const { version } = (await ask(versionSchema, 'v1/node/version')).data
  const { genesis_time } = (await ask(genesisSchema, 'v1/beacon/genesis')).data
  const { data: spec } = await ask(specSchema, 'v1/config/spec')
  const { data: balances } = await ask(listSchema, 'v1/beacon/states/head/validator_balances')
  const slotMs = spec.SLOT_DURATION_MS ?? spec.SECONDS_PER_SLOT * 1_000
  return {
    version,
    slotMs,
    slotsPerEpoch: spec.SLOTS_PER_EPOCH,
    timeOf: slot => genesis_time * 1_000 + slot * slotMs,
    ownerOf: ownersOf(genesis.validators, balances.length),
  }
}

/**
 * Returns how the chain differs from the Testnet, if it does. The verdict takes slots and epochs from the Testnet, and
 * would be wrong about another chain.
 */
function mismatchOf({ slotMs, slotsPerEpoch }: BeaconFacts, genesis: ObservedNode['genesis']): string | undefined {
  if (slotMs !== genesis.blockIntervalMs)
    return `its slots take ${slotMs} ms: write \`blockInterval: ${slotMs / 1_000}s\` in spec.chain`
  if (slotsPerEpoch !== genesis.checkpointInterval)
    return `its epochs have ${slotsPerEpoch} slots: write \`finality: { checkpointInterval: ${slotsPerEpoch} }\` in spec.chain`
  return undefined
}

/** Returns why the node is behind, if it is. In these states a beacon node gives its validators no duties. */
function lagOf(syncing: z.infer<typeof syncingSchema>['data'], isOptimistic: boolean): string | undefined {
  if (isOptimistic) return 'its head is optimistic: its execution client has not validated it'
  return syncing.is_syncing ? `it is syncing, ${plural(syncing.sync_distance, 'slot')} behind` : undefined
}
