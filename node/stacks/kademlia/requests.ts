// The request methods of node/port/stack.ts, all carried by one call of GossipService: `Ask`.
import { status } from '@grpc/grpc-js'
import {
  type Method,
  methods,
  type PeerId,
  RequestFailed,
  type RequestOptions,
  RequestRefused,
  type StackEvents,
} from '../../port/stack.ts'
import { type MethodLimits, methodLimits } from '../limits.ts'
import type { Traffic } from '../traffic.ts'
import type { PeerLink } from './peer-links.ts'
import { type AskFrame, gossipService, type NodeMessage } from './protocol/services.ts'
import { CallRefused } from './rpc/call-refused.ts'

/** Room for the encoded field numbers and lengths around a frame. */
const MESSAGE_OVERHEAD_BYTES = 64

const refusals: Readonly<Record<RequestRefused['code'], status>> = {
  'rate-limited': status.RESOURCE_EXHAUSTED,
  busy: status.RESOURCE_EXHAUSTED,
  malformed: status.INVALID_ARGUMENT,
  unknown: status.NOT_FOUND,
}

export class Requests {
  readonly #limits: Readonly<Record<Method, MethodLimits>>
  readonly #sender: NodeMessage
  readonly #traffic: Traffic

  constructor(maxBlockBytes: number, sender: NodeMessage, traffic: Traffic) {
    this.#limits = methodLimits(maxBlockBytes)
    this.#sender = sender
    this.#traffic = traffic
  }

  /** Yields the frames of the answer. Throws RequestFailed; calls `onOffence` when it is the peer's fault. */
  async *ask(
    link: PeerLink,
    method: Method,
    body: Uint8Array,
    options: RequestOptions,
    onOffence: (offence: string) => void,
  ): AsyncGenerator<Uint8Array> {
    const { maxFrameBytes, maxFrames } = this.#limits[method]
    const request = { sender: this.#sender, method, body: Buffer.from(body) }
    const call = { ...options, maxBytes: maxFrameBytes + MESSAGE_OVERHEAD_BYTES }
    let frames = 0
    try {
      this.#traffic.count(method, 'out', body.length)
      for await (const frame of link.channel.stream(gossipService.Ask, request, call)) {
        if (frames++ === maxFrames) throw new RequestFailed('oversized', `more than ${maxFrames} frames in one answer`)
        this.#traffic.count(method, 'in', frame.body.length)
        yield frame.body
      }
    } catch (error) {
      const { code } = error as RequestFailed
      if (code === 'oversized' || code === 'malformed') onOffence(`${code}-frame`)
      throw error
    }
  }

  async *answer(
    { method, body }: { readonly method: string; readonly body: Buffer },
    from: PeerId,
    events: Pick<StackEvents, 'onRequest' | 'onMisbehaviour'>,
  ): AsyncGenerator<AskFrame> {
    const known = methods.find(name => name === method)
    if (known === undefined) throw new CallRefused(status.UNIMPLEMENTED, 'no such method')
    const { maxRequestBytes, maxFrames } = this.#limits[known]
    if (body.length > maxRequestBytes) {
      events.onMisbehaviour(from, 'oversized-frame')
      throw new CallRefused(status.INVALID_ARGUMENT, `a request of more than ${maxRequestBytes} bytes`)
    }
    this.#traffic.count(known, 'in', body.length)
    let frames = 0
    try {
      for await (const frame of events.onRequest(known, body, from)) {
        if (frames++ === maxFrames) return
        this.#traffic.count(known, 'out', frame.length)
        yield { body: Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength) }
      }
    } catch (error) {
      if (error instanceof RequestRefused)
        throw new CallRefused(refusals[error.code], `${error.code}: ${error.message}`)
      throw error
    }
  }
}
