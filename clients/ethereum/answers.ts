// Asks an Ethereum node what users would ask about a block, so that a run can compare the answers of all nodes. Source:
// github.com/ethereum/execution-apis.

import { z } from 'zod'
import type { BlockRef } from '../../api/observing/observation.ts'
import {
  type ApiSurvey,
  type BlockSurvey,
  type ComparedPart,
  itemsToAsk,
  withoutFields,
} from '../observer/api-survey.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { callRpc } from '../observer/json-rpc.ts'
import { COUNTER_SLOTS } from './preset/accounts.ts'
import { quantity } from './preset/ethereum.ts'
import { ETHEREUM_ANSWER_WITHIN_MS } from './rpc.ts'
import { hasCommitSeals } from './seals.ts'
import { BatchingRpc } from './wallet/batches.ts'

interface Transaction {
  readonly hash: string
  readonly from?: string | null
  readonly to?: string | null
  readonly r?: string | null
  readonly blockHash?: string | null
}
interface Block {
  readonly hash: string
  readonly number: string
  readonly miner?: string | null
  readonly transactions: readonly (Transaction | string)[]
}
interface Receipt {
  readonly transactionHash: string
  readonly blockHash?: string | null
  readonly blockNumber: string
}

type Send = (method: string, params: unknown[]) => Promise<unknown>

/**
 * These RPC methods read the state at the block that their last parameter names. Each maps to a function that returns
 * the name under which the answers of the nodes are compared.
 */
const stateNames: Readonly<Record<string, (params: unknown[]) => string>> = {
  eth_getBalance: ([address]) => `the balance of ${address}`,
  eth_getTransactionCount: ([address]) => `the nonce of ${address}`,
  eth_getCode: ([address]) => `the code of ${address}`,
  eth_getStorageAt: ([address, slot]) => `slot ${slot} of ${address}`,
  eth_call: ([call]) => `the result of the call ${Object(call).data}`,
}

/**
 * Every client has these fields in every kind of answer, so they default to null. The comparison forgives a field that
 * one client or method leaves out, but not a null in place of a value.
 */
const standardFields = {
  receipt: nulls(
    'transactionHash',
    'transactionIndex',
    'blockHash',
    'blockNumber',
    'gasUsed',
    'cumulativeGasUsed',
    'logs',
    'status',
  ),
  transaction: nulls('hash', 'from', 'to', 'nonce', 'value'),
  header: nulls('hash', 'parentHash', 'number', 'timestamp', 'stateRoot'),
}

/**
 * These fields of a header may differ between nodes if validators sign the header, as with IBFT. The block's hash
 * covers the rest of `extraData`.
 */
const ofCommitSeals = {
  extraData: 'each node stores the signatures that it has collected, and the round in which it did',
  size: 'it counts those signatures',
}

function nulls(...names: string[]): Record<string, null> {
  return Object.fromEntries(names.map(name => [name, null]))
}

const transactionPart = (id: string, transaction: Transaction, hash: string): ComparedPart => ({
  name: `transaction ${id}`,
  value: { ...standardFields.transaction, ...transaction },
  hash,
})

const receiptPart = (id: string, receipt: Receipt): ComparedPart => ({
  name: `the receipt of ${id}`,
  value: { ...standardFields.receipt, ...receipt },
})

const ZERO_ADDRESS = `0x${'0'.repeat(40)}`
/** A wallet asks these methods before it sends. They are about no block, so only their errors are judged. */
const WALLET_QUESTIONS = ['eth_chainId', 'eth_gasPrice', 'eth_maxPriorityFeePerGas']
const limits = { withinMs: ETHEREUM_ANSWER_WITHIN_MS, maxBytes: 64 * 1_024 * 1_024 }

const isHash = (value: unknown): value is string => typeof value === 'string' && /^0x(?!0*$)[0-9a-f]{64}$/i.test(value)
/** Returns the height in a block parameter, or undefined for a tag such as `latest`. */
const heightIn = (tag: unknown): number | undefined => (/^0x[0-9a-f]{1,13}$/.test(`${tag}`) ? Number(tag) : undefined)
const idOf = (transaction: Transaction | string): string =>
  typeof transaction === 'string' ? transaction : transaction.hash

/**
 * Returns the survey of an Ethereum node: which requests to send about a block, and how an answer is split into the
 * named *parts* that are compared.
 */
export function ethereumAnswers(target: ApiTarget): ApiSurvey {
  const rpc = new BatchingRpc(target)
  /**
   * Sends a call in a batch, and again by itself after a timeout, because one call that hangs holds up its whole batch.
   */
  const send: Send = (method, params) =>
    rpc.ask(z.unknown(), method, ...params).catch(error => {
      if (error.name !== 'TimeoutError') throw error
      return callRpc(target, { jsonrpc: '2.0', method, params }, limits)
    })
  return {
    survey: (block, survey) => askAbout(block, survey, send),
    partsOf({ method, params }, result, headHeight) {
      const all = params as unknown[]
      const [first] = all
      const height = heightIn(all.at(-1))
      const stateName = stateNames[method]
      if (stateName) return height === undefined ? [] : [{ name: stateName(all), value: result, height }]
      switch (method) {
        case 'eth_getBlockByHash':
        case 'eth_getBlockByNumber':
          return partsOfBlock(first, result as Block, headHeight, all[1] === true)
        case 'eth_getBlockTransactionCountByNumber':
          return height === undefined ? [] : [{ name: 'the number of transactions', value: result, height }]
        case 'eth_getTransactionByHash':
          return partsOfTransaction(`${first}`, result as Transaction)
        case 'eth_getTransactionByBlockHashAndIndex':
          return partsAtIndex(`${first}`, Number(all[1]), result as Transaction)
        case 'eth_getTransactionReceipt':
          return partsOfReceipt(`${first}`, result as Receipt)
        case 'eth_getBlockReceipts':
          return partsOfReceipts(first, result as Receipt[])
        case 'eth_getLogs':
          return partsOfLogs(first as LogFilter, result as Receipt[])
        default:
          return []
      }
    },
  }
}

function partsOfBlock(asked: unknown, block: Block, headHeight: number, isFull: boolean): ComparedPart[] {
  const height = heightIn(asked) ?? Number(block.number)
  const hash = isHash(asked) ? asked : block.hash
  // The head is not compared, because a client may show its newest block before it has the body. The genesis is not
  // compared either, because it comes from the configuration and not from the running chain.
  if (height >= headHeight || height === 0) return []
  const variant = isFull ? ' (full)' : ''
  const { transactions, ...whole } = block
  const header = hasCommitSeals(block) ? (withoutFields(whole, ofCommitSeals) as object) : whole
  const bodies = transactions.filter(each => typeof each !== 'string')
  const parts = [
    { name: 'the header', value: { ...standardFields.header, ...header }, hash },
    { name: 'the list of transactions', value: transactions.map(idOf), hash },
    ...bodies.map(each => transactionPart(each.hash, each, hash)),
  ]
  return [
    ...(heightIn(asked) === undefined ? [] : [{ name: 'the hash', value: block.hash, height }]),
    ...parts.map(part => ({ ...part, height, variant })),
  ]
}

/** Returns no parts for a transaction that waits in the pool, because it has no block. */
const partsOfTransaction = (id: string, transaction: Transaction): ComparedPart[] =>
  isHash(transaction.blockHash) ? [transactionPart(id, transaction, transaction.blockHash)] : []

const partsAtIndex = (hash: string, index: number, transaction: Transaction): ComparedPart[] => [
  { name: `the id of transaction ${index}`, value: transaction.hash, hash },
  transactionPart(transaction.hash, transaction, hash),
]

const partsOfReceipt = (id: string, receipt: Receipt, hash = receipt.blockHash): ComparedPart[] =>
  isHash(hash) ? [{ ...receiptPart(id, receipt), hash, height: Number(receipt.blockNumber) }] : []

function partsOfReceipts(asked: unknown, receipts: readonly Receipt[]): ComparedPart[] {
  if (isHash(asked)) return receipts.flatMap(each => partsOfReceipt(each.transactionHash, each, asked))
  const height = heightIn(asked)
  if (height === undefined) return []
  return [
    { name: 'the list of receipts', value: receipts.map(each => each.transactionHash), height },
    ...receipts.map(each => ({ ...receiptPart(each.transactionHash, each), height })),
  ]
}

type LogFilter = Partial<Record<'address' | 'fromBlock' | 'toBlock' | 'blockHash', string>>

/**
 * Returns the logs by block. The survey asks for all logs of one block, so an empty answer is compared too. The
 * workload asks for the logs of an address in a range, whose newest blocks the node may not have indexed yet. So of its
 * answer, only the blocks that have logs are compared.
 */
function partsOfLogs({ address, fromBlock, blockHash }: LogFilter, logs: readonly Receipt[]): ComparedPart[] {
  if (blockHash) return [{ name: 'the logs (by block hash)', value: logs, hash: blockHash }]
  const ranges = address ? Map.groupBy(logs, log => Number(log.blockNumber)) : new Map([[Number(fromBlock), logs]])
  return [...ranges].map(([height, value]) => ({
    name: address ? `the logs of ${address}` : 'the logs',
    value,
    height,
  }))
}

/**
 * Returns EVM code that outputs the balance of an account and the size of its code. `eth_call` runs it as a contract
 * creation, so no contract has to be deployed.
 */
const readingCode = (address: string): string => `0x73${address.slice(2)}80316000523b60205260406000f3`

/** Asks about a block, some of its transactions, and the state of their senders and recipients at that block. */
async function askAbout({ hash, height }: BlockRef, survey: BlockSurvey, send: Send): Promise<void> {
  const askerOf =
    (isKept: boolean) =>
    (kind: string, ...params: unknown[]) =>
      survey.ask({ kind, isKept }, () => send(kind, params))
  const askBlock = askerOf(true)
  // A node may keep the states and the index of logs for its newest blocks only.
  const askRecent = askerOf(false)
  const tag = quantity(height)
  const [block] = await Promise.all([
    askBlock('eth_getBlockByNumber', tag, true),
    askBlock('eth_getBlockByHash', hash, false),
    askBlock('eth_getBlockTransactionCountByNumber', tag),
    askBlock('eth_getBlockReceipts', tag),
    askRecent('eth_getLogs', { fromBlock: tag, toBlock: tag }),
    askRecent('eth_getLogs', { blockHash: hash }),
    ...WALLET_QUESTIONS.map(method => askRecent(method)),
  ])
  const { miner, transactions = [] } = (block ?? {}) as Partial<Block>
  /**
   * Asks by a transaction's id. `partsOf` files the answer under the block that it names. Two answers that name
   * different blocks would never be compared, so the block's hash is compared separately.
   */
  async function askById(kind: string, id: string): Promise<void> {
    const answer = await survey.ask({ kind, isKept: true, isById: true }, () => send(kind, [id]))
    const part = { name: `the block that ${kind} names for ${id}`, value: Object(answer).blockHash ?? null, height }
    if (answer) survey.add(kind, `${kind} ["${id}"]`, part)
  }
  const askState = (sender: string, recipient: string) =>
    Promise.all([
      askRecent('eth_getTransactionCount', sender, tag),
      askRecent('eth_getBalance', sender, tag),
      askRecent('eth_getCode', recipient, tag),
      askRecent('eth_getStorageAt', recipient, quantity(height % COUNTER_SLOTS), tag),
      askRecent('eth_call', { data: readingCode(recipient) }, tag),
    ])
  // A transaction that the chain has added by itself may have no receipt, and its id may recur. It has no signature, so
  // only transactions whose `r` is not zero are asked about.
  const signed = [...(transactions as Transaction[]).entries()].filter(([, { r }]) => /^0x0*[^0]/.test(r ?? ''))
  const asked = itemsToAsk(signed, height).flatMap(([index, { hash: id, from, to }]) => {
    return [
      askBlock('eth_getTransactionByBlockHashAndIndex', hash, quantity(index)),
      askById('eth_getTransactionByHash', id),
      askById('eth_getTransactionReceipt', id),
      askState(from ?? ZERO_ADDRESS, to ?? ZERO_ADDRESS),
    ]
  })
  const producer = miner ?? ZERO_ADDRESS
  await Promise.all([
    ...asked,
    asked.length > 0 ? askRecent('eth_getBalance', producer, tag) : askState(producer, producer),
  ])
}
