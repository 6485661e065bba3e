// What users ask an Ethereum node about a block (github.com/ethereum/execution-apis). No field of these answers may differ.

import { z } from 'zod'
import type { BlockRef } from '../../api/observation.ts'
import { type AnswerPart, type AnswerSource, type BlockSurvey, itemsToAsk } from '../observer/answer-source.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { COUNTER_SLOTS } from './preset/accounts.ts'
import { quantity } from './preset/ethereum.ts'
import { BatchingRpc } from './wallet/batches.ts'

interface Transaction {
  readonly hash: string
  readonly from?: string | null
  readonly to?: string | null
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

/** The last parameter of these is a block. */
const stateNames: Readonly<Record<string, (params: unknown[]) => string>> = {
  eth_getBalance: ([address]) => `the balance of ${address}`,
  eth_getTransactionCount: ([address]) => `the nonce of ${address}`,
  eth_getCode: ([address]) => `the code of ${address}`,
  eth_getStorageAt: ([address, slot]) => `slot ${slot} of ${address}`,
  eth_call: ([call]) => `the result of the call ${Object(call).data}`,
}

const isHash = (value: unknown): value is string => typeof value === 'string' && /^0x(?!0*$)[0-9a-f]{64}$/i.test(value)
/** Returns undefined for a tag, such as `latest`. */
const heightIn = (tag: unknown): number | undefined => (/^0x[0-9a-f]{1,13}$/.test(`${tag}`) ? Number(tag) : undefined)
const idOf = (transaction: Transaction | string): string =>
  typeof transaction === 'string' ? transaction : transaction.hash

export function ethereumAnswers(target: ApiTarget): AnswerSource {
  const rpc = new BatchingRpc(target)
  return {
    survey: (block, survey) => askAbout(block, survey, rpc),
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
          return [{ name: `transaction ${(result as Transaction).hash}`, value: result, hash: `${first}` }]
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

function partsOfBlock(asked: unknown, block: Block, headHeight: number, isFull: boolean): AnswerPart[] {
  const height = heightIn(asked) ?? Number(block.number)
  const hash = isHash(asked) ? asked : block.hash
  // A client may show its newest block before it has the body, and the genesis is no block of the chain's making.
  if (height >= headHeight || height === 0) return []
  const variant = isFull ? ' with transactions' : ''
  const bodies = block.transactions.filter(each => typeof each !== 'string')
  return [
    ...(heightIn(asked) === undefined ? [] : [{ name: 'the hash', value: block.hash, height }]),
    { name: 'the header', value: { ...block, transactions: block.transactions.map(idOf) }, hash, height, variant },
    ...bodies.map(each => ({ name: `transaction ${each.hash}`, value: each, hash, height, variant })),
  ]
}

/** One that waits in the pool has no block. */
const partsOfTransaction = (id: string, transaction: Transaction): AnswerPart[] =>
  isHash(transaction.blockHash) ? [{ name: `transaction ${id}`, value: transaction, hash: transaction.blockHash }] : []

const partsOfReceipt = (id: string, receipt: Receipt, hash = receipt.blockHash): AnswerPart[] =>
  isHash(hash) ? [{ name: `the receipt of ${id}`, value: receipt, hash, height: Number(receipt.blockNumber) }] : []

function partsOfReceipts(asked: unknown, receipts: readonly Receipt[]): AnswerPart[] {
  const each = receipts.flatMap(it => partsOfReceipt(it.transactionHash, it, isHash(asked) ? asked : it.blockHash))
  const height = heightIn(asked)
  if (height === undefined) return each
  return [{ name: 'the list of receipts', value: receipts.map(it => it.transactionHash), height }, ...each]
}

type LogFilter = Partial<Record<'address' | 'fromBlock' | 'toBlock' | 'blockHash', string>>

/** A filter by address comes from the workload, whose newest blocks the node may not have indexed yet. */
function partsOfLogs({ address, fromBlock, blockHash }: LogFilter, logs: readonly Receipt[]): AnswerPart[] {
  if (blockHash) return [{ name: 'the logs of its hash', value: logs, hash: blockHash }]
  const ranges = address ? Map.groupBy(logs, log => Number(log.blockNumber)) : new Map([[Number(fromBlock), logs]])
  return [...ranges].map(([height, value]) => ({
    name: address ? `the logs of ${address}` : 'the logs',
    value,
    height,
  }))
}

/** Returns the code of a contract creation that returns the balance of an account and the size of its code. */
const readingCode = (address: string): string => `0x73${address.slice(2)}80316000523b60205260406000f3`

async function askAbout({ hash, height }: BlockRef, survey: BlockSurvey, rpc: BatchingRpc): Promise<void> {
  const askerOf =
    (isKept: boolean) =>
    (kind: string, ...params: unknown[]) =>
      survey.ask({ kind, isKept }, () => rpc.ask(z.unknown(), kind, ...params))
  const askBlock = askerOf(true)
  // A node keeps the states and the indexes of its newest blocks only.
  const askRecent = askerOf(false)
  const tag = quantity(height)
  const [block] = await Promise.all([
    askBlock('eth_getBlockByNumber', tag, true),
    askBlock('eth_getBlockByHash', hash, false),
    askBlock('eth_getBlockTransactionCountByNumber', tag),
    askBlock('eth_getBlockReceipts', tag),
    askRecent('eth_getLogs', { fromBlock: tag, toBlock: tag }),
    askRecent('eth_getLogs', { blockHash: hash }),
  ])
  const { miner, transactions = [] } = (block ?? {}) as Partial<Block>
  const asked = itemsToAsk([...transactions.entries()], height).flatMap(([index, transaction]) => {
    const { from, to } = transaction as Transaction
    return [
      askBlock('eth_getTransactionByBlockHashAndIndex', hash, quantity(index)),
      askRecent('eth_getTransactionByHash', idOf(transaction)),
      askRecent('eth_getTransactionReceipt', idOf(transaction)),
      from && askRecent('eth_getTransactionCount', from, tag),
      from && askRecent('eth_getBalance', from, tag),
      to && askRecent('eth_getCode', to, tag),
      to && askRecent('eth_getStorageAt', to, quantity(height % COUNTER_SLOTS), tag),
      to && askRecent('eth_call', { data: readingCode(to) }, tag),
    ]
  })
  await Promise.all([...asked, miner && askRecent('eth_getBalance', miner, tag)])
}
