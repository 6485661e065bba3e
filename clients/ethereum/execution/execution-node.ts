// Runs a built-in node as the consensus layer of an execution client, such as geth. A `ClientLife` runs and observes
// that client like any other. The client shares the node's events and link rules.

import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { Router } from 'express'
import type { ExecutionConfig } from '../../../api/configs/execution-config.ts'
import type { SidecarRoster } from '../../../api/configs/sidecar-config.ts'
import { WIPE_FILE } from '../../../api/control/wipe.ts'
import { StandingLoad } from '../../../chaos/workload/standing-load.ts'
import { required } from '../../../foundation/required.ts'
import { Node } from '../../../node/node.ts'
import type { NodeReader } from '../../../runtime/http/view.ts'
import type { Log } from '../../../runtime/observe/log.ts'
import { clientReportFile } from '../../../runtime/supervisor/container.ts'
import { podProcess } from '../../../runtime/supervisor/containers/spawn.ts'
import type { ClientEnd } from '../../../runtime/supervisor/node-programs.ts'
import { NodeObserver, type NodeObserverParts } from '../../observer/node-observer.ts'
import { walletRoutes } from '../../observer/workload/wallet-routes.ts'
import { ClientLife } from '../../sidecar/client-life.ts'
import { codeRoutes } from '../../sidecar/code-routes.ts'
import { EthereumRpc } from '../rpc.ts'
import { executionApi } from './api.ts'
import { ExecutionEngine } from './engine.ts'
import { PatientRpc } from './patient-rpc.ts'
import { decodePayload } from './payload.ts'
import { KeptRefusal } from './refusal.ts'
import { SnapSync } from './snap-sync.ts'
import { executionView } from './view.ts'
import { type CarryingBlock, executionWallet } from './wallet.ts'

/** The client is restarted at most this many times to store its state. Once is enough, unless a fault interferes. */
const MAX_RESTARTS = 3

export interface ExecutionNodeParts {
  readonly config: ExecutionConfig
  readonly log: Log
  /** Ends the process. It is called when the client has ended or hangs. */
  readonly onEnd: (end: ClientEnd) => never
}

export class ExecutionNode {
  readonly #parts: ExecutionNodeParts
  readonly #stopped = new AbortController()
  readonly #life: ClientLife
  readonly #rpc: EthereumRpc
  readonly #refusal: KeptRefusal
  readonly #snapSync: SnapSync | undefined
  readonly #node: Node
  readonly #load: StandingLoad | undefined
  /** This is the view of the node without its client. It is set once the node has started. */
  #nodeView: NodeReader | undefined
  #restarts = 0

  constructor(parts: ExecutionNodeParts) {
    this.#parts = parts
    const { config, log, onEnd } = parts
    const { client, clientDir } = config
    const rpc = new EthereumRpc({ client, dataDir: clientDir }, () => Date.now() + this.#life.clockOffsetMs)
    this.#rpc = rpc
    const host = () => this.#life.host
    const patient = new PatientRpc(
      rpc,
      this.#stopped.signal,
      reason => onEnd({ wasRunning: true, reason }),
      () => host().isSlowed(),
    )
    this.#snapSync =
      client.stateSync &&
      new SnapSync({
        config,
        nodes: () => this.#life.nodes,
        rpc,
        log,
        onSynced: height => this.#node.events.emit({ kind: 'snapshot', state: 'installed', height, reason: '' }),
      })
    const engine = new ExecutionEngine(
      patient,
      reason => this.#refusal.keep(reason),
      () => this.#restartClient(),
      this.#snapSync,
      config.lastForkHeight,
    )
    this.#refusal = new KeptRefusal(clientDir)
    const failure = (): string | undefined => {
      const reason = this.#refusal.reason ?? patient.silence(client.startTimeoutMs) ?? engine.failure
      return reason && `${client.name} ${reason}`
    }
    const adminRoutes = Router()
    this.#node = new Node(config, log, {
      port: engine,
      metricsUrl: config.client.metricsUrl,
      faultHost: {
        get time() {
          return host().time
        },
        unsupported: () => host().unsupported(),
        apply: faults => host().apply(faults),
        hasRunUnwatched: () => required(host().hasRunUnwatched, "the host's `hasRunUnwatched`")(),
        counters: () => host().counters(),
        handOver: atExit => required(host().handOver, "the host's `handOver`")(atExit),
      },
      adminRoutes,
      yieldLoad: ms => this.#load?.yieldFor(ms),
      view: nodeView => {
        this.#nodeView = nodeView
        return executionView(nodeView, { client: this.#life.view, failure, snapSync: this.#snapSync })
      },
    })
    const { events, links } = this.#node
    events.subscribe(({ event }) => event.kind === 'exit' && event.process === client.name && engine.loseClient())
    // These two settings are removed, because the node syncs its client and sends the load. Otherwise the observer
    // would do both too.
    const { stateSync: _sync, load, ...observed } = client
    const { peerId, p2p } = required(
      config.nodes.find(({ name }) => name === config.name),
      'node',
      config.name,
    )
    this.#life = new ClientLife({
      ...parts,
      node: podProcess,
      config: { ...config, client: observed, peerId, genesisHash: '' },
      consensus: { events, links, home: clientDir, relayPort: p2p },
      createApi: apiParts => executionApi(apiParts, patient, engine),
      observe: observeQuietly,
    })
    adminRoutes.use(this.#life.commandRoutes())
    const { code } = this.#life.host
    if (code) adminRoutes.use(codeRoutes(code))
    adminRoutes.use(walletRoutes(executionWallet(this.#life.wallet(), engine, id => this.#findBlock(id))))
    if (!load) return
    const wallet = executionWallet(this.#life.wallet(load), engine, id => this.#findBlock(id))
    this.#load = new StandingLoad({
      ...load,
      wallet: () => wallet,
      blockIntervalMs: config.genesis.blockIntervalMs,
      isReady: () => this.#life.view.ready() && required(this.#nodeView, 'the view of the node').ready(),
      recent: () => required(this.#nodeView, 'the view of the node').status().recent,
      metrics: this.#node.metrics,
      log,
    })
  }

  /** Returns the node's block with this hash or height, together with the hash of the payload that it carries. */
  async #findBlock(id: string | number): Promise<CarryingBlock | undefined> {
    const block = await this.#nodeView?.block(id)
    if (!block || block.height === 0) return undefined
    const bytes = await this.#node.payloadOf(block.hash)
    const payload = bytes && decodePayload(bytes)
    return payload
      ? {
          hash: block.hash,
          parent: required(block.parents[0], 'the parent of block', block.hash),
          payloadHash: payload.blockHash,
        }
      : undefined
  }

  /** Starts the client, and then the node. Throws as `Node.start` does. */
  async start(): Promise<void> {
    await this.#life.host.startWatch()
    this.#rpc.removeEmptySecret()
    this.#passOnWipe()
    await this.#life.connections.start()
    await this.#life.startClient()
    await this.#node.start()
    this.#load?.run(this.#stopped.signal).catch(error => this.#parts.log.error('the load has stopped', { error }))
  }

  async #restartClient(): Promise<void> {
    if (++this.#restarts > MAX_RESTARTS) {
      this.#parts.onEnd({ wasRunning: true, reason: `has not kept its state over ${MAX_RESTARTS} shutdowns` })
      return
    }
    this.#parts.log.info('restarting the client, which has lost all states but that of its genesis')
    await this.#life.restartClient()
  }

  updateRoster(roster: SidecarRoster): void {
    this.#life.nodes = roster.nodes
    this.#node.updateRoster(roster)
  }

  get stopTimeoutMs(): number {
    return this.#parts.config.client.stopTimeoutMs
  }

  /** Stops the node first, because its last imports need the client. */
  async stop(): Promise<void> {
    await this.#life.connections.stop()
    this.#snapSync?.stop()
    await this.#node.stop()
    this.#stopped.abort()
    clientReportFile(this.#parts.config.dataDir).write({ exits: await this.#life.stopClient() })
  }

  /**
   * Copies a request for a wipe into the client's folder. The node and the client each remove the request from their
   * own folder when they have deleted their chain.
   */
  #passOnWipe(): void {
    const { dataDir, clientDir } = this.#parts.config
    const request = join(dataDir, WIPE_FILE)
    if (!existsSync(request)) return
    cpSync(request, join(clientDir, WIPE_FILE))
    this.#refusal.clear()
  }
}

/** Returns an observer whose events stay out of the log, because the node reports the chain. */
function observeQuietly(parts: NodeObserverParts): NodeObserver {
  // A final block that vanishes from the client is no error here, because the engine may move the client's head back,
  // and so may a kill. The observer just starts over.
  const onGone = (): void => {
    observer.reset()
    void observer.start()
  }
  const observer = new NodeObserver({ ...parts, log: parts.log.child({}, 'error'), onGone })
  return observer
}
