// Requests to one peer. An answer consists of many messages, with other messages in between.
import { Readable } from 'node:stream'
import { type Method, RequestFailed, type RequestOptions } from '../../port/stack.ts'
import { MAX_OUTBOUND_STREAMS_PER_METHOD, type MethodLimits } from '../limits.ts'
import { ANSWER_WINDOW_BYTES } from './limits.ts'
import { bytesOf, type Message, MessageError } from './messages.ts'
import { type AnswerPart, questionOf } from './methods.ts'

interface OpenRequest {
  readonly method: Method
  readonly limits: MethodLimits
  readonly frames: Readable
  received: number
  /** Bytes that the peer may still send before we grant more. */
  creditBytes: number
}

export interface RequestClientInit {
  readonly limits: Readonly<Record<Method, MethodLimits>>
  readonly send: (message: Message) => void
}

export class RequestClient {
  readonly #init: RequestClientInit
  readonly #open = new Map<number, OpenRequest>()
  #next = 0

  constructor(init: RequestClientInit) {
    this.#init = init
  }

  /**
   * Sends the request and yields the answer's frames. Throws RequestFailed; ending the iteration early stops the peer.
   */
  async *ask(method: Method, bytes: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array, void, undefined> {
    const { limits, send } = this.#init
    const sameMethod = [...this.#open.values()].filter(other => other.method === method)
    if (sameMethod.length >= MAX_OUTBOUND_STREAMS_PER_METHOD)
      throw new RequestFailed('closed', `${sameMethod.length} requests for ${method} are open at this peer`)
    const deadline = AbortSignal.timeout(options.timeoutMs)
    const signal = options.signal === undefined ? deadline : AbortSignal.any([deadline, options.signal])
    const request = this.#next++
    const frames = new Readable({ objectMode: true, read: () => undefined, signal })
    const open = { method, limits: limits[method], frames, received: 0, creditBytes: ANSWER_WINDOW_BYTES }
    this.#open.set(request, open)
    let taken = 0
    try {
      send(questionOf(request, method, bytes))
      for await (const frame of frames as AsyncIterable<Uint8Array>) {
        yield frame
        taken += frame.length
        if (taken < ANSWER_WINDOW_BYTES / 2 || !this.#open.has(request)) continue
        open.creditBytes += taken
        send({ type: 'SYNC_CREDIT', request, bytes: taken })
        taken = 0
      }
    } catch (error) {
      if (error instanceof RequestFailed) throw error
      if (deadline.aborted) throw new RequestFailed('timeout', `no complete answer in ${options.timeoutMs} ms`)
      throw new RequestFailed('closed', (error as Error).message)
    } finally {
      // Still open: the caller stopped reading before the end of the answer.
      if (this.#open.delete(request)) send({ type: 'SYNC_CREDIT', request, bytes: 0 })
    }
  }

  /** Handles a part of an answer; false when its request is not open. Throws MessageError when it breaks a limit. */
  onAnswer({ request, frames, end, reason }: AnswerPart): boolean {
    const open = this.#open.get(request)
    if (open === undefined) return false
    try {
      if (frames.length > 0 && open.creditBytes <= 0)
        throw new MessageError('oversized', 'the answer exceeds the credit that was granted')
      for (const data of frames) {
        const frame = bytesOf(data, open.limits.maxFrameBytes)
        open.creditBytes -= frame.length
        if (++open.received > open.limits.maxFrames)
          throw new MessageError('oversized', `more than ${open.limits.maxFrames} frames in one answer`)
        open.frames.push(frame)
      }
    } catch (error) {
      const { code, message } = error as MessageError
      this.#fail(request, new RequestFailed(code, message))
      throw error
    }
    if (end === undefined) return true
    if (end === 'complete') {
      this.#open.delete(request)
      open.frames.push(null)
    } else if (end === 'broken')
      this.#fail(request, new RequestFailed('closed', 'the peer could not finish its answer'))
    else this.#fail(request, new RequestFailed('refused', `${end}: ${reason ?? ''}`))
    return true
  }

  /** Fails all open requests: the connection has ended. */
  close(reason: string): void {
    for (const request of [...this.#open.keys()]) this.#fail(request, new RequestFailed('closed', reason))
  }

  #fail(request: number, failure: RequestFailed): void {
    const open = this.#open.get(request)
    this.#open.delete(request)
    open?.frames.destroy(failure)
  }
}
