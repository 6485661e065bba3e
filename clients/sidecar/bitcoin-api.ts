// Asks a Bitcoin node, and makes the blocks of its validator.
import { Block, Transaction } from 'bitcoinjs-lib'
import { z } from 'zod'
import type { ClientOf } from '../../api/protocols.ts'
import { pause } from '../../foundation/pause.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import type { Submission, TransactionView } from '../../runtime/http/view.ts'
import { markOf, STARTING_HEIGHT } from '../presets/bitcoin-blocks.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './bitcoin-dialect.ts'
import { bitcoinLoad } from './bitcoin-load.ts'
import { bitcoindDialect } from './bitcoind-dialect.ts'
import { btcdDialect } from './btcd-dialect.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from './chain-api.ts'
import { RpcError } from './json-rpc.ts'
import { atRandomTimes } from './random-times.ts'

const START_RETRY_MS = 200
/** A peer that takes longer to start may never do so. */
const PEERS_WITHIN_MS = workLimitMs(30_000)
/** Error codes of the API. */
const NOT_FOUND = -5
const UNREADABLE = -22
const IN_CHAIN = -27

const count = z.int().min(0)
const hex = z.string().regex(/^[0-9a-f]*$/)

const headerSchema = z.object({ height: count, confirmations: z.int() })
const peersSchema = z.array(z.object({ addr: z.string(), inbound: z.boolean() }))
const poolSchema = z.object({ size: count, bytes: count })
const totalsSchema = z.object({ timemillis: count })
const transactionSchema = z.object({ blockhash: hash.optional(), confirmations: z.int().optional() })

const dialects: Readonly<Record<ClientOf<'bitcoin'>, (parts: ChainApiParts) => BitcoinDialect>> = {
  btcd: btcdDialect,
  bitcoind: bitcoindDialect,
}

export function bitcoinApi(parts: ChainApiParts): ChainApi {
  const { config, log, peerAt, connections } = parts
  const rpc = dialects[config.client.name as ClientOf<'bitcoin'>](parts)
  const validators = new Set(config.genesis.validators.map(({ publicKey }) => publicKey))
  let version: string | undefined

  const readBlock = async (id: string): Promise<Block> => Block.fromHex(await rpc.ask(hex, 'getblock', id, 0))

  async function blockAt(height: number): Promise<ClientBlock> {
    const id = await rpc.ask(hash, 'getblockhash', height)
    const block = await readBlock(id)
    const mark = markOf(block)
    return {
      hash: id,
      parent: Buffer.from(block.prevHash!).reverse().toString('hex'),
      height,
      timestamp: mark?.madeAt ?? block.timestamp * 1_000,
      producer: mark && validators.has(mark.producer) ? mark.producer : '',
      transactionCount: block.transactions!.length - 1,
    }
  }

  async function begin(signal: AbortSignal): Promise<void> {
    let reported = ''
    while (!signal.aborted) {
      try {
        return await rpc.begin()
      } catch (error) {
        // Usually the client is starting. If it never answers, the status says so.
        if (String(error) !== reported) log.info('the client has no starting blocks yet', { error: String(error) })
        reported = String(error)
        await pause(START_RETRY_MS, signal)
      }
    }
  }

  /**
   * Holds back the first block of a chain until the peers are connected. btcd v0.26.2 can stop taking blocks for good when it gets
   * a peer while it is behind, which would make the start of a testnet a matter of luck.
   */
  async function waitForPeers(signal: AbortSignal): Promise<void> {
    const { firstPeers = 0 } = config.nodes.find(({ name }) => name === config.name) ?? {}
    for (
      let ms = 0;
      ms < PEERS_WITHIN_MS && (connections()?.length ?? 0) < firstPeers && !signal.aborted;
      ms += START_RETRY_MS
    ) {
      const best = await rpc.best().catch(() => undefined)
      if (best && best.height > STARTING_HEIGHT) return
      await pause(START_RETRY_MS, signal)
    }
  }

  async function makeNext(producer: string): Promise<void> {
    try {
      if (parts.mayProduce?.((await rpc.best()).height + 1) === false) return
      await rpc.produce({ producer, madeAt: Date.now() })
    } catch (error) {
      log.warn('no block produced', { error: String(error) })
    }
  }

  return {
    reportsBlocks: true,
    async head() {
      const { hash, height } = await rpc.best()
      version ??= await rpc.version()
      return { ...(height > 0 && { hash }), height, version }
    },
    async blocks(from, to) {
      const heights = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index)
      return await Promise.all(heights.map(blockAt))
    },
    async transactions({ hash }) {
      const { transactions = [] } = await readBlock(hash)
      return transactions.slice(1).map(transaction => transaction.getId())
    },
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
    async submit(bytes): Promise<Submission> {
      const data = Buffer.from(bytes).toString('hex')
      try {
        return { kind: 'accepted', id: await rpc.ask(hash, 'sendrawtransaction', data) }
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
        if (error.code === UNREADABLE) return { kind: 'malformed', reason: error.message }
        const id = Transaction.fromHex(data).getId()
        // Sent before, through this node or another.
        return error.code === IN_CHAIN || error.message.includes('already have transaction')
          ? { kind: 'known', id }
          : { kind: 'refused', id, reason: error.message }
      }
    },
    load(load) {
      return bitcoinLoad(this, load)
    },
    async transaction(id): Promise<TransactionView | undefined> {
      try {
        const { blockhash, confirmations } = await rpc.ask(transactionSchema, 'getrawtransaction', id, 1)
        if (blockhash === undefined) return { id, state: 'pending' }
        // Bitcoin Core's index keeps the transactions of reverted blocks, also those that did not return to the pool.
        if (confirmations === 0) return undefined
        const header = await rpc.ask(headerSchema, 'getblockheader', blockhash, true)
        if (header.confirmations < 0) return { id, state: 'pending' }
        return { id, state: 'included', block: blockhash, height: header.height, finalized: false }
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
        if (error.code === NOT_FOUND) return undefined
        // Its block was left between the two answers.
        if (error.message.includes('is not in the main chain')) return { id, state: 'pending' }
        throw error
      }
    },
    async start(onBlock, signal) {
      rpc.follow(onBlock, signal)
      await begin(signal)
      const { makes } = config
      if (makes)
        void waitForPeers(signal).then(() => atRandomTimes(makes.everyMs, signal, () => makeNext(makes.producer)))
    },
  }
}
