// Runs simulations in a process of its own, because they replace Node's clock.
import { type ChildProcess, fork } from 'node:child_process'
import { on } from 'node:events'
import { parseRunRecord, type RunRecord } from '../../chaos/record.ts'
import { PreflightFailed } from '../../chaos/runner/preflight.ts'
import { onOtherClock, type RunProgress } from '../../chaos/runner/progress.ts'
import type { SimulationJob, SimulatorMessage } from '../../chaos/runner/simulation-job.ts'
import { placements } from '../../testnet/expand.ts'

const flags = [
  // A simulation makes many objects that live for a moment.
  '--min-semi-space-size=32',
  '--max-semi-space-size=64',
  // V8 would let the old space grow to four times what is alive in it.
  '--heap-growing-percent=50',
]
/** A testnet up to this size has a small heap and a short run. */
const FEW_NODES = 30
const flagsForFewNodes = [
  '--initial-old-space-size=192',
  // Threads of the collector take more processor time in all, and the other cores are for other runs.
  '--single-threaded-gc',
  // The profile is flat, so the highest tier of the compiler costs a short run more than it gains.
  '--invocation-count-for-turbofan=50000',
]
/** The end of what the simulator says about a failure. */
const MAX_SAID_CHARS = 4_096
/** The most runs of one process. It bounds what libraries keep of the nodes of earlier runs, which are never stopped. */
const MAX_RUNS = 50

/** The simulator's process ended before the run did, as it does when a node throws. */
export class SimulationCrashed extends Error {
  override readonly name = 'SimulationCrashed'
  /** False when another process ended it, which says nothing about the nodes. A full heap is a defect. */
  readonly isDefect: boolean
  constructor(message: string, isDefect = true) {
    super(message)
    this.isDefect = isDefect
  }
}

/** Runs one job at a time. Later jobs use the same process, whose code is compiled by then; their records do not depend on that. */
export class Simulator {
  readonly #script: string
  #child: ChildProcess | undefined
  #runs = 0
  #said = ''

  /** `script`: the bundle of sim/main.ts. */
  constructor(script: string) {
    this.#script = script
  }

  /** @throws PreflightFailed when the run cannot begin, AbortError when the signal aborts, SimulationCrashed */
  async run(
    job: SimulationJob,
    signal?: AbortSignal,
    onProgress?: (progress: RunProgress) => void,
  ): Promise<RunRecord> {
    if (this.#runs >= MAX_RUNS || !this.#child?.connected) this.stop()
    const child = this.#child ?? this.#start(job)
    this.#runs++
    try {
      // It fails only when the process has ended, which is reported below.
      child.send(job, () => {})
      const messages = on(child, 'message', { signal, close: ['close'] }) as AsyncIterable<[SimulatorMessage]>
      for await (const [message] of messages) {
        if (message.kind === 'record') return parseRunRecord(message.json)
        if (message.kind === 'refused') throw new PreflightFailed(message.problems)
        onProgress?.(onOtherClock(message.progress, ms => Date.now() + ms))
      }
      throw new SimulationCrashed(
        `the simulation ended with ${child.signalCode ?? `code ${child.exitCode}`}: ${this.#said.trim()}`,
        child.signalCode === null || child.signalCode === 'SIGABRT',
      )
    } catch (error) {
      this.stop()
      throw error
    }
  }

  /** Ends the process. A later job starts another. */
  stop(): void {
    this.#child?.kill()
    this.#child = undefined
  }

  #start({ testnet }: SimulationJob): ChildProcess {
    const child = fork(this.#script, {
      execArgv: placements(testnet).length <= FEW_NODES ? [...flags, ...flagsForFewNodes] : flags,
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    child.stderr!.setEncoding('utf8').on('data', text => {
      this.#said = (this.#said + text).slice(-MAX_SAID_CHARS)
    })
    this.#child = child
    this.#runs = 0
    this.#said = ''
    return child
  }
}
