// Holds everything that belongs to one start of a client: its processes, connections and faults, and what the node's
// ports serve until it ends. sidecar.ts has what outlasts a start.

import { Router } from 'express'
import { fill } from '../../api/client/placeholders.ts'
import type { SidecarConfig, SidecarRoster } from '../../api/configs/sidecar-config.ts'
import { type HostFault, mayProduce } from '../../api/control/host-faults.ts'
import { aheadMsAt } from '../../api/control/time-jumps.ts'
import type { LifePhase } from '../../api/observing/life-phases.ts'
import type { ProcessExit } from '../../api/observing/node-exit.ts'
import type { ClientStart } from '../../api/observing/observation.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { steadyNow } from '../../runtime/clock.ts'
import type { PortHandlers } from '../../runtime/dormant.ts'
import { HostLeases } from '../../runtime/host/leases.ts'
import { type ProcessHost, processHost } from '../../runtime/host/process-host.ts'
import { adminApp } from '../../runtime/http/admin.ts'
import { execRoute } from '../../runtime/http/exec-route.ts'
import { publicApp } from '../../runtime/http/public.ts'
import type { NodeControl, NodeReader } from '../../runtime/http/view.ts'
import { LinkRows } from '../../runtime/links/link-rows.ts'
import { standingLinks } from '../../runtime/links/standing.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import type { Events } from '../../runtime/observe/events.ts'
import { Lateness } from '../../runtime/observe/lateness.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { measureLinks } from '../../runtime/observe/measure-links.ts'
import { StateSync } from '../families/state-sync.ts'
import type { ChainApiFactory } from '../observer/chain-api.ts'
import type { NodeObserver, NodeObserverParts } from '../observer/node-observer.ts'
import type { ObservedProcess } from '../observer/observed-node.ts'
import { walletRoutes } from '../observer/workload/wallet-routes.ts'
import { Alarms } from './alarms/alarms.ts'
import { ClientClock } from './client-clock.ts'
import { ClientFolder } from './client-folder.ts'
import { ClientProcess, type ClientProcessParts, launchFields } from './client-process.ts'
import { createClientMeter } from './client-usage.ts'
import { codeRoutes } from './code-routes.ts'
import { commandValues, maintain } from './maintenance.ts'
import { maintenanceRoutes } from './maintenance-routes.ts'
import type { ClientConnections } from './network/connections.ts'
import { DirectConnections } from './network/direct.ts'
import { forwardLoopback } from './network/loopback.ts'
import { holdPeers } from './network/peer-hold.ts'
import { PodConnections } from './network/pod-connections.ts'
import { EndpointPorts, listenersOf } from './network/ports.ts'
import { ClientRelays } from './network/relays.ts'
import type { ServiceClient } from './service/service.ts'
import { explainSilence } from './silence.ts'
import { readStoredChain } from './stored-chain.ts'
import { ThreadsRoute } from './threads/route.ts'

interface ClientLifeParts extends Pick<ClientProcessParts, 'onEnd'> {
  readonly node: NodeProcess
  readonly config: SidecarConfig
  readonly log: Log
  readonly createApi: ChainApiFactory
  /** Points the observer of the node at this start, and returns it. */
  readonly observe: (parts: NodeObserverParts) => NodeObserver
  /** This is present when the client is a service, such as an indexer. */
  readonly service?: ServiceClient | undefined
  /**
   * This is present when the process is a built-in node that chooses the client's chain. That node serves the ports and
   * holds the leases, so it starts the connections instead of calling `open`. `home` is the client's folder.
   */
  readonly consensus?: Readonly<{ events: Events; links: LinkRows; home: string; relayPort: number }>
}

const SERVING_POLL_MS = 50

/** One timer serves all clients of this process. It starts with the first of them. */
let lateness: Lateness | undefined

const identitiesOf = ({ nodes, genesis }: SidecarRoster): string =>
  JSON.stringify([genesis.validators, nodes.map(({ peerId, validator }) => [peerId, validator])])

/** Runs one start of a client. Call `open` and `startClient`, and at the end `stopClient` and `close`. */
export class ClientLife {
  readonly host: ProcessHost
  readonly connections: ClientConnections
  /** These are the nodes that the testnet has now. */
  nodes: SidecarConfig['nodes']
  readonly #parts: ClientLifeParts
  readonly #createdAt = steadyNow()
  readonly #clock: ClientClock
  readonly #observer: NodeObserver
  readonly #links: LinkRows
  readonly #hostFaults: HostLeases
  readonly #stateSync: StateSync | undefined
  readonly #client: ClientProcess
  readonly #events: Events
  readonly #ports: EndpointPorts
  readonly #threads = new ThreadsRoute()
  readonly #stopped = new AbortController()
  #ignoreBlocks = (): void => {}
  #exits: Promise<ProcessExit[]> | undefined
  #hasOldData = false
  #stored: ClientStart['stored']

  constructor(parts: ClientLifeParts) {
    this.#parts = parts
    lateness ??= new Lateness(steadyNow)
    const { node, config, log, consensus } = parts
    const { listen, announce = listen.host, nodes } = config
    this.nodes = nodes
    let faults: readonly HostFault[] = []
    this.#observer = parts.observe({
      node,
      config,
      log,
      createApi: apiParts => {
        const api = parts.createApi(apiParts)
        return this.#stateSync?.watching(api) ?? api
      },
      nodes: () => this.nodes,
      mayProduce: height => mayProduce(faults, height),
      restart: () => this.restartClient(),
      peerAt: address => this.connections.peerAt(address),
      connections: () => this.connections.connections,
      process: {
        status: () => this.#processStatus(),
        time: () => this.host.time,
        isServing: () => this.#ports.isSettled,
        isSlowed: () => this.host.isSlowed(),
        isListening: () => listenersOf(config, node).length > 0,
        explainSilence: error => explainSilence(config.client, listenersOf(config, node), error),
      },
    })
    this.#events = consensus?.events ?? this.#observer.events
    this.#links =
      consensus?.links ??
      new LinkRows({
        ownHost: announce,
        standing: standingLinks(config, config),
        onRow: (id, change) => this.#events.emit({ kind: 'faults', id, change }),
      })
    this.host = processHost({
      node,
      config,
      client: {
        isAlone: !consensus,
        onClock: offsetMs => this.#clock.setOffset(offsetMs),
        processFaults: () => this.#client.programs,
        readCode: async (...given) => (await import('../../runtime/code/program.ts')).readProgramCode(...given),
        onHold: (id, where, threadUntil) => {
          const height = this.#observer.watch.head?.height ?? 0
          this.#events.emit({ kind: 'failpoint', id, where, height, threadUntil })
        },
        onRelease: id => this.#events.emit({ kind: 'released', id }),
        shutDown: () => {
          this.#setPhase('stop')
          void this.restartClient()
        },
      },
    })
    this.#clock = new ClientClock({
      askTime: () => this.#observer.api.time?.(),
      hasSkewedAll: this.host.hasSkewedAll,
      jumps: () => this.host.time.jumps,
    })
    this.#hostFaults = new HostLeases(this.host, {
      onChange: (id, change, inForce) => {
        faults = inForce
        this.#events.emit({ kind: 'faults', id, change })
      },
      onError: error => log.error('ending a fault', { error: String(error) }),
    })
    this.#stateSync =
      config.client.stateSync &&
      new StateSync({
        config,
        readContent: () => new ClientFolder(config).content,
        nodes: () => this.nodes,
        observer: this.#observer.reporter,
        log,
        signal: this.#stopped.signal,
      })
    this.#client = new ClientProcess({
      ...parts,
      ...(consensus && { config: { ...config, dataDir: consensus.home }, mainName: config.client.name }),
      onEnd: end =>
        this.#threads.afterAnswer(() =>
          parts.onEnd({ ...end, reason: this.#observer.api.withAdvice?.(end.reason) ?? end.reason }),
        ),
      beforeRun: async () => {
        if (this.#hasOldData) this.#stored = await readStoredChain(node, config)
        await this.#stateSync?.configure()
      },
      onPrograms: this.host.setPrograms,
      onLine: line => {
        this.host.readLine(line)
        this.#threads.readLine(line)
      },
      isStarting: () => !consensus && this.#observer.watch.startedWith === undefined,
      emit: event => this.#events.emit(event),
      alarms: new Alarms({
        dataDir: config.dataDir,
        settings: config.client.alarms,
        events: this.#events,
        log,
        // What fails in a client that is being stopped is no problem of the node.
        crashIn: line => (this.#stopped.signal.aborted ? undefined : this.#observer.problem.read(line)),
      }),
    })
    this.connections = this.#createConnections()
    this.#ports = new EndpointPorts(config, () => this.#observer.watch.parameters)
  }

  get view(): NodeReader {
    return this.#observer.view
  }

  readonly wallet: NodeObserver['wallet'] = load => this.#observer.wallet(load)

  /** Returns how far faults and jumps have moved the client's clock. */
  get clockOffsetMs(): number {
    return this.#clock.offsetMs + aheadMsAt(this.host.time.jumps, Date.now())
  }

  /**
   * Takes over the faults of an earlier start, opens the connections, and returns the handlers of the node's ports.
   * @throws the system's error if a port cannot be opened
   */
  async open(): Promise<PortHandlers> {
    await this.#hostFaults.start()
    await this.connections.start()
    return await this.#createHandlers()
  }

  /**
   * Gets the files of the setup, carries out any maintenance, and starts the client and its observer. The traffic of
   * peers is held back until the client has shown which blocks it kept.
   */
  async startClient(): Promise<void> {
    const { config, log, consensus } = this.#parts
    const { signal } = this.#stopped
    await this.host.time.start()
    if (config.client.setup) {
      const { adoptIdentities, obtainSetup } = await import('./setup-exchange.ts')
      await obtainSetup(config, log, signal)
      if (!signal.aborted && adoptIdentities(config)) this.#observer.reconfigure()
    }
    await this.#parts.service?.awaitNodes(this.connections, signal)
    if (signal.aborted) return
    // Maintenance runs before the hold on the peers begins, because that hold has a time limit.
    const maintained = await maintain(config, this.#client)
    const { data } = this.#client
    this.#hasOldData = data.data === 'kept'
    // Two kinds of clients get their peers only after Trellis has set them up: one that gets its first blocks from the
    // sidecar, and an execution client, which ignores the transactions of its peers before its first fork choice.
    const needsSetup = this.#observer.api.seedsChain === true || consensus !== undefined
    let isSetUp = false
    const hasAnswered = (): boolean => this.#observer.watch.startedWith !== undefined
    const hold = holdPeers(
      {
        connections: this.connections,
        // At its first start, the client has nothing that a crash could have destroyed or a wipe missed.
        isDone: () => (needsSetup ? isSetUp && hasAnswered() : data.data === 'none' || hasAnswered()),
        isSettingUp: () => consensus !== undefined || (needsSetup && hasAnswered()),
        startTimeoutMs: config.client.startTimeoutMs,
        askClient: () => hasAnswered() || this.#observer.watch.pollNow(),
        untilRunning: this.#parts.node.untilRunning,
      },
      signal,
    )
    if (config.client.entrypoint) await this.#parts.node.askTracer('preparing 1')
    this.#setPhase('start')
    await this.#client.start()
    if (signal.aborted) return
    void hold.then(() => this.#setPhaseUntilNewBlock('catch-up'))
    log.info('client started', launchFields({ ...config, dataDir: this.#client.home }))
    void forwardLoopback(config, this.#parts.node, signal)
    if (config.client.filterPorts)
      import('./network/open-filters.ts')
        .then(({ openFilters }) => openFilters(config, this.#parts.node, signal))
        .catch((error: Error) => this.#parts.onEnd({ wasRunning: false, reason: error.message }))
    const { trusted } = this.#stateSync ?? {}
    const start = {
      kind: 'start',
      launchedAt: this.#client.launchedAt,
      ...data,
      ...maintained,
      ...(this.#stored && { stored: this.#stored }),
      ...(trusted && { trusted }),
    } as const
    // `ranOut` warns that the client may have synced before its first answer. That cannot hide a loss here, because the
    // built-in node reports what its own store had, however late its execution client answers.
    const ofOwnNode = consensus && { ranOut: false }
    void hold.then(held => {
      // A fault may end the client right after its first answer, and the judge needs the start of each process that
      // has answered.
      if (signal.aborted && !hasAnswered()) return
      this.#events.emit({ ...start, ...held, ...ofOwnNode, ...this.#client.priority })
    })
    void this.#observer.start().then(isStarted => {
      if (!isStarted) return
      isSetUp = true
      if (config.client.entrypoint) void this.#endPreparation()
      // The ports are watched only now, because the node counts as ready once they are open. btcd opens them before it
      // has its starting blocks, and is restarted after those.
      this.#ports
        .watch(() => this.#observer.watch.hasAnswered, this.#stopped.signal)
        .catch((error: Error) => this.#parts.onEnd({ wasRunning: false, reason: error.message }))
    })
  }

  /**
   * Tells the tracer when the client serves. Until then, the keys and settings that the scripts of its entrypoint write
   * count as synced, as those of `prepare` do.
   */
  async #endPreparation(): Promise<void> {
    const { signal } = this.#stopped
    while (!this.#ports.isSettled && !signal.aborted) await pause(SERVING_POLL_MS, signal)
    if (!signal.aborted) await this.#parts.node.askTracer('preparing 0')
  }

  /**
   * Sets the phase in the tracer, which changes to `run` with the first block that was not synced. Each further such
   * block sets `run` again, so that the tracer can count in how many blocks the client makes a call.
   */
  #setPhaseUntilNewBlock(phase: 'start' | 'catch-up'): void {
    if (this.#stopped.signal.aborted) return
    this.#setPhase(phase)
    this.#ignoreBlocks = this.#events.subscribe(({ event }) => {
      if (event.kind === 'block' && !event.from.startsWith('sync:')) this.host.setPhase('run')
    })
  }

  #setPhase(phase: LifePhase): void {
    this.#ignoreBlocks()
    this.host.setPhase(phase)
  }

  /** Reports the client's processes that have already ended. It is called just before the node is killed. */
  reportEnds(): void {
    this.#client.programs.reportEnds()
  }

  /** Shuts the client's processes down and starts them again, while the node's ports and faults stay. */
  restartClient(): Promise<void> {
    return this.#client.restart(({ at: _, ...exit }) => {
      // A kill at a failpoint may have cut the shutdown short, and the next start uses the same events.
      if (this.#parts.node.gone?.aborted) return
      this.#setPhaseUntilNewBlock('start')
      this.#events.emit({ kind: 'exit', ...exit })
    })
  }

  /** Applies a new list of nodes, whose clients may then connect, and new links between regions. */
  updateRoster(roster: SidecarRoster): void {
    const { config } = this.#parts
    const { nodes, peerId, genesis } = roster
    this.nodes = nodes
    // Nodes that run the entrypoint of their image make their own keys, so their identities are known only once they
    // run.
    if (config.client.entrypoint && !config.service && !this.#stopped.signal.aborted) {
      const isNew = identitiesOf(config) !== identitiesOf(roster)
      Object.assign(config, { nodes, peerId, genesis })
      if (isNew) this.#observer.reconfigure()
    }
    this.#links.stand(standingLinks(config, roster))
    this.#parts.log.info('roster changed', { nodes: roster.nodes.length, links: roster.links.length })
  }

  /** Updates the metrics of the links. */
  measure(): void {
    measureLinks(this.#observer.metrics, this.#links)
  }

  /** Shuts the client down, unless it was killed, and returns how its processes ended. */
  stopClient(): Promise<ProcessExit[]> {
    if (this.#exits) return this.#exits
    this.#stopped.abort()
    this.#observer.endReading()
    this.#setPhase('stop')
    this.#exits = this.#client.stop()
    return this.#exits
  }

  /** Closes what `open` has opened. */
  async close(): Promise<void> {
    this.#hostFaults.stop()
    this.host.time.stop()
    this.#clock.setOffset(undefined)
    await this.connections.stop()
    this.#links.stop()
  }

  #processStatus(): ReturnType<ObservedProcess['status']> {
    const dialFailure = this.#observer.watch.peers?.length === 0 ? this.connections.dialFailure : undefined
    const closedPorts = this.#ports.closed
    const timestamps = this.#clock.counts
    return {
      pid: this.#parts.node.pid,
      lagMs: Math.round(required(lateness, 'the meter of late timers').worstSince(this.#createdAt)),
      ...(dialFailure !== undefined && { dialFailure }),
      ...(closedPorts.length > 0 && { closedPorts }),
      ...(timestamps && { timestamps }),
    }
  }

  #createConnections(): ClientConnections {
    const { config, node, service } = this.#parts
    if (config.client.inPod || config.client.entrypoint) return new PodConnections(config, node, () => this.nodes)
    if (config.client.direct) return new DirectConnections(config, node)
    return service?.createRelays(this.#links) ?? this.#createRelays()
  }

  #createRelays(): ClientRelays {
    const { config } = this.#parts
    return new ClientRelays({
      config,
      nodes: () => this.nodes,
      listen: { ...config.listen, p2p: this.#parts.consensus?.relayPort ?? config.listen.p2p },
      links: this.#links,
      onChange: () => this.#observer.api.reportsBlocks && this.#observer.watch.pollNow(),
      isStarting: () => !this.#observer.watch.hasAnswered && this.#observer.watch.failure === undefined,
    })
  }

  /** Returns the routes that run programs in the node. A port without a token gets none. */
  commandRoutes(): Router {
    const { node, config } = this.#parts
    const { adminToken, dataDir, client } = config
    if (adminToken === undefined) return Router()
    const filled = (words: readonly string[]) => fill(words, commandValues(config, this.#client))
    return maintenanceRoutes(dataDir)
      .use(execRoute({ spawn: (words, env) => this.#client.spawnCommand(filled(words), env) }))
      .use(this.#threads.router(() => ({ node, pids: this.#client.pids, ports: client.ports })))
  }

  async #createHandlers(): Promise<PortHandlers> {
    const { node, config, log } = this.#parts
    const onDefect = (error: unknown, path: string): void => log.error('http', { path, error: String(error) })
    const routes = this.commandRoutes().use(walletRoutes(this.wallet()))
    if (this.host.code) routes.use(codeRoutes(this.host.code))
    if (config.client.setup) routes.use((await import('./setup-exchange.ts')).setupRoutes(config.dataDir))
    if (this.#parts.service) routes.use(this.#parts.service.routes())
    const { governance, changeValidator } = this.#observer.api
    if (governance) routes.use((await import('./governance.ts')).governanceRoutes(governance))
    if (changeValidator) routes.use((await import('./governance.ts')).validatorRoutes(changeValidator, config.dataDir))
    const { view, metrics } = this.#observer
    const onClients = (count: number): void => metrics.get('trellis_node_event_clients').set(count)
    const events = { events: this.#events, startedAt: this.#observer.startedAt, onClients }
    const isServing = (): boolean => this.#ports.isSettled
    const usage = createClientMeter({ config, node }, () => this.#client.pids, isServing)
    // A paused node must not answer. All requests for the status that a stream has made during the pause get one answer
    // after it.
    const held = new Set<() => void>()
    const whenRunning = async (send: () => void): Promise<void> => {
      if (held.has(send)) return
      held.add(send)
      await node.untilRunning?.()
      held.delete(send)
      if (!node.gone?.aborted) send()
    }
    return {
      admin: adminApp({ token: config.adminToken, control: this.#control(), routes, onDefect }),
      http: publicApp({ view, usage, metrics, events, whenRunning, onDefect }),
    }
  }

  /** Returns the object through which the administration port applies faults to this node. */
  #control(): NodeControl {
    return {
      faults: this.#parts.service?.linkControl(this.#links) ?? this.#links,
      yieldLoad: ms => this.#observer.load?.yieldFor(ms),
      peerIds: () => new Map(this.nodes.map(({ name, peerId }) => [name, peerId])),
      hostFaults: this.#hostFaults,
      disconnect: async () => false,
    }
  }
}
