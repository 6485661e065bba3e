// POST /v1/batch/:kind answers many requests of one kind, because HTTP costs several times as much as each of them.
import type { RequestHandler } from 'express'
import { z } from 'zod'
import { type BatchKind, MAX_BATCH_ITEMS } from '../../api/workload/batches.ts'
import { HttpError } from './errors.ts'
import type { NodeReader } from './view.ts'

const hex = z.string().regex(/^[0-9a-f]+$/)
const ids = z.array(hex.length(64)).max(MAX_BATCH_ITEMS)
const encoded = z.array(hex.refine(text => text.length % 2 === 0)).max(MAX_BATCH_ITEMS)

/** Returns the handler of each kind. Its body is a list of texts in hex, and its answer has one result for each. */
export const batchHandlers = (view: NodeReader): Record<BatchKind, RequestHandler> => ({
  submissions: answerEach(encoded, 'transactions', async text => {
    const failure = view.storeFailure()
    if (failure !== undefined) throw new HttpError('busy', failure)
    return await view.submit(new Uint8Array(Buffer.from(text, 'hex')))
  }),
  accounts: answerEach(ids, 'addresses', address => view.account(address)),
  transactions: answerEach(ids, 'ids', async id => {
    const found = await view.transaction(id)
    if (!found && !view.hasFullIndex?.()) throw new HttpError('busy', 'this node has no index of all blocks')
    return found
  }),
})

function answerEach(list: z.ZodType<string[]>, noun: string, answer: (item: string) => Promise<unknown>) {
  const handler: RequestHandler = async (request, response) => {
    const items = list.safeParse(request.body).data
    const expected = `body: expected a JSON list of at most ${MAX_BATCH_ITEMS} ${noun} in lowercase hex`
    if (!items) throw new HttpError('bad-request', expected, 'body')
    response.json(await Promise.all(items.map(item => answer(item).catch(asBusy))))
  }
  return handler
}

function asBusy(error: unknown) {
  if (error instanceof HttpError) return { kind: 'busy', reason: error.message }
  throw error
}
