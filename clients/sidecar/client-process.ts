// Runs the client: prepares its folder, starts its processes in the node's process group, and ends them.

import { USUAL_COMMAND_TIMEOUT_MS } from '../../api/exec.ts'
import type { ClientConfig, SidecarConfig } from '../../api/sidecar-config.ts'
import { pause } from '../../foundation/pause.ts'
import { endText } from '../../foundation/process-end.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { exemptFromFaults } from '../../runtime/host/native.ts'
import type { NodeChild, NodeProcess } from '../../runtime/node-process.ts'
import { ClientFolder } from './client-folder.ts'
import { isListening, whyPortIsTaken } from './ports.ts'

/** Processes that have not ended so long after the first SIGTERM are killed; before the supervisor kills the sidecar. */
const STOP_WITHIN_MS = workLimitMs(3_000)
/** The end of the client's output that is kept to say why it ended: enough for a panic with its stack. */
const MAX_TAIL_CHARS = 32_768
/** The output of a failed process is read for so long, although a program that it started keeps it open. */
const LAST_WORDS_MS = 1_000
const CONNECT_EVERY_MS = 100

export interface ClientEnd {
  /** False when it could not be started at all. */
  readonly wasRunning: boolean
  readonly reason: string
  /** Its exit code, if it has one. */
  readonly code?: number | null
}

export interface ClientProcessParts {
  readonly node: NodeProcess
  readonly config: Pick<SidecarConfig, 'dataDir' | 'client'>
  /** Takes what the client writes. */
  readonly write: (output: Buffer) => void
  /** Called when one of the client's processes ended by itself. */
  readonly onEnd: (end: ClientEnd) => void
  /** Called with all of the client's processes when one has started or ended. */
  readonly onPrograms?: (pids: readonly number[]) => void
}

/** The main process, and the commands that prepare it, have no name. */
type Program = Partial<ClientConfig['processes'][number]> & { readonly command: readonly string[] }

export class ClientProcess {
  readonly #parts: ClientProcessParts
  readonly #folder: ClientFolder
  /** The processes, in the order of their start. */
  readonly #children = new Set<NodeChild>()
  /** Aborts when the sidecar ends the processes of this start. */
  #ending = new AbortController()
  #stopping = false

  constructor(parts: ClientProcessParts) {
    this.#parts = parts
    this.#folder = new ClientFolder(parts.config)
  }

  get pids(): number[] {
    return [...this.#children].flatMap(({ pid }) => pid ?? [])
  }

  /** Resolves once the client runs, or cannot: true when it begins without its chain, as requested. Does nothing after `stop`. */
  async start(): Promise<boolean> {
    if (this.#stopping) return false
    this.#ending = new AbortController()
    const { signal } = this.#ending
    const { config, node } = this.#parts
    const { client } = config
    const wiped = this.#folder.wipeIfAsked()
    await this.#folder.writeFiles()
    if (!(await this.#prepare(signal))) return wiped
    const taken = await whyPortIsTaken(client, node, signal)
    if (taken !== undefined) {
      this.#parts.onEnd({ wasRunning: false, reason: taken })
      return wiped
    }
    for (const program of [...client.processes, { command: client.command }] satisfies Program[]) {
      if (signal.aborted) break
      void this.#run(program, signal).then(end => end && this.#parts.onEnd(end))
      if ('listens' in program && !(await this.#awaitPort(program, signal))) break
    }
    return wiped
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
      const end = await this.#run({ command, env: exemptFromFaults }, signal)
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

  /** Resolves with true once the process accepts connections. */
  async #awaitPort({ name, listens = '' }: Program, signal: AbortSignal): Promise<boolean> {
    const { host, ports, startTimeoutMs } = this.#parts.config.client
    const port = ports[listens]!
    for (
      const deadline = Date.now() + workLimitMs(startTimeoutMs);
      Date.now() < deadline;
      await pause(CONNECT_EVERY_MS, signal)
    ) {
      if (signal.aborted) return false
      if (await isListening(host, port)) return true
    }
    const reason = `process ${name} ${tooSlow(`listen on ${host}:${port}`, startTimeoutMs)}`
    this.#parts.onEnd({ wasRunning: false, reason })
    return false
  }

  /** Resolves when the program has ended; undefined when the sidecar ended it. */
  #run({ name, command, env }: Program, signal: AbortSignal): Promise<ClientEnd | undefined> {
    const { config, write, node } = this.#parts
    const child = node.spawn(command, {
      cwd: config.dataDir,
      // These settings are for the sidecar (local/program.ts).
      env: {
        MALLOC_ARENA_MAX: undefined,
        MALLOC_MMAP_THRESHOLD_: undefined,
        ...config.client.env,
        ...env,
      },
    })
    this.#children.add(child)
    child.once('spawn', () => this.#parts.onPrograms?.(this.pids))
    let tail = ''
    const outputs = [child.stdout, child.stderr].map(stream => {
      const lines = wholeLines(name ? `[${name}] ` : '', write)
      stream.setEncoding('utf8').on('data', (text: string) => {
        tail = (tail + text).slice(-MAX_TAIL_CHARS)
        lines.take(text)
      })
      return lines
    })
    const subject = name ? `process ${name} ` : ''
    return new Promise(resolve => {
      child.once('error', error => {
        if (child.pid === undefined)
          resolve({ wasRunning: false, reason: `${subject}cannot be started: ${error.message}`, code: null })
      })
      child.once('exit', code => {
        if (code !== 0)
          setTimeout(() => [child.stdout, child.stderr].map(stream => stream.destroy()), LAST_WORDS_MS).unref()
      })
      // `close` instead of `exit`, so that its last words have arrived.
      child.once('close', (code, by) => {
        this.#children.delete(child)
        this.#parts.onPrograms?.(this.pids)
        if (child.pid === undefined) return
        for (const lines of outputs) lines.flush()
        resolve(signal.aborted ? undefined : { wasRunning: true, reason: subject + endText(code, by, tail), code })
      })
    })
  }

  async stop(): Promise<void> {
    this.#stopping = true
    await this.#end()
  }

  async restart(): Promise<void> {
    await this.#end()
    await this.start()
  }

  /** Ends the processes in the reverse order of their start, so that each still has those that it depends on. */
  async #end(): Promise<void> {
    this.#ending.abort()
    const children = [...this.#children].reverse()
    const timer = setTimeout(() => {
      for (const child of children) child.kill('SIGKILL')
    }, STOP_WITHIN_MS)
    for (const child of children) {
      if (child.exitCode !== null || child.signalCode !== null) continue
      const ended = new Promise(resolve => child.once('exit', resolve).once('error', resolve))
      child.kill('SIGTERM')
      await ended
    }
    clearTimeout(timer)
  }
}

const tooSlow = (what: string, ms: number): string =>
  `did not ${what} within ${ms / 1_000} s; raise \`client.exec.startTimeout\` if it needs more`

/** Passes on whole lines, so that those of the processes and of the sidecar do not mix. A very long one is broken. */
function wholeLines(prefix: string, write: (output: Buffer) => void) {
  let pending = ''
  const take = (text: string): void => {
    const lines = (pending + text).split('\n')
    pending = lines.at(-1)!.length > MAX_TAIL_CHARS ? '' : lines.pop()!
    if (lines.length > 0) write(Buffer.from(lines.map(line => `${prefix}${line}\n`).join('')))
  }
  return { take, flush: () => pending !== '' && take('\n') }
}
