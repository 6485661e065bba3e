// Runs simulations in a child process, because a simulation replaces Node.js' clock with a virtual one.

import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import {
  JOURNAL_FD,
  OWN_FAILURE_CODE,
  type SimulationJob,
  type SimulationListener,
  type SimulatorCalls,
} from '../../chaos/runner/simulation-job.ts'
import { unlessAborted } from '../../foundation/async/unless-aborted.ts'
import { required } from '../../foundation/required.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { ConnectionLost, connectRpc, type RemoteCalls } from '../../foundation/rpc/connection.ts'
import { placements } from '../../testnet/expand.ts'
import { UsageError } from '../errors.ts'

/** These V8 options tune the garbage collector of the child process. */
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
  // The collector's threads would take more CPU time in all, and the other cores are needed for other runs.
  '--single-threaded-gc',
  // The profile is flat, so the highest tier of the compiler costs a short run more than it gains.
  '--invocation-count-for-turbofan=50000',
]
/** This much of the end of the simulator's stderr is kept, to explain a failure. */
const MAX_STDERR_CHARS = 4_096
/**
 * A process is replaced after this many runs. The nodes of earlier runs are never stopped, so libraries keep memory for
 * them.
 */
const MAX_RUNS = 50

/** A simulation counts as hung when its virtual time stands still for this many seconds, plus one for each node. */
const SILENT_SECONDS = 120
const HUNG = 'the simulation hung: virtual time stood still, as it does when a node loops forever'

/** The simulation did not reach its end, because a node threw or hung, or another process ended the simulator. */
export class SimulationEnded extends Error {
  override readonly name = 'SimulationEnded'
  /**
   * This is false if another process ended the simulator or the runner failed, which says nothing about the nodes. A
   * full heap is a defect.
   */
  readonly isDefect: boolean
  /** These are the last lines of the nodes' logs, and the error. */
  readonly log: readonly string[]
  constructor(message: string, isDefect: boolean, log: readonly string[] = []) {
    super(message)
    this.isDefect = isDefect
    this.log = log
  }
}

/**
 * Returns the path of the simulator's bundle. Only a bundled command can simulate, because one that runs from source is
 * newer than dist/.
 */
export function simulatorScript(here = import.meta.dirname): string {
  if (existsSync(join(here, 'sim.js'))) return join(here, 'sim.js')
  throw new UsageError('the simulator is older than the source', 'run `npm run build`')
}

/**
 * Runs one job at a time. Later jobs reuse the process, whose code is compiled by then. That does not affect their
 * records.
 */
export class Simulator {
  readonly #script: string
  #child: ChildProcess | undefined
  #calls!: RemoteCalls<SimulatorCalls>
  #onAlive: SimulationListener['alive'] = () => {}
  #runs = 0
  #stderr = ''

  /** `script` is the bundle of sim/main.ts. */
  constructor(script: string) {
    this.#script = script
  }

  /**
   * Passes the journal to `onText` in pieces as the run goes. `onText` must not throw.
   * @throws PreflightFailed when the run cannot begin, the signal's reason, SimulationEnded
   */
  async run(job: SimulationJob, signal?: AbortSignal, onText?: (text: string) => void): Promise<void> {
    if (this.#runs >= MAX_RUNS || !this.#child?.connected) this.stop()
    const child = this.#child ?? this.#start(job)
    this.#runs++
    const hung = new AbortController()
    const limit = SILENT_SECONDS + placements(job.testnet).length
    // The watchdog counts ticks and not time, so that a command that was suspended does not take its simulator for
    // hung.
    let ticks = 0
    const watchdog = setInterval(() => ++ticks >= limit && hung.abort(), 1_000)
    let hasBegun = false
    this.#onAlive = () => {
      ticks = 0
      hasBegun = true
    }
    const journal = child.stdio[JOURNAL_FD] as Readable
    let received = 0
    const onData = (text: string): void => {
      received += text.length
      onText?.(text)
    }
    journal.setEncoding('utf8').on('data', onData)
    try {
      const until = AbortSignal.any([hung.signal, ...(signal ? [signal] : [])])
      const written = await unlessAborted(this.#calls.simulate(job), until)
      while (received < written) await unlessAborted(once(journal, 'data'), until)
    } catch (error) {
      this.stop()
      if (error instanceof ConnectionLost) throw this.#whyEnded(child, hasBegun)
      if (!hung.signal.aborted) throw error
      throw new SimulationEnded(hasBegun ? HUNG : 'the simulator did not start', hasBegun)
    } finally {
      clearInterval(watchdog)
      journal.off('data', onData)
    }
  }

  /** Explains why the simulator ended. If it had not begun the job, no node has run, so that is no defect. */
  #whyEnded({ signalCode, exitCode }: ChildProcess, hasBegun: boolean): SimulationEnded {
    const lines = this.#stderr.trim().split('\n')
    // Before the error, the simulator prints the last log lines, which are JSON. The first of them may be cut.
    const error = lines.slice(lines.findLastIndex(line => line.endsWith('}')) + 1).join(' ')
    if (hasBegun && exitCode !== OWN_FAILURE_CODE && (signalCode === null || signalCode === 'SIGABRT'))
      return new SimulationEnded(`the simulation crashed: ${error}`, true, lines)
    return new SimulationEnded(
      `the simulator ended with ${signalCode ?? `code ${exitCode}`}${error && `: ${error}`}`,
      false,
    )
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
      stdio: ['ignore', 'ignore', 'pipe', 'ipc', 'pipe'],
    })
    required(child.stderr, "the simulator's stderr")
      .setEncoding('utf8')
      .on('data', text => {
        this.#stderr = (this.#stderr + text).slice(-MAX_STDERR_CHARS)
      })
    // After 'close', all output of the process has arrived.
    const ended = once(child, 'close').then(
      () => new ConnectionLost(),
      error => error,
    )
    const listener: SimulationListener = { alive: () => this.#child === child && this.#onAlive() }
    this.#calls = connectRpc<SimulatorCalls>(ipcChannel(child, ended), listener, { errors: { PreflightFailed } }).call
    killWithThisProcess(child)
    this.#child = child
    this.#runs = 0
    this.#stderr = ''
    return child
  }
}

/**
 * Makes sure that the simulator dies with this process. One that loops forever cannot notice that its parent is gone,
 * so a shell waits for a pipe from the parent to close, and then kills it.
 */
function killWithThisProcess(child: ChildProcess): void {
  const guard = spawn('sh', ['-c', 'read -r _; kill -s KILL "$1"', 'trellis-guard', `${child.pid}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  guard.on('error', () => {})
  child.once('exit', () => guard.kill('SIGKILL'))
}
