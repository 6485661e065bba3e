// The process of a node as its sidecar reaches it from the shared process. README.md has the protocol.
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs'
import type { Socket } from 'node:net'
import { constants } from 'node:os'
import { NODE_PID_VARIABLE } from '../../../api/sidecar-config.ts'
import { workLimitMs } from '../../../foundation/time-lapse.ts'
import { type AskTracer, tracerAt } from '../../../runtime/host/native.ts'
import type { ChildOptions, NodeChild, NodeProcess } from '../../../runtime/node-process.ts'
import { RemoteChild, signalName } from './child.ts'

/** This must equal MAX_REQUEST in native/launcher.c. */
const MAX_REQUEST_BYTES = 2 << 20
/** What the programs of a node wrote before its end is read for so long afterwards. */
const DRAIN_MS = workLimitMs(1_000)

export class Launcher implements NodeProcess {
  readonly pid: number
  readonly args: readonly string[]
  readonly procFolder: string
  readonly remote: NonNullable<NodeProcess['remote']>
  readonly #control: Socket
  /** Undefined once it is closed. */
  #log: number | undefined
  readonly #ended = new AbortController()
  readonly #tracer = Promise.withResolvers<AskTracer>()
  /** By id, until they have ended and their outputs are closed. */
  readonly #children = new Map<number, RemoteChild>()
  #lastId = 0
  /** Requests to the node's servers, which wait for its pong. */
  readonly #held = new Set<() => void>()
  #isPinged = false
  readonly #listeners = { exit: () => {}, signal: (_name: string) => {}, defect: (_error: unknown) => {} }

  /** `pid`: in the namespaces of the testnet. @throws the system's error when it has ended already */
  constructor(pid: number, control: Socket) {
    this.procFolder = `/proc/${pid}`
    const listOf = (file: string): string[] => readFileSync(`${this.procFolder}/${file}`, 'utf8').split('\0')
    const [_helper, _mode, _socket, host = '', ...args] = listOf('cmdline').slice(0, -1)
    this.args = args
    this.pid = Number(
      listOf('environ')
        .find(entry => entry.startsWith(`${NODE_PID_VARIABLE}=`))
        ?.split('=')[1],
    )
    this.remote = { host, signal: this.#ended.signal, whenRunning: handle => this.#whenRunning(handle) }
    this.#log = openSync(`${this.procFolder}/fd/1`, 'a')
    this.#control = control
  }

  /** Takes a line that the launcher has sent. */
  take(line: string): void {
    if (this.#hasEnded) return
    const [verb, ...numbers] = line.split(' ')
    const [subject = 0, value = 0] = numbers.map(Number)
    if (verb === 'started') this.#children.get(subject)?.started(value)
    else if (verb === 'failed') this.#children.get(subject)?.failed(value)
    else if (verb === 'signal') this.#listeners.signal(signalName(subject))
    else if (verb === 'ended') for (const child of this.#children.values()) child.pid === subject && child.ended(value)
    else {
      this.#isPinged = false
      const held = [...this.#held]
      this.#held.clear()
      for (const handle of held) handle()
    }
  }

  /** Takes a further connection of the launcher. */
  attach(id: number, descriptor: number, socket: Socket): void {
    const child = this.#children.get(id)
    if (id === 0) this.#tracer.resolve(tracerAt(socket))
    else if (child) child.attach(descriptor, socket)
    else socket.destroy()
  }

  readonly askTracer: AskTracer = async line => (await this.#tracer.promise)(line)

  readonly write = (output: string | Buffer): void => {
    if (!this.#hasEnded) this.writeOutput(output)
  }

  readonly writeOutput = (output: string | Buffer): void => {
    try {
      if (this.#log !== undefined) writeSync(this.#log, Buffer.from(output))
    } catch {
      // The disk is full, and the log is the only place to say so.
    }
  }

  spawn(command: readonly string[], { cwd = '', env, hasInput = false }: ChildOptions): NodeChild {
    const id = ++this.#lastId
    const child = new RemoteChild({
      program: command[0] ?? '',
      hasInput,
      sendSignal: (pid, signal) => this.#send('kill', pid, signal),
      onDefect: error => this.fail(error),
    })
    this.#children.set(
      id,
      child.once('close', () => this.#children.delete(id)),
    )
    const changes = Object.entries(env).map(([name, value]) => (value === undefined ? name : `${name}=${value}`))
    const error = this.#send('start', id, Number(hasInput), cwd, changes.length, ...changes, ...command)
    if (error) process.nextTick(() => child.failed(error))
    return child
  }

  exit(code: number): void {
    if (this.#hasEnded) return
    this.#listeners.exit()
    this.#send('exit', code)
    this.end()
  }

  onExit(listener: () => void): void {
    this.#listeners.exit = listener
  }

  onSignal(listener: (signal: string) => void): void {
    this.#listeners.signal = listener
  }

  onDefect(listener: (error: unknown) => void): void {
    this.#listeners.defect = listener
  }

  /** Takes an error of this node's sidecar that nothing has caught. */
  fail(error: unknown): void {
    this.#listeners.defect(error)
  }

  /** Stops the sidecar, because the node has ended or is about to. Its children end with its process group. */
  end(): void {
    if (this.#hasEnded) return
    this.#ended.abort()
    for (const child of this.#children.values()) child.ended(constants.signals.SIGKILL)
    setTimeout(() => {
      for (const child of this.#children.values()) child.closeStreams()
      closeSync(this.#log!)
      this.#log = undefined
    }, DRAIN_MS)
  }

  get #hasEnded(): boolean {
    return this.#ended.signal.aborted
  }

  /** A paused node must not answer, and its launcher is paused with it. */
  #whenRunning(handle: () => void): () => void {
    this.#held.add(handle)
    if (!this.#isPinged) this.#send('ping', 0)
    this.#isPinged = true
    return () => void this.#held.delete(handle)
  }

  /** Returns an errno if the request cannot be sent. */
  #send(...words: readonly (string | number)[]): number | undefined {
    if (this.#hasEnded) return constants.errno.ESRCH
    if (words.some(word => `${word}`.includes('\0'))) return constants.errno.EINVAL
    const request = Buffer.from(`\0\0\0\0${words.join('\0')}\0`)
    if (request.length > MAX_REQUEST_BYTES) return constants.errno.E2BIG
    request.writeUInt32LE(request.length - 4)
    this.#control.write(request)
  }
}
