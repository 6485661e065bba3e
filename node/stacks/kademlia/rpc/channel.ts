// A gRPC client over an existing connection, in which a call is one HTTP/2 stream. The client of grpc-js opens its
// connections itself, and reconnects when one ends. But this node's connections must obey its link rules, and the node
// decides which peers to dial. See docs/adr/0005-network-stacks.md.
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
} from 'node:http2'
import type { TLSSocket } from 'node:tls'
import { type MethodDefinition, status } from '@grpc/grpc-js'
import type { RequestOptions } from '../../../port/stack.ts'
import { CallFailed, failureOf } from './call-failed.ts'
import { decoded, frame, messagesOf } from './frames.ts'
import type { CallMeter } from './meter.ts'

/** Flow control windows of a stream and of the connection: a block of 1 MiB takes two round trips. */
const STREAM_WINDOW_BYTES = 1_048_576
const CONNECTION_WINDOW_BYTES = 4 * STREAM_WINDOW_BYTES

export interface CallOptions extends RequestOptions {
  /** The size limit of one message in the answer. */
  readonly maxBytes: number
}

export class Channel {
  readonly #session: ClientHttp2Session
  readonly #meter: CallMeter
  #received = false

  /** The connection must have agreed on `h2`. */
  constructor(socket: TLSSocket, meter: CallMeter) {
    this.#meter = meter
    this.#session = connect('https://peer', {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: STREAM_WINDOW_BYTES },
    })
    this.#session.once('connect', () => this.#session.setLocalWindowSize(CONNECTION_WINDOW_BYTES))
    // An error is followed by `close`, which is handled.
    this.#session.on('error', () => undefined)
  }

  get open(): boolean {
    return !this.#session.closed && !this.#session.destroyed
  }

  /**
   * Tells whether a message has arrived since the last call. That shows a live link even while a ping waits behind a
   * large answer.
   */
  takeReceived(): boolean {
    const received = this.#received
    this.#received = false
    return received
  }

  /** Calls the listener when the connection has ended, by either end. */
  onClose(listener: () => void): void {
    this.#session.once('close', listener)
  }

  /** Closes the connection at once; all its calls fail. */
  close(): void {
    this.#session.destroy()
  }

  /** Measures the round trip in milliseconds. Rejects if the connection ends first. */
  ping(): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<number>()
    const sent = this.open && this.#session.ping((error, ms) => (error ? reject(error) : resolve(ms)))
    if (!sent) reject(new CallFailed('closed', 'the connection is closed or has too many pings'))
    return promise
  }

  /** Makes a call with a single answer. Rejects with CallFailed. */
  async call<Request, Response>(
    method: MethodDefinition<Request, Response>,
    request: Request,
    options: CallOptions,
  ): Promise<Response> {
    let answer: Response | undefined
    for await (const message of this.stream(method, request, options)) answer ??= message
    if (answer === undefined) throw new CallFailed('malformed', 'an answer without a message')
    return answer
  }

  /**
   * Makes a call with a streamed answer. Throws CallFailed. Ending the iteration early resets the stream, so it should
   * be rare.
   */
  async *stream<Request, Response>(
    { path, requestSerialize, responseDeserialize }: MethodDefinition<Request, Response>,
    request: Request,
    { timeoutMs, signal, maxBytes }: CallOptions,
  ): AsyncGenerator<Response> {
    if (!this.open) throw new CallFailed('closed', 'the connection has ended')
    const stream = this.#session.request({
      ':method': 'POST',
      ':path': path,
      te: 'trailers',
      'content-type': 'application/grpc',
      'grpc-timeout': `${Math.ceil(timeoutMs)}m`,
    })
    const end = endOf(stream)
    const deadline = setTimeout(
      () => end.fail(new CallFailed('timeout', `no complete answer in ${timeoutMs} ms`)),
      timeoutMs,
    )
    const onAbort = () => end.fail(new CallFailed('closed', 'the call was cancelled'))
    signal?.addEventListener('abort', onAbort, { once: true })
    if (signal?.aborted) onAbort()
    const name = path.slice(path.lastIndexOf('/') + 1)
    let complete = false
    try {
      const message = requestSerialize(request)
      this.#meter(name, 'out', message.length)
      stream.end(frame(message))
      for await (const bytes of messagesOf(stream, maxBytes)) {
        this.#meter(name, 'in', bytes.length)
        this.#received = true
        yield decoded(responseDeserialize, bytes)
      }
      await end.reached
      complete = true
    } catch (error) {
      throw end.failure ?? (error instanceof CallFailed ? error : await end.explain(error as Error))
    } finally {
      clearTimeout(deadline)
      signal?.removeEventListener('abort', onAbort)
      // Node closes a connection after a thousand resets in quick succession ("rapid reset"), so only unfinished
      // streams are reset.
      if (!complete && !stream.closed) stream.close(constants.NGHTTP2_CANCEL)
    }
  }
}

/** Decodes the percent-encoded message of a status; returns it unchanged if the encoding is invalid. */
function textOf(message: string): string {
  try {
    return decodeURIComponent(message)
  } catch {
    return message
  }
}

/** Waits for the end of a call: a status in the trailers, or the end of the stream without one. */
function endOf(stream: ClientHttp2Stream) {
  const { promise: reached, resolve, reject } = Promise.withResolvers<void>()
  reached.catch(() => undefined)
  const readStatus = (headers: IncomingHttpHeaders): void => {
    const header = headers['grpc-status']
    if (header === undefined) return
    const code = Number(header) as status
    const message = textOf(String(headers['grpc-message'] ?? ''))
    if (code === status.OK) resolve()
    else reject(failureOf(code, message))
  }
  // A call that fails without any message has its status in the first headers.
  stream.on('response', readStatus)
  stream.on('trailers', readStatus)
  stream.on('close', () => reject(new CallFailed('closed', 'the call ended without a status')))
  stream.on('error', () => undefined)
  const end = {
    reached,
    failure: undefined as CallFailed | undefined,
    /** Ends the stream with this failure. */
    fail(reason: CallFailed): void {
      end.failure ??= reason
      stream.destroy(reason)
    },
    /** Prefers the server's status, if there is one, to the error of the stream. */
    explain: (error: Error): Promise<Error> =>
      reached.then(
        () => new CallFailed('closed', error.message),
        (failure: Error) => failure,
      ),
  }
  return end
}
