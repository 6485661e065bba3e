// One node: opens its store, creates the ledger and the network, serves HTTP, and closes them in order.
// When its disk fails, it leaves the network, and opens the store, a ledger and a network again as soon as it can
// (ADR 4).

import { Router } from 'express'
import type { NodeConfig, Roster } from '../api/configs/node-config.ts'
import { type HostFault, mayProduce } from '../api/control/host-faults.ts'
import { latest } from '../foundation/async/latest.ts'
import { pause } from '../foundation/async/pause.ts'
import { tryParseJson } from '../foundation/json/json.ts'
import type { RunningServer } from '../foundation/net/http-listener.ts'
import { required } from '../foundation/required.ts'
import { chainTime, steadyNow } from '../runtime/clock.ts'
import type { FaultHost } from '../runtime/host/host.ts'
import { HostLeases } from '../runtime/host/leases.ts'
import { asChainCommand } from '../runtime/host/native.ts'
import { processHost } from '../runtime/host/process-host.ts'
import { startAdminServer } from '../runtime/http/admin.ts'
import { execRoute } from '../runtime/http/exec-route.ts'
import { startPublicServer } from '../runtime/http/public.ts'
import type { NodeReader } from '../runtime/http/view.ts'
import { LinkRows } from '../runtime/links/link-rows.ts'
import { standingLinks } from '../runtime/links/standing.ts'
import { linkTransport } from '../runtime/links/transport.ts'
import { spawnChild } from '../runtime/node-child.ts'
import { thisProcess } from '../runtime/node-process.ts'
import { Lateness } from '../runtime/observe/lateness.ts'
import type { Log } from '../runtime/observe/log.ts'
import { createMetrics, type Metrics } from '../runtime/observe/metrics.ts'
import { Observer } from '../runtime/observe/observer.ts'
import { scrapeClient } from '../runtime/observe/read-metrics.ts'
import { createUsageMeter } from '../runtime/observe/usage.ts'
import { BrowserPeers } from './browsers/browser-peers.ts'
import type { Chain } from './chain/index.ts'
import type { ExecutionPort, Payload } from './execution/port.ts'
import { Ledger } from './ledger.ts'
import { LightLedger } from './light/light-ledger.ts'
import { LightView } from './light/light-view.ts'
import { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import { FullView } from './observe/full-view.ts'
import { measure } from './observe/measure.ts'
import { PartitionWatch } from './observe/partition-watch.ts'
import { measureStore } from './observe/store-sizes.ts'
import { BlockSilence } from './peers/block-silence.ts'
import { createLoad } from './production/load.ts'
import { type AnyStackOptions, createStack } from './stacks/create.ts'
import { openStoredChain } from './store/open.ts'
import { probeDirectory, type Store } from './store/store.ts'
import { StoreError } from './store/store-error.ts'
import { syncRequests } from './syncer/http-requests.ts'
import type { TraversingStack } from './traversal/index.ts'

const SOFTWARE_VERSION = '0.1.0'

/** How often snapshots and the address book are saved and the store is measured. */
const MAINTENANCE_MS = 5_000
/** The time between two attempts to open a store that has failed. */
const REOPEN_MS = 1_000

/** The parts of a node that last as long as one open store. They are replaced after a disk failure. */
interface Parts {
  readonly ledger: Ledger | LightLedger
  readonly network: Network
  readonly partition: PartitionWatch
  readonly view: NodeReader
  /** Ends production and all connections. Later calls return the same promise. */
  leave(): Promise<void>
}

/** What an execution client adds to a node. */
export interface NodeExecution {
  readonly port: ExecutionPort
  readonly metricsUrl?: string | undefined
  /** Applies host faults to the node and its execution client together. */
  readonly faultHost: FaultHost
  readonly adminRoutes?: Router
  readonly yieldLoad: (ms: number) => void
  /** Returns what the public port shows instead of the node's own view. */
  readonly view: (own: NodeReader) => NodeReader
}

/** How a node is connected to the outside. */
export interface NodeWiring {
  readonly createStack: typeof createStack
  /** If several nodes share a process, only one of them serves HTTP. */
  readonly servesHttp: boolean
  readonly adminRoutes?: Router
}

export class Node {
  readonly #wiring: NodeWiring
  readonly #execution: NodeExecution | undefined
  readonly #context: NodeContext
  readonly #startedAt = Date.now()
  readonly #faultHost: FaultHost
  readonly #hostFaults: HostLeases
  readonly #lateness = new Lateness(steadyNow)
  readonly #servers: RunningServer[] = []
  readonly #links: LinkRows
  readonly #stopped = new AbortController()
  readonly #load: ReturnType<typeof createLoad>
  /** The peer ids from the latest roster update. */
  #peerIds: Roster['peerIds']
  #parts: Parts | undefined
  #browsers: BrowserPeers | undefined
  #maintenance: NodeJS.Timeout | undefined
  /**
   * The maintenance in progress. On a busy machine it can outlast its interval, and it must not overlap with the next.
   */
  #maintaining: Promise<void> | undefined
  #ready = false
  #storeFailure: StoreError | undefined
  #recovering: Promise<void> | undefined

  constructor(
    config: NodeConfig,
    log: Log,
    execution?: NodeExecution,
    wiring: NodeWiring = { createStack, servesHttp: true },
  ) {
    this.#wiring = wiring
    this.#execution = execution
    const metrics = createMetrics({ testnet: config.testnet, node: config.name, group: config.group })
    // Events carry the true time: those of several nodes could not be ordered if one had a skewed clock.
    const observer = new Observer({ log, metrics, now: Date.now })
    let faults: readonly HostFault[] = []
    const faultHost = execution?.faultHost ?? processHost({ node: thisProcess, config })
    this.#faultHost = faultHost
    this.#hostFaults = new HostLeases(faultHost, {
      onChange: (id, change, inForce) => {
        faults = inForce
        observer.events.emit({ kind: 'faults', id, change })
        this.#parts?.ledger.clockMoved()
      },
      onError: error => log.error('ending a fault', { error: String(error) }),
    })
    this.#links = new LinkRows({
      ownHost: config.announce ?? config.listen.host,
      standing: standingLinks(config, config),
      onRow: (id, change) => observer.events.emit({ kind: 'faults', id, change }),
    })
    this.#context = {
      config,
      log,
      metrics,
      now: Date.now,
      clock: () => chainTime(faults, Date.now(), faultHost.time.jumps),
      jumps: () => faultHost.time.jumps,
      mayProduce: height => mayProduce(faults, height),
      observer,
      execution: execution?.port,
      failed: (work, error) => {
        // A shutdown aborts the work that waits for an execution client.
        if (this.#stopped.signal.aborted && error instanceof Error && error.name === 'AbortError') return
        // Once the store has failed, further errors follow from that failure, which is logged.
        if (this.#storeFailure === undefined) log.error(work, { error: String(error) })
      },
    }
    // The cast is safe, because a light node never has a load.
    this.#load = createLoad(this.#context, () => this.#currentParts.ledger as Ledger)
  }

  /**
   * Opens the store, serves HTTP and joins the network.
   * @throws StoreError, ConfigError, GenesisError or the system's error for an address. The process then ends.
   */
  async start(): Promise<void> {
    await this.#followJumps()
    await this.#hostFaults.start()
    const { log, now } = this.#context
    const parts = await this.#openParts()
    this.#parts = parts
    const { chain } = parts.ledger
    const { stack } = parts.network
    log.info('starting', {
      height: chain.head.height,
      finalized: chain.finalized.height,
      genesis: chain.genesisHash,
      peerId: stack.id,
    })
    this.#registerMetrics()
    if (this.#wiring.servesHttp) await this.#serve()
    await parts.network.start()
    this.#load?.run(this.#stopped.signal).catch(error => this.#context.failed('load', error))
    this.#maintenance = setInterval(() => {
      if (this.#storeFailure) return
      this.#maintaining ??= this.#runMaintenance(this.#currentParts).finally(() => {
        this.#maintaining = undefined
      })
    }, MAINTENANCE_MS)
    this.#ready = true
    // The disk may have failed during the start.
    this.#storeFailed()
    if (!this.#storeFailure) log.info('ready', { addresses: stack.addresses(), sinceMs: now() - this.#startedAt })
  }

  /** The parts are there from the moment that `start` has opened the store. */
  get #currentParts(): Parts {
    return required(this.#parts, 'the open store of the node')
  }

  /** Tells the ledger and the partition watch whenever an experiment makes the chain's time jump ahead. */
  async #followJumps(): Promise<void> {
    const { time } = this.#faultHost
    time.onJump = () => {
      this.#parts?.ledger.clockJumped()
      this.#parts?.partition.clockJumped()
    }
    await time.start()
  }

  get links(): LinkRows {
    return this.#links
  }

  get events(): Observer['events'] {
    return this.#context.observer.events
  }

  get metrics(): Metrics {
    return this.#context.metrics
  }

  /** Returns what a stored block carries for the execution client. */
  async payloadOf(hash: string): Promise<Payload | undefined> {
    const { ledger } = this.#currentParts
    return 'payloads' in ledger ? await ledger.payloads?.payloadOf(hash) : undefined
  }

  /** Applies a changed roster: other nodes, or other links between regions. */
  updateRoster(roster: Roster): void {
    const { config, log } = this.#context
    this.#links.stand(standingLinks(config, roster))
    this.#peerIds = roster.peerIds
    log.info('roster changed', { nodes: roster.roster.length, links: roster.links.length })
  }

  async stop(): Promise<void> {
    this.#ready = false
    this.#stopped.abort()
    clearInterval(this.#maintenance)
    this.#hostFaults.stop()
    this.#faultHost.time.stop()
    this.#lateness.stop()
    await Promise.all(this.#servers.map(server => server.close()))
    await this.#recovering
    if (this.#parts === undefined) return
    await this.#shutDownParts(this.#parts)
    this.#links.stop()
    if (!this.#storeFailure) await this.#runMaintenance(this.#parts)
    this.#context.metrics.stop()
    await Promise.all([this.#browsers?.stop(), this.#parts.ledger.store.close()])
  }

  /** Leaves the network when the disk has failed, and starts the recovery. The node goes on serving HTTP. */
  #storeFailed(): void {
    const failure = this.#parts?.ledger.store.failure
    if (!failure || this.#storeFailure || !this.#ready) return
    this.#storeFailure = failure
    this.#context.log.error('no longer ready', { error: failure.message })
    this.#recovering = this.#recover()
  }

  /** Reopens the store and rejoins the network, with retries. Resolves when the node works again, or is stopped. */
  async #recover(): Promise<void> {
    const { config, log } = this.#context
    const { signal } = this.#stopped
    for (;;) {
      await this.#shutDownParts(this.#currentParts)
      await this.#currentParts.ledger.store.close()
      await pause(REOPEN_MS, signal)
      if (signal.aborted) return
      try {
        await probeDirectory(config.dataDir)
        const parts = await this.#openParts(this.#currentParts.ledger.store.failure)
        this.#parts = parts
        await parts.network.start()
        if (parts.ledger.store.failure) throw parts.ledger.store.failure
        this.#storeFailure = undefined
        return log.info('ready again', { height: parts.ledger.chain.head.height })
      } catch (error) {
        if (!(error instanceof StoreError)) throw error
        this.#storeFailure = error
      }
    }
  }

  /** Resolves when nothing uses the store any more, apart from HTTP. */
  async #shutDownParts({ ledger, leave }: Parts): Promise<void> {
    await leave()
    await ledger.importer.settled()
    await this.#maintaining
  }

  /** Opens the store, and creates the ledger and the network on it. The network is not started yet. */
  async #openParts(lastFailure?: StoreError): Promise<Parts> {
    const { config, log } = this.#context
    const { store, chain } = await openStoredChain({ config, log, lastFailure, onFailure: () => this.#storeFailed() })
    try {
      return await this.#createParts(store, chain)
    } catch (error) {
      await store.close()
      throw error
    }
  }

  async #createParts(store: Store, chain: Chain): Promise<Parts> {
    const { config, observer, log, clock } = this.#context
    const ledger =
      config.role === 'light'
        ? new LightLedger(this.#context, chain, store)
        : await Ledger.open(this.#context, chain, store)
    const transports = linkTransport(this.#links)
    const options: AnyStackOptions = {
      config,
      genesisHash: chain.genesisHash,
      wrapTransport: factory => transports.wrap(factory),
      onIdentified: (connection, peer) => transports.identify(connection, peer),
      deny: peer => this.#parts?.network.peering.denies(peer) ?? false,
      scoreOf: peer => this.#parts?.network.peering.scoreOf(peer) ?? 0,
      now: steadyNow,
    }
    const { stack, traversal, nat }: TraversingStack = config.nat
      ? await (await import('./traversal/index.ts')).createTraversingStack(options, this.#wiring.createStack)
      : { stack: await this.#wiring.createStack(options) }
    const network = new Network(this.#context, ledger, stack, parseJson(await store.slot('address-book')), traversal)
    ledger.attach(network)
    const { partition, unsubscribe } = this.#watchForPartition(chain, network)
    const viewParts = {
      config,
      version: SOFTWARE_VERSION,
      network,
      nat,
      startedAt: this.#startedAt,
      reorgs: () => observer.reorgs,
      partitionSuspected: () => partition.read().suspected,
      lagMs: () => this.#lateness.worstMs,
      ready: () => this.#ready,
      storeFailure: () => this.#storeFailure?.message,
      now: clock,
      time: this.#faultHost.time,
    }
    const view =
      ledger instanceof LightLedger ? new LightView({ ...viewParts, ledger }) : new FullView({ ...viewParts, ledger })
    let left: Promise<void> | undefined
    const leave = (): Promise<void> => {
      ledger.end()
      unsubscribe()
      left ??= network.stop().catch(error => log.error('leaving', { error: String(error) }))
      return left
    }
    return { ledger, network, partition, view, leave }
  }

  #registerMetrics(): void {
    const { config, metrics, observer, now, jumps } = this.#context
    const { clockOffset } = observer
    metrics.onScrape(() => measure(metrics, { ...this.#currentParts, links: this.#links, clockOffset, now, jumps }))
    if (config.network.stack === 'gossipsub')
      metrics.get('trellis_node_mesh_low').set(config.role === 'light' ? 0 : config.network.gossipsub.dLow)
    metrics.get('trellis_node_info').set(
      {
        version: SOFTWARE_VERSION,
        stack: this.#currentParts.network.stack.name,
        role: config.role,
        region: config.region,
      },
      1,
    )
    metrics.get('trellis_node_block_interval_seconds').set(config.genesis.blockIntervalMs / 1_000)
    metrics.get('trellis_node_checkpoint_interval').set(config.genesis.checkpointInterval)
  }

  /** Feeds the node's block events to the partition watch, which tells peering when to look for other peers. */
  #watchForPartition(chain: Chain, { stack, peering, syncer }: Network) {
    const { config, observer, clock } = this.#context
    const { keeper } = peering
    const silence = new BlockSilence(config.genesis, steadyNow())
    const syncing = () => syncer.progress.state === 'syncing'
    const partition = new PartitionWatch({ chain, stack, keeper, silence, syncing, clock, now: steadyNow })
    peering.isCutOff = () => partition.isCutOff()
    const unsubscribe = observer.events.subscribe(({ event }) => {
      if (event.kind === 'head') partition.headMoved()
      // A light node imports no blocks, and all its heads come from peers.
      if (event.kind === 'head' && config.role === 'light') silence.received(steadyNow())
      if (event.kind !== 'block') return
      if (event.from === 'self') return silence.produced(event.producer)
      silence.received(steadyNow())
      keeper.delivered(event.from.replace(/^sync:/, ''), steadyNow())
    })
    return { partition, unsubscribe }
  }

  /** Starts the administration server and the public HTTP server. */
  async #serve(): Promise<void> {
    const { config, log, metrics, observer } = this.#context
    const { host, http, admin } = config.listen
    const onDefect = (error: unknown, path: string): void => {
      if (this.#storeFailure) return
      log.error('http', { path, error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    }
    const sync = latest(() => ({
      ...this.#currentParts.ledger.readers,
      status: () => this.#currentParts.network.syncer.ownStatus(),
    }))
    const routes = this.#wiring.adminRoutes ?? this.#execution?.adminRoutes ?? Router()
    const spawn = (words: readonly string[], env: NodeJS.ProcessEnv) =>
      spawnChild(words, { cwd: config.dataDir, env: { ...asChainCommand, ...env } })
    // With an execution client, commands run in the client's folder, through the client's own route.
    if (config.adminToken !== undefined && !this.#execution) routes.use(execRoute({ spawn }))
    // The admin server starts first, because it may refuse its configuration, and then no port should listen.
    this.#servers.push(
      await startAdminServer({
        host,
        port: admin,
        routes,
        ...(config.adminToken !== undefined && { token: config.adminToken }),
        control: {
          faults: this.#links,
          peerIds: () => new Map(Object.entries(this.#peerIds ?? config.peerIds ?? {})),
          hostFaults: this.#hostFaults,
          yieldLoad: this.#execution?.yieldLoad ?? (ms => this.#load?.yieldFor(ms)),
          disconnect: peer => this.#currentParts.network.disconnect(peer, 'administration'),
          listenForBrowsers: transport => {
            this.#browsers ??= new BrowserPeers(config, sync)
            return this.#browsers.listen(transport)
          },
        },
        onDefect,
      }),
    )
    const ownView = latest(() => this.#currentParts.view)
    const view = this.#execution?.view(ownView) ?? ownView
    const onClients = (count: number): void => metrics.get('trellis_node_event_clients').set(count)
    const events = { events: observer.events, startedAt: this.#startedAt, onClients }
    const scrape = async () => `${await metrics.scrape()}\n${await scrapeClient(this.#execution?.metricsUrl)}`
    const usage = createUsageMeter(() => [process.pid], config.dataDir, scrape)
    this.#servers.push(
      await startPublicServer({ host, port: http, view, sync: syncRequests(sync), usage, metrics, events, onDefect }),
    )
  }

  async #runMaintenance({ ledger, network }: Parts): Promise<void> {
    const { config, metrics, failed } = this.#context
    try {
      await ledger.store.checkWritable()
      await ledger.store.sealTables()
      await ledger.runMaintenance()
      const book = new TextEncoder().encode(JSON.stringify(network.peering.keeper.book))
      await ledger.store.setSlots({ 'address-book': book })
      await measureStore(metrics, ledger.store, config.dataDir)
    } catch (error) {
      failed('maintenance', error)
    }
  }
}

const parseJson = (bytes: Uint8Array | undefined): unknown => tryParseJson(new TextDecoder().decode(bytes))
