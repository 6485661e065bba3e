// A gRPC server: grpc-js over connections that are already secure. Handlers receive the caller that the connection
// belongs to.
import { constants, type ServerHttp2Stream } from 'node:http2'
import type { TLSSocket } from 'node:tls'
import {
  type handleServerStreamingCall,
  type handleUnaryCall,
  type MethodDefinition,
  Server,
  ServerCredentials,
  type ServerWritableStream,
  type ServiceDefinition,
  StatusBuilder,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js'
import { SERVE_TIMEOUT_MS } from '../../limits.ts'
import { CallRefused, refusalOf } from './call-refused.ts'
import type { CallMeter } from './meter.ts'

/** The most calls of one connection at one time. The caller queues the others. */
const MAX_CALLS_PER_CONNECTION = 64

/** grpc-js's handler of every new call, which is not in its interface. */
interface WithCalls {
  _streamHandler(interceptors: unknown, stream: ServerHttp2Stream, headers: unknown): void
}

export class RpcServer<Caller> {
  readonly #server: Server
  readonly #injector: ReturnType<Server['createConnectionInjector']>
  /** Callers by the name that grpc-js has for their connection. */
  readonly #callers = new Map<string, Caller>()
  readonly #meter: CallMeter
  #connections = 0

  /**
   * @param maxBytes The size limit of one request.
   * @param admits Tells whether a caller may make another call. If not, its stream is reset.
   */
  constructor(maxBytes: number, meter: CallMeter, admits: (caller: Caller) => boolean) {
    this.#meter = meter
    this.#server = new Server({
      'grpc.max_receive_message_length': maxBytes,
      'grpc.max_concurrent_streams': MAX_CALLS_PER_CONNECTION,
      'grpc.enable_channelz': 0,
    })
    const calls = this.#server as unknown as WithCalls
    const onCall = calls._streamHandler.bind(this.#server)
    calls._streamHandler = (interceptors, stream, headers) => {
      const caller = this.#callers.get(stream.session?.socket.remoteAddress ?? '')
      if (caller === undefined || admits(caller)) return onCall(interceptors, stream, headers)
      // A stream that is closed with an error code also emits `error` at this end.
      stream.on('error', () => undefined)
      stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM)
    }
    // TLS is already done: grpc-js receives decrypted data.
    this.#injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure())
  }

  /** Adds a service. Call it before the first connection. */
  serve(service: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    const metered = Object.entries(service).map(([name, method]) => [name, this.#metered(name, method)])
    this.#server.addService(Object.fromEntries(metered), implementation)
  }

  /** Answers calls on the connection, which must have agreed on `h2`, until it ends. */
  attach(socket: TLSSocket, caller: Caller): void {
    const name = `connection-${++this.#connections}`
    this.#callers.set(name, caller)
    socket.once('close', () => this.#callers.delete(name))
    // grpc-js identifies the peer of a call by this address, which a socket over a stream lacks.
    Object.defineProperty(socket, 'remoteAddress', { value: name })
    this.#injector.injectConnection(socket)
  }

  stop(): void {
    this.#injector.destroy()
    this.#server.forceShutdown()
  }

  /**
   * Makes the handler of a call with one answer. Errors other than CallRefused reach the caller only as `internal
   * error`.
   */
  unary<Request, Response>(
    answer: (request: Request, caller: Caller) => Promise<Response> | Response,
  ): handleUnaryCall<Request, Response> {
    return async (call, respond) => {
      try {
        respond(null, await answer(call.request, this.#callerOf(call)))
      } catch (error) {
        respond(statusOf(error))
      }
    }
  }

  /**
   * Makes the handler of a call with a streamed answer. It pauses while `ahead` messages wait for the caller to read
   * them.
   */
  streaming<Request, Response>(
    ahead: number,
    answer: (request: Request, caller: Caller) => AsyncIterable<Response>,
  ): handleServerStreamingCall<Request, Response> {
    return async call => {
      const responses = new ResponseStream(call, ahead)
      try {
        for await (const message of answer(call.request, this.#callerOf(call))) {
          await responses.write(message)
          if (call.cancelled) return
        }
        call.end()
      } catch (error) {
        call.emit('error', statusOf(error))
      }
    }
  }

  #metered<Request, Response>(name: string, method: MethodDefinition<Request, Response>) {
    return {
      ...method,
      requestDeserialize: (bytes: Buffer) => {
        this.#meter(name, 'in', bytes.length)
        return method.requestDeserialize(bytes)
      },
      responseSerialize: (message: Response) => {
        const bytes = method.responseSerialize(message)
        this.#meter(name, 'out', bytes.length)
        return bytes
      },
    }
  }

  #callerOf(call: { getPeer(): string }): Caller {
    const caller = this.#callers.get(call.getPeer())
    if (caller === undefined) throw new CallRefused(status.UNAVAILABLE, 'the connection has ended')
    return caller
  }
}

const statusOf = (error: unknown) => {
  const { status: code, message } = refusalOf(error)
  return new StatusBuilder().withCode(code).withDetails(message).build()
}

/** Writes the answer of one call, no faster than the caller reads it. */
class ResponseStream<Message> {
  readonly #call: ServerWritableStream<unknown, Message>
  readonly #ahead: number
  /** Frees the resources of an answer whose caller stops reading. */
  readonly #deadline = AbortSignal.timeout(SERVE_TIMEOUT_MS)
  #waiting = 0
  #release = (): void => {}

  constructor(call: ServerWritableStream<unknown, Message>, ahead: number) {
    this.#call = call
    this.#ahead = ahead
    call.once('cancelled', () => this.#release())
    this.#deadline.addEventListener('abort', () => this.#release())
  }

  /**
   * Resolves when there is room for another message or the call was cancelled. Throws CallRefused when that takes
   * too long.
   */
  async write(message: Message): Promise<void> {
    this.#waiting++
    this.#call.write(message, () => {
      this.#waiting--
      this.#release()
    })
    while (this.#waiting >= this.#ahead && !this.#call.cancelled) {
      if (this.#deadline.aborted) throw new CallRefused(status.DEADLINE_EXCEEDED, 'the answer was not read in time')
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#release = resolve
      await promise
    }
  }
}
