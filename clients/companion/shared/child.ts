// A program that a stand-in starts, with the events of a ChildProcess.
import { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import { constants } from 'node:os'
import { PassThrough, pipeline } from 'node:stream'
import { getSystemErrorName } from 'node:util'
import type { NodeChild } from '../../../node/node-process.ts'

/** Returns the usual name of a signal. */
export const signalName = (number: number): NodeJS.Signals =>
  (Object.entries(constants.signals).find(([, each]) => each === number)?.[0] ?? `SIG${number}`) as NodeJS.Signals

export class RemoteChild extends EventEmitter implements NodeChild {
  pid: number | undefined
  exitCode: number | null = null
  signalCode: NodeJS.Signals | null = null
  readonly stdin: PassThrough | null
  readonly stdout = new PassThrough()
  readonly stderr = new PassThrough()
  readonly #program: string
  readonly #sendSignal: (pid: number, signal: number) => void
  /** Its end, and that of both outputs. */
  #awaited = 3

  constructor(program: string, hasInput: boolean, sendSignal: (pid: number, signal: number) => void) {
    super()
    this.#program = program
    this.#sendSignal = sendSignal
    this.stdin = hasInput ? new PassThrough() : null
    for (const output of [this.stdout, this.stderr]) output.once('close', () => this.#settle())
  }

  /** Takes the connection for one of its three descriptors. */
  attach(descriptor: number, socket: Socket): void {
    const close = (): void => void socket.destroy()
    if (descriptor > 0) pipeline(socket, descriptor === 1 ? this.stdout : this.stderr, close)
    else pipeline(this.stdin!, socket, close)
  }

  kill(signal: NodeJS.Signals | number = 'SIGTERM'): boolean {
    if (this.#hasEnded) return false
    if (this.pid === undefined) this.once('spawn', () => this.kill(signal))
    else this.#sendSignal(this.pid, typeof signal === 'number' ? signal : constants.signals[signal])
    return true
  }

  started(pid: number): void {
    this.pid = pid
    this.emit('spawn')
  }

  failed(errno: number): void {
    const code = getSystemErrorName(-errno)
    this.exitCode = -errno
    this.emit('error', Object.assign(new Error(`spawn ${this.#program} ${code}`), { code }))
    this.#settle()
    this.closeStreams()
  }

  /** `status`: as wait(2) gives it. */
  ended(status: number): void {
    if (this.#hasEnded) return
    const signal = status & 0x7f
    if (signal === 0) this.exitCode = status >> 8
    else this.signalCode = signalName(signal)
    this.stdin?.destroy()
    this.emit('exit', this.exitCode, this.signalCode)
    this.#settle()
  }

  closeStreams(): void {
    for (const stream of [this.stdin, this.stdout, this.stderr]) stream?.destroy()
  }

  get #hasEnded(): boolean {
    return this.exitCode !== null || this.signalCode !== null
  }

  #settle(): void {
    if (--this.#awaited === 0) this.emit('close', this.exitCode, this.signalCode)
  }
}
