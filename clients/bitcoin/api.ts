// Reads a node of Bitcoin or of one of its forks. The *starting blocks* are the first blocks of a chain, which Trellis
// makes itself (preset/blocks.ts). Only on a chain that has them does this code assume that blocks have Bitcoin's
// format.
import { z } from 'zod'
import { pause } from '../../foundation/async/pause.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { bitcoinAnswers } from './answers.ts'
import { bitcoindDialect } from './bitcoind-dialect.ts'
import { btcdDialect } from './btcd-dialect.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './dialect.ts'
import { coinsOf, STARTING_HEIGHT } from './preset/blocks.ts'
import { readListedBlock, readRawBlock } from './queries.ts'
import { bitcoinWallet } from './wallet.ts'

const START_RETRY_MS = 200
/** The API answers a request for a pruned block with this error code. */
const PRUNED = -1

const count = z.int().min(0)

const peersSchema = z.array(z.object({ addr: z.string(), inbound: z.boolean() }))
const poolSchema = z.object({ size: count, bytes: count })
const totalsSchema = z.object({ timemillis: count })

/** Returns the reader of Bitcoin Core or one of its forks. */
export const bitcoinApi = (parts: ChainApiParts): ChainApi =>
  apiOfDialect(parts, bitcoindDialect(parts), parts.config.client.speaks?.startingBlocks === true)

/** Returns the reader of btcd, whose chain always has the starting blocks. */
export const btcdApi = (parts: ChainApiParts): ChainApi => apiOfDialect(parts, btcdDialect(parts), true)

/** Returns the reader that all of Bitcoin's clients share. `rpc` hides the differences between their APIs. */
function apiOfDialect(parts: ChainApiParts, rpc: BitcoinDialect, hasStartingBlocks: boolean): ChainApi {
  const { config, log, peerAt, connections } = parts
  const validators = new Set(config.genesis.validators.map(({ publicKey }) => publicKey))
  let version: string | undefined
  /** This says why the client refuses the starting blocks, if it does. */
  let problem: string | undefined

  const readBlock = hasStartingBlocks ? readRawBlock : readListedBlock

  /** Returns the block at a height as a list of one, or an empty list if the client has pruned it. */
  async function blockAt(height: number): Promise<ClientBlock[]> {
    const id = await rpc.ask(hash, 'getblockhash', height)
    const block = await readBlock(rpc, id).catch(error => {
      if (!(error instanceof RpcError && error.code === PRUNED && error.message.includes('pruned'))) throw error
    })
    if (!block) return []
    const { parent, seconds, mark, transactions } = block
    const producer = mark && validators.has(mark.producer) ? mark.producer : ''
    const timestamp = mark?.madeAt ?? seconds * 1_000
    return [{ hash: id, parent, height, timestamp, producer, transactionCount: transactions.length }]
  }

  /** Gives the client its starting blocks, and retries until it has them or the signal aborts. */
  async function begin(signal: AbortSignal): Promise<void> {
    let reported = ''
    while (!signal.aborted) {
      try {
        await rpc.begin()
        problem = undefined
        return
      } catch (error) {
        problem = error instanceof ContractError ? error.message : undefined
        // Usually the client is starting. If it never answers, the status says so.
        if (String(error) !== reported) log.info('the client has no starting blocks yet', { error: String(error) })
        reported = String(error)
        await pause(START_RETRY_MS, signal)
      }
    }
  }

  /**
   * Holds back the first block of a chain until the peers are connected. btcd v0.26.2 can stop taking blocks for good
   * when it gets a peer while it is behind, which would make the start of a testnet a matter of luck.
   */
  async function waitForPeers(signal: AbortSignal): Promise<void> {
    // A peer that takes longer than this to start may never start at all.
    const withinMs = config.client.startTimeoutMs
    const { firstPeers = 0 } = config.nodes.find(({ name }) => name === config.name) ?? {}
    for (
      let ms = 0;
      ms < withinMs && (connections()?.length ?? 0) < firstPeers && !signal.aborted;
      ms += START_RETRY_MS
    ) {
      const best = await rpc.best().catch(() => undefined)
      if (best && best.height > STARTING_HEIGHT) return
      await pause(START_RETRY_MS, signal)
    }
  }

  return {
    // The delay of a block cannot be measured from the time in its header.
    reportsBlocks: config.client.blockTimes !== 'other',
    ...(hasStartingBlocks && { seedsChain: true, untilProducing: waitForPeers }),
    ...(rpc.produce && { produce: rpc.produce }),
    async head() {
      const { hash, height } = await rpc.best()
      version ??= await rpc.version()
      return { ...(height > 0 && { hash }), height, version, ...(problem && { problem }) }
    },
    async blocks(from, to) {
      const heights = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index)
      return (await Promise.all(heights.map(blockAt))).flat()
    },
    transactions: async ({ hash }) =>
      (await readBlock(rpc, hash)).transactions.map(each => (typeof each === 'string' ? each : each.getId())),
    async peers() {
      const peers = await rpc.ask(peersSchema, 'getpeerinfo')
      return peers.map(({ addr, inbound }) => ({
        id: peerAt(addr) ?? addr,
        address: addr,
        direction: inbound ? 'inbound' : 'outbound',
      }))
    },
    async pool() {
      const { size, bytes } = await rpc.ask(poolSchema, 'getmempoolinfo')
      return { count: size, bytes }
    },
    async time() {
      const from = Date.now()
      const { timemillis: time } = await rpc.ask(totalsSchema, 'getnettotals')
      return { time, stepMs: 1, from, to: Date.now() }
    },
    surveys: [bitcoinAnswers(rpc)],
    wallet: load => bitcoinWallet(rpc, hasStartingBlocks ? coinsOf(load) : undefined, config.client.isReadOnly),
    async generator() {
      const { BitcoinGenerator } = await import('./generator/generator.ts')
      return new BitcoinGenerator(rpc, hasStartingBlocks)
    },
    async start(onBlock, signal) {
      rpc.follow(onBlock, signal)
      if (hasStartingBlocks) await begin(signal)
    },
  }
}
