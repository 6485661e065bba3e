// Arms the failpoints of a client in its tracer, and reports when one holds the client (ADR 20). A *failpoint* is a
// disk call, a log line or a function at which the tracer, a native program, stops the client until a fault strikes.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { FailpointFault, HostFault } from '../../api/control/host-faults.ts'
import { type CountedCall, diskCalls, failpointText, MAX_HOLD_MS } from '../../api/experiment/failpoints.ts'
import { lifePhases } from '../../api/observing/life-phases.ts'
import { required } from '../../foundation/required.ts'
import type { CodeWatch } from './code-watch.ts'
import type { NativeTracer } from './native.ts'

/** The sizes in `struct counted` of native/faults/failpoints.c. */
const COUNTED_BYTES = { numbers: 5 * 8, whole: 5 * 8 + 256 }

export interface FailpointListener {
  /**
   * Is called when a failpoint holds the client. `where` continues the words "it was held". If only one thread is held,
   * `threadUntil` is the latest end of the hold.
   */
  onHold(id: string, where: string, threadUntil?: number): void
  /** The failpoint that has held one thread was removed. */
  onRelease(id: string): void
  /** Begins the shutdown that a failpoint waits for. */
  shutDown(): void
}

interface Armed {
  readonly fault: FailpointFault
  linesLeft: number
  hasHeld: boolean
}

/** Compares the ends too, because another run of the experiment uses the same id. */
const isSame = (a: HostFault, b: HostFault): boolean => a.id === b.id && a.endsAt === b.endsAt

export class Failpoints {
  readonly #tracer: NativeTracer
  readonly #code: CodeWatch | undefined
  readonly #listener: FailpointListener
  /** The armed failpoints, by their slots in the tracer. */
  readonly #armed = new Map<number, Armed>()

  constructor(tracer: NativeTracer, code: CodeWatch | undefined, listener: FailpointListener) {
    this.#tracer = tracer
    this.#code = code
    this.#listener = listener
    tracer.onNotice('held', text => {
      const [, slot, file = ''] = /^(\d+) (.*)/.exec(text) ?? []
      const armed = this.#armed.get(Number(slot))
      if (!armed) return
      armed.hasHeld = true
      const { id, name, holdMs = MAX_HOLD_MS } = armed.fault
      listener.onHold(id, failpointText({ ...armed.fault, file }), name ? Date.now() + holdMs : undefined)
    })
  }

  /**
   * Arms exactly the failpoints among these faults. The removal of one ends its hold.
   * @throws Error with the tracer's reason
   */
  async apply(faults: readonly HostFault[]): Promise<void> {
    for (const [slot, armed] of this.#armed) {
      const { fault } = armed
      if (faults.some(other => isSame(other, fault))) continue
      this.#code?.forget(slot)
      // The notice of a hold may still come before the answer.
      await this.#sendToTracer(slot, { ...fault, endsAt: 0 }).finally(() => this.#armed.delete(slot))
      if (armed.hasHeld && fault.name) this.#listener.onRelease(fault.id)
    }
    for (const fault of faults) {
      if (fault.kind !== 'failpoint' || this.#find(fault)) continue
      let slot = 0
      while (this.#armed.has(slot)) slot++
      this.#armed.set(slot, { fault, linesLeft: fault.occurrence ?? 1, hasHeld: false })
      try {
        await this.#sendToTracer(slot, fault)
        if (fault.name) await this.#code?.awaitFunction(slot, fault.name)
      } catch (error) {
        this.#armed.delete(slot)
        throw error
      }
      if (fault.during === 'stop') this.#listener.shutDown()
    }
  }

  get isHoldingThread(): boolean {
    return this.#armed.values().some(({ fault, hasHeld }) => hasHeld && fault.name !== undefined)
  }

  /** Takes each line of the client's output. */
  readonly readLine = (line: string): void => {
    for (const [slot, armed] of this.#armed)
      if (armed.fault.line && line.includes(armed.fault.line) && --armed.linesLeft === 0)
        this.#tracer.request('hold', slot).catch(() => {})
  }

  /**
   * Returns whether the node's next process must inherit the fault. Of the failpoints, it inherits only those that
   * still wait for a start or a catch-up.
   */
  outlastsProcess(fault: HostFault): boolean {
    if (fault.kind !== 'failpoint') return true
    return (fault.during === 'start' || fault.during === 'catch-up') && !this.#find(fault)?.hasHeld
  }

  #find(fault: HostFault): Armed | undefined {
    return this.#armed.values().find(armed => isSame(armed.fault, fault))
  }

  /** Puts the failpoint into one of the tracer's slots. A fault with `endsAt: 0` empties the slot. */
  #sendToTracer(slot: number, fault: FailpointFault): Promise<void> {
    const { endsAt, holdMs = MAX_HOLD_MS, call, hold, occurrence = 1, during, file = '*' } = fault
    const callNumber = call ? diskCalls.indexOf(call) : -1
    const phase = during ? lifePhases.indexOf(during) : -1
    const isAfter = Number(hold === 'after')
    return this.#tracer.request('failpoint', slot, endsAt, holdMs, callNumber, isAfter, occurrence, phase, file)
  }
}

/** Returns the calls that the tracers of all of the node's processes have counted while they watched its writes. */
export function readCountedCalls(dataDir: string): CountedCall[] {
  const calls: CountedCall[] = []
  try {
    const table = readFileSync(join(dataDir, HOST_FOLDER, 'disk-calls'))
    for (let at = 0; at < table.length && table.readDoubleLE(at) > 0; at += COUNTED_BYTES.whole) {
      const numberAt = (index: number): number => table.readDoubleLE(at + 8 * index)
      const during = required(lifePhases[numberAt(1)], 'the phase', numberAt(1))
      const call = required(diskCalls[numberAt(2)], 'the disk call', numberAt(2))
      const file = table.toString('utf8', at + COUNTED_BYTES.numbers, table.indexOf(0, at + COUNTED_BYTES.numbers))
      calls.push({ during, call, file, count: numberAt(0), visits: numberAt(3) })
    }
  } catch {
    // The file is missing if the node's writes were never watched.
  }
  return calls
}
