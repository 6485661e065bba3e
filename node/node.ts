// One node: opens its store, creates the ledger and the network, serves HTTP, and closes them in order.
import type { Router } from 'express'
import { type MachineFault, mayProduce } from '../api/machine-faults.ts'
import type { NodeConfig, Roster } from '../api/node-config.ts'
import type { RunningServer } from '../foundation/http-listener.ts'
import { tryParseJson } from '../foundation/json.ts'
import { BrowserPeers } from './browsers/browser-peers.ts'
import { type Chain, genesisBlock } from './chain/index.ts'
import { chainTime, steadyNow } from './clock.ts'
import type { ExecutionPort } from './execution/port.ts'
import { LinkRows } from './faults/link-rows.ts'
import { standingLinks } from './faults/standing.ts'
import { linkTransport } from './faults/transport.ts'
import { startAdminServer } from './http/admin.ts'
import { startPublicServer } from './http/public.ts'
import { syncRequests } from './http/sync-requests.ts'
import type { NodeReader } from './http/view.ts'
import { Ledger } from './ledger.ts'
import { ownProcess } from './lifecycle/own-process.ts'
import { LightLedger } from './light/light-ledger.ts'
import { LightView } from './light/light-view.ts'
import { MachineLeases } from './machine/leases.ts'
import type { Machine } from './machine/machine.ts'
import { processMachine } from './machine/process-machine.ts'
import { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import { FullView } from './observe/full-view.ts'
import { Lateness } from './observe/lateness.ts'
import type { Log } from './observe/log.ts'
import { measure } from './observe/measure.ts'
import { createMetrics, type Metrics } from './observe/metrics.ts'
import { Observer } from './observe/observer.ts'
import { PartitionWatch } from './observe/partition-watch.ts'
import { measureStore } from './observe/store-sizes.ts'
import { measureUsage } from './observe/usage.ts'
import { BlockSilence } from './peers/block-silence.ts'
import { type AnyStackOptions, createStack } from './stacks/create.ts'
import { restoreChain, restoreHeaders } from './store/restore.ts'
import { Store } from './store/store.ts'
import type { StoreError } from './store/store-error.ts'
import { wipeIfAsked } from './store/wipe.ts'
import type { TraversingStack } from './traversal/index.ts'

const SOFTWARE_VERSION = '0.1.0'

/** How often snapshots and the address book are saved and the store is measured. */
const MAINTENANCE_MS = 5_000

interface Parts {
  readonly ledger: Ledger | LightLedger
  readonly network: Network
  readonly links: LinkRows
  readonly partition: PartitionWatch
  readonly nat: TraversingStack['nat']
}

/** What an execution client adds to a node. */
export interface NodeExecution {
  readonly port: ExecutionPort
  /** That of the node and its client together. */
  readonly machine: Machine
  /** What the public port shows instead of the node's own view. */
  readonly view: (own: NodeReader) => NodeReader
}

/** How a node is connected to the outside. */
export interface NodeWiring {
  readonly createStack: typeof createStack
  /** Of several nodes in one process, only one does. */
  readonly servesHttp: boolean
  readonly adminRoutes?: Router
}

export class Node {
  readonly #wiring: NodeWiring
  readonly #execution: NodeExecution | undefined
  readonly #context: NodeContext
  readonly #startedAt = Date.now()
  readonly #machine: MachineLeases
  readonly #lateness = new Lateness(steadyNow)
  readonly #servers: RunningServer[] = []
  #parts: Parts | undefined
  #browsers: BrowserPeers | undefined
  #maintenance: NodeJS.Timeout | undefined
  /** On a busy machine it can take longer than its interval, and must not overlap with the next. */
  #maintaining: Promise<void> | undefined
  #ready = false
  #storeFailure: string | undefined
  #left: Promise<void> | undefined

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
    let faults: readonly MachineFault[] = []
    const machine = execution?.machine ?? processMachine({ config })
    this.#machine = new MachineLeases(machine, {
      onChange: (id, change, inForce) => {
        faults = inForce
        observer.events.emit({ kind: 'faults', id, change })
        this.#parts?.ledger.clockMoved()
      },
      onError: error => log.error('ending a fault', { error: String(error) }),
    })
    this.#context = {
      config,
      log,
      metrics,
      now: Date.now,
      clock: () => chainTime(faults, Date.now()),
      mayProduce: height => mayProduce(faults, height),
      observer,
      execution: execution?.port,
      failed: (work, error) => {
        // Once the store has failed, further errors follow from that failure, which is logged.
        if (this.#storeFailure === undefined) log.error(work, { error: String(error) })
      },
    }
  }

  /** Throws StoreError, ConfigError, GenesisError or the system's error for an address; the process then ends. */
  async start(): Promise<void> {
    await this.#machine.start()
    const { log, now } = this.#context
    const parts = await this.#assemble()
    this.#parts = parts
    const { chain } = parts.ledger
    const { stack } = parts.network
    log.info('starting', {
      height: chain.head.height,
      finalized: chain.finalized.height,
      genesis: chain.genesisHash,
      peerId: stack.id,
    })
    if (this.#wiring.servesHttp) await this.#serve(parts)
    await parts.network.start()
    // The disk may have failed during the start.
    if (this.#storeFailure !== undefined) return await this.#leave(parts)
    this.#maintenance = setInterval(() => {
      this.#maintaining ??= this.#runMaintenance(parts).finally(() => {
        this.#maintaining = undefined
      })
    }, MAINTENANCE_MS)
    this.#ready = true
    log.info('ready', { addresses: stack.addresses(), sinceMs: now() - this.#startedAt })
  }

  /** Its link rows, once it has started. */
  get links(): LinkRows {
    return this.#parts!.links
  }

  get metrics(): Metrics {
    return this.#context.metrics
  }

  /** Applies a changed roster: other nodes, or other links between regions. */
  updateRoster(roster: Roster): void {
    const { config, log } = this.#context
    this.#parts?.links.stand(standingLinks(config, roster))
    log.info('roster changed', { nodes: roster.roster.length, links: roster.links.length })
  }

  async stop(): Promise<void> {
    this.#ready = false
    clearInterval(this.#maintenance)
    this.#machine.stop()
    this.#lateness.stop()
    await Promise.all(this.#servers.map(server => server.close()))
    if (this.#parts === undefined) return
    const { ledger, links } = this.#parts
    await this.#leave(this.#parts)
    links.stop()
    await ledger.importer.settled()
    await this.#maintaining
    await this.#runMaintenance(this.#parts)
    this.#context.metrics.stop()
    await Promise.all([this.#browsers?.stop(), ledger.store.close()])
  }

  /** A node whose disk has failed cannot take part: it leaves the network, and goes on serving HTTP. */
  #storeFailed({ message }: StoreError): void {
    // While it starts, the failure ends the process.
    if (this.#storeFailure !== undefined || this.#parts === undefined) return
    this.#storeFailure = message
    this.#context.log.error('no longer ready', { error: message })
    clearInterval(this.#maintenance)
    if (this.#ready) void this.#leave(this.#parts)
  }

  #leave({ ledger, network }: Parts): Promise<void> {
    ledger.end()
    this.#left ??= network.stop().catch(error => this.#context.log.error('leaving', { error: String(error) }))
    return this.#left
  }

  async #assemble(): Promise<Parts> {
    const { config, metrics, observer, now, log } = this.#context
    const genesisHash = genesisBlock(config.genesis).record.hash
    if (await wipeIfAsked(config.dataDir, genesisHash)) log.info('starting without its chain, as requested')
    const store = await Store.open(config.dataDir, genesisHash, error => this.#storeFailed(error))
    const light = config.role === 'light'
    const chain = await (light ? restoreHeaders : restoreChain)(config.genesis, store)
    const ledger = light ? new LightLedger(this.#context, chain, store) : await Ledger.open(this.#context, chain, store)
    const links = new LinkRows({
      ownHost: config.announce ?? config.listen.host,
      standing: standingLinks(config, config),
      onRow: (id, change) => observer.events.emit({ kind: 'faults', id, change }),
    })
    const transports = linkTransport(links)
    const options: AnyStackOptions = {
      config,
      genesisHash: chain.genesisHash,
      wrapTransport: factory => transports.wrap(factory),
      onIdentified: (connection, peer) => transports.identify(connection, peer),
      deny: peer => this.#parts?.network.peering.denies(peer) ?? false,
      now: steadyNow,
    }
    const { stack, traversal, nat }: TraversingStack = config.nat
      ? await (await import('./traversal/index.ts')).createTraversingStack(options, this.#wiring.createStack)
      : { stack: await this.#wiring.createStack(options) }
    const network = new Network(this.#context, ledger, stack, parseJson(await store.slot('address-book')), traversal)
    ledger.attach(network)
    const partition = this.#watchForPartition(chain, network)
    const { clockOffset } = observer
    metrics.onScrape(() => measure(metrics, { ledger, network, links, partition, clockOffset, now }))
    if (config.network.stack === 'gossipsub')
      metrics.get('trellis_node_mesh_low').set(light ? 0 : config.network.gossipsub.dLow)
    metrics
      .get('trellis_node_info')
      .set({ version: SOFTWARE_VERSION, stack: stack.name, role: config.role, region: config.region }, 1)
    metrics.get('trellis_node_block_interval_seconds').set(config.genesis.blockIntervalMs / 1_000)
    metrics.get('trellis_node_checkpoint_interval').set(config.genesis.checkpointInterval)
    return { ledger, network, links, partition, nat }
  }

  #watchForPartition(chain: Chain, { stack, peering, syncer }: Network): PartitionWatch {
    const { config, observer, clock } = this.#context
    const { keeper } = peering
    const silence = new BlockSilence(config.genesis, steadyNow())
    const syncing = () => syncer.progress.state === 'syncing'
    const partition = new PartitionWatch({ chain, stack, keeper, silence, syncing, clock, now: steadyNow })
    peering.isCutOff = () => partition.isCutOff()
    observer.events.subscribe(({ event }) => {
      if (event.kind === 'head') partition.headMoved()
      // A light node imports no blocks, and all its heads come from peers.
      if (event.kind === 'head' && config.role === 'light') silence.received(steadyNow())
      if (event.kind !== 'block') return
      if (event.from === 'self') return silence.produced(event.producer)
      silence.received(steadyNow())
      keeper.delivered(event.from.replace(/^sync:/, ''), steadyNow())
    })
    return partition
  }

  async #serve({ ledger, network, links, partition, nat }: Parts): Promise<void> {
    const { config, log, metrics, observer, clock } = this.#context
    const { host, http, admin } = config.listen
    const onDefect = (error: unknown, path: string): void =>
      log.error('http', { path, error: error instanceof Error ? (error.stack ?? error.message) : String(error) })
    const sync = { ...ledger.readers, status: () => network.syncer.ownStatus() }
    // First, because it may refuse its configuration, and no port should listen then.
    this.#servers.push(
      await startAdminServer({
        host,
        port: admin,
        routes: this.#wiring.adminRoutes,
        ...(config.adminToken !== undefined && { token: config.adminToken }),
        control: {
          faults: links,
          machine: this.#machine,
          lifecycle: ownProcess({
            dataDir: config.dataDir,
            adminToken: config.adminToken,
            servers: () => {
              const [admin, open] = this.#servers
              return { admin: admin!.listening, public: open!.listening }
            },
          }),
          disconnect: peer => network.disconnect(peer, 'administration'),
          listenForBrowsers: transport => {
            this.#browsers ??= new BrowserPeers(config, sync)
            return this.#browsers.listen(transport)
          },
        },
        onDefect,
      }),
    )
    const shown = {
      config,
      version: SOFTWARE_VERSION,
      network,
      nat,
      startedAt: this.#startedAt,
      reorgs: () => observer.reorgs,
      partitionSuspected: () => partition.read().suspected,
      lagMs: () => this.#lateness.worstMs,
      ready: () => this.#ready,
      storeFailure: () => this.#storeFailure,
      now: clock,
    }
    const own = ledger instanceof LightLedger ? new LightView({ ...shown, ledger }) : new FullView({ ...shown, ledger })
    const view = this.#execution?.view(own) ?? own
    const onClients = (count: number): void => metrics.get('trellis_node_event_clients').set(count)
    const events = { events: observer.events, startedAt: this.#startedAt, onClients }
    const usage = () => measureUsage([process.pid], config.dataDir)
    this.#servers.push(
      await startPublicServer({ host, port: http, view, sync: syncRequests(sync), usage, metrics, events, onDefect }),
    )
  }

  async #runMaintenance({ ledger, network }: Parts): Promise<void> {
    const { config, metrics, failed } = this.#context
    try {
      await ledger.store.checkWritable()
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
