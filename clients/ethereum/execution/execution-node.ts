// A node of Trellis' own chain that is also the sidecar of an execution client: it runs the client, is its consensus layer, and
// without namespaces carries its connections under the node's link rows.

import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionConfig } from '../../../api/execution-config.ts'
import type { SidecarRoster } from '../../../api/sidecar-config.ts'
import { WIPE_FILE } from '../../../api/wipe.ts'
import { Node } from '../../../node/node.ts'
import { processHost } from '../../../runtime/host/process-host.ts'
import type { NodeReader } from '../../../runtime/http/view.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { clientReportFile } from '../../../runtime/supervisor/container.ts'
import { podProcess } from '../../../runtime/supervisor/containers/spawn.ts'
import type { ClientEnd } from '../../../runtime/supervisor/node-programs.ts'
import { askDateHeader } from '../../observer/json-request.ts'
import { Alarms } from '../../sidecar/alarms/alarms.ts'
import { ClientClock } from '../../sidecar/client-clock.ts'
import { ClientProcess, launchFields } from '../../sidecar/client-process.ts'
import type { ClientConnections } from '../../sidecar/connections.ts'
import { DirectConnections } from '../../sidecar/direct.ts'
import { maintain } from '../../sidecar/maintenance.ts'
import { maintenanceRoutes } from '../../sidecar/maintenance-routes.ts'
import { holdPeers } from '../../sidecar/peer-hold.ts'
import { PodConnections } from '../../sidecar/pod-connections.ts'
import { EndpointPorts } from '../../sidecar/ports.ts'
import { ClientRelays } from '../../sidecar/relays.ts'
import { runLoad } from '../../workload/load.ts'
import { EthereumRpc } from '../rpc.ts'
import { Engine } from './engine.ts'
import { EngineWatch } from './engine-watch.ts'
import { ethereumLoad } from './load.ts'
import { PatientRpc } from './patient-rpc.ts'
import { KeptRefusal } from './refusal.ts'
import { SnapSync } from './snap-sync.ts'
import { executionView } from './view.ts'

/** One shutdown stores the state of the client, unless a fault hits it. */
const MAX_RESTARTS = 3

export interface ExecutionNodeParts {
  readonly config: ExecutionConfig
  readonly log: Log
  /** Ends the process, when the client has ended or hangs. */
  readonly onEnd: (end: ClientEnd) => never
}

export class ExecutionNode {
  readonly #parts: ExecutionNodeParts
  readonly #stopped = new AbortController()
  readonly #client: ClientProcess
  readonly #rpc: EthereumRpc
  readonly #refusal: KeptRefusal
  readonly #snapSync: SnapSync | undefined
  readonly #watch: EngineWatch
  readonly #ports: EndpointPorts
  readonly #node: Node
  #nodes: ExecutionConfig['nodes']
  #connections: ClientConnections | undefined
  /** The view of the node without its client, once it has started. */
  #own: NodeReader | undefined
  #restarts = 0

  constructor(parts: ExecutionNodeParts) {
    this.#parts = parts
    const { config, log, onEnd } = parts
    const { client, clientDir } = config
    this.#nodes = config.nodes
    const clock: ClientClock = new ClientClock({
      askTime: () => askDateHeader(client),
      hasSkewedAll: () => faultHost.hasSkewedAll(),
    })
    const rpc = new EthereumRpc({ client, dataDir: clientDir }, () => Date.now() + clock.offsetMs)
    this.#rpc = rpc
    const faultHost = processHost({
      node: podProcess,
      config,
      client: {
        isAlone: false,
        onClock: offsetMs => clock.setOffset(offsetMs),
        processFaults: () => this.#client.programs,
      },
    })
    const patient = new PatientRpc(
      rpc,
      this.#stopped.signal,
      reason => onEnd({ wasRunning: true, reason }),
      faultHost.isSlowed,
    )
    this.#snapSync =
      client.stateSync &&
      new SnapSync({
        config,
        nodes: () => this.#nodes,
        rpc,
        log,
        onSynced: height => this.#node.events.emit({ kind: 'snapshot', state: 'installed', height, reason: '' }),
      })
    const engine = new Engine(
      patient,
      reason => this.#refusal.keep(reason),
      () => this.#restartClient(),
      this.#snapSync,
    )
    this.#refusal = new KeptRefusal(clientDir)
    this.#watch = new EngineWatch(patient, engine, client.startTimeoutMs)
    this.#ports = new EndpointPorts(config)
    const failure = (): string | undefined => {
      const reason = this.#refusal.reason ?? this.#watch.failure
      return reason && `${client.name} ${reason}`
    }
    this.#node = new Node(config, log, {
      port: engine,
      faultHost,
      adminRoutes: maintenanceRoutes(config),
      view: own => {
        this.#own = own
        return executionView(own, {
          rpc,
          watch: this.#watch,
          ports: this.#ports,
          clock,
          failure,
          snapSync: this.#snapSync,
        })
      },
    })
    this.#client = new ClientProcess({
      ...parts,
      node: podProcess,
      config: { client, dataDir: clientDir },
      onPrograms: faultHost.setPrograms,
      mainName: client.name,
      emit: event => {
        if (event.kind === 'exit' && event.process === client.name) engine.loseClient()
        this.#node.events.emit(event)
      },
      alarms: new Alarms({ dataDir: config.dataDir, settings: client.alarms, events: this.#node.events, log }),
    })
  }

  /** Throws as `Node.start` does. */
  async start(): Promise<void> {
    const { config, log } = this.#parts
    this.#passOnWipe()
    const maintained = await maintain(config, this.#client)
    const { data } = this.#client
    await this.#client.start()
    log.info('client started', launchFields({ client: config.client, dataDir: config.clientDir }))
    this.#ports
      .watch(() => this.#watch.answers, this.#stopped.signal)
      .catch((error: Error) => this.#parts.onEnd({ wasRunning: false, reason: error.message }))
    await this.#node.start()
    const connections = config.client.inPod
      ? new PodConnections(config, podProcess, () => this.#nodes)
      : config.client.direct
        ? new DirectConnections(config, podProcess)
        : this.#createRelays()
    this.#connections = connections
    await connections.start()
    const { signal } = this.#stopped
    void this.#watch.run(signal)
    // Before its first fork choice, a client ignores the transactions of its peers.
    const { startTimeoutMs } = config.client
    const hold = { connections, isDone: () => this.#watch.answers, isSettingUp: () => true, startTimeoutMs }
    void holdPeers(hold, signal).then(
      held =>
        signal.aborted ||
        this.#node.events.emit({ kind: 'start', ...data, ...maintained, ...held, ...this.#client.priority }),
    )
    this.#startLoad(this.#own!)
  }

  async #restartClient(): Promise<void> {
    if (++this.#restarts > MAX_RESTARTS) {
      this.#parts.onEnd({ wasRunning: true, reason: `has not kept its state over ${MAX_RESTARTS} shutdowns` })
      return
    }
    this.#parts.log.info('restarting the client, which has lost all states but that of its genesis')
    await this.#client.restart(({ at: _, ...exit }) => this.#node.events.emit({ kind: 'exit', ...exit }))
  }

  #startLoad(own: NodeReader): void {
    const { config, log } = this.#parts
    const { load } = config.client
    if (!load) return
    const sender = ethereumLoad(this.#rpc, load)
    const isReady = (): boolean => this.#watch.answers && own.ready()
    const recent = () => own.status().recent
    void runLoad({ load, sender, isReady, recent, metrics: this.#node.metrics, log }, this.#stopped.signal)
  }

  updateRoster(roster: SidecarRoster): void {
    this.#nodes = roster.nodes
    this.#node.updateRoster(roster)
  }

  get stopTimeoutMs(): number {
    return this.#parts.config.client.stopTimeoutMs
  }

  /** The node first: its last imports need the client. */
  async stop(): Promise<void> {
    await this.#connections?.stop()
    this.#snapSync?.stop()
    await this.#node.stop()
    this.#stopped.abort()
    clientReportFile(this.#parts.config.dataDir).write({ exits: await this.#client.stop() })
  }

  /** Node and client each remove the request from their own folder when they have deleted their chain. */
  #passOnWipe(): void {
    const { dataDir, clientDir } = this.#parts.config
    const request = join(dataDir, WIPE_FILE)
    if (!existsSync(request)) return
    cpSync(request, join(clientDir, WIPE_FILE))
    this.#refusal.clear()
  }

  #createRelays(): ClientRelays {
    const { config } = this.#parts
    const { p2p } = this.#nodes.find(({ name }) => name === config.name)!
    const listen = { host: config.listen.host, p2p }
    const isStarting = (): boolean => !this.#watch.answers && this.#watch.failure === undefined
    return new ClientRelays({
      config,
      isStarting,
      nodes: () => this.#nodes,
      listen,
      links: this.#node.links,
      onChange: () => {},
    })
  }
}
