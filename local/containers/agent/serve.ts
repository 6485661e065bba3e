// The main loop of the engine agent, Trellis' helper container in Docker or Podman. It serves the calls and tunnels of
// the testnet supervisor (protocol.ts). When the supervisor is gone, the agent undoes all faults, and removes
// everything that has the testnet's `owner` label. A *hold* keeps a container paused or down for a fault.

import { EventEmitter, once } from 'node:events'
import { performServerHandshake } from 'node:http2'
import type { Socket } from 'node:net'
import Dockerode from 'dockerode'
import { monotonicNow } from '../../../foundation/async/alarm.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { duplexFrom } from '../../../foundation/net/duplex-from.ts'
import { required } from '../../../foundation/required.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { type MachineLine, startMachineLine } from '../../../runtime/network/delay-line/pod-delays.ts'
import type { NodeHold } from '../../../runtime/supervisor/hold.ts'
import type { LinkedTestnet, Links } from '../../network/links.ts'
import { ofOwner, ownContainers, removeOwned } from '../labels.ts'
import { containerHold } from './holds.ts'
import { enterNetwork } from './network.ts'
import {
  AGENT_HEARTBEAT_MS,
  ANY_NODE,
  type EngineAgentCalls,
  type EngineAgentSettings,
  joinStreams,
  MOUNTED_SOCKET,
  TUNNEL_LIMITS,
} from './protocol.ts'
import { ContainerRules } from './rules.ts'

/**
 * The engine agent gives up after this many missed heartbeats. It counts them, because a clock would jump when a laptop
 * wakes.
 */
const MAX_MISSED_HEARTBEATS = 60
/**
 * The clean-up ends after `quiet` sweeps in a row (2 without `hasTools`) have found no other container, and after `max`
 * sweeps at the latest. One sweep is not enough, because the engine may still be creating what the testnet supervisor
 * or Compose asked for.
 */
const SWEEPS = { quiet: 4, max: 60, pauseMs: 1_000 }
const MAX_WAITING = 1_024
/** Docker's DNS resolver listens at this address in each container, at a random port. */
const ENGINE_RESOLVER = '127.0.0.11'

const settings: EngineAgentSettings = JSON.parse(required(process.argv[2], 'the argument with the settings'))
const { name, labels, owner, hasTools } = settings
let { keepVolumes } = settings
const docker = new Dockerode({ socketPath: MOUNTED_SOCKET })
/** The engine agent's own container. It is undefined if the socket is missing or leads to another engine. */
const self = docker
  .getContainer(name)
  .inspect()
  .catch(() => undefined)
/** The hold of each container, by the container's id. */
const holds = new Map<string, NodeHold>()
const nodes = new Map<string, ContainerRules>()
const rulesOf = (node: string) => nodes.getOrInsertComputed(node, () => new ContainerRules(node, nodes))
let started: Promise<Links> | undefined
let missedHeartbeats = 0

/** Returns the `Links` that apply the testnet's link rules. The first call starts them. */
function links(testnet: LinkedTestnet = { nodes: [] }): Promise<Links> {
  let line: MachineLine | undefined
  for (const node of testnet.nodes) rulesOf(node.name)
  started ??= import('../../network/links.ts').then(({ Links }) =>
    Links.start(testnet, {
      async startLine() {
        line = await startMachineLine()
        return line.line
      },
      startKernelLinks: async (node, options) => Object.assign(rulesOf(node), { setup: { options, line } }),
    }),
  )
  return started
}

/** The connections to each relay port that the testnet supervisor has not taken yet. */
const accepted = new Map<number, Socket[]>()
const arrivals = new EventEmitter()

/** Queues a connection that a node has opened to a relay port, which leads to another testnet. */
function accept(port: number, socket: Socket): void {
  const waiting = accepted.getOrInsert(port, [])
  socket.on('error', () => {})
  if (waiting.length < MAX_WAITING) waiting.push(socket)
  else socket.destroy()
  arrivals.emit(String(port))
}

async function nextAccepted(port: number): Promise<Socket> {
  for (;;) {
    const socket = accepted.get(port)?.shift()
    if (socket) return socket
    await once(arrivals, String(port))
  }
}

const calls: EngineAgentCalls = {
  hasEngine: async () => (await self) !== undefined,
  heartbeat(keeps) {
    missedHeartbeats = 0
    keepVolumes = keeps
  },
  now: () => Date.now(),
  async enter(node, entry) {
    await rulesOf(node).move(await enterNetwork(entry, accept))
    if (started) await rulesOf(node).prepare(false)
  },
  leave: node => rulesOf(node).move(),
  listeningPorts(node) {
    const sockets = nodes.get(node)?.network?.sockets() ?? []
    const served = sockets.filter(({ state, localHost }) => state === 'listening' && localHost !== ENGINE_RESOLVER)
    return [...new Set(served.map(({ localPort }) => localPort))].sort((a, b) => a - b)
  },
  linkRegions: async testnet => void (await links(testnet)),
  async begin(request) {
    const support = await (await links()).begin(request)
    await Promise.all(nodes.entries().map(([node, rules]) => rules.prepare(request.nodes.includes(node))))
    return support
  },
  put: async request => (await links()).put(request),
  end: async request => (await links()).end(request),
  async hold(id, action, forMs, graceMs) {
    const hold = holds.getOrInsertComputed(id, () => containerHold(docker, id, labels))
    await hold.act(action, { until: monotonicNow() + forMs, graceMs })
  },
  release: async id => (await holds.get(id)?.release()) ?? false,
  undoAll: async () => (await Promise.all([releaseAll(), ...nodes.values().map(rules => rules.move())]))[0],
}

const session = performServerHandshake(duplexFrom(process.stdin, process.stdout), TUNNEL_LIMITS)
session.on('stream', async (stream, headers) => {
  stream.on('error', () => {})
  const [, node, port] = required(headers[':path'], 'the path of a stream').split('/')
  const socket = await (node === ANY_NODE
    ? nextAccepted(Number(port))
    : nodes.get(required(node, 'the node in the path of a stream'))?.network?.dial(Number(port)))
  if (stream.destroyed || stream.closed) return socket?.destroy()
  if (node && !socket) return stream.respond({ ':status': 502 }, { endStream: true })
  stream.respond()
  if (socket) joinStreams(socket, stream)
  else connectRpc(socketChannel(stream), calls)
})

const reason = await new Promise(end => {
  session.on('error', end).on('close', end)
  process.stdin.on('end', end)
  process.on('SIGTERM', end).on('uncaughtException', end)
  setInterval(() => ++missedHeartbeats > MAX_MISSED_HEARTBEATS && end('the supervisor was silent'), AGENT_HEARTBEAT_MS)
})
if (reason) console.error(reason)
session.destroy()
await calls.undoAll()
const ownContainer = await self
for (let sweep = 0, quiet = 0; ownContainer && sweep < SWEEPS.max && quiet < (hasTools ? SWEEPS.quiet : 2); sweep++) {
  if (sweep > 0) await pause(SWEEPS.pauseMs)
  try {
    const found = await ownContainers(docker, ofOwner(owner))
    quiet = (await releaseAll()) && found.length === 1 ? quiet + 1 : 0
    // The engine itself removes this container and its volume when this process ends.
    await removeOwned({ docker }, ofOwner(owner), {
      keepVolumes,
      except: [ownContainer.Id, ...ownContainer.Mounts.map(({ Name = '' }) => Name)],
    })
  } catch {
    quiet = 0
  }
}
process.exit()

/** Ends all holds, and returns whether all containers run again. */
async function releaseAll(): Promise<boolean> {
  const results = await Promise.allSettled(holds.values().map(hold => hold.release()))
  return results.every(({ status }) => status === 'fulfilled')
}
