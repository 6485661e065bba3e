// The reading half of the Ethereum wallet. It answers the workload's queries for receipts, balances, nonces, storage
// and logs, and works out from the transactions of a block what they must have changed.

import { hash as digest } from 'node:crypto'
import { z } from 'zod'
import type { BlockRef } from '../../../api/observing/observation.ts'
import { hashKey } from '../../../api/values/hash.ts'
import {
  type BlockResults,
  type QueryResult,
  type StateChange,
  unknownAfter,
} from '../../../api/workload/operations.ts'
import type { WalletQuery } from '../../../api/workload/wallet.ts'
import { required } from '../../../foundation/required.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import { admitForCommitmentCheck } from '../../observer/commitment-budget.ts'
import { COUNTER_SLOTS, COUNTER_TOPIC, type EthereumAccounts } from '../preset/accounts.ts'
import { quantity } from '../preset/ethereum.ts'
import { ethereumHash, ethereumNumber, unlessRefused } from '../rpc.ts'
import { authoritiesOf } from './authorities.ts'
import { ethereumAmount as amount, type BatchingRpc } from './batches.ts'
import { ethereumCommitments } from './commitments.ts'
import type { EthereumCall } from './sender.ts'

const SLOT = 'slot '
const NONCE = 'nonce '
const MAX_LOG_CHARS = 300
const ZERO = /^0x0*$/

const hex = z.string().toLowerCase()
const logSchema = z.object({ address: hex, topics: z.array(hex), data: hex })
const logsSchema = z.array(
  logSchema.extend({ transactionHash: hex, blockNumber: ethereumNumber, removed: z.boolean().nullish() }),
)
/** Some clients have a receipt without a block for a pending transaction. */
const placeSchema = z.object({
  blockHash: hex.nullish(),
  blockNumber: ethereumNumber.nullish(),
  status: amount.nullish(),
})
/** Receipts, transactions and blocks keep their other fields, because the header commits to them. */
const receiptSchema = placeSchema.loose().extend({
  transactionHash: hex,
  gasUsed: amount,
  effectiveGasPrice: amount.nullish(),
  logs: z.array(logSchema).nullish(),
  l1Fee: amount.nullish(),
  operatorFeeScalar: amount.nullish(),
  operatorFeeConstant: amount.nullish(),
  daFootprintGasScalar: z.unknown().optional(),
})
const receiptsSchema = z.array(receiptSchema).nullish()
/** The transactions that a chain adds by itself lack many fields. */
const transactionSchema = z.looseObject({
  hash: hex,
  from: hex.nullish(),
  to: hex.nullish(),
  nonce: amount.nullish(),
  value: amount.nullish(),
  input: hex.nullish(),
  data: hex.nullish(),
  r: hex.nullish(),
  gas: amount.nullish(),
  gasPrice: amount.nullish(),
  maxFeePerGas: amount.nullish(),
  maxPriorityFeePerGas: amount.nullish(),
  authorizationList: z.array(z.unknown()).nullish(),
})
const headerSchema = z.object({ hash: ethereumHash, parentHash: ethereumHash, baseFeePerGas: amount.nullish() })
const blockSchema = headerSchema
  .loose()
  .extend({ transactions: z.array(transactionSchema) })
  .nullable()
const maybePlace = placeSchema.nullable()
const maybeReceipt = receiptSchema.nullable()
const maybeOffer = transactionSchema.pick({ gasPrice: true, maxFeePerGas: true }).nullable()
type Transaction = z.infer<typeof transactionSchema>
type Receipt = z.infer<typeof receiptSchema>

export class EthereumReader {
  /**
   * The workload follows these keys: the address of each sender, which stands for its balance, the nonce of each
   * sender, and the slots of the contract.
   */
  readonly keys: readonly string[]
  readonly #rpc: BatchingRpc
  readonly #contract: string
  readonly #treasury: string
  readonly #senders: ReadonlySet<string | null | undefined>

  constructor(rpc: BatchingRpc, { senders, treasury, contract }: EthereumAccounts) {
    const addresses = senders.map(({ address }) => address)
    const slots = Array.from({ length: COUNTER_SLOTS }, (_, slot) => `${SLOT}${slot}`)
    this.keys = [...addresses, ...addresses.map(address => `${NONCE}${address}`), ...slots]
    this.#rpc = rpc
    this.#contract = contract
    this.#treasury = treasury.address
    this.#senders = new Set(addresses)
  }

  /** Answers a query. An error gives the outcome `unknown`, and the judge decides whether the node owed an answer. */
  async answer(query: WalletQuery): Promise<QueryResult> {
    try {
      if (query.kind === 'lookup') return { ...query, outcome: 'ok', ...(await this.#find(`0x${hashKey(query.id)}`)) }
      if (query.kind === 'events') return { ...query, outcome: 'ok', events: await this.#events(query) }
      const { key, height } = query
      const value =
        height === undefined ? this.#read(key, 'latest') : this.#askAtHeight(height, tag => this.#read(key, tag))
      return { ...query, outcome: 'ok', value: String(await value) }
    } catch (error) {
      return { ...query, ...unknownAfter(error) }
    }
  }

  /** Looks up a transaction, and returns whether the node has it in a block, in its pool or nowhere. */
  async #find(id: string) {
    const { blockHash, blockNumber, status } = (await this.#rpc.ask(maybePlace, 'eth_getTransactionReceipt', id)) ?? {}
    if (blockNumber && blockHash && !ZERO.test(blockHash))
      return { found: 'block', height: blockNumber, block: blockHash, succeeded: status !== 0n } as const
    const waiting = await this.#rpc.ask(maybeOffer, 'eth_getTransactionByHash', id)
    if (!waiting) return { found: 'nowhere' } as const
    const { baseFeePerGas: base } = await this.#rpc.ask(headerSchema, 'eth_getBlockByNumber', 'latest', false)
    const price = waiting.maxFeePerGas ?? waiting.gasPrice
    return { found: 'pool', ...(base && price && price < base ? { isUnderpriced: true as const } : {}) } as const
  }

  /** Returns the value of one of the `keys` at the block that `tag` names. */
  #read(key: string, tag: string): Promise<bigint> {
    if (key.startsWith(NONCE)) return this.#rpc.ask(amount, 'eth_getTransactionCount', key.slice(NONCE.length), tag)
    if (!key.startsWith(SLOT)) return this.#rpc.ask(amount, 'eth_getBalance', key, tag)
    return this.#rpc.ask(amount, 'eth_getStorageAt', this.#contract, quantity(Number(key.slice(SLOT.length))), tag)
  }

  /** Returns the logs of the workload's contract in a range of heights. */
  async #events({ fromHeight, toHeight }: Extract<WalletQuery, { kind: 'events' }>) {
    const filter = { address: this.#contract, fromBlock: quantity(fromHeight) }
    const logs = await this.#askAtHeight(toHeight, toBlock =>
      this.#rpc.ask(logsSchema, 'eth_getLogs', { ...filter, toBlock }),
    )
    return logs
      .filter(({ removed }) => !removed)
      .map(log => ({ id: log.transactionHash, height: log.blockNumber, event: describeLog(log) }))
  }

  /**
   * Asks about a height, and checks that the node has the same block there before and after. A client may silently
   * answer for its head when the height is beyond it.
   */
  async #askAtHeight<T>(height: number, ask: (tag: string) => Promise<T>): Promise<T> {
    const hashThere = async (): Promise<string> => {
      const [head, block] = await Promise.all([
        this.#rpc.ask(ethereumNumber, 'eth_blockNumber'),
        this.#rpc.ask(headerSchema.nullable(), 'eth_getBlockByNumber', quantity(height), false),
      ])
      if (head < height || !block) throw new Error('the node does not have that block')
      return block.hash
    }
    const before = await hashThere()
    const answer = await ask(quantity(height))
    if (before !== (await hashThere())) throw new Error('the node replaced that block during the request')
    return answer
  }

  /** Returns the effects of a block's transactions, or null if the node lacks the block or its receipts. */
  async results({ hash, height }: BlockRef): Promise<BlockResults | null> {
    const block = await unlessRefused(this.#rpc.ask(blockSchema, 'eth_getBlockByHash', hash, true))
    if (!block) return null
    const listed = block.transactions.filter(each => !isUnsigned(each) || this.#concernsWorkload(each))
    const receipts = listed.length === 0 ? [] : await this.#receipts(hash, listed)
    // A client that is asked by id gives the receipts of its main chain, which may not have this block.
    if (receipts.some(receipt => receipt?.blockHash !== hash)) return null
    const receiptAt = (index: number): Receipt => required(receipts[index], 'the receipt of transaction', index)
    const isSilentCall = ({ to }: Transaction, index: number) => to === this.#contract && !receiptAt(index).logs?.length
    // Where gas is free, a reorg can put a call before the creation of the contract. Such a call succeeds without an
    // effect or a log, which is correct only if the contract had no code before this block.
    const readCodeBefore = () =>
      this.#askAtHeight(height - 1, tag => this.#rpc.ask(hex, 'eth_getCode', this.#contract, tag)).catch(
        () => undefined,
      )
    const isEarly = listed.some(isSilentCall) && (await readCodeBefore()) === '0x'
    const transactions = listed.map((each, index) =>
      this.#execution(each, receiptAt(index), block.baseFeePerGas ?? 0n, !(isEarly && isSilentCall(each, index))),
    )
    const results = { hash, parent: block.parentHash, height, transactions }
    if (!admitForCommitmentCheck(block.transactions.length)) return results
    const ofWorkload = listed.filter(({ from }) => this.#senders.has(from))
    // The transactions that a chain adds by itself may be outside its tries.
    const ofAll = block.transactions.some(isUnsigned) ? undefined : (receipts as Receipt[])
    return { ...results, commitments: ethereumCommitments(block, ofWorkload, ofAll) }
  }

  #concernsWorkload({ from, to }: Transaction): boolean {
    return this.#senders.has(from) || this.#senders.has(to) || to === this.#contract
  }

  async #receipts(block: string, transactions: readonly Transaction[]) {
    const all = await unlessRefused(this.#rpc.ask(receiptsSchema, 'eth_getBlockReceipts', block))
    const byId = new Map(all?.map(receipt => [receipt.transactionHash, receipt]))
    const askSingly = (id: string) => unlessRefused(this.#rpc.ask(maybeReceipt, 'eth_getTransactionReceipt', id))
    return await Promise.all(transactions.map(({ hash }) => byId.get(hash) ?? askSingly(hash)))
  }

  /** Returns what a successful call does to the workload's keys. */
  effectsOf(from: string, nonce: bigint, { to, value = 0n, data = '' }: EthereumCall, fee = 0n) {
    const words = to === this.#contract ? wordsOf(data) : undefined
    const changes: StateChange[] = []
    if (this.#senders.has(from)) changes.push({ key: from, add: String(-value - fee) })
    if (to !== undefined && this.#senders.has(to)) changes.push({ key: to, add: String(value) })
    if (this.#senders.has(from)) changes.push({ key: `${NONCE}${from}`, set: String(nonce + 1n) })
    if (words) changes.push({ key: `${SLOT}${words[0]}`, add: String(words[1]) })
    return { changes, events: words ? [describeAddition(words)] : [] }
  }

  /** Returns the effects of a transaction. Only its success and its fee are taken from the receipt. */
  #execution(transaction: Transaction, receipt: Receipt, baseFee: bigint, hasContract: boolean) {
    const { hash: id, from, to, nonce, value, input, data, gas } = transaction
    const succeeded = receipt.status !== 0n
    const isOurs = this.#senders.has(from)
    const isFunding = from === this.#treasury || to === this.#treasury
    const logs = receipt.logs ?? []
    const price = gasPriceOf(transaction, receipt, baseFee)
    const gasFee = receipt.gasUsed * price
    const fee = isOurs ? gasFee + rollupFeeOf(receipt) : 0n
    const hasEffect = succeeded && to && (hasContract || to !== this.#contract)
    const call = hasEffect ? { to, value: value ?? 0n, data: input ?? data ?? '' } : {}
    const { changes, events } = this.effectsOf(from ?? '', nonce ?? 0n, call, fee)
    // The call came before the contract's creation. Without an entry for its slot, the judge would apply the change
    // that was expected when the call was sent.
    if (succeeded && !hasEffect && to === this.#contract)
      changes.push({ key: `${SLOT}${wordsOf(input ?? data ?? '')[0]}`, isUnknown: true })
    // An authorization raises the nonce of its signer too, but only if it is valid in the state that it meets.
    for (const signer of new Set(authoritiesOf(transaction.authorizationList ?? [])))
      if (this.#senders.has(signer)) changes.push({ key: `${NONCE}${signer}`, isUnknown: true })
    // A chain may add logs of its own, for a payment or a fee.
    const logged = logs.filter(({ address }) => address === this.#contract).map(describeLog)
    const isWrong = isOurs && logged.join() !== events.join()
    const logsDigest = logs.length > 0 && `logs ${digest('sha256', JSON.stringify(logs)).slice(0, 12)}`
    return {
      id,
      changes,
      events,
      receipt: [`gas ${receipt.gasUsed}`, fee && `fee ${fee}`, logsDigest].filter(Boolean).join(', '),
      ...(isOurs && { spends: `${from}/${nonce}` }),
      ...((isOurs || isFunding) && { fee: String(gasFee), price: String(price) }),
      ...(isOurs && { gas: Number(receipt.gasUsed) }),
      ...(!succeeded && { failure: 'its receipt has the status 0' }),
      ...(!succeeded && receipt.gasUsed === gas && { isOutOfGas: true as const }),
      ...(isWrong && { contradiction: `its receipt has the logs [${logged}] instead of [${events}]` }),
    }
  }
}

/**
 * Returns whether the chain has added the transaction by itself. Such a transaction may lack a receipt, and its id may
 * recur.
 */
const isUnsigned = ({ from, r }: Transaction): boolean => !from || ZERO.test(from) || ZERO.test(r ?? '')

/** Returns what the sender has paid for a unit of gas. */
function gasPriceOf(
  { gasPrice, maxFeePerGas, maxPriorityFeePerGas }: Transaction,
  { effectiveGasPrice }: Receipt,
  baseFee: bigint,
): bigint {
  const offered = baseFee + (maxPriorityFeePerGas ?? 0n)
  if (!maxFeePerGas) return effectiveGasPrice ?? gasPrice ?? 0n
  return effectiveGasPrice ?? (offered < maxFeePerGas ? offered : maxFeePerGas)
}

/** Returns the fees that rollups add, which no signature limits (specs.optimism.io, "Execution Engine"). */
function rollupFeeOf(receipt: Receipt): bigint {
  const { gasUsed, l1Fee, operatorFeeScalar, operatorFeeConstant } = receipt
  const scaled = gasUsed * (operatorFeeScalar ?? 0n)
  // The fork Jovian, which added this field, changed the scale.
  const operatorFee = receipt.daFootprintGasScalar ? scaled * 100n : scaled / 1_000_000n
  return (l1Fee ?? 0n) + operatorFee + (operatorFeeConstant ?? 0n)
}

/** Returns the first two 32-byte words of the data. For the workload's contract they are a slot and an amount. */
const wordsOf = (data: string): bigint[] => [2, 66].map(at => BigInt(`0x${data.slice(at, at + 64).padEnd(64, '0')}`))

const describeAddition = ([slot, added]: readonly bigint[]): string => `Added(${slot}, ${added})`

const describeLog = ({ topics, data }: z.infer<typeof logSchema>): string =>
  topics.join() === COUNTER_TOPIC && /^0x[0-9a-f]{128}$/.test(data)
    ? describeAddition(wordsOf(data))
    : truncated(`topics ${topics}, data ${data}`, MAX_LOG_CHARS)
