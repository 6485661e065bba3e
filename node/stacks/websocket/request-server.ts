// Serves one peer's requests, no faster than the peer reads the answers.

import { EventEmitter, once } from 'node:events'
import { type Method, type PeerId, RequestRefused, type StackEvents } from '../../port/stack.ts'
import { MAX_INBOUND_STREAMS_PER_METHOD, type MethodLimits, SERVE_TIMEOUT_MS } from '../limits.ts'
import { ANSWER_WINDOW_BYTES, GATHERED_BYTES } from './limits.ts'
import { type Message, textOf } from './messages.ts'
import { type AnswerPart, answerTo, type Question, requestOf } from './methods.ts'

interface OpenRequest {
  readonly method: Method
  readonly stop: AbortController
  creditBytes: number
  /** Emits `credit` when the peer has granted more. */
  readonly events: EventEmitter
}

export interface RequestServerInit {
  readonly peer: PeerId
  readonly limits: Readonly<Record<Method, MethodLimits>>
  readonly events: Pick<StackEvents, 'onRequest'>
  /** Resolves when there is room in the peer's queue. */
  readonly send: (message: Message, signal: AbortSignal) => Promise<void>
}

export class RequestServer {
  readonly #init: RequestServerInit
  readonly #open = new Map<number, OpenRequest>()

  constructor(init: RequestServerInit) {
    this.#init = init
  }

  /** Sends the whole answer. Throws MessageError when the request breaks a limit. */
  answer(question: Question): Promise<void> {
    const { method, bytes } = requestOf(question, method => this.#init.limits[method].maxRequestBytes)
    return this.#serve(question, method, bytes)
  }

  /** Notes that the peer has read this many more bytes. 0 cancels the request. */
  credit(request: number, bytes: number): void {
    const open = this.#open.get(request)
    if (open === undefined) return
    if (bytes === 0) open.stop.abort(new Error('the peer cancelled the request'))
    open.creditBytes = Math.min(ANSWER_WINDOW_BYTES, open.creditBytes + bytes)
    open.events.emit('credit')
  }

  /** Aborts all answers, after the connection has ended. */
  close(reason: string): void {
    for (const { stop } of this.#open.values()) stop.abort(new Error(reason))
  }

  async #serve(question: Question, method: Method, bytes: Uint8Array): Promise<void> {
    const { request } = question
    const { events, peer, limits, send } = this.#init
    const stop = new AbortController()
    const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(SERVE_TIMEOUT_MS)])
    const sendPart = (part: Omit<AnswerPart, 'request'>) => send(answerTo(question, part), signal)
    const sameMethod = [...this.#open.values()].filter(other => other.method === method)
    if (this.#open.has(request) || sameMethod.length >= MAX_INBOUND_STREAMS_PER_METHOD)
      return await sendPart({
        frames: [],
        end: 'busy',
        reason: `${sameMethod.length} of your requests are in progress`,
      })
    const open: OpenRequest = { method, stop, creditBytes: ANSWER_WINDOW_BYTES, events: new EventEmitter() }
    this.#open.set(request, open)
    let frames: string[] = []
    let gathered = 0
    const flush = async (): Promise<void> => {
      await this.#waitForCredit(open, signal)
      open.creditBytes -= gathered
      await sendPart({ frames })
      frames = []
      gathered = 0
    }
    try {
      let count = 0
      for await (const frame of events.onRequest(method, bytes, peer)) {
        signal.throwIfAborted()
        if (count++ === limits[method].maxFrames) break
        if (frames.length > 0 && gathered + frame.length > GATHERED_BYTES) await flush()
        frames.push(textOf(frame))
        gathered += frame.length
        if (gathered >= GATHERED_BYTES) await flush()
      }
      if (frames.length > 0) await this.#waitForCredit(open, signal)
      await sendPart({ frames, end: 'complete' })
    } catch (error) {
      if (signal.aborted) return
      // Frames that were gathered before the refusal are part of the answer.
      if (error instanceof RequestRefused)
        await sendPart({ frames, end: error.code, reason: error.message.slice(0, 256) })
      else await sendPart({ frames: [], end: 'broken' })
    } finally {
      this.#open.delete(request)
    }
  }

  /** Resolves when the peer has granted credit; rejects when the signal aborts. */
  async #waitForCredit(open: OpenRequest, signal: AbortSignal): Promise<void> {
    while (open.creditBytes <= 0) await once(open.events, 'credit', { signal })
    signal.throwIfAborted()
  }
}
