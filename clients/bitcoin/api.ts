// Asks a node of Bitcoin or of one of its forks. Only with the starting blocks does it assume that blocks have Bitcoin's format.
import { Block, Transaction } from 'bitcoinjs-lib'
import { z } from 'zod'
import { hashKey } from '../../api/hash.ts'
import { pause } from '../../foundation/pause.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { Submission, TransactionView } from '../../runtime/http/view.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { isTextCanary } from '../presets/exec.ts'
import { textLoad } from '../workload/load.ts'
import { bitcoindDialect } from './bitcoind-dialect.ts'
import { btcdDialect } from './btcd-dialect.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './dialect.ts'
import { bitcoinLoad } from './load.ts'
import { markOf, STARTING_HEIGHT } from './preset/blocks.ts'
import { walletPayments } from './wallet.ts'

const START_RETRY_MS = 200
/** Error codes of the API. */
const NOT_FOUND = -5
const PRUNED = -1
const UNREADABLE = -22
const IN_CHAIN = -27

const count = z.int().min(0)
const hex = z.string().regex(/^[0-9a-f]*$/)

const headerSchema = z.object({ height: count, confirmations: z.int() })
const blockSchema = z.object({ previousblockhash: hash, time: count, tx: z.array(hash) })
const peersSchema = z.array(z.object({ addr: z.string(), inbound: z.boolean() }))
const poolSchema = z.object({ size: count, bytes: count })
const totalsSchema = z.object({ timemillis: count })
const transactionSchema = z.object({ blockhash: hash.optional(), confirmations: z.int().optional() })

export const bitcoinApi = (parts: ChainApiParts): ChainApi =>
  apiOfDialect(parts, bitcoindDialect(parts), parts.config.client.speaks?.startingBlocks === true)

export const btcdApi = (parts: ChainApiParts): ChainApi => apiOfDialect(parts, btcdDialect(parts), true)

function apiOfDialect(parts: ChainApiParts, rpc: BitcoinDialect, hasStartingBlocks: boolean): ChainApi {
  const { config, log, peerAt, connections } = parts
  const validators = new Set(config.genesis.validators.map(({ publicKey }) => publicKey))
  const pay = walletPayments(rpc)
  let version: string | undefined
  /** Why it does not take the starting blocks. */
  let problem: string | undefined

  /** The transactions are those after the coinbase. */
  async function readBlock(id: string) {
    if (!hasStartingBlocks) {
      // Without a second parameter, old and new versions answer alike.
      const { previousblockhash: parent, time: seconds, tx } = await rpc.ask(blockSchema, 'getblock', id)
      return { parent, seconds, mark: undefined, count: tx.length - 1, ids: () => tx.slice(1) }
    }
    const block = Block.fromHex(await rpc.ask(hex, 'getblock', id, 0))
    const transactions = block.transactions!.slice(1)
    return {
      parent: Buffer.from(block.prevHash!).reverse().toString('hex'),
      seconds: block.timestamp,
      mark: markOf(block),
      count: transactions.length,
      ids: () => transactions.map(transaction => transaction.getId()),
    }
  }

  /** The list is empty for a block that the client has pruned. */
  async function blockAt(height: number): Promise<ClientBlock[]> {
    const id = await rpc.ask(hash, 'getblockhash', height)
    const block = await readBlock(id).catch(error => {
      if (!(error instanceof RpcError && error.code === PRUNED && error.message.includes('pruned'))) throw error
    })
    if (!block) return []
    const { parent, seconds, mark, count: transactionCount } = block
    const producer = mark && validators.has(mark.producer) ? mark.producer : ''
    const timestamp = mark?.madeAt ?? seconds * 1_000
    return [{ hash: id, parent, height, timestamp, producer, transactionCount }]
  }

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
   * Holds back the first block of a chain until the peers are connected. btcd v0.26.2 can stop taking blocks for good when it gets
   * a peer while it is behind, which would make the start of a testnet a matter of luck.
   */
  async function waitForPeers(signal: AbortSignal): Promise<void> {
    // A peer that takes longer to start may never do so.
    const withinMs = workLimitMs(config.client.startTimeoutMs)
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
    transactions: async ({ hash }) => (await readBlock(hash)).ids(),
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
      if (isTextCanary(bytes)) return await pay()
      const data = Buffer.from(bytes).toString('hex')
      try {
        return { kind: 'accepted', id: await rpc.ask(hash, 'sendrawtransaction', data) }
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
        if (error.code === UNREADABLE) return { kind: 'malformed', reason: error.message }
        if (!hasStartingBlocks) return { kind: 'refused', reason: error.message }
        const id = Transaction.fromHex(data).getId()
        // Sent before, through this node or another.
        return error.code === IN_CHAIN || error.message.includes('already have transaction')
          ? { kind: 'known', id }
          : { kind: 'refused', id, reason: error.message }
      }
    },
    load(load) {
      return hasStartingBlocks ? bitcoinLoad(this, load) : textLoad(config.name, load, { ...this, submit: pay })
    },
    async transaction(id): Promise<TransactionView | undefined> {
      try {
        const { blockhash, confirmations } = await rpc.ask(transactionSchema, 'getrawtransaction', hashKey(id), 1)
        if (blockhash === undefined) return { id, state: 'pending' }
        // Bitcoin Core's index keeps the transactions of reverted blocks, also those that did not return to the pool.
        if (confirmations === 0) return undefined
        const header = await rpc.ask(headerSchema, 'getblockheader', blockhash, true)
        if (header.confirmations < 0) return { id, state: 'pending' }
        return { id, state: 'included', block: blockhash, height: header.height, finalized: false }
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
        // Without its index it finds only the transactions in its pool.
        if (error.code === NOT_FOUND && error.message.includes('txindex')) throw new HttpError('busy', error.message)
        if (error.code === NOT_FOUND) return undefined
        // Its block was left between the two answers.
        if (error.message.includes('is not in the main chain')) return { id, state: 'pending' }
        throw error
      }
    },
    async start(onBlock, signal) {
      rpc.follow(onBlock, signal)
      if (hasStartingBlocks) await begin(signal)
    },
  }
}
