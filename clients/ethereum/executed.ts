// Reads the results of a block's transactions from an Ethereum client. A block that the client has refused has no
// receipts, so the client is asked to trace it instead.

import { z } from 'zod'
import { type ExecutedBlock, type ExecutedRequest, MAX_EXECUTED_BLOCKS } from '../../api/observing/executed-block.ts'
import { executedFields, type NamedValue } from '../observer/executed-fields.ts'
import { quantity } from './preset/ethereum.ts'
import { type EthereumRpc, ethereumHash, ethereumNumber, unlessRefused } from './rpc.ts'

const headerSchema = z.object({ hash: ethereumHash, number: ethereumNumber, stateRoot: ethereumHash.optional() })
const logSchema = z.object({ address: z.string(), topics: z.array(z.string()), data: z.string() })
const receiptSchema = z.object({
  transactionHash: ethereumHash,
  status: ethereumNumber,
  gasUsed: ethereumNumber,
  logs: z.array(logSchema),
})
type Receipt = z.infer<typeof receiptSchema>

/** A call as geth's `callTracer` shows it. The `position` of a log counts the calls before it. */
const frameSchema = z.object({
  gasUsed: ethereumNumber,
  error: z.string().optional(),
  logs: z.array(logSchema.extend({ position: ethereumNumber })).optional(),
  get calls() {
    return z.array(frameSchema).optional()
  },
})
const tracesSchema = z.array(z.object({ txHash: ethereumHash, result: frameSchema }))
const TRACER = { tracer: 'callTracer', tracerConfig: { withLog: true } }

/**
 * Returns the accepted block and the refused blocks of one height. Without a height in the request, it takes that of
 * the lowest refused block, or else the head.
 */
export async function readExecutedPayloads(rpc: EthereumRpc, request: ExecutedRequest): Promise<ExecutedBlock[]> {
  // A client may lack this method, or have another form of it.
  const bad = await rpc.ask(z.array(z.object({ block: headerSchema })), 'debug_getBadBlocks').catch(() => [])
  const refused = bad.map(({ block }) => block)
  // The lowest refused block is the one of interest, because each later block of its branch is refused too.
  const height = request.height ?? refused.map(({ number }) => number).sort((a, b) => a - b)[0]
  const tag = height === undefined ? 'latest' : quantity(height)
  const accepted = await rpc.ask(headerSchema.nullable(), 'eth_getBlockByNumber', tag, false)
  const others = refused.filter(({ number, hash }) => number === height && hash !== accepted?.hash)
  return await Promise.all([
    ...(accepted ? [readAccepted(rpc, accepted)] : []),
    ...others.slice(0, MAX_EXECUTED_BLOCKS - 1).map(header => readRefused(rpc, header)),
  ])
}

type Header = z.infer<typeof headerSchema>

async function readAccepted(rpc: EthereumRpc, { hash, number, stateRoot }: Header): Promise<ExecutedBlock> {
  const receipts = await unlessRefused(rpc.ask(z.array(receiptSchema).nullable(), 'eth_getBlockReceipts', hash))
  return { hash, height: number, root: stateRoot, transactions: receipts?.map(executedTransaction) }
}

async function readRefused(rpc: EthereumRpc, { hash, number }: Header): Promise<ExecutedBlock> {
  const traces = await rpc.ask(tracesSchema, 'debug_traceBadBlock', hash, TRACER).catch(() => undefined)
  const transactions = traces?.map(({ txHash, result }) =>
    executedTransaction({
      transactionHash: txHash,
      status: result.error === undefined ? 1 : 0,
      gasUsed: result.gasUsed,
      logs: logsOf(result),
    }),
  )
  return { hash, height: number, isRefused: true, transactions }
}

/** Returns the logs of a call and of those within it, in the order in which they were written. */
function logsOf({ logs = [], calls = [] }: z.infer<typeof frameSchema>): Receipt['logs'] {
  const before = (index: number) => logs.filter(({ position }) => position === index)
  return [...calls.flatMap((call, index) => [...before(index), ...logsOf(call)]), ...before(calls.length)]
}

function executedTransaction({ transactionHash: id, status, gasUsed, logs }: Receipt) {
  const ofLogs = logs.flatMap(({ address, topics, data }, index): NamedValue[] => [
    [`\`logs[${index}].address\``, address.toLowerCase()],
    [`\`logs[${index}].topics\``, topics.join(', ')],
    [`\`logs[${index}].data\``, data],
  ])
  return { id, fields: executedFields([['`status`', String(status)], ['`gasUsed`', String(gasUsed)], ...ofLogs]) }
}
