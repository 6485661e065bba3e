// Prepares the folder of a client, and tells the supervisor which programs and commands to run there.

import { getPriority } from 'node:os'
import { delimiter, dirname, isAbsolute } from 'node:path'
import { MAIN_PROCESS, USUAL_COMMAND_TIMEOUT_MS } from '../../api/client/exec.ts'
import type { ClientConfig, SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ProcessExit } from '../../api/observing/node-exit.ts'
import type { ClientStart } from '../../api/observing/observation.ts'
import { pause } from '../../foundation/async/pause.ts'
import { endText } from '../../foundation/process/process-end.ts'
import { RunningCommand } from '../../foundation/process/running-command.ts'
import { required } from '../../foundation/required.ts'
import { saveInitialData } from '../../runtime/host/initial-data.ts'
import { asChainCommand } from '../../runtime/host/native.ts'
import type { ChildOptions, NodeChild } from '../../runtime/node-child.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import type { NewEvent } from '../../runtime/observe/events.ts'
import { type ClientEnd, NodePrograms } from '../../runtime/supervisor/node-programs.ts'
import { OutputLines } from '../../runtime/supervisor/output-lines.ts'
import { ProgramLife } from '../../runtime/supervisor/program-life.ts'
import { clientEnvironment } from '../presets/environment.ts'
import type { Alarms } from './alarms/alarms.ts'
import { ClientFolder } from './client-folder.ts'
import { isListening, whyPortIsTaken } from './network/ports.ts'

const CONNECT_EVERY_MS = 100

export interface ClientProcessParts {
  readonly node: NodeProcess
  readonly config: Pick<SidecarConfig, 'dataDir' | 'client' | 'dataPaths' | 'sharedPaths'>
  /** This watches each process of the client, but not the commands that prepare it. */
  readonly alarms?: Pick<Alarms, 'watch'>
  /** This is awaited when the files are written, just before the processes start. */
  readonly beforeRun?: () => Promise<void> | undefined
  /** This is called when one of the client's processes has ended by itself. */
  readonly onEnd: (end: ClientEnd) => void
  /** This is called with all of the client's processes when one has started or ended. */
  readonly onPrograms?: (pids: readonly number[]) => void
  /** This gets each line of the client's output. */
  readonly onLine?: (line: string) => void
  /** This gets the events of faults on single processes. */
  readonly emit?: (event: NewEvent) => void
  /**
   * Returns whether the client has not answered yet. A program that is interrupted then may exit with 1, as after any
   * start that did not succeed.
   */
  readonly isStarting?: () => boolean
  /** Faults know the main process by this name. The default is `main`. */
  readonly mainName?: string
}

/** One process of the client. The main process has no `name`. */
type Program = Partial<Omit<ClientConfig['processes'][number], 'command'>> & { readonly command: readonly string[] }

/** How a command has ended. It has no reason when the client was stopped meanwhile. */
type LoggedEnd = Partial<Pick<ProcessExit, 'code' | 'reason'>> & { readonly output: string }

export class ClientProcess {
  /**
   * When the first program was started. The time from then until it listens counts as the client's, not as Trellis'.
   */
  launchedAt = Date.now()
  readonly programs: NodePrograms
  readonly #parts: ClientProcessParts
  readonly #folder: ClientFolder
  /** This is the latest command that has run in the client's folder. */
  #command: RunningCommand | undefined
  /** This aborts when the sidecar ends the processes of this start. */
  #ending = new AbortController()
  #stopping = false

  constructor(parts: ClientProcessParts) {
    this.#parts = parts
    this.#folder = new ClientFolder(parts.config)
    const { config, mainName = MAIN_PROCESS } = parts
    const { processes, stopTimeoutMs } = config.client
    // The command is looked up late. That of a service is complete only when its nodes have answered, and any other
    // only after the setup.
    const named = (name: string): Program =>
      config.client.processes.find(each => each.name === name) ?? {
        command: [...config.client.command, ...this.#folder.furtherArguments],
      }
    this.programs = new NodePrograms({
      ...parts,
      names: [...processes.map(({ name }) => name), mainName],
      begin: name => this.#startProgram(named(name)),
      untilListening: (name, isRunning) => this.#awaitPort(named(name), isRunning),
      stopTimeoutMs,
    })
  }

  /** Returns the client's folder. */
  get home(): string {
    return this.#parts.config.dataDir
  }

  get pids(): number[] {
    return this.programs.pids.concat(this.#command?.pid ?? [])
  }

  /** Returns what the client has in its folder from earlier starts. Read it before `start`. */
  get data(): Pick<ClientStart, 'data' | 'kept'> {
    const data = this.#folder.content
    return { data, ...(data === 'wiped' && { kept: this.#folder.keep }) }
  }

  /** Returns the nice value of the main process, unless that is 0. */
  get priority(): Pick<ClientStart, 'nice'> {
    try {
      const nice = getPriority(this.pids.at(-1) ?? 0)
      return nice === 0 ? {} : { nice }
    } catch {
      // The process has just ended.
      return {}
    }
  }

  /** Starts the client, and resolves once it runs or has failed to. It does nothing after `stop`. */
  async start(): Promise<void> {
    if (this.#stopping) return
    this.#ending = new AbortController()
    const { signal } = this.#ending
    const { config, node } = this.#parts
    const { client } = config
    if (this.#folder.content === 'wiped') await this.#countAsSynced()
    this.#folder.wipeIfAsked()
    saveInitialData(config)
    await this.#folder.writeFiles()
    if (!(await this.#prepare(signal))) return
    const taken = await whyPortIsTaken(client, node, signal)
    if (taken !== undefined) return this.#parts.onEnd({ wasRunning: false, reason: taken })
    await this.#parts.beforeRun?.()
    this.launchedAt = Date.now()
    if (!signal.aborted) await this.programs.start()
  }

  /** Changes files of a client that has not started yet. @throws ConfigError */
  async changeFiles(changes: Parameters<ClientFolder['changeFiles']>[0]): Promise<void> {
    await this.#folder.writeFiles()
    await this.#folder.changeFiles(changes)
    await this.#countAsSynced()
  }

  /** Keeps a later power loss from undoing what Trellis does to the folder, or from mixing it with older content. */
  async #countAsSynced(): Promise<void> {
    await this.#parts.node.askTracer('synced')
  }

  /**
   * Starts a command in the client's folder and with its variables. The command sees the chain time, but no other fault
   * affects it.
   */
  spawnCommand(command: readonly string[], env: NodeJS.ProcessEnv = {}): NodeChild {
    const { client } = this.#parts.config
    const [build = ''] = client.command
    // With this PATH, the name of the client's program means the build that the node runs.
    const path = isAbsolute(build) && { PATH: `${dirname(build)}${delimiter}${client.env.PATH ?? process.env.PATH}` }
    return this.#spawn(command, { ...asChainCommand, ...path, ...env })
  }

  /** Runs a command in the folder of a client that has not started yet, and kills it when `timeUp` aborts. */
  async runWhileStopped(command: readonly string[], timeUp: AbortSignal): Promise<LoggedEnd> {
    if (this.#stopping || timeUp.aborted) return { output: '' }
    return await this.#finish(this.spawnCommand(command), timeUp)
  }

  /**
   * Waits for a command, and writes its output to the node's log. Processes that it leaves behind end with the node.
   */
  async #finish(child: NodeChild, timeUp: AbortSignal): Promise<LoggedEnd> {
    const { signal } = this.#ending
    const log = new OutputLines({ name: undefined, write: this.#parts.node.writeOutput, onLine: () => {} })
    this.#command = new RunningCommand(child, {
      signal: timeUp,
      keepsDaemons: true,
      mergesOutput: true,
      onOutput: text => log.take(text),
    })
    this.#reportPids(child)
    try {
      const { exit = { code: null, signal: 'SIGKILL' }, stdout: output } = await this.#command.finish()
      return signal.aborted ? { output } : { output, code: exit.code, reason: endText(exit.code, exit.signal, output) }
    } catch (error) {
      return { output: '', ...(!signal.aborted && { reason: `cannot be started: ${(error as Error).message}` }) }
    } finally {
      log.close()
    }
  }

  #spawn(command: readonly string[], env: NodeJS.ProcessEnv, more: Partial<ChildOptions> = {}): NodeChild {
    const { dataDir, client } = this.#parts.config
    return this.#parts.node.spawn(command, {
      ...more,
      cwd: client.entrypoint ? process.cwd() : dataDir,
      env: { ...clientEnvironment(dataDir, client), ...env },
    })
  }

  /** Calls `onPrograms` when the child has started, and again when it has ended. */
  #reportPids(child: NodeChild): void {
    for (const event of ['spawn', 'close']) child.once(event, () => this.#parts.onPrograms?.(this.pids))
  }

  /** Runs the commands of `prepare` unless they have run. Returns false if one has failed, or the sidecar stops. */
  async #prepare(signal: AbortSignal): Promise<boolean> {
    const { prepare, commandTimeoutMs = USUAL_COMMAND_TIMEOUT_MS } = this.#parts.config.client
    if (prepare.length === 0 || this.#folder.isPrepared) return true
    for (const command of prepare) {
      if (signal.aborted) return false
      const timeUp = AbortSignal.timeout(commandTimeoutMs)
      // Faults spare these commands. They run only once, so a file that a fault had damaged would never be made again.
      const { code, reason } = await this.#finish(this.#spawn(command, asChainCommand), timeUp)
      if (code === 0 && !timeUp.aborted) continue
      const how = timeUp.aborted ? tooSlow('end', commandTimeoutMs) : reason
      if (reason) this.#parts.onEnd({ wasRunning: false, reason: `cannot be prepared: ${command.join(' ')} ${how}` })
      return false
    }
    // The commands may have replaced the files.
    await this.#folder.writeFiles()
    this.#folder.markPrepared()
    await this.#countAsSynced()
    return true
  }

  /** Resolves with true once the process accepts connections, or has ended. */
  async #awaitPort({ name, listens }: Program, isRunning: () => boolean): Promise<boolean> {
    if (listens === undefined) return true
    const { signal } = this.#ending
    const { host, ports, startTimeoutMs } = this.#parts.config.client
    const port = required(ports[listens], 'the port', listens)
    for (const deadline = Date.now() + startTimeoutMs; Date.now() < deadline; await pause(CONNECT_EVERY_MS, signal)) {
      if (signal.aborted) return false
      if (!isRunning() || (await isListening(host, port))) return true
    }
    const reason = `process ${name} ${tooSlow(`listen on ${host}:${port}`, startTimeoutMs)}`
    this.#parts.onEnd({ wasRunning: false, reason })
    return false
  }

  /** Starts one process of the client, and passes its output to the log and to the alarms. */
  #startProgram({ name, command, env }: Program): ProgramLife {
    const { config, node, alarms, onLine, isStarting } = this.#parts
    const watch = alarms?.watch(name, node.gone)
    const child = this.#spawn(command, { ...env, ...watch?.env }, { process: name, isClient: true })
    const { stopSignal, cleanExitCodes = [] } = config.client
    const isCleanCode = (code: number): boolean =>
      cleanExitCodes.includes(code) || (code === 1 && isStarting?.() === true)
    const life = new ProgramLife(child, {
      name,
      write: node.writeOutput,
      stream: () => {
        const read = watch?.stream()
        return line => {
          onLine?.(line)
          read?.(line)
        }
      },
      stopSignal,
      isCleanCode,
    })
    this.#reportPids(child)
    child.once('close', () => watch?.close())
    return life
  }

  /** Shuts the client down for good, and returns how its processes ended. */
  async stop(): Promise<ProcessExit[]> {
    this.#stopping = true
    return await this.#endProcesses()
  }

  /** Shuts the client down, passes on how each process ended, and starts it again. */
  async restart(onExit: (exit: ProcessExit) => void): Promise<void> {
    for (const exit of await this.#endProcesses()) onExit({ ...exit, askedBy: 'trellis' })
    await this.start()
  }

  async #endProcesses(): Promise<ProcessExit[]> {
    this.#ending.abort()
    const { stopSignal = 'SIGTERM', stopTimeoutMs } = this.#parts.config.client
    // A running command is stopped too, but its exit is not returned, because it says nothing about the client.
    const command = this.#command?.stop(stopSignal, stopTimeoutMs)
    const [exits] = await Promise.all([this.programs.stop(), command])
    return exits
  }
}

/**
 * Returns the fields of the log line that shows the user how the client is run: its commands, and the files written at
 * every start.
 */
export const launchFields = ({ client, dataDir }: ClientProcessParts['config']) => ({
  client: client.name,
  command: client.command.join(' '),
  processes: client.processes.map(({ command }) => command.join(' ')),
  home: dataDir,
  files: Object.keys(client.files),
})

const tooSlow = (what: string, ms: number): string =>
  `did not ${what} within ${ms / 1_000} s; raise \`client.exec.startTimeout\` if it needs more`
