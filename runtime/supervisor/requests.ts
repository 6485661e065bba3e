// What the small servers share that need no Express: that of a pod's supervisor, and that of a dormant twin.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { boundedText } from '../../foundation/bounded-text.ts'
import { HttpError } from '../http/errors.ts'

/** The latest time that a Date can hold. */
const MAX_DATE_MS = 8.64e15
const MAX_BODY_BYTES = 1_024

interface Terms {
  readonly until: number
  readonly wipe: boolean
  /** This is not checked yet. */
  readonly loss?: unknown
}

/** @throws HttpError for a body that is not valid, or a time that has passed */
export async function termsOf(request: IncomingMessage): Promise<Terms> {
  const tooLong = () => new HttpError('too-large', 'the body is too large', 'body')
  const terms = termsIn(await boundedText({ body: request }, MAX_BODY_BYTES, tooLong))
  if (terms === undefined)
    throw new HttpError('bad-request', 'body: expected {"until": milliseconds since the epoch}', 'body')
  const left = terms.until - Date.now()
  if (left <= 0) throw new HttpError('refused', `until: was ${-left} ms ago; are both clocks right?`, 'until')
  return terms
}

/** Returns the terms of `{"until": ..., "wipe"?: ...}`; undefined for anything else. */
function termsIn(text: string): Terms | undefined {
  try {
    const { until, wipe = false, loss } = JSON.parse(text) as { until?: unknown; wipe?: unknown; loss?: unknown }
    const isDate = typeof until === 'number' && Number.isSafeInteger(until) && until > 0 && until <= MAX_DATE_MS
    return isDate && typeof wipe === 'boolean' ? { until, wipe, loss } : undefined
  } catch {
    return undefined
  }
}

export function answerError(response: ServerResponse, error: unknown): void {
  const { status, code, message } = error instanceof HttpError ? error : new HttpError('internal', String(error))
  if (response.headersSent) return void response.destroy()
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ error: { code, message } }))
}
