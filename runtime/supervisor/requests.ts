// What the small servers share that need no Express: that of a pod's supervisor, and that of a dormant twin.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { z } from 'zod'
import { boundedText } from '../../foundation/bounded-text.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { HttpError } from '../http/errors.ts'

/** The latest time that a Date can hold. */
const MAX_DATE_MS = 8.64e15
const MAX_BODY_BYTES = 1_024

const termsSchema = z.object({ until: z.int().min(1).max(MAX_DATE_MS) })

/** @throws HttpError for a body that is not valid, or a time that has passed */
export async function termsOf(request: IncomingMessage): Promise<z.infer<typeof termsSchema>> {
  const tooLong = () => new HttpError('too-large', 'the body is too large', 'body')
  const terms = termsSchema.safeParse(tryParseJson(await boundedText({ body: request }, MAX_BODY_BYTES, tooLong))).data
  if (terms === undefined)
    throw new HttpError('bad-request', 'body: expected {"until": milliseconds since the epoch}', 'body')
  const left = terms.until - Date.now()
  if (left <= 0) throw new HttpError('refused', `until: was ${-left} ms ago; are both clocks right?`, 'until')
  return terms
}

export function answerError(response: ServerResponse, error: unknown): void {
  const { status, code, message } = error instanceof HttpError ? error : new HttpError('internal', String(error))
  if (response.headersSent) return void response.destroy()
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ error: { code, message } }))
}
