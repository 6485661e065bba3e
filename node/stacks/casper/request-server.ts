// Serves one peer's requests, no faster than the peer reads the answers. Answers are sent on our connection to
// the peer.
import { EventEmitter, once } from 'node:events'
import { RequestRefused } from '../../port/stack.ts'
import { SERVE_TIMEOUT_MS } from '../limits.ts'
import type { Channel } from './channel.ts'
import { ANSWER_WINDOW_BYTES, FRAME_COST_BYTES, MAX_SERVED } from './limits.ts'
import { answerParts, encodeRefusal } from './request-client.ts'

interface OpenRequest {
  readonly stop: AbortController
  /** Emits `credit` when the peer has granted more. */
  readonly events: EventEmitter
  /** Bytes that may be sent before the peer grants more. */
  window: number
}

const noContent = new Uint8Array(0)

export class RequestServer {
  readonly #channel: Channel
  readonly #open = new Map<number, OpenRequest>()

  constructor(channel: Channel) {
    this.#channel = channel
  }

  /** Sends the frames and the result. Never rejects: stops when the peer disconnects or reads too slowly. */
  async answer(
    question: { readonly request: number; readonly method: number },
    frames: AsyncIterable<Uint8Array>,
    maxFrames: number,
  ): Promise<void> {
    const { request } = question
    if (this.#open.has(request) || this.#open.size >= MAX_SERVED) {
      const content = encodeRefusal(new RequestRefused('busy', 'too many requests in progress'))
      // Dropped if the peer does not read: only requests that are served may wait for it.
      this.#channel.send('consensus', { kind: 'Answer', ...question, part: answerParts.refusal, content })
      return
    }
    const open = { stop: new AbortController(), events: new EventEmitter(), window: ANSWER_WINDOW_BYTES }
    const signal = AbortSignal.any([open.stop.signal, this.#channel.closed, AbortSignal.timeout(SERVE_TIMEOUT_MS)])
    const send = (part: number, content: Uint8Array): Promise<void> =>
      this.#channel.sendInTurn('answer', { kind: 'Answer', ...question, part, content }, signal)
    this.#open.set(request, open)
    try {
      await this.#sendAll(open, frames, maxFrames, signal, send)
      await send(answerParts.end, noContent)
    } catch (error) {
      if (signal.aborted) return
      const refusal = error instanceof RequestRefused ? error : new RequestRefused('busy', 'the answer failed')
      await send(answerParts.refusal, encodeRefusal(refusal)).catch(() => undefined)
    } finally {
      this.#open.delete(request)
    }
  }

  /** Notes that the peer has read this many more bytes. */
  credit(request: number, bytes: number): void {
    const open = this.#open.get(request)
    if (open === undefined) return
    open.window = Math.min(ANSWER_WINDOW_BYTES, open.window + bytes)
    open.events.emit('credit')
  }

  cancel(request: number): void {
    this.#open.get(request)?.stop.abort(new Error('the peer cancelled the request'))
  }

  async #sendAll(
    open: OpenRequest,
    frames: AsyncIterable<Uint8Array>,
    maxFrames: number,
    signal: AbortSignal,
    send: (part: number, content: Uint8Array) => Promise<void>,
  ): Promise<void> {
    let count = 0
    for await (const frame of frames) {
      if (count++ === maxFrames) return
      while (open.window <= 0) await once(open.events, 'credit', { signal })
      await send(answerParts.frame, frame)
      open.window -= frame.length + FRAME_COST_BYTES
    }
  }
}
