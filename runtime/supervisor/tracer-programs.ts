// Starts programs as children of a node's *tracer*, the native program that injects disk and clock faults into its
// descendants. native/README.md describes the messages.
import { constants as files, openSync } from 'node:fs'
import { Socket } from 'node:net'
import { constants } from 'node:os'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { sendSignal } from '../../foundation/process/signals.ts'
import type { ChildOptions } from '../node-child.ts'
import { IndirectChild } from './indirect-child.ts'

/** This must equal MAX_REQUEST in native/programs.c. */
const MAX_REQUEST_BYTES = 2 << 20

export class TracerPrograms {
  readonly #channel: Duplex
  readonly #untilRunning: () => Promise<void>
  readonly #onDefect: (error: unknown) => void
  /** The programs that have not ended, by id. */
  readonly #children = new Map<number, IndirectChild>()
  #lastId = 0

  /** A program runs only after `untilRunning` has resolved. `onDefect` gets what its listeners throw. */
  constructor(channel: Duplex, untilRunning: () => Promise<void>, onDefect: (error: unknown) => void) {
    this.#onDefect = onDefect
    this.#channel = channel
    this.#untilRunning = untilRunning
    createInterface(channel.on('error', () => {}))
      .on('error', () => {})
      .on('line', line => Promise.try(() => this.#onMessage(line)).catch(onDefect))
  }

  /** Starts a program. `env` is its whole environment. */
  spawn(command: readonly string[], { cwd = '', env, hasInput = false }: ChildOptions): IndirectChild {
    const id = ++this.#lastId
    const child = new IndirectChild({ program: command[0] ?? '', hasInput, sendSignal })
    const variables = Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    const words = [id, Number(hasInput), cwd, variables.length, ...variables, ...command].map(String)
    const request = Buffer.from(`\0\0\0\0${words.join('\0')}\0`)
    request.writeUInt32LE(request.length - 4)
    if (words.some(word => word.includes('\0'))) return child.refuse(constants.errno.EINVAL)
    if (request.length > MAX_REQUEST_BYTES) return child.refuse(constants.errno.E2BIG)
    this.#children.set(id, child)
    this.#channel.write(request)
    return child
  }

  /** Reports all programs as killed. The tracer cannot do that, because it was killed with them. */
  close(): void {
    this.#channel.destroy()
    for (const id of this.#children.keys()) this.#onMessage(`ended ${id} ${constants.signals.SIGKILL}`)
  }

  /** Handles one line from the tracer: `started ID PID`, `failed ID ERRNO` or `ended ID STATUS`. */
  #onMessage(line: string): void {
    const [verb, ...numbers] = line.split(' ')
    const [id = 0, value = 0] = numbers.map(Number)
    const child = this.#children.get(id)
    if (!child) return
    if (verb !== 'started') this.#children.delete(id)
    if (verb === 'started') this.#connect(child, value)
    else if (verb === 'failed') child.failed(value)
    else child.ended(value)
  }

  /** Opens the other ends of the child's pipes, and then signals it to execute its program. */
  #connect(child: IndirectChild, pid: number): void {
    try {
      for (const descriptor of child.stdin ? [0, 1, 2] : [1, 2]) {
        const writable = descriptor === 0
        const fd = openSync(`/proc/${pid}/fd/${descriptor}`, writable ? files.O_WRONLY : files.O_RDONLY)
        child.attach(descriptor, new Socket({ fd, writable, readable: !writable }), this.#onDefect)
      }
    } catch (error) {
      const { errno = 0, message } = error as NodeJS.ErrnoException
      sendSignal(pid, 'SIGKILL')
      return void child.failed(-errno, message)
    }
    child.started(pid)
    void this.#untilRunning().then(() => child.kill('SIGUSR1'))
  }
}
