// Runs the user's own workload, from before the steady state until sending winds down after the heal, and passes its
// operations on to the record (ADR 12).

import { MAX_OUTPUT_CHARS } from '../../../api/experiment/commands.ts'
import type { Operation } from '../../../api/workload/operations.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { OutputTail } from '../../../foundation/text/output-tail.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import { exitText } from '../../history/command-runs.ts'
import { reasonOf } from '../../target/reason.ts'
import { requireCommands, type WorkloadProgram } from '../../target/target.ts'
import type { Session } from '../session.ts'
import { chooseNode, recordedText } from './commands.ts'
import { ReportedOperations } from './reported-operations.ts'

const POLL_MS = 50
const MAX_LINE_CHARS = 1_024 * 1_024
const MAX_QUOTED_CHARS = 200
const MAX_PROBLEM_CHARS = 1_000

export class OwnWorkload {
  readonly #session: Session
  readonly #program: WorkloadProgram
  readonly #stopped = new AbortController()
  readonly #otherOutput = new OutputTail()
  readonly #counts = { lines: 0, operations: 0 }
  #unfinished = ''
  /** The workload's latest operation ended at this time. */
  #lastAt = 0
  #problem: string | undefined
  #ended: Promise<void> | undefined

  /** Returns the workload of the experiment or of the library; undefined without one. */
  static of(session: Session): OwnWorkload | undefined {
    const { workload: command } = session.experiment
    const { ownWorkload } = session.target
    if (!command) return ownWorkload && new OwnWorkload(session, ownWorkload)
    return new OwnWorkload(session, {
      ...command,
      run: request => requireCommands(session.target).run(command, request),
    })
  }

  private constructor(session: Session, program: WorkloadProgram) {
    this.#session = session
    this.#program = program
  }

  /**
   * Starts the workload, and resolves when it has reported its first operation. If none comes, this aborts the run,
   * which could not pass.
   */
  async start(): Promise<void> {
    const session = this.#session
    const { target, testnet, recorder, sampler, experiment } = session
    // The runner reads blocks only from the height of its first sample on. A transaction that was sent before that
    // could be in an earlier block, and would look lost.
    const sampledBy = session.now() + experiment.steadyState.withinMs
    await sampler.until(rounds => rounds.at(-1)?.views[0], sampledBy, session.signal)
    if (session.signal.aborted) return
    const commands = requireCommands(target)
    const names = testnet.nodes.map(({ name }) => name)
    const node = required(chooseNode(session, names), 'a node for the workload')
    const urls = new Map(names.map(name => [name, commands.urlsOf(name)]))
    const reader = new ReportedOperations({ urls, node, launchedAt: Date.now(), delayMs: commands.outputDelayMs ?? 0 })
    const started = Promise.withResolvers<void>()
    const signal = AbortSignal.any([session.signal, this.#stopped.signal])
    const onOutput = (text: string): void => session.workload.report(this.#parseOutput(text, reader))
    recorder.set({ ownWorkload: {} })
    this.#ended = this.#program
      .run({ id: 'workload', node, isLasting: true, onStart: started.resolve, onOutput, signal })
      .then(({ exitCode, problem }) => {
        if (!signal.aborted) this.#giveUp(`${problem ?? exitText(exitCode)}, but must run until Trellis ends it`)
      })
      .catch(error => this.#giveUp(`could not run: ${reasonOf(error)}`))
      .then(() => this.#recordEnd())
    await Promise.race([started.promise, this.#ended])
    await this.#expectOperation(0, 'of its start')
    if (this.#problem) session.abort(`your workload ${this.#problem}`)
  }

  /** Ends the workload once it has reported an operation after the faults. */
  async finish(faultsEnd: number): Promise<void> {
    if (!this.#stopped.signal.aborted) await this.#expectOperation(faultsEnd, 'after the faults')
    await this.stop()
  }

  /**
   * Waits for an operation that ends after this time, and gives up the workload if none comes within its timeout.
   * `since` continues the message "reported no operation within 60 s".
   */
  async #expectOperation(after: number, since: string): Promise<void> {
    const session = this.#session
    const { timeoutMs } = this.#program
    const deadline = Date.now() + timeoutMs
    const fix = 'print JSON lines with a `kind`, flush each, and give requests a timeout'
    const wait = async (): Promise<void> => {
      while (this.#lastAt <= after && !this.#stopped.signal.aborted && !session.signal.aborted)
        if (Date.now() < deadline) await pause(POLL_MS)
        else this.#giveUp(`reported no operation within ${span(timeoutMs)} ${since}; ${fix}`)
    }
    await session.showWait('an operation of your workload', session.now() + timeoutMs, wait())
  }

  /** Ends the workload, and resolves when all its operations have been passed on. */
  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#ended
  }

  /** Returns the operations in the lines that this piece of output completes. A wrong line ends the workload. */
  #parseOutput(text: string, reader: ReportedOperations): Operation[] {
    const lines = (this.#unfinished + text).split('\n')
    this.#unfinished = required(lines.pop(), 'the last line').slice(0, MAX_LINE_CHARS)
    const at = Date.now()
    const operations: Operation[] = []
    // Reading stops at a wrong line. If that line was a write, for example, a later read of its value would look like a
    // wrong answer of the node.
    for (const line of lines.values().filter(() => !this.#problem))
      try {
        this.#counts.lines++
        const found = reader.read(line, at)
        if (!found) this.#otherOutput.add(`${line}\n`)
        else operations.push(found)
      } catch (error) {
        const quoted = truncated(this.#sanitized(line), MAX_QUOTED_CHARS)
        this.#giveUp(`has a mistake in line ${this.#counts.lines}: ${(error as Error).message}. The line is ${quoted}`)
      }
    this.#counts.operations += operations.length
    this.#lastAt = operations.at(-1)?.end ?? this.#lastAt
    return operations
  }

  /** Stops the workload, and keeps the first problem for the record. */
  #giveUp(problem: string): void {
    this.#problem ??= truncated(this.#sanitized(problem), MAX_PROBLEM_CHARS)
    this.#stopped.abort()
  }

  /** Records that the workload has ended, with its number of operations and its problem, if it had one. */
  #recordEnd(): void {
    const output = this.#sanitized(this.#otherOutput.text, MAX_OUTPUT_CHARS)
    const failure = this.#problem && { problem: this.#problem, output }
    const endedAt = this.#session.now()
    this.#session.recorder.set({ ownWorkload: { operations: this.#counts.operations, endedAt, ...failure } })
  }

  /** Returns the text without secrets and control characters, cut to its last `maxChars` characters. */
  #sanitized(text: string, maxChars = Infinity): string {
    return recordedText(requireCommands(this.#session.target), text, maxChars)
  }
}
