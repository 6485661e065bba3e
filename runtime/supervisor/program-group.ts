// A `ProgramGroup` has all programs of one life of a client: its processes, and the commands that prepare and query it.
// They are paused and killed together. If the machine has the tracer, they are its children, and otherwise those of
// this process. The *leader* is the tracer, or an idle process in the node's namespaces. A *life* is one run from a
// start to its end, and the *tracer* is the native program that injects disk and clock faults.

import { type ChildProcess, spawn } from 'node:child_process'
import { constants } from 'node:os'
import type { Duplex } from 'node:stream'
import { IMAGE_ENV_VARIABLE } from '../../api/cluster/pod-layout.ts'
import { pause } from '../../foundation/async/pause.ts'
import { freeze, thaw } from '../../foundation/process/freeze.ts'
import { isProcessRunning, processTree } from '../../foundation/process/process-usage.ts'
import { sendToGroup } from '../../foundation/process/signals.ts'
import type { FoundTracer } from '../../foundation/programs/native-program.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { required } from '../../foundation/required.ts'
import { alive } from '../../foundation/try-lock.ts'
import { type AskTracer, tracerAt } from '../host/native.ts'
import type { ChildOptions, NodeChild } from '../node-child.ts'
import type { NodeProcess } from '../node-process.ts'
import { commandLine, type ProgramPlacement, withScriptPaths } from './command-line.ts'
import { podLayout, podProcess } from './containers/spawn.ts'
import { IndirectChild } from './indirect-child.ts'
import type { LifeEnd, NodeLife } from './node-life.ts'
import { niceSession } from './priority.ts'
import { TracerPrograms } from './tracer-programs.ts'

/** A process that has escaped may keep the output of a killed one open, so it is read only for this long. */
const DRAIN_MS = 1_000
/** A killed process first completes a call that waits for the disk. */
const GONE_WITHIN_MS = 3_000
const GONE_POLL_MS = 5

/**
 * The image's own values of the variables that were changed for the node supervisor
 * (testnet/containers/container-start.ts). The image's programs get these values back.
 */
const imageEnv: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries<string | null>(JSON.parse(process.env[IMAGE_ENV_VARIABLE] ?? '{}')).map(([name, value]) => [
    name,
    value ?? undefined,
  ]),
)

export interface GroupPlace extends Pick<ProgramPlacement, 'enter' | 'nice'> {
  /** Takes the place of `enter` for the first process, and also prepares the namespaces for a start. */
  readonly enterFirst?: readonly string[] | undefined
  readonly tracer: FoundTracer
  /** Variables for every program. */
  readonly env: NodeJS.ProcessEnv
  /** Writes to the node's log. */
  readonly write: NodeProcess['write']
  /** Returns the pid of a child outside of our PID namespace. */
  readonly outerPid?: ((pid: number) => number | undefined) | undefined
}

export class ProgramGroup implements NodeLife, NodeProcess {
  readonly #ended = Promise.withResolvers<LifeEnd>()
  readonly #gone = new AbortController()
  readonly ended = this.#ended.promise
  readonly gone = this.#gone.signal
  readonly closed = this.ended.then(() => this.#drain())
  readonly askTracer: AskTracer
  readonly writeOutput: NodeProcess['writeOutput']
  /** Resolves when the namespaces are prepared, or the life has ended. */
  readonly opened: Promise<unknown>
  /** The owner replaces this once it has something to shut down. */
  terminate = (): void => this.exit(0)
  /** Is called before a kill, so that the owner can still end this life in another way. */
  beforeKill = (): void => {}
  readonly #place: GroupPlace
  readonly #leader: ChildProcess | undefined
  readonly #traced: TracerPrograms | undefined
  /** The programs whose output is still open. */
  readonly #children = new Set<NodeChild>()
  #pid: number | undefined
  #killed: readonly number[] = []
  #resumed: PromiseWithResolvers<void> | undefined
  #onExit = (): void => {}

  constructor(place: GroupPlace, onDefect: (error: unknown) => void) {
    this.#place = place
    this.writeOutput = place.write
    const { tracer, enter } = place
    // Without a tracer, an idle process shows the sockets of the namespace.
    const command = 'program' in tracer ? [tracer.program, 'parent'] : enter && ['sh', '-c', 'exec cat <&4 >&4']
    const leader = command && this.#startLeader(command)
    const ask = leader && tracerAt(leader.stdio[4] as Duplex)
    this.#leader = leader
    this.askTracer = 'problem' in tracer ? async () => tracer.problem : required(ask, 'the connection to the tracer')
    if ('program' in tracer)
      this.#traced = new TracerPrograms(
        required(leader, 'the process of the tracer').stdio[3] as Duplex,
        this.untilRunning,
        onDefect,
      )
    // Both kinds of leader answer an empty line once they run.
    this.opened = Promise.race([ask?.(''), this.ended])
  }

  /** The first process. A group without a leader has none before its client runs, and then this process stands in. */
  get pid(): number {
    return this.#pid ?? process.pid
  }

  get procFolder(): string {
    return `/proc/${this.#place.enter ? required(this.#leader, 'the leader of the programs').pid : 'self'}`
  }

  get enter(): readonly string[] | undefined {
    return this.#place.enter
  }

  get roots(): number[] {
    return (this.#traced ? [this.#leader] : [...this.#children]).flatMap(child => {
      if (child?.pid === undefined) return []
      // A program stays here after its exit while a daemon has its output open. Another process may then get its pid.
      const hasExited = child.exitCode !== null || child.signalCode !== null
      return hasExited && alive(child.pid) ? [] : child.pid
    })
  }

  get isPaused(): boolean {
    return this.#resumed !== undefined
  }

  readonly untilRunning = async (): Promise<void> => {
    while (this.#resumed) await this.#resumed.promise
  }

  readonly write = (output: string | Buffer): void => {
    if (!this.gone.aborted) this.#place.write(output)
  }

  spawn(command: readonly string[], options: ChildOptions): NodeChild {
    if (this.gone.aborted)
      return new IndirectChild({ program: command[0] ?? '', hasInput: true, sendSignal() {} }).refuse(
        constants.errno.ESRCH,
      )
    const { enter, nice = 0 } = this.#place
    const words = withNode(withScriptPaths(command, podLayout.scripts), { ...process.env, ...options.env })
    const changes = { ...this.#place.env, ...(words[0] !== process.execPath && imageEnv), ...options.env }
    const env = { ...process.env, ...changes }
    if (this.#traced) return this.#track(this.#traced.spawn(words, { ...options, env }))
    // Without `enter`, the command is passed as written, because its container may have another Node.js than ours.
    const line = enter ? commandLine(words, { enter, nice }) : command
    const child = podProcess.spawn(line, { ...options, env: changes, detached: true })
    child.once('spawn', () => {
      if (this.isPaused) sendToGroup(required(child.pid, 'the pid of the program'), 'SIGSTOP')
      if (!options.isClient) return
      if (!this.#leader) this.#pid ??= child.pid
      void niceSession(required(child.pid, 'the pid of the program'), nice, () => this.#children.has(child))
    })
    return this.#track(child)
  }

  async pause(isWanted: () => boolean): Promise<number> {
    this.#resumed ??= Promise.withResolvers()
    const running = await Promise.all(this.roots.map(pid => freeze(pid, isWanted)))
    return running.reduce((sum, count) => sum + count, 0)
  }

  resume(): void {
    if (!this.gone.aborted) for (const pid of this.roots) thaw(pid)
    this.#resumed?.resolve()
    this.#resumed = undefined
  }

  kill(): void {
    this.beforeKill()
    this.#end({ code: null, signal: 'SIGKILL' })
  }

  onExit(listener: () => void): void {
    this.#onExit = listener
  }

  /** Ends this life with one of the exit codes of a node, and kills what still runs. */
  exit(code: number, client?: LifeEnd['client']): void {
    if (!this.gone.aborted) this.#onExit()
    this.#end({ code, signal: null, client, ...(code === 1 && !client && { isDefect: true }) })
  }

  #startLeader(command: readonly string[]): ChildProcess {
    const { enterFirst: enter, nice = 0, env, write, outerPid = pid => pid } = this.#place
    const [program = '', ...args] = commandLine(command, { enter, nice })
    const leader = spawn(program, args, {
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'],
    })
    leader.on('error', ({ message }) => this.#end({ code: null, signal: null, failure: message }))
    // A client may kill its whole process group.
    leader.once('exit', (code, signal) => this.#end({ code, signal, ...(signal !== 'SIGKILL' && { isDefect: true }) }))
    required(leader.stderr, 'the error output of the leader').on('data', write)
    if (leader.pid === undefined) return leader
    this.#pid = outerPid(leader.pid)
    void niceSession(leader.pid, nice, () => !this.gone.aborted)
    this.#track(leader as NodeChild)
    return leader
  }

  #track(child: NodeChild): NodeChild {
    this.#children.add(child)
    return child.once('close', () => this.#children.delete(child))
  }

  /** Ends this life with this result, and kills all of its processes. Later calls do nothing. */
  #end(end: Omit<LifeEnd, 'at'>): void {
    if (this.gone.aborted) return
    this.#killed = processTree(this.roots)
    for (const pid of this.#killed) sendToGroup(pid, 'SIGKILL')
    this.#ended.resolve({ at: Date.now(), ...end })
    this.#gone.abort()
    this.#traced?.close()
    // A program that still waits for its container has no pid, so the kill above has missed it.
    for (const child of this.#children) if (child instanceof IndirectChild) child.kill('SIGKILL')
    this.resume()
  }

  /** Waits until no process can change a file any more, and their last output is in the log. */
  async #drain(): Promise<void> {
    const from = performance.now()
    const isWithin = (ms: number): boolean => performance.now() - from < ms
    do await pause(GONE_POLL_MS)
    while (
      (this.#children.size > 0 && isWithin(DRAIN_MS)) ||
      (this.#killed.some(isProcessRunning) && isWithin(GONE_WITHIN_MS))
    )
    for (const { stdout, stderr } of this.#children) for (const stream of [stdout, stderr]) stream?.destroy()
  }
}
