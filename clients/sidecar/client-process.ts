// Runs the client: prepares its folder, starts its processes in the node's process group, and ends them.

import { getPriority } from 'node:os'
import { delimiter, dirname, isAbsolute } from 'node:path'
import { MAIN_PROCESS, USUAL_COMMAND_TIMEOUT_MS } from '../../api/exec.ts'
import type { ProcessExit } from '../../api/node-exit.ts'
import type { ClientStart } from '../../api/observation.ts'
import type { ClientConfig, SidecarConfig } from '../../api/sidecar-config.ts'
import { pause } from '../../foundation/pause.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { exemptFromFaults } from '../../runtime/host/native.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import type { NewEvent } from '../../runtime/observe/events.ts'
import { ProcessFaults } from '../../runtime/supervisor/process-faults.ts'
import { RunningProgram } from '../../runtime/supervisor/running-program.ts'
import { clientEnvironment } from '../presets/environment.ts'
import type { Alarms } from './alarms/alarms.ts'
import { ClientFolder } from './client-folder.ts'
import { isListening, whyPortIsTaken } from './ports.ts'

const CONNECT_EVERY_MS = 100

export interface ClientEnd extends Partial<ProcessExit> {
  /** False when it could not be started at all. */
  readonly wasRunning: boolean
  readonly reason: string
  /** The ends of the node's other processes, which follow. */
  readonly others?: readonly ProcessExit[]
}

export interface ClientProcessParts {
  readonly node: NodeProcess
  readonly config: Pick<SidecarConfig, 'dataDir' | 'client'>
  /** Watches each process of the client, but not the commands that prepare it. */
  readonly alarms?: Pick<Alarms, 'watch'>
  /** Awaited when the files are written, just before the processes start. */
  readonly beforeRun?: () => Promise<void> | undefined
  /** Called when one of the client's processes ended by itself. */
  readonly onEnd: (end: ClientEnd) => void
  /** Called with all of the client's processes when one has started or ended. */
  readonly onPrograms?: (pids: readonly number[]) => void
  /** Gets the events of faults on single processes. */
  readonly emit?: (event: NewEvent) => void
  /** Whether the client has not answered yet. A program that is interrupted then may exit with 1, as after any start that did not succeed. */
  readonly isStarting?: () => boolean
  /** The name by which faults know the main process. Default: `main`. */
  readonly mainName?: string
}

/** The main process, and the commands that prepare it, have no name. */
type Program = Partial<Omit<ClientConfig['processes'][number], 'command'>> & { readonly command: readonly string[] }

export class ClientProcess {
  /** When its first program was started. The time until that one listens is the client's own. */
  launchedAt = Date.now()
  readonly faults: ProcessFaults
  readonly #parts: ClientProcessParts
  readonly #folder: ClientFolder
  /** By name, in the order of their start. */
  readonly #programs: ReadonlyMap<string, Program>
  readonly #running = new Set<RunningProgram>()
  #isUp = false
  #isPreparing = false
  /** Aborts when the sidecar ends the processes of this start. */
  #ending = new AbortController()
  #stopping = false

  constructor(parts: ClientProcessParts) {
    this.#parts = parts
    this.#folder = new ClientFolder(parts.config)
    const { processes, stopTimeoutMs } = parts.config.client
    const { mainName = MAIN_PROCESS, emit = () => {} } = parts
    this.#programs = new Map<string, Program>(processes.map(each => [each.name, each])).set(mainName, {
      // The command of a service is complete only when its nodes have answered.
      get command() {
        return parts.config.client.command
      },
    })
    this.faults = new ProcessFaults({
      names: [...this.#programs.keys()],
      state: () => (this.#stopping ? 'over' : this.#isUp ? 'up' : 'changing'),
      running: name => (this.#isUp ? this.#find(name) : undefined),
      launch: name => this.#launch(name, this.#ending.signal),
      untilRunning: parts.node.untilRunning,
      stopTimeoutMs,
      emit,
    })
  }

  /** The client's folder. */
  get home(): string {
    return this.#parts.config.dataDir
  }

  /** The processes in the order of the file, also when a fault has started one of them later. */
  get #children(): RunningProgram[] {
    return [...this.#programs.keys()].flatMap(name => this.#find(name) ?? [])
  }

  #find(name: string): RunningProgram | undefined {
    return this.#running.values().find(program => program.name === this.#programs.get(name)!.name)
  }

  get pids(): number[] {
    return this.#children.flatMap(({ pid }) => pid ?? [])
  }

  /** What the client has in its folder from earlier starts. Read it before `start`. */
  get data(): Pick<ClientStart, 'data' | 'kept'> {
    const data = this.#folder.content
    return { data, ...(data === 'wiped' && { kept: this.#parts.config.client.keep }) }
  }

  /** The nice value of its main process, unless that is 0. */
  get priority(): Pick<ClientStart, 'nice'> {
    try {
      const nice = getPriority(this.pids.at(-1) ?? 0)
      return nice === 0 ? {} : { nice }
    } catch {
      // It has just ended.
      return {}
    }
  }

  /** Resolves once the client runs, or cannot. Does nothing after `stop`. */
  async start(): Promise<void> {
    if (this.#stopping) return
    this.#ending = new AbortController()
    const { signal } = this.#ending
    const { config, node } = this.#parts
    const { client } = config
    this.#folder.wipeIfAsked()
    await this.#folder.writeFiles()
    this.#isPreparing = true
    if (!(await this.#prepare(signal))) return
    this.#isPreparing = false
    const taken = await whyPortIsTaken(client, node, signal)
    if (taken !== undefined) return this.#parts.onEnd({ wasRunning: false, reason: taken })
    await this.#parts.beforeRun?.()
    this.launchedAt = Date.now()
    for (const name of this.#programs.keys()) if (!(await this.#launch(name, signal))) return
    this.#isUp = !signal.aborted
  }

  /** Starts a process unless it runs. Resolves with whether the next one may start. */
  async #launch(name: string, signal: AbortSignal): Promise<boolean> {
    if (signal.aborted || this.#find(name)) return !signal.aborted
    const program = this.#programs.get(name)!
    const { running, ended } = this.#spawn(program, signal)
    let hasEnded = false
    void ended.then(end => {
      if (!end || running.isStopping) return
      hasEnded = end.wasRunning && this.faults.takeEnd(name, running)
      if (!hasEnded) this.#parts.onEnd({ ...end, others: this.#children.map(other => other.exitWithNode) })
    })
    return program.listens === undefined || (await this.#awaitPort(program, signal, () => hasEnded))
  }

  /** Changes files of a client that has not started yet. @throws ConfigError */
  async changeFiles(changes: Parameters<ClientFolder['changeFiles']>[0]): Promise<void> {
    await this.#folder.writeFiles()
    await this.#folder.changeFiles(changes)
  }

  /** Runs a command in the folder of a client that has not started yet, and kills it when `timeUp` aborts. */
  async runWhileStopped(
    command: readonly string[],
    timeUp: AbortSignal,
  ): Promise<Partial<ClientEnd> & { output: string }> {
    if (this.#stopping || timeUp.aborted) return { output: '' }
    this.#isPreparing = true
    const {
      command: [build = ''],
      env,
    } = this.#parts.config.client
    // So the name of the client's program means the build that the node runs.
    const path = isAbsolute(build) && { PATH: `${dirname(build)}${delimiter}${env.PATH ?? process.env.PATH}` }
    const { running, ended } = this.#spawn({ command, env: { ...exemptFromFaults, ...path } }, this.#ending.signal)
    const kill = (): void => void running.kill()
    timeUp.addEventListener('abort', kill)
    const end = await ended
    timeUp.removeEventListener('abort', kill)
    return { ...end, output: running.output }
  }

  /** False when a command failed, or the sidecar stops. */
  async #prepare(signal: AbortSignal): Promise<boolean> {
    const { prepare, commandTimeoutMs = USUAL_COMMAND_TIMEOUT_MS } = this.#parts.config.client
    if (prepare.length === 0 || this.#folder.isPrepared) return true
    for (const command of prepare) {
      if (signal.aborted) return false
      const fail = (reason: string): void =>
        this.#parts.onEnd({ wasRunning: false, reason: `cannot be prepared: ${command.join(' ')} ${reason}` })
      const timer = setTimeout(() => fail(tooSlow('end', commandTimeoutMs)), workLimitMs(commandTimeoutMs))
      // They set up the machine, and are not run again after a fault has hit what they wrote.
      const end = await this.#spawn({ command, env: exemptFromFaults }, signal).ended
      clearTimeout(timer)
      if (end?.code === 0) continue
      if (end) fail(end.reason)
      return false
    }
    // The commands may have replaced them.
    await this.#folder.writeFiles()
    this.#folder.markPrepared()
    return true
  }

  /** Resolves with true once the process accepts connections, or a fault has made it end. */
  async #awaitPort({ name, listens = '' }: Program, signal: AbortSignal, hasEnded: () => boolean): Promise<boolean> {
    const { host, ports, startTimeoutMs } = this.#parts.config.client
    const port = ports[listens]!
    for (
      const deadline = Date.now() + workLimitMs(startTimeoutMs);
      Date.now() < deadline;
      await pause(CONNECT_EVERY_MS, signal)
    ) {
      if (signal.aborted) return false
      if (hasEnded() || (await isListening(host, port))) return true
    }
    const reason = `process ${name} ${tooSlow(`listen on ${host}:${port}`, startTimeoutMs)}`
    this.#parts.onEnd({ wasRunning: false, reason })
    return false
  }

  /** Starts a program. `ended` resolves with undefined when the sidecar has ended all processes. */
  #spawn({ name, command, env }: Program, signal: AbortSignal) {
    const { config, node, alarms, onPrograms, isStarting } = this.#parts
    const watch = this.#isPreparing ? undefined : alarms?.watch(name, node.gone)
    const child = node.spawn(command, {
      process: name,
      isClient: !this.#isPreparing,
      cwd: config.dataDir,
      env: { ...clientEnvironment(config.dataDir, config.client), ...env, ...watch?.env },
    })
    const output = { name, write: node.writeOutput, stream: watch?.stream ?? (() => () => {}) }
    const { stopSignal, cleanExitCodes = [] } = config.client
    const isCleanCode = (code: number): boolean =>
      cleanExitCodes.includes(code) || (code === 1 && isStarting?.() === true)
    const running = new RunningProgram(child, output, { stopSignal, isCleanCode })
    this.#running.add(running)
    child.once('spawn', () => onPrograms?.(this.pids))
    const ended = running.closed.then((error): ClientEnd | undefined => {
      watch?.close()
      this.#running.delete(running)
      onPrograms?.(this.pids)
      if (signal.aborted) return undefined
      if (!error) return { wasRunning: true, ...running.exit }
      return { wasRunning: false, reason: `${name ? `process ${name} ` : ''}cannot be started: ${error.message}` }
    })
    return { running, ended }
  }

  /** Shuts the client down for good, and returns how its processes ended. */
  async stop(): Promise<ProcessExit[]> {
    this.#stopping = true
    return await this.#end()
  }

  /** Shuts the client down, passes on how each process ended, and starts it again. */
  async restart(onExit: (exit: ProcessExit) => void): Promise<void> {
    for (const exit of await this.#end()) onExit({ ...exit, askedBy: 'trellis' })
    await this.start()
  }

  /** Ends the processes in the reverse order of their start, so that each still has those that it depends on. */
  async #end(): Promise<ProcessExit[]> {
    this.#ending.abort()
    this.#isUp = false
    // Another process may need a paused one for its shutdown.
    for (const program of this.#running) program.resume()
    const { config, node } = this.#parts
    const deadline = Date.now() + workLimitMs(config.client.stopTimeoutMs)
    const exits: ProcessExit[] = []
    for (const program of this.#children.reverse()) exits.push(await program.stop(deadline, node.gone))
    // How a command of `prepare` takes an interruption says nothing about the client.
    return this.#isPreparing ? [] : exits
  }
}

/** Returns the fields of the log line that shows the user how the client is run: its commands, and the files written at every start. */
export const launchFields = ({ client, dataDir }: ClientProcessParts['config']) => ({
  client: client.name,
  command: client.command.join(' '),
  processes: client.processes.map(({ command }) => command.join(' ')),
  home: dataDir,
  files: Object.keys(client.files),
})

const tooSlow = (what: string, ms: number): string =>
  `did not ${what} within ${ms / 1_000} s; raise \`client.exec.startTimeout\` if it needs more`
