// The testnet supervisor's side of a testnet's network. It starts the network process (main.ts) in new namespaces, and
// builds the commands that run nodes in them.
// A node's *gate* is the firewall rules that keep peers from its client while that starts (plan.ts).

import { type ChildProcess, type SendHandle, spawn } from 'node:child_process'
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { NODE_PID_VARIABLE } from '../../api/configs/sidecar-config.ts'
import { processTree } from '../../foundation/process/process-usage.ts'
import { required } from '../../foundation/required.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RemoteCalls } from '../../foundation/rpc/connection.ts'
import { toolPath } from '../../runtime/network/kernel.ts'
import { applicationPorts } from '../../testnet/network/filter-ports.ts'
import { nodeEnvironment } from '../../testnet/program.ts'
import { LocalError } from '../errors.ts'
import { hasSidecar, networkProgram, sidecarEnvironment } from '../start/program.ts'
import type { NodeRecord, SocketAddress, TestnetRecord } from '../state/record.ts'
import { gateRules, namespaceOf, sharedHostOf } from './plan.ts'
import type { NetworkCalls } from './protocol.ts'
import { asUser, inNewNamespaces, needsUserNamespace, OPT_OUT, withParent } from './support.ts'

/**
 * The network process is killed if it has not ended after this time. The kernel ends a PID namespace only when all its
 * processes were reaped, which the init of a container may never do.
 */
const END_WITHIN_MS = 2_000
const MAX_ERROR_CHARS = 500

/** The first process of the namespace is a shell, because it reaps the orphans of clients and Node does not. */
const INIT = '"$@"; exit'

/**
 * A shell script that stands in for a process inside the PID namespace. A process cannot enter such a namespace itself,
 * so the script stays outside and runs the command as its child. It passes on SIGTERM, and ends in the same way as the
 * child. nsenter can do this too, but then stays stopped after a pause. The arguments are a folder and a command.
 */
const STAND_IN = `cd "$1" || exit; shift
trap 'kill $!; wait $!; exit' TERM
${NODE_PID_VARIABLE}=$$ "$@" &
wait $! 2>/dev/null; code=$?
[ $code -le 128 ] || { trap - TERM; kill -$((code - 128)) $$; }
exit $code`

/**
 * A shell script that installs a node's gate and then runs a command. The arguments are the PATH of the tools, the
 * rules of the gate and the command.
 */
const CLOSE_GATE = 'PATH=$1 nft "$2" && shift 2 && exec "$@"'
const closeGate = (p2p: number): string[] => ['sh', '-c', CLOSE_GATE, 'trellis-gate', toolPath(), gateRules(p2p)]

const listening = (host: string, port: number): Server => createServer(early => early.destroy()).listen(port, host)

/** Passes a socket to another process once it listens, and closes it here. */
async function pass<T extends Server | UdpSocket>(socket: T, send: (socket: T) => Promise<unknown>): Promise<void> {
  try {
    await once(socket, 'listening')
    await send(socket)
  } finally {
    socket.close()
  }
}

/** Starts the network process of one testnet when it is constructed, and makes the calls to it. */
export class Namespaces {
  readonly #child: ChildProcess
  readonly #calls: RemoteCalls<NetworkCalls>
  readonly #folder: string
  readonly #taken = new Map<number, Server>()
  /** Resolves with the reason when the network process has ended, and all nodes with it. */
  readonly ended: Promise<string>

  constructor(folder: string, warn: (message: string) => void) {
    const [program = '', ...args] = [...inNewNamespaces(), 'sh', '-c', INIT, 'trellis-network', ...networkProgram()]
    const env = { ...nodeEnvironment(process.env), ...sidecarEnvironment, PATH: toolPath() }
    // The process gets a new session, so that Ctrl-C reaches only the testnet supervisor.
    const child = spawn(program, args, { cwd: folder, env, detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] })
    this.#child = child
    this.#folder = folder
    let lastError = ''
    required(child.stderr, 'the error output of the network process').on('data', (chunk: Buffer) => {
      lastError = String(chunk).trim().slice(0, MAX_ERROR_CHARS)
      warn(lastError)
    })
    this.ended = new Promise(resolve => {
      child.on('error', error => child.pid === undefined && resolve(error.message))
      child.once('exit', (code, signal) => resolve(signal ? `ended by ${signal}` : lastError || `exit code ${code}`))
    })
    const lost = this.ended.then(reason => new Error(reason))
    const take = (port: number, server: Server): void => void this.#taken.set(port, server)
    this.#calls = connectRpc<NetworkCalls>(ipcChannel(child, lost), { take }).call
  }

  /** Returns a server of this process that listens inside the testnet's network. The caller must close it. */
  async listen(at: SocketAddress): Promise<Server> {
    await this.#calls.listen(at)
    return required(this.#taken.get(at.port), 'the server at port', at.port)
  }

  /** Builds the network, and forwards each port of each node from its address on this machine. Throws LocalError. */
  async build(record: TestnetRecord): Promise<void> {
    const { name, nodes, regionLinks } = record
    try {
      await this.call('build', { nodes, regionLinks })
      await Promise.all(nodes.map(node => this.#forwardPorts(node, hasSidecar(record, node))))
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException
      const fix =
        code === 'EADDRINUSE'
          ? 'end the program that has this port, or choose another one in `client.exec.ports`'
          : `write ${OPT_OUT} in its spec to run it without namespaces, through relays`
      throw new LocalError('no-network', `the network of ${name} cannot be set up: ${message}`, fix)
    }
  }

  /** Opens the node's ports on this machine, and hands the sockets to the network process, which forwards them. */
  async #forwardPorts(
    { address: { host, client = {}, http, admin, ...own }, inside }: NodeRecord,
    hasSidecar: boolean,
  ) {
    const { host: innerHost, udpPorts } = required(inside, 'the namespace of the node at', host)
    const forward = (port: number) => (socket: SendHandle) => this.call('forward', { host: innerHost, port }, socket)
    const tcp = [
      ...Object.values(own),
      ...Object.values(applicationPorts(client)),
      ...(hasSidecar ? [] : [http, admin]),
    ]
    for (const port of new Set(tcp.flatMap(port => port ?? []))) await pass(listening(host, port), forward(port))
    for (const port of udpPorts) await pass(createSocket('udp4').bind(port, host), forward(port))
  }

  /** Opens the two ports of a sidecar on this machine, and passes them on, so that no request needs forwarding. */
  async passOwnPorts({ address }: NodeRecord, take: (port: 'http' | 'admin', server: Server) => Promise<void>) {
    for (const port of ['http', 'admin'] as const)
      await pass(listening(address.host, address[port]), server => take(port, server))
  }

  /**
   * Calls the network process.
   * @throws Error with the reason that the network process gives.
   */
  async call(call: keyof NetworkCalls, request: unknown, socket?: SendHandle): Promise<unknown> {
    return await this.#calls[call](request as never, socket)
  }

  /**
   * Whether the kernel has begun to kill all that runs in the namespaces. `ended` resolves only after the last node
   * has ended.
   */
  get isEnding(): boolean {
    const [, init] = processTree([required(this.#child.pid, 'the pid of the network process')])
    // An exiting process first loses the link to its program. Some kernels do not list children, and the answer is then
    // false.
    return existsSync('/proc/thread-self/children') && !existsSync(`/proc/${init}/exe`)
  }

  /** Returns the command that runs the words after it as this built-in node, in the folder `cwd`. */
  enter({ name, address }: NodeRecord, cwd: string): string[] {
    return [...this.#enter(`cwd/${namespaceOf(name)}`, cwd), ...closeGate(address.p2p), ...asUser()]
  }

  /** Returns the command that runs the words after it beside the network process. */
  enterGateway(): string[] {
    return this.#enter('ns/net', this.#folder)
  }

  /**
   * Returns how a process beside the network process starts the programs of a client, and where it serves its ports.
   */
  placeOfClient({ name, address, inside }: NodeRecord) {
    const nsenter = ['nsenter', `--net=${join(this.#folder, namespaceOf(name))}`]
    const host = sharedHostOf(required(inside, 'the namespace of node', name).host)
    return { host, enter: [...nsenter, ...asUser()], enterFirst: [...nsenter, ...closeGate(address.p2p), ...asUser()] }
  }

  /**
   * Returns the `nsenter` command that runs the words after it in the testnet's namespaces, in the folder `cwd`. `net`
   * is the file of the network namespace, relative to the network process's folder in /proc.
   */
  #enter(net: string, cwd: string): string[] {
    const holder = `/proc/${this.#child.pid}`
    const user = needsUserNamespace() ? [`--user=${holder}/ns/user`, '--preserve-credentials'] : []
    return [
      'nsenter',
      `--pid=${holder}/ns/pid_for_children`,
      `--mount=${holder}/ns/mnt`,
      `--net=${holder}/${net}`,
      ...user,
      '--no-fork',
      ...withParent,
      'sh',
      '-c',
      STAND_IN,
      'trellis-stand-in',
      cwd,
    ]
  }

  /** Resolves when the network process and all others in its namespaces have ended. */
  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect()
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), END_WITHIN_MS)
    await this.ended
    clearTimeout(timer)
  }
}
