// The process that supervises and observes all clients of a testnet on one machine. local/supervisor/sidecars.ts starts
// and calls it. It runs in the testnet's namespaces, but the pids in its calls are the machine's.

import { fstatSync, openSync, readFileSync, writeSync } from 'node:fs'
import type { Server } from 'node:net'
import { setFlagsFromString } from 'node:v8'
import type { ActionOptions, NodeAction } from '../../api/control/node-action.ts'
import { gapText, logStamp, logText } from '../../api/observing/log-line.ts'
import { exitLine, type ProcessExit } from '../../api/observing/node-exit.ts'
import { MAX_CONNECTIONS } from '../../foundation/net/http-listener.ts'
import { required } from '../../foundation/required.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import type { PortHandlers } from '../../runtime/dormant.ts'
import { keepLogBounded } from '../../runtime/observe/log-rotation.ts'
import { daemonMark, killDaemons } from '../../runtime/supervisor/daemons.ts'
import { NodeSupervisor, type ProcessStatus } from '../../runtime/supervisor/node-supervisor.ts'
import { Sidecar, type SidecarParts } from './sidecar.ts'

/** In namespaces, this process inherits the machine's /proc as the descriptor after its channel. */
const OUTER_PROC = '/proc/self/fd/4'

export interface SharedNode extends Omit<SidecarParts, 'write' | 'env' | 'outerPid' | 'sharesProcess'> {
  readonly name: string
  readonly folder: string
  readonly dataDir: string
  readonly logFile: string
  readonly stopTimeoutMs: number
}

/** What this process reports. `logStart` is the size of the node's log at its last start. */
export interface SharedReports {
  status(node: string, status: ProcessStatus, logStart: number): void
  exits(node: string, exits: readonly ProcessExit[]): void
}

export type SharedCalls = ReturnType<typeof serveTestnet>

/** Serves the parent process, and ends all clients when that is gone. */
export function serveTestnet() {
  const nodes = new Map<string, ReturnType<typeof superviseNode>>()
  const nodeNamed = (name: string) => required(nodes.get(name), 'node', name)
  const supervised = (name: string): NodeSupervisor => nodeNamed(name).supervised
  let isStarting = true
  const calls = {
    add: (node: SharedNode): void =>
      void nodes.set(
        node.name,
        superviseNode(node, parent, () => isStarting),
      ),
    /** Serves a port of the node also on a socket from outside of the namespaces. */
    accept(name: string, port: keyof PortHandlers, outer: Server): void {
      const { servers } = nodeNamed(name).client
      outer.on('connection', socket => servers[port]?.emit('connection', socket.setNoDelay()) ?? socket.destroy())
      outer.maxConnections = MAX_CONNECTIONS
    },
    /** Notes that the testnet has started, so nobody waits for it to be ready any more. */
    markReady(): void {
      isStarting = false
      // By default V8 lets the heap grow fourfold between collections. The flag is set only now, because after any
      // change of a flag V8 refuses cached compiled code, which would slow the start (ADR 7).
      setFlagsFromString('--heap-growing-percent=25')
    },
    start: (name: string) => supervised(name).start(),
    stop: (name: string, force: boolean) => supervised(name).stop(force),
    act: (name: string, action: NodeAction, options: ActionOptions) => supervised(name).act(action, options),
    limitMemory: (name: string, limit: string) => supervised(name).limitMemory(limit),
    readiness: (name: string) => nodeNamed(name).readiness(),
  }
  const parent: RpcConnection<SharedReports> = connectRpc(ipcChannel(process), calls)
  process.on('SIGTERM', () => parent.close())
  void parent.closed.then(async () => {
    await Promise.all(nodes.keys().map(name => supervised(name).stop()))
    process.exit()
  })
  return calls
}

/** Creates the sidecar and the node supervisor of one node, which report its status and its exits to the parent. */
function superviseNode(node: SharedNode, parent: RpcConnection<SharedReports>, isStarting: () => boolean) {
  const { name, folder } = node
  const log = openSync(node.logFile, 'a', 0o600)
  keepLogBounded(node.logFile)
  let hasLostLines = false
  const write = (output: string | Buffer): void => {
    try {
      if (hasLostLines) writeSync(log, `\n${logStamp(Date.now(), 'trellis')}${gapText('the disk was full')}\n`)
      const bytes = Buffer.from(output)
      hasLostLines = writeSync(log, bytes) < bytes.length
    } catch {
      hasLostLines = true
    }
  }
  const place = { write, env: daemonMark(folder), outerPid: node.enter && outerPid }
  const client = new Sidecar({ ...node, ...place, sharesProcess: true })
  let logStart = 0
  let reportedPid: number | null = null
  const onStatus = (status: ProcessStatus): void => {
    reportedPid = status.pid
    // Others may send signals to the pid of a node, so the pid of this shared process is never reported.
    parent.notify('status', name, { ...status, pid: status.pid === process.pid ? null : status.pid }, logStart)
  }
  const supervised = new NodeSupervisor({
    ...node,
    begin: build => {
      logStart = fstatSync(log).size
      return client.begin(build)
    },
    lastLines: client.lastLines,
    cleanUp: () => killDaemons(folder),
    isStarting,
    onStatus,
    onExits: (exits, at, askedBy) => {
      const line = exitLine(name, required(exits[0], 'the first exit of node', name), askedBy)
      write(`${logStamp(at, 'trellis')}${logText(line)}\n`)
      parent.notify('exits', name, exits)
    },
  })
  const readiness = () => {
    // Without a tracer, the node gets its pid only when the client runs.
    if (reportedPid === process.pid && supervised.pid !== reportedPid) onStatus(supervised.status)
    return client.readiness
  }
  return { client, supervised, readiness }
}

/**
 * Returns the pid that a child has on the machine, outside of the namespaces. The /proc of the namespaces and that of
 * the machine list this process's children in the same order. Returns undefined on kernels without such lists.
 */
function outerPid(pid: number): number | undefined {
  const childrenIn = (proc: string) => readFileSync(`${proc}/thread-self/children`, 'utf8').split(' ').map(Number)
  try {
    return childrenIn(OUTER_PROC)[childrenIn('/proc').indexOf(pid)]
  } catch {
    return undefined
  }
}
