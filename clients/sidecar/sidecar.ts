// The sidecar of one node: runs its client, watches or carries its connections, and serves the ports of a node for it, so that
// everything that reads or breaks nodes works with other clients too.

import { type HostFault, mayProduce } from '../../api/host-faults.ts'
import type { SidecarConfig, SidecarRoster } from '../../api/sidecar-config.ts'
import { validatorPositions } from '../../api/signers.ts'
import type { RunningServer } from '../../foundation/http-listener.ts'
import { steadyNow } from '../../runtime/clock.ts'
import { HostLeases } from '../../runtime/host/leases.ts'
import { processHost } from '../../runtime/host/process-host.ts'
import type { NodeControl } from '../../runtime/http/view.ts'
import { LinkRows } from '../../runtime/links/link-rows.ts'
import { standingLinks } from '../../runtime/links/standing.ts'
import type { NodeProcess } from '../../runtime/node-process.ts'
import { Lateness } from '../../runtime/observe/lateness.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { measureLinks } from '../../runtime/observe/measure-links.ts'
import { createMetrics, createSharedMetrics } from '../../runtime/observe/metrics.ts'
import { Observer } from '../../runtime/observe/observer.ts'
import { createUsageMeter } from '../../runtime/observe/usage.ts'
import { StateSync } from '../cometbft/state-sync.ts'
import type { ChainApi } from '../observer/chain-api.ts'
import { ClientWatch } from '../observer/client-watch.ts'
import { ClientProblem } from '../observer/problem.ts'
import { ClientView } from '../observer/view.ts'
import { runLoad } from '../workload/load.ts'
import { Alarms } from './alarms/alarms.ts'
import { ClientClock } from './client-clock.ts'
import { ClientProcess, type ClientProcessParts, launchFields } from './client-process.ts'
import type { ClientConnections } from './connections.ts'
import { DirectConnections } from './direct.ts'
import { logShutdown } from './exit.ts'
import type { ChainApiFactory } from './load-api.ts'
import { maintain } from './maintenance.ts'
import { holdPeers } from './peer-hold.ts'
import { PodConnections } from './pod-connections.ts'
import { EndpointPorts, listenersOf } from './ports.ts'
import { Production } from './production.ts'
import { ClientRelays } from './relays.ts'
import type { ServiceClient } from './service/service.ts'

/** A sidecar mostly sleeps, and each wake-up costs processor time. */
const LAG_RESOLUTION_MS = 500

export interface SidecarParts extends Pick<ClientProcessParts, 'onEnd'> {
  readonly node: NodeProcess
  readonly config: SidecarConfig
  readonly log: Log
  readonly createApi: ChainApiFactory
  /** Present when the client is a service. */
  readonly service?: ServiceClient | undefined
}

export class Sidecar {
  readonly #parts: SidecarParts
  readonly #startedAt = Date.now()
  readonly #lateness: Lateness
  readonly #clock: ClientClock
  readonly #metrics
  readonly #observer: Observer
  readonly #links: LinkRows
  readonly #hostFaults: HostLeases
  readonly #stateSync: StateSync | undefined
  readonly #api: ChainApi
  readonly #client: ClientProcess
  readonly #watch: ClientWatch
  readonly #production: Production | undefined
  readonly #problem: ClientProblem
  readonly #connections: ClientConnections
  readonly #ports: EndpointPorts
  readonly #view: ClientView
  readonly #stopped = new AbortController()
  readonly #servers: RunningServer[] = []
  #nodes: SidecarConfig['nodes']

  constructor(parts: SidecarParts) {
    this.#parts = parts
    const { node, config, log } = parts
    const { remote } = node
    this.#lateness = new Lateness(steadyNow, remote?.whenRunning)
    const { listen, announce = listen.host, nodes, testnet, name, group } = config
    this.#nodes = nodes
    const labels = { testnet, node: name, group }
    this.#metrics = remote ? createSharedMetrics(labels) : createMetrics(labels, LAG_RESOLUTION_MS)
    this.#observer = new Observer({ log, metrics: this.#metrics, now: Date.now })
    this.#links = new LinkRows({
      ownHost: announce,
      standing: standingLinks(config, config),
      onRow: (id, change) => this.#observer.events.emit({ kind: 'faults', id, change }),
    })
    const faultHost = processHost({
      node,
      config,
      client: {
        isAlone: true,
        onClock: offsetMs => this.#clock.setOffset(offsetMs),
        processFaults: () => this.#client.faults,
      },
    })
    this.#clock = new ClientClock({ askTime: () => this.#api.time?.(), hasSkewedAll: faultHost.hasSkewedAll })
    let faults: readonly HostFault[] = []
    this.#hostFaults = new HostLeases(faultHost, {
      onChange: (id, change, inForce) => {
        faults = inForce
        this.#observer.events.emit({ kind: 'faults', id, change })
      },
      onError: error => log.error('ending a fault', { error: String(error) }),
    })
    this.#stateSync =
      config.client.stateSync &&
      new StateSync({ config, nodes: () => this.#nodes, observer: this.#observer, log, signal: this.#stopped.signal })
    this.#client = new ClientProcess({
      ...parts,
      onEnd: end => parts.onEnd({ ...end, reason: this.#api.withAdvice?.(end.reason) ?? end.reason }),
      beforeRun: () => this.#stateSync?.configure(),
      onPrograms: faultHost.setPrograms,
      isStarting: () => this.#watch.startedWith === undefined,
      emit: event => this.#observer.events.emit(event),
      alarms: new Alarms({
        dataDir: config.dataDir,
        settings: config.client.alarms,
        events: this.#observer.events,
        log,
        // What fails in a client that is being stopped is no problem of the node.
        crashIn: line => (this.#stopped.signal.aborted ? undefined : this.#problem.read(line)),
      }),
    })
    this.#connections = config.client.inPod
      ? new PodConnections(config, node, () => this.#nodes)
      : config.client.direct
        ? new DirectConnections(config, node)
        : (parts.service?.createRelays(this.#links) ?? this.#createRelays())
    const api = parts.createApi({
      node,
      config,
      log,
      restart: () =>
        this.#client.restart(({ at: _, ...exit }) => this.#observer.events.emit({ kind: 'exit', ...exit })),
      peerAt: address => this.#connections.peerAt(address),
      connections: () => this.#connections.connections,
    })
    this.#api = this.#stateSync?.watching(api) ?? api
    this.#production =
      config.makes &&
      new Production({
        api: this.#api,
        schedule: config.makes,
        mayProduce: height => mayProduce(faults, height),
        onBlock: () => this.#watch.pollNow(),
        log,
      })
    this.#watch = new ClientWatch({
      api: this.#api,
      observer: this.#observer,
      production: this.#production,
      connections: () => this.#connections.connections,
      now: Date.now,
      blockIntervalMs: config.genesis.blockIntervalMs,
      blockTimes: config.client.blockTimes,
      validators: validatorPositions(config.genesis),
      startTimeoutMs: config.client.startTimeoutMs,
      nameOf: peer => this.#nameOf(peer),
    })
    this.#problem = new ClientProblem(this.#api, this.#watch, this.#production)
    this.#ports = new EndpointPorts(config, () => this.#watch.parameters)
    this.#view = new ClientView({
      config,
      api: this.#api,
      watch: this.#watch,
      problem: this.#problem,
      ports: this.#ports,
      listeners: () => listenersOf(config, node),
      clock: this.#clock,
      isSlowed: faultHost.isSlowed,
      pid: node.pid,
      startedAt: this.#startedAt,
      lagMs: () => this.#lateness.worstMs,
      dialFailure: () => this.#connections.dialFailure,
      nameOf: peer => this.#nameOf(peer),
    })
    this.#metrics.onScrape(() => this.#measure())
  }

  /** @throws the system's error for a port */
  async start(): Promise<void> {
    await this.#hostFaults.start()
    await this.#connections.start()
    // The client first: it spends most of its start waiting, and the servers are loaded meanwhile.
    await Promise.all([this.#startClient(), this.#serve()])
  }

  async #startClient(): Promise<void> {
    const { config, log } = this.#parts
    if (config.client.setup) await (await import('./setup-exchange.ts')).obtainSetup(config, log, this.#stopped.signal)
    const { signal } = this.#stopped
    await this.#parts.service?.awaitNodes(this.#connections, signal)
    const { remote } = this.#parts.node
    // Before the hold, whose time the commands must not use up.
    const maintained = await maintain(config, this.#client)
    const { data } = this.#client
    const seeds = this.#api.seedsChain === true
    let isSetUp = false
    const hasAnswered = (): boolean => this.#watch.startedWith !== undefined
    const hold = holdPeers(
      {
        connections: this.#connections,
        // Without old data, the client has nothing that it could have lost.
        isDone: () => (seeds ? isSetUp && hasAnswered() : data.data !== 'kept' || hasAnswered()),
        isSettingUp: () => seeds && hasAnswered(),
        startTimeoutMs: config.client.startTimeoutMs,
        askClient: () => hasAnswered() || this.#watch.pollNow(),
        untilRunning: remote && (() => new Promise(resolve => remote.whenRunning(resolve))),
      },
      signal,
    )
    await this.#client.start()
    if (signal.aborted) return
    log.info('client started', launchFields(config))
    const { trusted } = this.#stateSync ?? {}
    const start = { kind: 'start', ...data, ...maintained, ...(trusted && { trusted }) } as const
    void hold.then(
      held => signal.aborted || this.#observer.events.emit({ ...start, ...held, ...this.#client.priority }),
    )
    void this.#watch.start().then(() => {
      if (signal.aborted) return
      isSetUp = true
      // Not earlier, because the node is ready then: btcd first gets its starting blocks, and another start.
      this.#ports
        .watch(() => this.#watch.hasAnswered, this.#stopped.signal)
        .catch((error: Error) => this.#parts.onEnd({ wasRunning: false, reason: error.message }))
      this.#startLoad()
      void this.#production?.run(this.#stopped.signal)
    })
  }

  #startLoad(): void {
    const { config, log } = this.#parts
    const { load } = config.client
    const sender = load && this.#api.load?.(load)
    if (!load || !sender) return
    const isReady = (): boolean => this.#view.ready()
    const recent = () => this.#watch.recent
    void runLoad({ load, sender, isReady, recent, metrics: this.#metrics, log }, this.#stopped.signal)
  }

  /** Takes over other nodes, whose clients may then connect, and other links between regions. */
  updateRoster(roster: SidecarRoster): void {
    this.#nodes = roster.nodes
    this.#links.stand(standingLinks(this.#parts.config, roster))
    this.#parts.log.info('roster changed', { nodes: roster.nodes.length, links: roster.links.length })
  }

  get stopTimeoutMs(): number {
    return this.#parts.config.client.stopTimeoutMs
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    this.#watch.stop()
    logShutdown(await this.#client.stop(), this.#parts.log)
    await this.#connections.stop()
    await Promise.all(this.#servers.map(server => server.close()))
    this.#links.stop()
    this.#hostFaults.stop()
    this.#clock.setOffset(undefined)
    this.#lateness.stop()
    this.#metrics.stop()
  }

  #createRelays(): ClientRelays {
    const { config } = this.#parts
    return new ClientRelays({
      config,
      nodes: () => this.#nodes,
      listen: config.listen,
      links: this.#links,
      onChange: () => this.#api.reportsBlocks && this.#watch.pollNow(),
      isStarting: () => !this.#watch.hasAnswered && this.#watch.failure === undefined,
    })
  }

  #nameOf(peer: string): string {
    return this.#nodes.find(({ peerId }) => peerId === peer)?.name ?? ''
  }

  async #serve(): Promise<void> {
    const { startAdminServer } = await import('../../runtime/http/admin.ts')
    const { startPublicServer } = await import('../../runtime/http/public.ts')
    const { node, config, log } = this.#parts
    const { host, http, admin } = config.listen
    const onDefect = (error: unknown, path: string): void => log.error('http', { path, error: String(error) })
    const { adminToken: token } = config
    const access = { host, port: admin, ...node.remote, ...(token !== undefined && { token }) }
    const routes = (await import('./maintenance-routes.ts')).maintenanceRoutes(config)
    if (config.client.setup) routes.use((await import('./setup-exchange.ts')).setupRoutes(config.dataDir))
    if (this.#parts.service) routes.use(this.#parts.service.routes())
    if (this.#api.governance) routes.use((await import('./governance.ts')).governanceRoutes(this.#api.governance))
    this.#servers.push(await startAdminServer({ ...access, control: this.#control(), routes, onDefect }))
    const view = this.#view
    const onClients = (count: number): void => this.#metrics.get('trellis_node_event_clients').set(count)
    const events = { events: this.#observer.events, startedAt: this.#startedAt, onClients }
    const usage = createUsageMeter(() => this.#client.pids, config.dataDir)
    this.#servers.push(
      await startPublicServer({
        host,
        port: http,
        ...node.remote,
        view,
        usage,
        metrics: this.#metrics,
        events,
        onDefect,
      }),
    )
  }

  #control(): NodeControl {
    return {
      faults: this.#parts.service?.linkControl(this.#links) ?? this.#links,
      peerIds: () => new Map(this.#nodes.map(({ name, peerId }) => [name, peerId])),
      hostFaults: this.#hostFaults,
      disconnect: async () => false,
    }
  }

  #measure(): void {
    const { config } = this.#parts
    const { head, finalized, peers, pool, version } = this.#watch
    const metrics = this.#metrics
    measureLinks(metrics, this.#links)
    metrics
      .get('trellis_node_info')
      .set({ version, stack: config.client.name, role: config.role, region: config.region }, 1)
    metrics.get('trellis_node_block_interval_seconds').set(config.genesis.blockIntervalMs / 1_000)
    metrics.get('trellis_node_head_height').set(head?.height ?? 0)
    if (config.client.finality === 'instant') metrics.get('trellis_node_checkpoint_interval').set(1)
    if (finalized)
      for (const name of ['justified', 'finalized'] as const)
        metrics.get(`trellis_node_${name}_height`).set(finalized.height)
    metrics.get('trellis_node_head_age_seconds').set(head ? Math.max(0, Date.now() - head.timestamp) / 1_000 : 0)
    metrics.get('trellis_node_branch_tips').set(1)
    metrics.get('trellis_node_pool_transactions').set(pool.count)
    metrics.get('trellis_node_pool_bytes').set(pool.bytes)
    metrics.get('trellis_node_peers').reset()
    if (!peers) return
    for (const direction of ['inbound', 'outbound'] as const)
      metrics
        .get('trellis_node_peers')
        .set({ direction, kind: 'static' }, peers.filter(peer => peer.direction === direction).length)
  }
}
