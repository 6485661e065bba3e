// HTTP requests with limits on time and size. With node:http, because `fetch` takes several times the CPU time, and memory too.
import { Agent, type IncomingHttpHeaders, type RequestOptions, request } from 'node:http'
import { urlToHttpOptions } from 'node:url'

/** An idle connection is closed well before a server of ours would close it, which could cross a request. */
const keptAlive = new Agent({ keepAlive: true, timeout: 3_000 })

export interface BoundedRequest extends Pick<RequestOptions, 'method' | 'headers' | 'agent' | 'createConnection'> {
  readonly body?: string | Uint8Array | undefined
  /** The time limit for the whole answer. */
  readonly withinMs: number
  readonly maxBytes: number
  readonly signal?: AbortSignal | undefined
  /** Takes the text of an answer with the status 200 as it arrives. `silenceMs` then replaces the other limits. */
  readonly stream?: { readonly silenceMs: number; onOpen(): void; onText(text: string): void }
}

export interface TextAnswer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
}

/**
 * Resolves with the answer, whatever its status.
 * @throws the signal's reason, the system's error, or an Error for a limit, which for that of time has the name `TimeoutError`
 */
export function requestText(
  target: string | Pick<RequestOptions, 'host' | 'port' | 'path'>,
  { body, withinMs, maxBytes, signal, stream, ...options }: BoundedRequest,
): Promise<TextAnswer> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const place = typeof target === 'string' ? urlToHttpOptions(new URL(target)) : target
    const sent = request({ ...place, agent: keptAlive, ...options })
    // A timer instead of AbortSignal.timeout, because thousands of dependent signals are slow to garbage-collect.
    let timer: NodeJS.Timeout | undefined
    let expiry: NodeJS.Immediate | undefined
    const wait = (ms: number): void => {
      clearTimeout(timer)
      clearImmediate(expiry)
      timer = setTimeout(() => {
        // An answer that arrived while this process was busy is read first.
        expiry = setImmediate(() => fail(timeoutError(ms)))
      }, ms)
    }
    const settle = (): void => {
      clearTimeout(timer)
      clearImmediate(expiry)
      signal?.removeEventListener('abort', onAbort)
    }
    const fail = (error: unknown): void => {
      settle()
      reject(error)
      sent.destroy()
    }
    const onAbort = (): void => fail(signal?.reason)
    signal?.addEventListener('abort', onAbort)
    wait(withinMs)
    sent.on('error', fail).on('response', answer => {
      const chunks: Buffer[] = []
      let bytes = 0
      if (stream && answer.statusCode === 200) {
        wait(stream.silenceMs)
        stream.onOpen()
        answer.setEncoding('utf8').on('data', (text: string) => {
          if (sent.destroyed) return
          wait(stream.silenceMs)
          try {
            stream.onText(text)
          } catch (error) {
            fail(error)
          }
        })
      } else
        answer.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          if (bytes > maxBytes) fail(new Error(`its answer is longer than ${maxBytes} bytes`))
          else chunks.push(chunk)
        })
      answer.on('error', fail).on('end', () => {
        settle()
        resolve({ status: answer.statusCode!, headers: answer.headers, text: Buffer.concat(chunks).toString() })
      })
    })
    sent.end(body)
  })
}

export const timeoutError = (withinMs: number): Error =>
  Object.assign(new Error(`no answer within ${withinMs / 1_000} s`), { name: 'TimeoutError' })
