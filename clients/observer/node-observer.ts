// Observes one node through its API, and sends its transactions. It starts no client, and outlives any number of them.

import { aheadMsAt, type TimeJumps } from '../../api/control/time-jumps.ts'
import { validatorPositions } from '../../api/observing/signers.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { StandingLoad } from '../../chaos/workload/standing-load.ts'
import type { Events } from '../../runtime/observe/events.ts'
import { createSharedMetrics, type Metrics } from '../../runtime/observe/metrics.ts'
import { Observer } from '../../runtime/observe/observer.ts'
import { AnswerCollector } from './answer-collector.ts'
import type { ChainApi, ChainApiFactory, ChainApiParts, ClientLoad } from './chain-api.ts'
import { ClientWatch, type ClientWatchParts } from './client-watch.ts'
import { onWalletConnections } from './json-request.ts'
import type { ObservedNode, ObservedProcess } from './observed-node.ts'
import { ClientProblem } from './problem.ts'
import { Production } from './production.ts'
import { type ClientReading, ClientView } from './view.ts'
import { lastingWallet } from './workload/lasting-wallet.ts'
import { runGenerators } from './workload/run-generator.ts'

export interface NodeObserverParts
  extends Pick<ChainApiParts, 'config' | 'log'>,
    Pick<ClientWatchParts, 'onGone'>,
    Partial<Omit<ChainApiParts, 'config' | 'log'>> {
  /** The factory that `loadApi` returns. The observer calls it for each start of the client. */
  readonly createApi: ChainApiFactory
  /** The default is a registry without the metrics of this process. */
  readonly metrics?: Metrics
  readonly process?: ObservedProcess
  /** Returns how late the observer's own timers are. It is used only without a `process`. */
  readonly lagMs?: () => number
  /** Returns the nodes of a testnet that changes. Default: `config.nodes`. */
  readonly nodes?: () => ObservedNode['nodes']
  /** Returns false while a fault forbids a block of this height. */
  readonly mayProduce?: (height: number) => boolean
}

/** Everything that belongs to one start of the client, and that `reset` replaces. */
interface Reading extends ClientReading {
  readonly production: Production | undefined
  readonly answers: AnswerCollector
  readonly ended: AbortController
  readonly config: ObservedNode
  isStarted?: true
}

function needsProcess(): never {
  throw new Error('this needs a client that Trellis has started')
}

/**
 * Serves a node's view, events, metrics and wallet. Call `start` when the client runs, and `reset` when it has ended.
 */
export class NodeObserver {
  readonly metrics: Metrics
  /** The reporter turns what is seen into events, log lines and metrics. */
  readonly reporter: Observer
  /** The view serves the node's status, blocks and peers, and `submit`. */
  readonly view: ClientView
  /** This sends the node's share of `spec.load`. It is set at the first start. */
  load: StandingLoad | undefined
  #parts: NodeObserverParts
  readonly #stopped = new AbortController()
  readonly #generators = runGenerators(() => this.api.generator)
  #current: Reading | undefined

  constructor(parts: NodeObserverParts) {
    this.#parts = parts
    const { config, log, lagMs = () => 0 } = parts
    this.metrics =
      parts.metrics ?? createSharedMetrics({ testnet: config.testnet, node: config.name, group: config.group })
    this.reporter = new Observer({ log, metrics: this.metrics, now: Date.now })
    this.view = new ClientView({ config, lagMs, reading: () => this.#reading, nameOf: peer => this.#nameOf(peer) })
    this.metrics.onScrape(() => this.#updateMetrics())
  }

  get events(): Events {
    return this.reporter.events
  }

  /**
   * Returns the reader of the current start of the client. `reset` replaces it, and the values of the next three
   * getters too.
   */
  get api(): ChainApi {
    return this.#reading.api
  }

  get watch(): ClientWatch {
    return this.#reading.watch
  }

  get problem(): ClientProblem {
    return this.#reading.problem
  }

  get startedAt(): number {
    return this.#reading.startedAt
  }

  /** Returns the wallet of the runs, or that of a load. It outlives `reset`. */
  wallet(load?: ClientLoad): Wallet {
    const create = (api: ChainApi) => api.wallet?.(load)
    return {
      ...lastingWallet(() => this.api, create, this.#parts.config.client.isReadOnly),
      survey: request => onWalletConnections(() => this.#reading.answers.survey(request)),
      executed: request => onWalletConnections(async () => (await this.api.executed?.(request)) ?? []),
      ...(!this.#parts.config.client.isReadOnly && { generator: this.#generators }),
    }
  }

  /** Begins to ask the client. Resolves with true when it is set up, and with false after a `reset` or a `stop`. */
  async start(): Promise<boolean> {
    const { watch, production, ended } = this.#reading
    this.#reading.isStarted = true
    await watch.start()
    if (ended.signal.aborted) return false
    this.#startLoad()
    void production?.run(ended.signal)
    return true
  }

  /**
   * Forgets what the client has said, because it has ended and may come back with any chain. The node is silent until
   * the next `start`, which uses `parts`. The view, the events, the metrics and the load go on.
   */
  reset(parts = this.#parts): void {
    if (this.#stopped.signal.aborted) return
    this.endReading()
    this.#parts = parts
    this.#current = undefined
  }

  /** Applies a change of the configuration. If the observer has been started, it reads the client anew. */
  reconfigure(): void {
    const { startedAt, isStarted, ended, watch } = this.#reading
    this.#current = { ...this.#createReading(), startedAt, ended }
    if (!isStarted) return
    watch.stop()
    void this.start()
  }

  stop(): void {
    this.#stopped.abort()
    this.endReading()
    this.metrics.stop()
  }

  /** Stops asking the client, which is about to end. */
  endReading(): void {
    this.#reading.ended.abort()
    this.watch.stop()
  }

  get #reading(): Reading {
    this.#current ??= this.#createReading()
    return this.#current
  }

  /** Creates the API, the watch and the other objects that read one start of the client. */
  #createReading(): Reading {
    const { config, log, createApi, node = { spawn: needsProcess }, restart = needsProcess } = this.#parts
    const { peerAt = () => undefined, connections = () => undefined, mayProduce = () => true } = this.#parts
    const answers: AnswerCollector = new AnswerCollector({ client: config.client, api: () => api, watch: () => watch })
    const jumps = (): TimeJumps => this.#parts.process?.time().jumps
    const aheadMs = (): number => aheadMsAt(jumps(), Date.now())
    const client = { ...config.client, onCall: answers.onCall, aheadMs }
    const api = createApi({ node, config: { ...config, client }, log, restart, peerAt, connections })
    const onBlock = (): void => watch.pollNow()
    const production =
      config.makes && new Production({ api, schedule: config.makes, mayProduce, onBlock, aheadMs, log })
    const watch: ClientWatch = new ClientWatch({
      api,
      observer: this.reporter,
      production,
      onGone: this.#parts.onGone,
      connections,
      now: Date.now,
      jumps,
      blockIntervalMs: config.genesis.blockIntervalMs,
      blockTimes: config.client.blockTimes,
      validators: validatorPositions(config.genesis),
      startTimeoutMs: config.client.startTimeoutMs,
      nameOf: peer => this.#nameOf(peer),
    })
    const problem = new ClientProblem(api, watch, production)
    return {
      config,
      api,
      watch,
      problem,
      production,
      answers,
      process: this.#parts.process,
      startedAt: Date.now(),
      ended: new AbortController(),
    }
  }

  /** Starts to send this node's share of `spec.load`, unless it has none or is already sending it. */
  #startLoad(): void {
    const { config, log } = this.#parts
    const { load } = config.client
    if (!load || this.load) return
    const wallet = this.wallet(load)
    this.load = new StandingLoad({
      ...load,
      wallet: () => wallet,
      blockIntervalMs: config.genesis.blockIntervalMs,
      isReady: () => this.view.ready(),
      recent: () => this.watch.recent,
      metrics: this.metrics,
      log,
    })
    // The load outlives this start of the client, so its errors are handled here.
    this.load.run(this.#stopped.signal).catch(error => log.error('the load has stopped', { error }))
  }

  /** Returns the name of the node with this peer id, or an empty text if the testnet has none. */
  #nameOf(peer: string): string {
    const { nodes, config } = this.#parts
    return (nodes?.() ?? config.nodes).find(({ peerId }) => peerId === peer)?.name ?? ''
  }

  #updateMetrics(): void {
    const { config } = this.#parts
    const { head, finalized, peers, pool, version } = this.watch
    const { metrics } = this
    // These metrics are reset because they may still show an earlier start of the client.
    for (const name of ['info', 'justified_height', 'finalized_height'] as const)
      metrics.get(`trellis_node_${name}`).reset()
    metrics
      .get('trellis_node_info')
      .set({ version, stack: config.client.name, role: config.role, region: config.region }, 1)
    const interval = metrics.get('trellis_node_block_interval_seconds')
    // Alerts compare with this metric, so it is removed rather than set to a default when the interval is not known.
    if (config.client.isIntervalMeasured) interval.remove()
    else interval.set(config.genesis.blockIntervalMs / 1_000)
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
