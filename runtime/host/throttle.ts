// Limits the CPU time of a node and of its client, through a child process (throttle-child.ts) that runs while there is
// a limit.

import { extname, join } from 'node:path'
import { createInterface } from 'node:readline'
import type { HostCounters } from '../../api/control/host-faults.ts'
import { processTree, readCpuTime } from '../../foundation/process/process-usage.ts'
import { sendSignal } from '../../foundation/process/signals.ts'
import { ownNode } from '../../foundation/programs/own-node.ts'
import { required } from '../../foundation/required.ts'
import type { NodeChild } from '../node-child.ts'
import type { NodeProcess } from '../node-process.ts'
import { exemptFromFaults } from './native.ts'

/** The child reads each order as a line of JSON, and answers with its counters. */
export interface ThrottleOrder {
  readonly faults: readonly { readonly milliCores: number; readonly endsAt: number }[]
  /** The permanent limit in thousandths of a core, or null if there is none. The lowest of all limits applies. */
  readonly standing: number | null
  /** A process that is limited without its descendants. */
  readonly own: number | null
  /** Processes that are limited with their descendants. All share one limit. */
  readonly programs: readonly number[]
}

/** These counters cover only the times in which the limit came from a fault. */
export type ThrottleCounters = Pick<HostCounters, 'stoppedMs' | 'cpuMs'>

/** The script beside this file: a bundle in a release, else the source. */
const childScript = (): string => join(import.meta.dirname, `throttle-child${extname(import.meta.filename)}`)

export const whyNoThrottle = (): string | undefined =>
  readCpuTime(process.pid)
    ? undefined
    : "limiting the CPU time of a node needs Linux's /proc; run the experiment on Linux, or with --simulated"

interface Running {
  readonly child: NodeChild
  /** The orders that the child has not answered yet. */
  readonly waiting: PromiseWithResolvers<void>[]
}

export class Throttle {
  readonly #node: NodeProcess
  #order: ThrottleOrder
  #running: Running | undefined
  #counters: ThrottleCounters = { stoppedMs: 0, cpuMs: 0 }

  constructor(node: NodeProcess, order: Pick<ThrottleOrder, 'own' | 'standing'>) {
    this.#node = node
    this.#order = { ...order, faults: [], programs: [] }
    this.setPrograms([])
  }

  /**
   * Resolves when the limits are in force.
   * @throws Error if the child cannot be started.
   */
  setFaults(faults: ThrottleOrder['faults']): Promise<void> {
    return this.#sendOrder({ faults })
  }

  get hasFault(): boolean {
    return this.#order.faults.length > 0
  }

  setPrograms(programs: readonly number[]): void {
    // The next renewal of a fault tries again.
    this.#sendOrder({ programs }).catch(() => {})
  }

  /** Sends the changed limits to the child and waits for its answer. It starts or ends the child as needed. */
  async #sendOrder(change: Partial<Pick<ThrottleOrder, 'faults' | 'programs'>>): Promise<void> {
    this.#order = { ...this.#order, ...change }
    if (this.#hasLimit) this.#running ??= this.#start()
    if (!this.#running) return
    const { child, waiting } = this.#running
    const answer = Promise.withResolvers<void>()
    waiting.push(answer)
    required(child.stdin, 'the input of the throttle').write(`${JSON.stringify(this.#order)}\n`)
    await answer.promise
    if (this.#hasLimit || waiting.length > 0) return
    this.#running = undefined
    child.kill()
  }

  /** Returns the totals since the start of this process. */
  async counters(): Promise<ThrottleCounters> {
    if (this.#running) await this.#sendOrder({}).catch(() => {})
    return this.#counters
  }

  get #hasLimit(): boolean {
    return this.hasFault || this.#order.standing !== null
  }

  #start(): Running {
    const child = this.#node.spawn([...ownNode(), childScript()], { env: exemptFromFaults, hasInput: true })
    required(child.stdin, 'the input of the throttle').on('error', () => {})
    child.stderr.on('data', output => this.#node.write(output))
    const running: Running = { child, waiting: [] }
    const before = this.#counters
    createInterface(child.stdout).on('line', line => {
      const { stoppedMs, cpuMs }: ThrottleCounters = JSON.parse(line)
      this.#counters = { stoppedMs: before.stoppedMs + stoppedMs, cpuMs: before.cpuMs + cpuMs }
      running.waiting.shift()?.resolve()
    })
    const fail = (how: string): void => {
      if (this.#running !== running) return
      this.#running = undefined
      const isGone = this.#node.gone?.aborted
      if (!isGone) for (const pid of processTree(this.#order.programs)) sendSignal(pid, 'SIGCONT')
      const error = new Error(`the process that limits the CPU time ${how}`)
      for (const { reject } of running.waiting) reject(error)
      // This ends the node, which must not run on without its limit.
      if (this.#order.standing !== null && !isGone) throw error
    }
    child.on('error', error => fail(`cannot be started: ${error.message}`))
    child.once('exit', (code, signal) => fail(`ended with ${signal ?? `exit code ${code}`}`))
    return running
  }
}
