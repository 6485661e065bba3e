// The supervisor's end of a testnet's network: starts the network process in new namespaces, and puts nodes into them.

import { type ChildProcess, type SendHandle, spawn } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { NODE_PID_VARIABLE } from '../../api/sidecar-config.ts'
import { processTree } from '../../foundation/process-usage.ts'
import { ipcChannel } from '../../foundation/rpc/channels.ts'
import { connectRpc, type RemoteCalls } from '../../foundation/rpc/connection.ts'
import { toolPath } from '../../runtime/network/kernel.ts'
import { nodeEnvironment } from '../../testnet/program.ts'
import { LocalError } from '../errors.ts'
import { networkProgram, sharedSidecars, sidecarEnvironment } from '../program.ts'
import type { NodeRecord, TestnetRecord } from '../record.ts'
import { trueLink } from '../time-lapse.ts'
import { gateRules, namespaceOf, SIDECARS_SOCKET, sharedHostOf } from './plan.ts'
import type { NetworkCalls } from './protocol.ts'
import { asUser, inNewNamespaces, needsUserNamespace, OPT_OUT, withParent } from './support.ts'

/** The kernel ends a PID namespace only when all its processes were reaped, which the init of a container may never do. */
const END_WITHIN_MS = 2_000
const MAX_SAID_CHARS = 500

/** The first process of the namespace is a shell, because it reaps the orphans of clients and Node does not. */
const INIT = '"$@"; exit'

/**
 * Stands for a node outside of the PID namespace, which only its children enter: it passes on SIGTERM, and ends as the node ends.
 * nsenter's own way to do that stays stopped after a pause. Arguments: folder, PATH of the tools, rules of the gate, command.
 */
const NODE_PARENT = `cd "$1" && PATH=$2 nft "$3" || exit; shift 3
trap 'kill $!; wait $!; exit' TERM
${NODE_PID_VARIABLE}=$$ "$@" &
wait $! 2>/dev/null; code=$?
[ $code -le 128 ] || { trap - TERM; kill -$((code - 128)) $$; }
exit $code`

export class Namespaces {
  readonly #child: ChildProcess
  readonly #calls: RemoteCalls<NetworkCalls>
  #sharesSidecars = false
  /** Resolves with the reason when the network process has ended, and all nodes with it. */
  readonly ended: Promise<string>

  constructor(folder: string, warn: (message: string) => void) {
    const [program = '', ...args] = [...inNewNamespaces(), 'sh', '-c', INIT, 'trellis-network', ...networkProgram()]
    const env = { ...nodeEnvironment(process.env), ...sidecarEnvironment, PATH: toolPath() }
    // In a new session, so that Ctrl-C reaches only the supervisor.
    const child = spawn(program, args, { cwd: folder, env, detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] })
    this.#child = child
    let said = ''
    child.stderr!.on('data', (chunk: Buffer) => {
      said = String(chunk).trim().slice(0, MAX_SAID_CHARS)
      warn(said)
    })
    this.ended = new Promise(resolve => {
      child.on('error', error => child.pid === undefined && resolve(error.message))
      child.once('exit', (code, signal) => resolve(signal ? `ended by ${signal}` : said || `exit code ${code}`))
    })
    const lost = this.ended.then(reason => new Error(reason))
    this.#calls = connectRpc<NetworkCalls>(ipcChannel(child, lost)).call
  }

  /** Builds the network, and forwards each port of each node from its address on this machine. Throws LocalError. */
  async build(record: TestnetRecord): Promise<void> {
    const { name, nodes, regionLinks: written, timeLapse } = record
    const sidecars = sharedSidecars(record, SIDECARS_SOCKET)
    this.#sharesSidecars = sidecars !== undefined
    const regionLinks = written?.map(each => ({ ...each, link: trueLink(each.link, timeLapse?.factor ?? 1) }))
    try {
      await this.call('build', { nodes, regionLinks, timeLapse, sidecars })
      await Promise.all(nodes.map(node => this.#forwardPorts(node)))
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException
      const fix =
        code === 'EADDRINUSE'
          ? 'end the program that has this port, or choose another one in `client.exec.ports`'
          : `write ${OPT_OUT} in its spec to run it without namespaces, through relays`
      throw new LocalError('no-network', `the network of ${name} cannot be set up: ${message}`, fix)
    }
  }

  async #forwardPorts({ address: { host, client = {}, ...own }, inside }: NodeRecord): Promise<void> {
    const sharedPorts = this.#sharesSidecars ? [own.http, own.admin] : []
    const pass = async (socket: SendHandle & { close(): unknown }, port: number): Promise<void> => {
      try {
        await once(socket as NodeJS.EventEmitter, 'listening')
        await this.call(
          'forward',
          { host: sharedPorts.includes(port) ? sharedHostOf(inside!.host) : inside!.host, port },
          socket,
        )
      } finally {
        socket.close()
      }
    }
    const tcp = new Set([...Object.values(own), ...Object.values(client)].flatMap(port => port ?? []))
    for (const port of tcp) await pass(createServer(early => early.destroy()).listen(port, host), port)
    for (const port of inside!.udpPorts) await pass(createSocket('udp4').bind(port, host), port)
  }

  /** @throws Error with the reason that the network process gives */
  async call(call: keyof NetworkCalls, request: unknown, socket?: SendHandle): Promise<unknown> {
    return await this.#calls[call](request as never, socket)
  }

  /** Whether the kernel has begun to kill all that runs in the namespaces. `ended` resolves only after the last node has ended. */
  get isEnding(): boolean {
    const [, init] = processTree([this.#child.pid!])
    // A process that exits loses its link to its program first. Some kernels list no children.
    return existsSync('/proc/thread-self/children') && !existsSync(`/proc/${init}/exe`)
  }

  /** Returns the arguments with which the tracer stands in for the node's sidecar; undefined where the node runs its own. */
  launcher({ inside }: NodeRecord): string[] | undefined {
    // From the node's folder, because the path of a socket must be short.
    return this.#sharesSidecars ? ['launcher', `../../${SIDECARS_SOCKET}`, sharedHostOf(inside!.host)] : undefined
  }

  /** Returns the command that runs `command` as this node, in the folder `cwd`. */
  enter({ name, address }: NodeRecord, cwd: string, command: readonly string[]): string[] {
    const holder = `/proc/${this.#child.pid}`
    return [
      ...['nsenter', '--no-fork', `--pid=${holder}/ns/pid_for_children`, `--mount=${holder}/ns/mnt`],
      `--net=${holder}/cwd/${namespaceOf(name)}`,
      ...(needsUserNamespace() ? [`--user=${holder}/ns/user`, '--preserve-credentials'] : []),
      ...[...withParent, 'sh', '-c', NODE_PARENT, 'trellis-node', cwd, toolPath(), gateRules(address.p2p)],
      ...asUser(),
      ...command,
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
