// Serves the supervisor's calls and tunnels, and cleans up when the supervisor is gone.

import { EventEmitter, once } from 'node:events'
import { performServerHandshake } from 'node:http2'
import type { Socket } from 'node:net'
import Dockerode from 'dockerode'
import { monotonicNow } from '../../../foundation/async/alarm.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { duplexFrom } from '../../../foundation/net/duplex-from.ts'
import { socketChannel } from '../../../foundation/rpc/channels.ts'
import { connectRpc } from '../../../foundation/rpc/connection.ts'
import { type MachineLine, startMachineLine } from '../../../runtime/network/delay-line/pod-delays.ts'
import type { NodeHold } from '../../../runtime/supervisor/hold.ts'
import type { LinkedTestnet, Links } from '../../network/links.ts'
import { OWNER_LABEL, removeOwned } from '../labels.ts'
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

/** Heartbeats are counted, because a clock would jump when a laptop wakes. */
const MAX_MISSED_HEARTBEATS = 60
/** The engine may still be creating what the supervisor or Compose asked for, so the clean-up ends only after quiet sweeps. */
const SWEEPS = { quiet: 4, max: 60, pauseMs: 1_000 }
const MAX_WAITING = 1_024
/** Docker's resolver listens there, at a random port. */
const ENGINE_RESOLVER = '127.0.0.11'

const { name, owner, keepVolumes, hasTools }: EngineAgentSettings = JSON.parse(process.argv[2]!)
const docker = new Dockerode({ socketPath: MOUNTED_SOCKET })
/** Another engine behind the socket does not know this name. */
const self = docker
  .getContainer(name)
  .inspect()
  .catch(() => undefined)
/** By the id of the container. */
const holds = new Map<string, NodeHold>()
const nodes = new Map<string, ContainerRules>()
const rulesOf = (node: string) => nodes.getOrInsertComputed(node, () => new ContainerRules(node, nodes))
let started: Promise<Links> | undefined
let missedHeartbeats = 0

function links(testnet: LinkedTestnet = { nodes: [] }): Promise<Links> {
  let line: MachineLine | undefined
  for (const node of testnet.nodes) rulesOf(node.name)
  started ??= import('../../network/links.ts').then(({ Links }) =>
    Links.start(testnet, {
      async startLine() {
        line = await startMachineLine()
        return line.line
      },
      startAgent: async (node, options) => Object.assign(rulesOf(node), { setup: { options, line } }),
    }),
  )
  return started
}

/** The connections to each relay port that the supervisor has yet to take. */
const accepted = new Map<number, Socket[]>()
const arrivals = new EventEmitter()

function accept(port: number, socket: Socket): void {
  const waiting = accepted.getOrInsert(port, [])
  if (waiting.push(socket.on('error', () => {})) > MAX_WAITING) waiting.pop()!.destroy()
  arrivals.emit(String(port))
}

async function nextAccepted(port: number): Promise<Socket> {
  while (!accepted.get(port)?.length) await once(arrivals, String(port))
  return accepted.get(port)!.shift()!
}

const calls: EngineAgentCalls = {
  hasEngine: async () => (await self) !== undefined,
  now() {
    missedHeartbeats = 0
    return Date.now()
  },
  async enter(node, life) {
    await rulesOf(node).move(await enterNetwork(life, accept))
    if (started) await rulesOf(node).prepare(false)
  },
  leave: node => rulesOf(node).move(),
  listeningPorts(node) {
    const sockets = nodes.get(node)?.network?.sockets() ?? []
    const own = sockets.filter(({ state, localHost }) => state === 'listening' && localHost !== ENGINE_RESOLVER)
    return [...new Set(own.map(({ localPort }) => localPort))].sort((a, b) => a - b)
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
    const hold = holds.getOrInsertComputed(id, () => containerHold(docker.getContainer(id)))
    await hold.act(action, { until: monotonicNow() + forMs, graceMs })
  },
  release: async id => (await holds.get(id)?.release()) ?? false,
  undoAll: async () => (await Promise.all([releaseAll(), ...nodes.values().map(rules => rules.move())]))[0],
}

const session = performServerHandshake(duplexFrom(process.stdin, process.stdout), TUNNEL_LIMITS)
session.on('stream', async (stream, headers) => {
  stream.on('error', () => {})
  const [, node, port] = headers[':path']!.split('/')
  const socket = await (node === ANY_NODE ? nextAccepted(Number(port)) : nodes.get(node!)?.network?.dial(Number(port)))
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
const own = await self
for (let sweep = 0, quiet = 0; own && sweep < SWEEPS.max && quiet < (hasTools ? SWEEPS.quiet : 2); sweep++) {
  if (sweep > 0) await pause(SWEEPS.pauseMs)
  try {
    const found = await docker.listContainers({ all: true, filters: { label: [`${OWNER_LABEL}=${owner}`] } })
    quiet = (await releaseAll()) && found.length === 1 ? quiet + 1 : 0
    // The engine removes the agent and its volume when this process ends.
    await removeOwned({ docker }, owner, { keepVolumes, except: [own.Id, ...own.Mounts.map(({ Name = '' }) => Name)] })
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
