// The client of the *tracer*, the C program that injects disk and clock faults by intercepting system calls
// (native/README.md).

import { mkdirSync, readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { HostCounters } from '../../api/control/host-faults.ts'
import { type LifePhase, lifePhases } from '../../api/observing/life-phases.ts'
import {
  type FoundTracer,
  NATIVE_PROBLEM_VARIABLE,
  NATIVE_PROGRAM,
  whyNoTracer,
} from '../../foundation/programs/native-program.ts'
import { ownNode } from '../../foundation/programs/own-node.ts'
import { required } from '../../foundation/required.ts'
import { noCounters } from './host.ts'

/** Reads an environment variable and deletes it, so that child processes do not inherit it. */
function takeVariable(name: string): string | undefined {
  const value = process.env[name]
  delete process.env[name]
  return value
}
/** The file descriptor of the socket to this process's tracer, if it has one. */
const descriptor = takeVariable('TRELLIS_NATIVE_FD')
/** The error message for when this process has no tracer. */
const missing =
  takeVariable(NATIVE_PROBLEM_VARIABLE) ??
  'this fault needs a tracer that the image of the node lacks; use an image that `npm run images` or a release has built'

/** The pid to which signals for the whole node go. It is the tracer's if the tracer is this process's parent. */
export const groupLeader = Number(takeVariable('TRELLIS_NATIVE_ABOVE') ?? process.pid)
/** Variables for the environment of a child process that faults must not act on. */
export const exemptFromFaults = { TRELLIS_NATIVE_EXEMPT: '1' }
/**
 * The variables for a command that works with the chain, such as its CLI. Faults spare it too, but it sees the chain's
 * time, also after a jump.
 */
export const asChainCommand = { TRELLIS_NATIVE_EXEMPT: 'command' }

/** Returns the tracer of an image, which lies beside the bundles. */
export function imageTracer(): FoundTracer {
  const program = join(import.meta.dirname, NATIVE_PROGRAM)
  return whyNoTracer(program) === undefined ? { program } : { problem: missing }
}

/**
 * Replaces this process with the tracer of its image, which starts the same program again. The tracer then runs `above`
 * the program, as its parent, or `beside` it. It returns only if the process already has a tracer, or the image has
 * none.
 */
export function restartWithTracer(place: 'above' | 'beside'): void {
  const tracer = descriptor === undefined && imageTracer()
  if (!tracer || 'problem' in tracer) return
  const words = [tracer.program, place, ...ownNode(), ...process.execArgv, ...process.argv.slice(1)]
  required(process.execve, 'process.execve')(tracer.program, words, process.env)
}

const ENDED = 'the tracer for this fault has ended; restart the node'

/**
 * Sends a request to a tracer. Resolves with the reason why it failed, or with undefined. `onNotice` gets its
 * later notices.
 */
export type AskTracer = (line: string, onNotice?: (text: string) => void) => Promise<string | undefined>

/** Returns the function that asks the tracer at the other end of the socket. */
export function tracerAt(socket: Duplex): AskTracer {
  /** The tracer answers in order. */
  const waiting: ((answer: string) => void)[] = []
  let listener = (_text: string): void => {}
  createInterface(socket)
    .on('error', () => {})
    .on('line', line => (line.startsWith('!') ? listener(line.slice(1)) : waiting.shift()?.(line)))
  socket.on('close', () => {
    for (const answer of waiting.splice(0)) answer(ENDED)
  })
  return async (line, onNotice = listener) => {
    listener = onNotice
    if (socket.destroyed) return ENDED
    socket.write(`${line}\n`)
    const answer = await new Promise<string>(resolve => waiting.push(resolve))
    return answer === 'ok' ? undefined : answer
  }
}

let own: AskTracer | undefined

/** Sends a request to the tracer with which this process was started. */
export const askOwnTracer: AskTracer = async (line, onNotice) => {
  if (descriptor === undefined) return missing
  own ??= tracerAt(new Socket({ fd: Number(descriptor) }))
  return await own(line, onNotice)
}

/** Sends requests to the tracer of one node, and passes on its notices. */
export class NativeTracer {
  readonly #listeners = new Map<string, (text: string) => void>()
  readonly #folder: string
  readonly #isNodeTarget: boolean
  readonly #ask: AskTracer
  readonly #roots: readonly string[]
  #isOpen = false
  #problem: Promise<string | undefined> | undefined

  /**
   * With `isNodeTarget`, faults act on this process too, and not only on those that it starts. `roots` are further
   * paths with data of the node.
   */
  constructor(dataDir: string, isNodeTarget: boolean, ask = askOwnTracer, roots: readonly string[] = []) {
    this.#roots = roots
    this.#ask = ask
    this.#folder = join(dataDir, HOST_FOLDER)
    this.#isNodeTarget = isNodeTarget
  }

  /** Passes on the rest of each notice that begins with this word. The tracer sends those by itself. */
  onNotice(word: string, listener: (text: string) => void): void {
    this.#listeners.set(word, listener)
  }

  readonly #takeNotice = (notice: string): void => {
    const [, word = '', text = ''] = /^(\S+) (.*)/.exec(notice) ?? []
    this.#listeners.get(word)?.(text)
  }

  /**
   * Resolves with the reason and the fix if this process has no tracer, or the kernel does not let the tracer trace.
   */
  problem(): Promise<string | undefined> {
    this.#problem ??= this.#ask('check')
    return this.#problem
  }

  /** Resolves with whether the tracer has given the offset of the clock faults to every process of the client. */
  async hasSkewedAll(): Promise<boolean> {
    return (await this.#ask('skewed')) === undefined
  }

  /** Tells the tracer what the client does now. Without a tracer it does nothing. */
  setPhase(phase: LifePhase): void {
    void this.#ask(`phase ${lifePhases.indexOf(phase)}`)
  }

  /** Sends a request of the table in native/main.c. @throws Error with the tracer's reason */
  async request(verb: string, ...values: readonly (number | string)[]): Promise<void> {
    if (!this.#isOpen) {
      mkdirSync(this.#folder, { recursive: true })
      let reason = await this.#ask(`open ${Number(this.#isNodeTarget)} ${this.#folder}`, this.#takeNotice)
      for (const root of this.#roots) reason ??= await this.#ask(`data ${root}`)
      if (reason !== undefined) throw new Error(reason)
      this.#isOpen = true
    }
    const reason = await this.#ask([verb, ...values].join(' '))
    if (reason !== undefined) throw new Error(reason)
  }

  /** Returns the totals of all processes that have used this data folder. */
  counters(): HostCounters {
    try {
      const bytes = readFileSync(join(this.#folder, 'counters'))
      return { ...noCounters, delayedCalls: bytes.readDoubleLE(0), failedCalls: bytes.readDoubleLE(8) }
    } catch {
      // No fault has needed the tracer yet.
      return noCounters
    }
  }
}
