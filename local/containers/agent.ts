// The testnet supervisor's client of the *engine agent*. That is a helper container in Docker or Podman, whose program
// is in agent/. It tunnels connections to the nodes, applies link rules, pauses and kills containers, and cleans up
// when the testnet supervisor dies. See ADR 27.
// A *hold* keeps a container paused or down for a fault. The *owner* is a label that marks all of one testnet's
// objects in the engine.

import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import type Dockerode from 'dockerode'
import { type Lacks, refusalsOf, refusalText } from '../../api/abilities.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { LocalError } from '../errors.ts'
import type { LinkedTestnet } from '../network/links.ts'
import type { LinkCalls } from '../network/protocol.ts'
import { type LedgerNote, note } from '../state/ledger.ts'
import {
  type AgentLaunch,
  awaitEarlierAgent,
  HELPER_SETTINGS,
  type LaunchedAgent,
  launchAgent,
} from './agent/launch.ts'
import { AGENT_HEARTBEAT_MS, ANY_NODE, type GateTerms, type HoldKind, joinStreams } from './agent/protocol.ts'
import { type Engine, engineMessage, unlessMissing } from './engine.ts'
import { undoMarkedHolds } from './hold-marks.ts'
import { OWNER_LABEL, ofOwner, ownedLabels, removeOwned } from './labels.ts'

const MAX_CONNECTIONS = 1_024
const NOTICE_END_MS = 2_000

export interface EngineEventDetails {
  readonly [label: `${string}.${string}`]: string | undefined
  readonly signal?: string
  readonly exitCode?: string
  /** The time of the event in nanoseconds, by the engine's clock. */
  readonly timeNano: number
}

export interface EngineAgentOptions extends AgentLaunch {
  /** Is called if the engine agent ends before `close`. */
  readonly onLost: (what: string) => void
  /**
   * If true, a started container runs no node until `track` has resolved, so the node never runs without its link
   * rules.
   */
  readonly nodesAwaitRules?: boolean
  /** The ports on each node's loopback interface whose connections go to `accept`. */
  readonly relayPorts?: readonly number[] | undefined
  /** Is called for each event of any container in the engine. */
  readonly onEvent?: (id: string, action: string, details: EngineEventDetails) => void
}

interface Tracked {
  readonly id: string
  readonly gate: GateTerms | undefined
  /**
   * Resolves when the engine agent has entered the container's network, with the result of `startIdOf`. The value is
   * undefined if the container is down.
   */
  readonly entered: Promise<string | undefined>
}

/** Returns a text that identifies the present start of a container, or undefined if the container is down. */
const startIdOf = (info?: Dockerode.ContainerInspectInfo): string | undefined =>
  info && ['running', 'paused'].includes(info.State.Status) ? `${info.Id} ${info.State.StartedAt}` : undefined

/** Returns why Trellis must not write rules in the container's network, or undefined if it may. */
function refusalOf({
  HostConfig: { NetworkMode = '' },
  NetworkSettings,
}: Dockerode.ContainerInspectInfo): string | undefined {
  if (NetworkMode === 'host' || NetworkSettings.Networks?.host) return "uses the network of the engine's host"
  return /^(container|ns):/.test(NetworkMode) ? 'uses the network of another container' : undefined
}

/** Starts the engine agent of one testnet, and makes the calls to it. */
export class EngineAgent {
  readonly #engine: Engine
  readonly #options: EngineAgentOptions
  readonly #agent: LaunchedAgent
  readonly #note: LedgerNote
  readonly #tracked = new Map<string, Tracked>()
  readonly #held = new Map<string, HoldKind>()
  /** The nodes that have ever had link rules. */
  readonly #linked = new Set<string>()
  readonly #ending = new AbortController()
  /** How far the engine's clock is ahead of ours. */
  #aheadMs = 0
  #undone: Promise<unknown> | undefined
  #closed: Promise<void> | undefined

  private constructor(engine: Engine, options: EngineAgentOptions, agent: LaunchedAgent, noted: LedgerNote) {
    this.#engine = engine
    this.#options = options
    this.#agent = agent
    this.#note = noted
    const beat = () => agent.rpc.notify('heartbeat', options.keepsVolumes?.() ?? false)
    const heartbeat = setInterval(beat, AGENT_HEARTBEAT_MS)
    void agent.rpc.closed.then(async ({ message }) => {
      clearInterval(heartbeat)
      if (this.#closed) return
      options.onLost(`the agent of Trellis in ${engine.name} is gone (${agent.complaints.text.trim() || message})`)
      await this.#undoHolds()
    })
  }

  /**
   * Starts the engine agent. From then on, everything with the owner's label is removed even if this process is killed:
   * by the agent, or else by the next command.
   * @throws LocalError
   */
  static async start(engine: Engine, options: EngineAgentOptions): Promise<EngineAgent> {
    const { owner, testnet } = options
    // The data of a testnet go with its folder, which has a note of its own.
    const keepVolumes = options.keepsVolumes !== undefined
    const noted = note({ kind: 'containers', host: engine.host, labels: ownedLabels(owner, testnet), keepVolumes })
    const agent = new EngineAgent(engine, options, await launchAgent(engine, options), noted)
    void agent.#followEvents().catch(error => agent.#closed ?? agent.#agent.rpc.close(error))
    return agent
  }

  /** The name of the volume with /opt/trellis. It exists only with the option `hasTools`. */
  get toolsVolume(): string {
    return required(this.#agent.volume, 'the volume of the tools')
  }

  /**
   * Follows the node's container, given by its full id, through all its starts. If the container runs, this resolves
   * when the engine agent has entered its network.
   */
  async track(node: string, id: string, options: { readonly gate?: GateTerms | undefined } = {}): Promise<void> {
    const known = this.#tracked.get(node)
    const gate = options.gate ?? known?.gate
    const entry = Promise.resolve(known?.entered).then(before => this.#enter(node, id, gate, before))
    this.#tracked.set(node, { id, gate, entered: entry.catch(() => undefined) })
    await entry
  }

  /** Opens a TCP connection to a port at any address of the node. @throws Error with the code ECONNREFUSED */
  async connect(node: string, port: number): Promise<Duplex> {
    await this.#tracked.get(node)?.entered
    const stream = this.#agent.session.request({ ':method': 'POST', ':path': `/${node}/${port}` }).on('error', () => {})
    const isOpen = await new Promise(resolve =>
      stream.once('response', headers => resolve(headers[':status'] === 200)).once('close', resolve),
    )
    if (isOpen) return stream
    stream.destroy()
    throw Object.assign(new Error(`${node} refuses connections to port ${port}`), { code: 'ECONNREFUSED' })
  }

  /** Serves a port of the node on this machine, until `close`. A connection that the node refuses is reset. */
  async forward(node: string, port: number, at: { readonly host: string; readonly port: number }): Promise<Server> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, socket => {
      socket.on('error', () => {})
      this.connect(node, port).then(
        stream => joinStreams(socket, stream),
        () => socket.destroyed || socket.resetAndDestroy(),
      )
    })
    server.maxConnections = MAX_CONNECTIONS
    await once(server.listen({ ...at, signal: AbortSignal.any([this.#ending.signal]) }), 'listening')
    return server
  }

  /** Passes to `take` each connection that a node opens to this relay port. Resolves when the engine agent is gone. */
  async accept(port: number, take: (connection: Duplex) => void): Promise<void> {
    for (;;) {
      const connection = await this.connect(ANY_NODE, port).catch(() => undefined)
      if (!connection) return
      take(connection)
    }
  }

  listeningPorts(node: string): Promise<number[]> {
    return this.#agent.rpc.call.listeningPorts(node)
  }

  /** Puts the links between regions in force. Call it before the first run. */
  async linkRegions({ nodes, regionLinks }: LinkedTestnet): Promise<void> {
    if (regionLinks) await this.#agent.rpc.call.linkRegions({ nodes, regionLinks })
  }

  /**
   * The calls for link rules, which convert times between the two clocks. The engine agent finds the peers of a rule by
   * their names, and ignores their `host`.
   */
  readonly links: LinkCalls = {
    begin: async request => {
      await Promise.all(this.#tracked.entries().map(([node, { id }]) => this.track(node, id)))
      const support = await this.#agent.rpc.call.begin(request)
      const sentAt = Date.now()
      const now = await this.#agent.rpc.call.now()
      const answeredAt = Date.now()
      this.#aheadMs = now - Math.min(Math.max(now, sentAt), answeredAt)
      return support
    },
    put: ({ node, row, startsAt }) => {
      this.#linked.add(node)
      // The kernel starts rules only at whole seconds. Rounding down puts the rule in force by the requested time.
      const start = startsAt && Math.floor((startsAt + this.#aheadMs) / 1_000) * 1_000
      return this.#agent.rpc.call.put({ node, row: { ...row, endsAt: row.endsAt + this.#aheadMs }, startsAt: start })
    },
    end: async ({ node, id, liftedAt = Date.now() }) => {
      await this.#tracked.get(node)?.entered
      const status = await this.#agent.rpc.call.end({ node, id, liftedAt: liftedAt + this.#aheadMs })
      return { ...status, endsAt: status.endsAt && status.endsAt - this.#aheadMs }
    },
  }

  /** Returns the abilities for which `hold` would refuse the container. */
  async lacksOf(id: string): Promise<Lacks> {
    const { docker, socket } = this.#engine
    const noEnd = (reason: string, fix: string): Lacks => ({ kill: { reason, fix }, restart: { reason, fix } })
    if (!this.#agent.hasEngine) {
      const reason = `its agent cannot reach the engine at ${socket}, so the fault would not end if Trellis were killed`
      const fix = "set TRELLIS_ENGINE_SOCKET to the path of the socket on the engine's host"
      return { ...noEnd(reason, fix), pause: { reason, fix } }
    }
    const [{ Id, Name, HostConfig }, running] = await Promise.all([
      docker.getContainer(id).inspect(),
      docker.listContainers(),
    ])
    const name = Name.slice(1)
    if (HostConfig.AutoRemove)
      return noEnd(`the engine would delete the container ${name} when it ends`, 'start it without --rm')
    const modes = [Id, name].map(each => `container:${each}`)
    // Each container is inspected, because Podman's list lacks the network mode.
    const foreign = running.filter(({ Labels }) => !Labels?.[OWNER_LABEL])
    const others = await Promise.all(foreign.map(each => unlessMissing(docker.getContainer(each.Id).inspect())))
    const guest = others.find(each => modes.includes(each?.HostConfig.NetworkMode ?? ''))
    if (!guest) return {}
    return noEnd(
      `the container ${guest.Name.slice(1)} uses the network of ${name}, and would lose it for good`,
      'use `pause`',
    )
  }

  /**
   * Keeps a running container paused or down until `release`, and at most until the time `until`. A second call renews
   * the lease.
   */
  async hold(id: string, how: HoldKind, until: number, stopTimeoutMs?: number): Promise<void> {
    const before = this.#held.get(id)
    // The abilities are checked again, because containers may have changed since the run began. No such change can rule
    // out a pause, so a pause does not wait for the check.
    const isSafe = before === how || (how === 'pause' && this.#agent.hasEngine)
    const [refusal] = isSafe ? [] : refusalsOf([how === 'halt' ? 'restart' : how], await this.lacksOf(id))
    if (refusal) throw new Error(refusalText(refusal))
    const { State } = await this.#engine.docker.getContainer(id).inspect()
    if (State.Status === 'running' || before === 'pause') this.#held.set(id, how)
    await this.#agent.rpc.call.hold(id, how, until - Date.now(), stopTimeoutMs)
  }

  /** Resolves when the container runs and can be reached again. Returns false if the lease had already ended. */
  async release(id: string): Promise<boolean> {
    const wasHeld = await this.#agent.rpc.call.release(id)
    this.#held.delete(id)
    await this.#retrack(id)
    return wasHeld
  }

  /** Undoes all holds and link rules, and removes everything that has the owner's label. */
  close(keepVolumes = false): Promise<void> {
    this.#closed ??= this.#close(keepVolumes)
    return this.#closed
  }

  async #close(keepVolumes: boolean): Promise<void> {
    const engine = this.#engine
    const owner = ofOwner(this.#options.owner)
    const { rpc, session, container, volume } = this.#agent
    this.#ending.abort()
    try {
      await Promise.all(this.#tracked.values().map(({ entered }) => entered))
      if (!(await rpc.call.undoAll().catch(() => false))) {
        session.destroy()
        await this.#undoHolds()
        await awaitEarlierAgent(engine, owner)
        if (!volume && this.#linked.size > 0) await this.#removeRules()
      }
      // The engine agent is removed last, so that it can finish the work if this process is killed.
      await removeOwned(engine, owner, { keepVolumes, except: [container.id, volume ?? ''] })
      await removeOwned(engine, owner, { keepVolumes })
      if (volume) await unlessMissing(engine.docker.getVolume(volume).remove())
      this.#note.forget()
    } finally {
      session.destroy()
    }
  }

  /** Lets all held containers run again, directly through the engine, because the engine agent is gone. */
  #undoHolds(): Promise<unknown> {
    this.#undone ??= undoMarkedHolds(this.#engine.docker, this.#agent.labels).catch(console.error)
    return this.#undone
  }

  /** Starts a second engine agent, which removes the rules that a killed one has left. */
  async #removeRules(): Promise<void> {
    const second = await EngineAgent.start(this.#engine, this.#options)
    const nodes = [...this.#linked.intersection(this.#tracked)]
    const idOf = (node: string) => required(this.#tracked.get(node), 'the container of node', node).id
    await Promise.allSettled(nodes.map(node => second.track(node, idOf(node))))
    await second.links.begin({ nodes }).finally(() => second.close())
  }

  /** Passes the engine's events to `onEvent`, and enters the new network of each tracked container that starts. */
  async #followEvents(): Promise<never> {
    const input = await this.#engine.docker.getEvents({
      filters: { type: ['container'] },
      abortSignal: this.#ending.signal,
    })
    for await (const line of createInterface({ input })) {
      const { Action, Actor, timeNano } = JSON.parse(line)
      this.#options.onEvent?.(Actor.ID, Action, { ...Actor.Attributes, timeNano })
      // If the engine agent cannot enter the new network, a running node would look dead. So the testnet ends instead.
      if (/^((re)?start|died?)$/.test(Action))
        this.#retrack(Actor.ID).catch(error => this.#closed ?? this.#agent.rpc.close(error))
    }
    throw new Error('the engine no longer reports its events')
  }

  /** Calls `track` again for the container with this id, after it has started or ended. */
  async #retrack(id: string): Promise<void> {
    await Promise.all([...this.#tracked].map(([node, each]) => each.id === id && this.track(node, id)))
  }

  /**
   * Lets the engine agent enter the container's network. A helper container joins both that network and the engine
   * agent's process namespace. The engine agent opens the helper's network namespace, and then kills the helper.
   */
  async #enter(node: string, id: string, gate: GateTerms | undefined, before?: string): Promise<string | undefined> {
    const { docker } = this.#engine
    const { rpc, image, labels, container } = this.#agent
    const inspect = () => unlessMissing(docker.getContainer(id).inspect())
    const info = await inspect()
    const life = startIdOf(info)
    if (this.#closed || (life && life === before)) return before
    await rpc.call.leave(node)
    if (!info || !life) return undefined
    const token = crypto.randomUUID()
    let holder: Dockerode.Container | undefined
    try {
      holder = await docker.createContainer({
        Image: image,
        Cmd: ['/usr/sbin/ip', 'monitor', 'nsid'],
        Env: [`TOKEN=${token}`],
        Labels: labels,
        HostConfig: { ...HELPER_SETTINGS, NetworkMode: `container:${id}`, PidMode: `container:${container.id}` },
      })
      await holder.start()
      const bindings = Object.entries(info.NetworkSettings.Ports ?? {}).flatMap(
        ([port, all]) => (port.endsWith('tcp') && all) || [],
      )
      const published = bindings.map(({ HostPort }) => Number(HostPort))
      const startedAt = this.#options.nodesAwaitRules ? Number.MAX_SAFE_INTEGER : Date.parse(info.State.StartedAt)
      await rpc.call.enter(node, {
        token,
        startedAt,
        published,
        gate,
        relayPorts: this.#options.relayPorts,
        refusal: refusalOf(info),
      })
      return life
    } catch (error) {
      await holder?.remove({ force: true }).catch(() => {})
      // If the container has ended meanwhile, the engine needs a moment to notice. Its next start causes
      // another attempt.
      await pause(NOTICE_END_MS)
      if (startIdOf(await inspect()) !== life) return undefined
      const message = `the agent of Trellis cannot enter the network of ${node}, which ${refusalOf(info) ?? 'runs'}: ${engineMessage(error)}`
      throw new LocalError('no-engine', message, 'give the container a network of its own, and the default runtime')
    }
  }
}
