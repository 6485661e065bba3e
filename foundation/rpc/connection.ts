// Typed calls in both directions between two of our processes or threads (ADR 2).
// The page imports this file, so it must also run in browsers.
import { createBirpc } from 'birpc'

/** A message as birpc defines it: a request (`q`) with method and arguments, or a response (`s`). */
export interface RpcMessage {
  readonly t: 'q' | 's'
  readonly i?: string
  readonly m?: string
  readonly a?: unknown[]
  readonly e?: unknown
  /** The positions of the arguments that are undefined, which JSON turns into null. */
  readonly unset?: number[]
}

/** Carries messages in order. The other files of this folder have one for each transport. */
export interface RpcChannel {
  /** Throws if this message cannot be sent. A broken channel reports that to `onClose` instead. */
  send(message: RpcMessage): void
  listen(onMessage: (message: RpcMessage) => void, onClose: (reason?: Error) => void): void
  close(): void
}

export type RemoteCalls<Calls> = {
  readonly [Name in keyof Calls]-?: Calls[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Promise<Awaited<Result>>
    : never
}

export interface RpcConnection<Calls> {
  /** The functions of the other side. */
  readonly call: RemoteCalls<Calls>
  /** Calls a function without waiting for an answer. If the function throws, the other side closes the connection. */
  notify<Name extends keyof Calls & string>(name: Name, ...args: Parameters<RemoteCalls<Calls>[Name]>): void
  /** Resolves with the reason when either side has closed the connection. */
  readonly closed: Promise<Error>
  /** Closes the channel. Pending and later calls reject with `reason`. */
  close(reason?: Error): void
}

export interface RpcOptions {
  /** The classes of the other side's errors, by their `name`. Every error keeps its name, message and fields. */
  readonly errors?: Readonly<Record<string, { readonly prototype: Error }>>
  /** The time after which a call rejects with `ConnectionLost`. By default a call waits until the connection closes. */
  readonly timeoutMs?: number
  /** How many calls of the other side may be in progress; more are refused. Default: 4,096. */
  readonly maxCalls?: number
}

/** The other side did not answer, so the call may or may not have taken effect. */
export class ConnectionLost extends Error {
  override readonly name = 'ConnectionLost'
}

/** Serves the own properties of `functions` on the channel, and returns the connection for calls to the other side. */
export function connectRpc<Calls extends object = object>(
  channel: RpcChannel,
  functions: object = {},
  { errors = {}, timeoutMs = -1, maxCalls = 4_096 }: RpcOptions = {},
): RpcConnection<Calls> {
  const served = new Map<unknown, (...args: unknown[]) => unknown>(Object.entries(functions))
  let inProgress = 0
  let endedBy: Error | undefined
  let onClosed: (reason: Error) => void
  let deliver: (message: RpcMessage) => void
  const closed = new Promise<Error>(resolve => {
    onClosed = resolve
  })

  async function serve(name: unknown, args: unknown[]): Promise<unknown> {
    try {
      if (++inProgress > maxCalls) throw new Error(`${maxCalls} calls are in progress`)
      const handler = served.get(name)
      if (!handler) throw new Error(`there is no call ${JSON.stringify(name)}`)
      return await handler.apply(functions, args)
    } catch (error) {
      throw error instanceof Error ? error : new Error(String(error))
    } finally {
      inProgress--
    }
  }

  function close(reason: Error = new ConnectionLost('the connection was closed')): void {
    if (endedBy) return
    endedBy = reason
    rpc.$rejectPendingCalls(({ reject }) => reject(reason))
    channel.close()
    onClosed(reason)
  }

  function receive(message: RpcMessage): void {
    if (endedBy) return
    if (message?.t === 's') return void deliver({ ...message, e: message.e && decodeError(message.e, errors) })
    if (message?.t !== 'q' || !Array.isArray(message.a))
      return void close(new ConnectionLost('a message is not a call'))
    const unset = new Set(Array.isArray(message.unset) ? message.unset : [])
    const args = message.a.map((arg, index) => (unset.has(index) ? undefined : arg))
    // Each function starts here, so that calls and notifications start in the order in which they were sent.
    const result = serve(message.m, args)
    result.catch(error => {
      if (message.i !== undefined) return
      // A notification has no caller that would report this.
      console.error(error)
      close(error)
    })
    deliver({ ...message, m: 'respond', a: [result] })
  }

  const rpc = createBirpc<Record<string, (...args: unknown[]) => unknown>, object>(
    { respond: (result: Promise<unknown>) => result },
    {
      post: message => void (endedBy ?? channel.send(encode(message))),
      on: listener => {
        deliver = listener
      },
      timeout: timeoutMs,
      onRequest: (request, send) => (endedBy ? Promise.reject(endedBy) : send(request)),
      onTimeoutError: name => {
        throw new ConnectionLost(`no answer to ${name} within ${timeoutMs} ms`)
      },
      // A result that cannot be sent becomes the error of its call, instead of an uncaught one here.
      onGeneralError: (_error, name) => name !== undefined,
    },
  )
  channel.listen(receive, close)
  const notify = (name: string, ...args: unknown[]): void => void rpc.$callEvent(name, ...args).catch(close)
  return { call: rpc as unknown as RemoteCalls<Calls>, notify, closed, close }
}

/** Prepares a message for JSON, which would lose the name and message of an error, and undefined arguments. */
function encode(message: RpcMessage): RpcMessage {
  const { a: args, e: error } = message
  if (error instanceof Error) return { ...message, e: { ...error, name: error.name, message: error.message } }
  if (!args?.includes(undefined)) return message
  return { ...message, unset: args.flatMap((arg, index) => (arg === undefined ? index : [])) }
}

/** Rebuilds an error from the fields that `encode` sent, with its class if `classes` has its name. */
function decodeError(fields: unknown, classes: NonNullable<RpcOptions['errors']>): Error {
  const error: Error = Object.assign(new Error(), fields)
  const known = Object.entries(classes).find(([name]) => name === error.name)
  return known ? Object.setPrototypeOf(error, known[1].prototype) : error
}
