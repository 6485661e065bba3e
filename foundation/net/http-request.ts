// HTTP requests with limits on time and size. They use node:http, because `fetch` needs several times the CPU time and
// more memory.

import {
  Agent,
  type AgentOptions,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type RequestOptions,
  request,
} from 'node:http'
import type { Duplex, Readable } from 'node:stream'
import type { ConnectionOptions } from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { required } from '../required.ts'

/** Returns a function that gives the agent for a URL. Most processes never need TLS, so it is loaded on demand. */
export function agentsByProtocol(options: AgentOptions): (url: string) => Agent {
  const plain = new Agent(options)
  let secure: Agent | undefined
  return url => {
    if (!/^https:/i.test(url)) return plain
    secure ??= new (process.getBuiltinModule('node:https').Agent)(options)
    return secure
  }
}

/**
 * Closes an idle connection well before our servers would. Otherwise a server could close it just as a request is sent.
 */
const keptAlive = new Agent({ keepAlive: true, timeout: 3_000 })

export interface BoundedRequest extends Pick<RequestOptions, 'method' | 'headers' | 'agent' | 'createConnection'> {
  readonly body?: string | Uint8Array | undefined
  readonly tls?: ConnectionOptions | undefined
  /** The time limit for the whole answer. */
  readonly withinMs: number
  readonly maxBytes: number
  readonly signal?: AbortSignal | undefined
  /**
   * Takes the text of an answer with the status 200 or 101 as it arrives. `silenceMs` then replaces the other limits.
   * After 101, `onOpen` gets the connection.
   */
  readonly stream?: { readonly silenceMs: number; onOpen(upgraded?: Duplex): void; onText(text: string): void }
}

export interface TextAnswer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
}

/**
 * Sends a request, and resolves with the answer, whatever its status.
 * @throws the signal's reason, the system's error, an Error named `TimeoutError` if the answer is late, or an Error if
 * it is too long
 */
export function requestText(
  target: string | Pick<RequestOptions, 'host' | 'port' | 'path'>,
  { body, withinMs, maxBytes, signal, stream, tls, ...options }: BoundedRequest,
): Promise<TextAnswer> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const place = typeof target === 'string' ? urlToHttpOptions(new URL(target)) : target
    const sent = request({ ...place, agent: keptAlive, ...tls, ...options })
    let connection: Pick<Duplex, 'destroyed'> & { destroy(): void } = sent
    const settle = (): void => {
      cancelDeadline()
      signal?.removeEventListener('abort', onAbort)
    }
    const fail = (error: unknown): void => {
      settle()
      reject(error)
      connection.destroy()
    }
    const onAbort = (): void => fail(signal?.reason)
    signal?.addEventListener('abort', onAbort)
    let cancelDeadline = startDeadline(withinMs, fail)
    const read = (answer: IncomingMessage, upgraded?: Duplex): void => {
      const source: Readable = upgraded ?? answer
      const chunks: Buffer[] = []
      let bytes = 0
      if (stream && (upgraded || answer.statusCode === 200)) {
        const onAlive = (): void => {
          cancelDeadline()
          cancelDeadline = startDeadline(stream.silenceMs, fail)
        }
        onAlive()
        stream.onOpen(upgraded)
        source.setEncoding('utf8').on('data', (text: string) => {
          if (connection.destroyed) return
          onAlive()
          try {
            stream.onText(text)
          } catch (error) {
            fail(error)
          }
        })
      } else
        source.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          if (bytes > maxBytes) fail(new Error(`its answer is longer than ${maxBytes} bytes`))
          else chunks.push(chunk)
        })
      source.on('error', fail).on(upgraded ? 'close' : 'end', () => {
        settle()
        const status = required(answer.statusCode, 'the status of a response')
        resolve({ status, headers: answer.headers, text: Buffer.concat(chunks).toString() })
      })
    }
    sent.on('error', fail).on('response', read)
    if (stream)
      sent.on('upgrade', (answer, socket, head) => {
        connection = socket
        socket.unshift(head)
        read(answer, socket)
      })
    sent.end(body)
  })
}

/**
 * Calls `onLate` with a `TimeoutError` after this time, and returns the function that cancels that. It is a timer
 * instead of AbortSignal.timeout, because thousands of dependent signals are slow to garbage-collect.
 */
export function startDeadline(withinMs: number, onLate: (error: Error) => void): () => void {
  const late = (): void => onLate(timeoutError(withinMs))
  let expiry: NodeJS.Immediate | undefined
  const timer = setTimeout(() => {
    // An answer that arrived while this process was busy is read first.
    expiry = setImmediate(late)
  }, withinMs)
  return () => {
    clearTimeout(timer)
    clearImmediate(expiry)
  }
}

const timeoutError = (withinMs: number): Error =>
  Object.assign(new Error(`no answer within ${withinMs / 1_000} s`), { name: 'TimeoutError' })
