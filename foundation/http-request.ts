// HTTP requests with limits on time and size. With node:http, because loading `fetch` costs time and memory.
import { type IncomingHttpHeaders, type RequestOptions, request } from 'node:http'
import { urlToHttpOptions } from 'node:url'
import { boundedText } from './bounded-text.ts'

export interface BoundedRequest extends Pick<RequestOptions, 'method' | 'headers' | 'agent' | 'signal'> {
  readonly body?: string | undefined
  /** The time limit for the whole answer. */
  readonly withinMs: number
  readonly maxBytes: number
}

/** Resolves with the answer, whatever its status. @throws Error when it does not come within the limits */
export function requestText(
  target: string | Pick<RequestOptions, 'host' | 'port' | 'path'>,
  { body, withinMs, maxBytes, ...options }: BoundedRequest,
): Promise<{ readonly status: number; readonly headers: IncomingHttpHeaders; readonly text: string }> {
  const sent = request({ ...(typeof target === 'string' ? urlToHttpOptions(new URL(target)) : target), ...options })
  // A timer instead of AbortSignal.timeout, because thousands of dependent signals are slow to garbage-collect.
  const timer = setTimeout(() => sent.destroy(new Error(`no answer within ${withinMs / 1_000} s`)), withinMs)
  sent.on('close', () => clearTimeout(timer))
  return new Promise((resolve, reject) => {
    sent.on('error', reject)
    sent.on('response', answer => {
      boundedText({ body: answer }, maxBytes).then(
        text => resolve({ status: answer.statusCode!, headers: answer.headers, text }),
        reject,
      )
    })
    sent.end(body)
  })
}
