// In a simulation, this replaces the gRPC client and server of the Kademlia stack (channel.ts and server.ts in
// node/stacks/kademlia/rpc), because Node's HTTP/2 does not follow virtual time. It sends the same calls in a simple
// frame format of its own. Unlike in HTTP/2, the calls that share a connection have no flow control of their own.

import { once } from 'node:events'
import { type Duplex, Readable } from 'node:stream'
import { type MethodDefinition, type ServiceDefinition, status } from '@grpc/grpc-js'
import { required } from '../../foundation/required.ts'
import { CallFailed, failureOf } from '../../node/stacks/kademlia/rpc/call-failed.ts'
import { CallRefused, refusalOf } from '../../node/stacks/kademlia/rpc/call-refused.ts'
import type { CallOptions } from '../../node/stacks/kademlia/rpc/channel.ts'
import { decoded } from '../../node/stacks/kademlia/rpc/frames.ts'
import type { CallMeter } from '../../node/stacks/kademlia/rpc/meter.ts'

/** `call` begins with the length of the method's path and the path, `end` with the status. */
const kinds = ['call', 'message', 'end', 'cancel', 'ping', 'pong'] as const
type Kind = (typeof kinds)[number]

interface Frame {
  readonly kind: Kind
  readonly call: number
  readonly bytes: Buffer
}

/** A header has the kind, the call and the length. It is as long as the header of an HTTP/2 frame. */
const HEADER_BYTES = 9
const nothing: Buffer = Buffer.alloc(0)

/** Sends a frame, and resolves when the connection takes more. */
async function send(socket: Duplex, kind: Kind, call: number, bytes = nothing): Promise<void> {
  if (socket.destroyed || socket.writableEnded) return
  const header = Buffer.alloc(HEADER_BYTES)
  header[0] = kinds.indexOf(kind)
  header.writeUInt32BE(call, 1)
  header.writeUInt32BE(bytes.length, 5)
  if (!socket.write(Buffer.concat([header, bytes]))) await Promise.race([once(socket, 'drain'), once(socket, 'close')])
}

function receive(socket: Duplex, onFrame: (frame: Frame) => void): void {
  let buffered = nothing
  socket.on('data', (part: Buffer) => {
    buffered = Buffer.concat([buffered, part])
    while (buffered.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + buffered.readUInt32BE(5)
      if (buffered.length < end) return
      const frame = {
        kind: required(kinds[buffered.readUInt8(0)], 'the kind of a frame'),
        call: buffered.readUInt32BE(1),
        bytes: buffered.subarray(HEADER_BYTES, end),
      }
      buffered = buffered.subarray(end)
      onFrame(frame)
    }
  })
}

interface Answer {
  readonly messages: Readable
  failure?: CallFailed
}

export class Channel {
  readonly #socket: Duplex
  readonly #meter: CallMeter
  readonly #answers = new Map<number, Answer>()
  readonly #pings = new Map<number, () => void>()
  #lastCall = 0
  #received = false

  constructor(socket: Duplex, meter: CallMeter) {
    this.#socket = socket
    this.#meter = meter
    receive(socket, frame => this.#onFrame(frame))
    socket.once('close', () => {
      for (const call of [...this.#answers.keys()])
        this.#end(call, new CallFailed('closed', 'the connection has ended'))
    })
  }

  get open(): boolean {
    return !this.#socket.destroyed && !this.#socket.readableEnded
  }

  takeReceived(): boolean {
    const received = this.#received
    this.#received = false
    return received
  }

  onClose(listener: () => void): void {
    this.#socket.once('close', listener)
  }

  close(): void {
    this.#socket.destroy()
  }

  ping(): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<number>()
    const fail = (): void => reject(new CallFailed('closed', 'the connection is closed'))
    if (!this.open) fail()
    const sentAt = performance.now()
    const call = ++this.#lastCall
    this.#socket.once('close', fail)
    this.#pings.set(call, () => {
      this.#socket.off('close', fail)
      resolve(performance.now() - sentAt)
    })
    void send(this.#socket, 'ping', call)
    return promise
  }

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

  async *stream<Request, Response>(
    { path, requestSerialize, responseDeserialize }: MethodDefinition<Request, Response>,
    request: Request,
    { timeoutMs, signal, maxBytes }: CallOptions,
  ): AsyncGenerator<Response> {
    if (!this.open) throw new CallFailed('closed', 'the connection has ended')
    const call = ++this.#lastCall
    const answer: Answer = { messages: new Readable({ objectMode: true, read: () => {} }) }
    this.#answers.set(call, answer)
    const cancel = (failure: CallFailed): void => {
      if (this.#end(call, failure)) void send(this.#socket, 'cancel', call)
    }
    const onTimeout = (): void => cancel(new CallFailed('timeout', `no complete answer in ${timeoutMs} ms`))
    const deadline = setTimeout(onTimeout, timeoutMs)
    const onAbort = (): void => cancel(new CallFailed('closed', 'the call was cancelled'))
    signal?.addEventListener('abort', onAbort, { once: true })
    if (signal?.aborted) onAbort()
    const name = path.slice(path.lastIndexOf('/') + 1)
    try {
      const message = requestSerialize(request)
      this.#meter(name, 'out', message.length)
      void send(this.#socket, 'call', call, Buffer.concat([Buffer.from([path.length]), Buffer.from(path), message]))
      for await (const bytes of answer.messages as AsyncIterable<Buffer>) {
        if (bytes.length > maxBytes)
          throw new CallFailed('oversized', `a message of ${bytes.length} bytes, at most ${maxBytes} allowed`)
        this.#meter(name, 'in', bytes.length)
        this.#received = true
        yield decoded(responseDeserialize, bytes)
      }
      if (answer.failure) throw answer.failure
    } finally {
      clearTimeout(deadline)
      signal?.removeEventListener('abort', onAbort)
      cancel(new CallFailed('closed', 'the answer was not read to its end'))
    }
  }

  #onFrame({ kind, call, bytes }: Frame): void {
    if (kind === 'message') this.#answers.get(call)?.messages.push(bytes)
    if (kind === 'end') this.#end(call, failureIn(bytes))
    if (kind === 'pong') {
      this.#pings.get(call)?.()
      this.#pings.delete(call)
    }
  }

  /** Ends a call. Returns false if it has already ended. */
  #end(call: number, failure: CallFailed | undefined): boolean {
    const answer = this.#answers.get(call)
    if (answer === undefined) return false
    this.#answers.delete(call)
    if (failure) answer.failure = failure
    answer.messages.push(null)
    return true
  }
}

function failureIn(end: Buffer): CallFailed | undefined {
  if (end.length === 0) return new CallFailed('closed', 'the call ended without a status')
  return end[0] === status.OK ? undefined : failureOf(end.readUInt8(0), end.subarray(1).toString())
}

type Handler<Caller> = (request: never, caller: Caller) => AsyncIterable<unknown>

export class RpcServer<Caller> {
  readonly #maxBytes: number
  readonly #meter: CallMeter
  readonly #admits: (caller: Caller) => boolean
  readonly #methods = new Map<string, { method: MethodDefinition<never, unknown>; answer: Handler<Caller> }>()
  readonly #sockets = new Set<Duplex>()

  constructor(maxBytes: number, meter: CallMeter, admits: (caller: Caller) => boolean) {
    this.#maxBytes = maxBytes
    this.#meter = meter
    this.#admits = admits
  }

  serve(service: ServiceDefinition, handlers: Record<string, Handler<Caller>>): void {
    for (const [name, method] of Object.entries(service))
      if (handlers[name]) this.#methods.set(method.path, { method: method as never, answer: handlers[name] })
  }

  attach(socket: Duplex, caller: Caller): void {
    const open = new Set<number>()
    this.#sockets.add(socket)
    socket.once('close', () => {
      this.#sockets.delete(socket)
      open.clear()
    })
    receive(socket, ({ kind, call, bytes }) => {
      if (kind === 'ping') void send(socket, 'pong', call)
      if (kind === 'cancel') open.delete(call)
      if (kind !== 'call') return
      if (!this.#admits(caller)) return void send(socket, 'end', call)
      open.add(call)
      void this.#answer(bytes, caller, async message => {
        if (open.has(call)) await send(socket, 'message', call, message)
        return open.has(call)
      }).then(end => void (open.delete(call) && send(socket, 'end', call, end)))
    })
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  unary<Request, Response>(answer: (request: Request, caller: Caller) => Promise<Response> | Response) {
    return async function* (request: Request, caller: Caller): AsyncGenerator<Response> {
      yield await answer(request, caller)
    }
  }

  streaming<Request, Response>(
    _ahead: number,
    answer: (request: Request, caller: Caller) => AsyncIterable<Response>,
  ): (request: Request, caller: Caller) => AsyncIterable<Response> {
    return answer
  }

  /**
   * Answers a call, and resolves to the frame that ends it. `respond` resolves to false when the caller reads no more.
   */
  async #answer(call: Buffer, caller: Caller, respond: (message: Buffer) => Promise<boolean>): Promise<Buffer> {
    const pathEnd = 1 + call.readUInt8(0)
    const path = call.subarray(1, pathEnd).toString()
    const request = call.subarray(pathEnd)
    const name = path.slice(path.lastIndexOf('/') + 1)
    try {
      const found = this.#methods.get(path)
      if (!found) throw new CallRefused(status.UNIMPLEMENTED, `there is no method ${path}`)
      if (request.length > this.#maxBytes)
        throw new CallRefused(status.RESOURCE_EXHAUSTED, `a request of more than ${this.#maxBytes} bytes`)
      this.#meter(name, 'in', request.length)
      for await (const response of found.answer(found.method.requestDeserialize(request), caller)) {
        const message = found.method.responseSerialize(response)
        this.#meter(name, 'out', message.length)
        if (!(await respond(message))) break
      }
      return Buffer.from([status.OK])
    } catch (error) {
      const refusal = refusalOf(error)
      return Buffer.concat([Buffer.from([refusal.status]), Buffer.from(refusal.message)])
    }
  }
}
