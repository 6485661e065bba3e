// Starts and calls the one process in which the sidecars and node supervisors of all clients of a testnet run
// (clients/sidecar/shared.ts).

import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import type { SharedCalls, SharedReports } from '../../clients/sidecar/shared.ts'
import { endText } from '../../foundation/process/process-end.ts'
import { required } from '../../foundation/required.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { commandLine } from '../../runtime/supervisor/command-line.ts'
import { daemonMark, killDaemons } from '../../runtime/supervisor/daemons.ts'
import { STOP_GRACE_MS } from '../../runtime/supervisor/restart-policy.ts'
import { nodeEnvironment } from '../../testnet/program.ts'
import { fromSystemError } from '../errors.ts'
import type { Namespaces } from '../network/namespaces.ts'
import { variablesForClients } from '../start/client-variables.ts'
import { hasSidecar, nativeTracer, niceOf, sidecarEnvironment } from '../start/program.ts'
import type { NodeRecord, TestnetRecord } from '../state/record.ts'
import { nodeConfigFile, nodeDataFolder, nodeFolder, nodeLogFile, nodesFolder } from '../state/state-folder.ts'
import type { NodeReports, SupervisedHandle } from './node-handle.ts'

const ANSWERS_WITHIN_MS = 4_000

/** Ignores a failed call. Calls fail when the process has ended, which `ended` reports. */
const ignore = (): undefined => undefined

/** Starts the process of the sidecars, and returns a handle for each node in it. */
export class Sidecars {
  readonly #ended = Promise.withResolvers<string>()
  /** Resolves with how the process has ended. No client outlives it. */
  readonly ended = this.#ended.promise
  readonly #folder: string
  readonly #network: Namespaces | undefined
  readonly #reports = new Map<string, NodeReports>()
  #child: ChildProcess | undefined
  #rpc: RpcConnection<SharedCalls> | undefined

  constructor(folder: string, network: Namespaces | undefined) {
    this.#folder = folder
    this.#network = network
  }

  /** Starts the process if the testnet needs one, but no client yet. @throws LocalError */
  async start(record: TestnetRecord): Promise<void> {
    const nodes = record.nodes.filter(node => hasSidecar(record, node))
    if (!nodes[0]) return
    const folder = this.#folder
    const network = this.#network
    const tracer = nativeTracer()
    this.#rpc = this.#spawn(nodes[0].program ?? record.program, variablesForClients(record))
    const { call } = this.#rpc
    for (const node of nodes) {
      const { name, stopTimeoutMs = 0 } = node
      const logFile = nodeLogFile(folder, name)
      const paths = { folder: nodeFolder(folder, name), dataDir: nodeDataFolder(folder, name), logFile }
      await call
        .add({
          name,
          stopTimeoutMs,
          ...paths,
          files: [nodeConfigFile(folder, name)],
          tracer,
          nice: niceOf(record),
          ...network?.placeOfClient(node),
        })
        .catch(error => Promise.reject(fromSystemError(error, logFile)))
      await network?.passOwnPorts(node, (port, server) => call.accept(name, port, server))
    }
  }

  /** Returns the handle of a node, which works after `start`. */
  handle({ name, stopTimeoutMs = 0 }: NodeRecord, reports: NodeReports): SupervisedHandle {
    this.#reports.set(name, reports)
    return {
      start: () => {
        // The number of nodes that start at the same time is limited, so this one must count immediately.
        reports.status({ state: 'running', pid: null, restarts: 0, hasCrashed: false }, 0)
        this.#connection.notify('start', name)
      },
      stop: force => this.#orKill(this.#rpc?.call.stop(name, force), force ? 0 : STOP_GRACE_MS + stopTimeoutMs),
      act: (action, options = {}) => this.#connection.call.act(name, action, options),
      limitMemory: limit => this.#connection.call.limitMemory(name, limit),
      readiness: () => this.#connection.call.readiness(name).catch(ignore),
    }
  }

  get #connection(): RpcConnection<SharedCalls> {
    return required(this.#rpc, 'the process of the sidecars')
  }

  #reportsOf(node: string): NodeReports {
    return required(this.#reports.get(node), 'the handle of node', node)
  }

  markReady(): void {
    this.#rpc?.notify('markReady')
  }

  async stop(): Promise<void> {
    this.#rpc?.close()
    await this.#orKill(this.#rpc && this.ended, 0)
  }

  /** Waits for work of the process that may take this long, and kills the process if it hangs. */
  async #orKill(work: Promise<unknown> | undefined, workMs: number): Promise<void> {
    const timer = setTimeout(() => this.#child?.kill('SIGKILL'), workMs + ANSWERS_WITHIN_MS)
    await work?.catch(ignore)
    clearTimeout(timer)
  }

  /** Starts the process, inside the testnet's namespaces if it has any, and returns the connection to it. */
  #spawn(command: readonly string[], variables: NodeJS.ProcessEnv): RpcConnection<SharedCalls> {
    // The last argument shows in a list of processes which testnet this one serves.
    const nodes = nodesFolder(this.#folder)
    const [program = '', ...args] = commandLine([...command, '--shared', nodes], {
      enter: this.#network?.enterGateway(),
    })
    const env = { ...nodeEnvironment(variables), ...sidecarEnvironment, ...daemonMark(nodes) }
    // In namespaces the child inherits the machine's /proc, in which it looks up the outer pids of its clients.
    const proc = this.#network ? [openSync('/proc', 'r')] : []
    // The child gets a new session, so that Ctrl-C reaches only the testnet supervisor, which ends the nodes in order.
    const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 'ignore', 'inherit', 'ipc', ...proc] })
    this.#child = child
    for (const descriptor of proc) closeSync(descriptor)
    child.on('error', ({ message }) => child.pid ?? this.#ended.resolve(`cannot be started: ${message}`))
    child.once('exit', (code, signal) => {
      if (code !== 0) for (const name of this.#reports.keys()) killDaemons(nodeFolder(this.#folder, name))
      this.#ended.resolve(endText(code, signal, ''))
    })
    const reports: SharedReports = {
      status: (name, status, logStart) => this.#reportsOf(name).status(status, logStart),
      exits: (name, exits) => this.#reportsOf(name).exits(exits),
    }
    const lost = this.ended.then(how => new Error(`the process of the sidecars ${how}`))
    return connectRpc(ipcChannel(child, lost), reports)
  }
}
