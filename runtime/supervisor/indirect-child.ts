// Represents a program that another process starts on our behalf, with the events of a ChildProcess. That process is
// the tracer (tracer-programs.ts), or the keeper in another container (containers/keeper.ts). The code that talks to it
// reports what happens through `started`, `failed` and `ended`.

import { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import { constants } from 'node:os'
import { PassThrough, pipeline } from 'node:stream'
import { getSystemErrorName } from 'node:util'
import { required } from '../../foundation/required.ts'
import type { NodeChild } from '../node-child.ts'

/** Returns the usual name of a signal. */
const signalName = (number: number): NodeJS.Signals =>
  (Object.entries(constants.signals).find(([, each]) => each === number)?.[0] ?? `SIG${number}`) as NodeJS.Signals

/** The codes of errors with which a stream ends early. */
const CLOSED = /^(EPIPE|ECONNRESET|ECANCELED|ERR_STREAM_\w+)$/

interface IndirectChildParts {
  readonly program: string
  readonly hasInput: boolean
  readonly sendSignal: (pid: number, signal: NodeJS.Signals) => void
}

export class IndirectChild extends EventEmitter implements NodeChild {
  pid: number | undefined
  exitCode: number | null = null
  signalCode: NodeJS.Signals | null = null
  readonly stdin: PassThrough | null
  readonly stdout = new PassThrough()
  readonly stderr = new PassThrough()
  readonly #parts: IndirectChildParts
  /** The number of events before `close`: the exit, and the end of each of the two outputs. */
  #awaited = 3

  constructor(parts: IndirectChildParts) {
    super()
    this.#parts = parts
    this.stdin = parts.hasInput ? new PassThrough() : null
    for (const output of [this.stdout, this.stderr]) output.once('close', () => this.#settle())
  }

  /** Takes the connection for one of its three descriptors. */
  attach(descriptor: number, socket: Socket, onDefect: (error: Error) => void): void {
    const stream = required([this.stdin, this.stdout, this.stderr][descriptor], 'the stream of descriptor', descriptor)
    pipeline(descriptor === 0 ? [stream, socket] : [socket, stream], error => {
      socket.destroy()
      // What a reader of the output throws arrives here too.
      if (error && !CLOSED.test(error.code ?? '')) onDefect(error)
    })
  }

  kill(signal: NodeJS.Signals | number = 'SIGTERM'): boolean {
    if (this.#hasEnded) return false
    if (this.pid === undefined) this.once('spawn', () => this.kill(signal))
    else this.#parts.sendSignal(this.pid, typeof signal === 'number' ? signalName(signal) : signal)
    return true
  }

  started(pid: number): void {
    this.pid = pid
    this.emit('spawn')
  }

  /** Reports an error once the caller has added its listeners. */
  refuse(errno: number): this {
    process.nextTick(() => this.failed(errno))
    return this
  }

  failed(errno: number, message?: string): void {
    if (this.#hasEnded) return
    this.pid = undefined
    const code = getSystemErrorName(-errno)
    this.exitCode = -errno
    this.emit('error', Object.assign(new Error(message ?? `spawn ${this.#parts.program} ${code}`), { code }))
    this.#settle()
    for (const stream of [this.stdin, this.stdout, this.stderr]) stream?.destroy()
  }

  /** Reports the exit. `status` is in the form of wait(2). */
  ended(status: number): void {
    if (this.#hasEnded) return
    const signal = status & 0x7f
    if (signal === 0) this.exitCode = status >> 8
    else this.signalCode = signalName(signal)
    this.stdin?.destroy()
    if (this.pid === undefined) for (const output of [this.stdout, this.stderr]) output.end()
    this.emit('exit', this.exitCode, this.signalCode)
    this.#settle()
  }

  get #hasEnded(): boolean {
    return this.exitCode !== null || this.signalCode !== null
  }

  #settle(): void {
    if (--this.#awaited === 0) this.emit('close', this.exitCode, this.signalCode)
  }
}
