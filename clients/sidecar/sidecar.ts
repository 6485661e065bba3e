// The sidecar of one node. It lasts as long as its supervisor, and keeps the node's ports, observer and workload while
// the client is killed, paused and started again. client-life.ts has what belongs to one start.

import { AsyncLocalStorage } from 'node:async_hooks'
import type { RequestListener, Server } from 'node:http'
import { flushCompileCache } from 'node:module'
import type { Socket } from 'node:net'
import { type SidecarConfig, sidecarConfigSchema, sidecarRosterSchema } from '../../api/configs/sidecar-config.ts'
import type { OtherBuild } from '../../api/control/node-action.ts'
import { WATCH_PROTOCOL } from '../../api/observing/status-change.ts'
import { isTwin } from '../../api/testnet/roles.ts'
import { RELAY_ROWS_ROUTE } from '../../api/testnet/several-testnets.ts'
import { pause } from '../../foundation/async/pause.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { required } from '../../foundation/required.ts'
import { OutputTail } from '../../foundation/text/output-tail.ts'
import { readConfig } from '../../runtime/config.ts'
import { dormantTwin, type PortHandlers } from '../../runtime/dormant.ts'
import { openNodeData } from '../../runtime/host/data-version.ts'
import { requireToken } from '../../runtime/http/admin.ts'
import { routeUpgrades } from '../../runtime/http/upgrade.ts'
import { Log } from '../../runtime/observe/log.ts'
import { createMetrics, createSharedMetrics, type Metrics, markStart } from '../../runtime/observe/metrics.ts'
import { type Readiness, readinessIn } from '../../runtime/readiness.ts'
import { RosterWatch } from '../../runtime/roster-watch.ts'
import { logFailure } from '../../runtime/start-errors.ts'
import { withOtherBuild } from '../../runtime/supervisor/command-line.ts'
import { lastLinesOf } from '../../runtime/supervisor/container.ts'
import { type GroupPlace, ProgramGroup } from '../../runtime/supervisor/program-group.ts'
import { loadApi } from '../families/readers.ts'
import { NodeObserver, type NodeObserverParts } from '../observer/node-observer.ts'
import { ClientLife } from './client-life.ts'
import { reportEnd } from './exit.ts'
import { withPodAddresses } from './network/pod-addresses.ts'

/** The lag is measured only at this interval, because a sidecar mostly sleeps, and each wake-up costs CPU time. */
const LAG_RESOLUTION_MS = 500
/**
 * The roster is read this often, because the start of a testnet waits until its sidecars have read the identities of
 * its nodes.
 */
const IDENTITIES_EVERY_MS = 250
/** A start waits at most this long until the one before it has closed its relays. */
const CLOSES_WITHIN_MS = 4_000

export interface SidecarParts extends GroupPlace {
  /** The files of the configuration, which are read again at each start. */
  readonly files: readonly string[]
  /** The address of the node's two ports, if it is not that of the configuration. */
  readonly host?: string | undefined
  /** Whether other nodes have their sidecars in this process too. */
  readonly sharesProcess: boolean
}

interface Start {
  readonly group: ProgramGroup
  /** Ends the node because of an error. */
  readonly fail: (error: unknown) => void
  handlers?: PortHandlers | undefined
  life?: ClientLife
}

const currentStart = new AsyncLocalStorage<Start>()

/** Makes an error that nothing has caught end only the node whose code threw it. */
export function containDefects(): void {
  const onDefect = (error: unknown): void => {
    const start = currentStart.getStore()
    if (start) return void start.fail(error)
    console.error(error)
    process.exit(1)
  }
  process.on('uncaughtException', onDefect).on('unhandledRejection', onDefect)
}

export class Sidecar {
  /** These are the servers of the node's ports. They exist from its first start on. */
  readonly servers: Partial<Record<keyof PortHandlers, Server>> = {}
  readonly #parts: SidecarParts
  readonly #tail = new OutputTail()
  /** These are the connections to those ports. They are closed whenever the client ends. */
  readonly #sockets = new Set<Socket>()
  #observer: NodeObserver | undefined
  #start: Start | undefined
  #relayRows: RequestListener | undefined
  #closed: Promise<unknown> = Promise.resolve()

  constructor(parts: SidecarParts) {
    this.#parts = parts
  }

  /** Starts the client, for its supervisor. */
  readonly begin = (build?: OtherBuild): ProgramGroup => {
    this.#tail.clear()
    const group = new ProgramGroup({ ...this.#parts, write: this.#write }, error => start.fail(error))
    const log = new Log({ write: group.write })
    const start: Start = { group, fail: error => group.exit(logFailure(error, log)) }
    this.#start = start
    group.gone.addEventListener('abort', () => {
      for (const socket of this.#sockets) socket.destroy()
    })
    this.#closed = currentStart.run(start, () => this.#runStart(start, build).catch(start.fail))
    return group
  }

  /** Returns the last lines that were logged since the latest start. */
  readonly lastLines = (): string[] => lastLinesOf(this.#tail)

  /** Returns what /readyz would answer, or undefined while it would not answer. */
  get readiness(): Readiness | undefined {
    if (!this.#start) return undefined
    const { group, handlers, life } = this.#start
    if (!handlers || group.gone.aborted || group.isPaused) return undefined
    return life ? readinessIn(required(this.#observer, 'the observer').view) : { state: 'ready' }
  }

  readonly #write = (output: string | Buffer): void => {
    this.#tail.add(String(output))
    this.#parts.write(output)
  }

  /** Runs one start of the client. Resolves when it has ended, and has closed what it opened. */
  async #runStart(start: Start, build: OtherBuild | undefined): Promise<void> {
    const { group, fail } = start
    const { files } = this.#parts
    await Promise.race([this.#closed, pause(CLOSES_WITHIN_MS)])
    const written = await readConfig(files, sidecarConfigSchema, async merged =>
      (await import('../../testnet/configs/client-launch.ts')).launchedLayer(merged),
    )
    openNodeData(written.dataDir)
    written.client.command = withOtherBuild(written.client.command, build)
    const log = new Log({ write: group.write }).child({ node: written.name }, written.logLevel)
    if (written.testnetRelays)
      this.#relayRows ??= await (await import('./network/testnet-relays.ts')).openTestnetRelays(written, log)
    await this.#listen(written)
    if (isTwin(written)) await this.#stayDormant(start, written, log)
    const config = await withPodAddresses(written, log, undefined, group.gone)
    const parts = { node: group, config, log }
    const service = config.service && new (await import('./service/service.ts')).ServiceClient(parts)
    const createApi = service ? () => service.api : await loadApi(config.client)
    await group.opened
    if (group.gone.aborted) return
    const life = new ClientLife({
      ...parts,
      service,
      createApi,
      observe: observed => this.#observe(observed, config),
      onEnd: end => group.exit(...reportEnd(config, end, log)),
    })
    start.life = life
    const onChange = life.updateRoster.bind(life)
    const everyMs = config.client.entrypoint && IDENTITIES_EVERY_MS
    const roster = new RosterWatch({ files, schema: sidecarRosterSchema, current: config, everyMs, onChange, log })
    group.gone.addEventListener('abort', () => void life.stopClient().catch(fail))
    group.beforeKill = () => life.reportEnds()
    group.terminate = () => {
      log.info('stopping')
      life.stopClient().then(exits => group.exit(0, { exits }), fail)
    }
    try {
      start.handlers = await life.open()
      life.startClient().catch(fail)
      roster.start()
      // Otherwise Node.js keeps its copy of the compile cache until the process ends.
      flushCompileCache()
      await group.ended
    } finally {
      roster.stop()
      await life.close()
    }
  }

  /** Keeps the client of a twin stopped until a fault wakes it, and ends the node when that fault's time is up. */
  async #stayDormant(start: Start, config: SidecarConfig, log: Log): Promise<void> {
    const { group } = start
    const { handlers, woken } = dormantTwin(config, log)
    start.handlers = handlers
    const until = await Promise.race([woken, group.ended.then(() => 0)])
    start.handlers = undefined
    void pause(until - Date.now(), group.gone).then(() => group.terminate())
  }

  /** Returns the node's observer, after making it forget earlier starts. */
  #observe(parts: NodeObserverParts, config: SidecarConfig): NodeObserver {
    // The workload outlives this start, so its log must not fall silent with it.
    const log = new Log({ write: this.#write }).child({ node: config.name }, config.logLevel)
    this.#observer?.reset({ ...parts, log })
    this.#observer ??= new NodeObserver({ ...parts, log, metrics: this.#createMetrics(config) })
    this.#observer.reporter.restart()
    markStart(this.#observer.metrics)
    return this.#observer
  }

  #createMetrics({ testnet, name: node, group }: SidecarConfig): Metrics {
    const labels = { testnet, node, group }
    const metrics = this.#parts.sharesProcess ? createSharedMetrics(labels) : createMetrics(labels, LAG_RESOLUTION_MS)
    metrics.onScrape(() => this.#start?.life?.measure())
    return metrics
  }

  /** Opens the node's administration port and its public port, unless an earlier start has opened them. */
  async #listen({ listen: ports, adminToken: token }: SidecarConfig): Promise<void> {
    const { host = ports.host } = this.#parts
    requireToken(host, token)
    for (const name of ['admin', 'http'] as const) {
      if (this.servers[name]) continue
      const server = await listen(this.#handler(name), { host, port: ports[name] })
      if (name === 'http') routeUpgrades(server, WATCH_PROTOCOL)
      this.servers[name] = server.listening.on('connection', socket => {
        this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)))
      })
    }
  }

  /**
   * Returns the handler of a port. As with a built-in node, a request waits during a pause and fails while it is down.
   */
  #handler(port: keyof PortHandlers): RequestListener {
    return async (request, response) => {
      const isForRelays = port === 'admin' && request.url?.startsWith(RELAY_ROWS_ROUTE)
      if (isForRelays && this.#relayRows) return this.#relayRows(request, response)
      const start = required(this.#start, 'the current start')
      if (start.group.isPaused) await start.group.untilRunning()
      if (!start.handlers || start.group.gone.aborted || request.socket.destroyed) request.socket.destroy()
      else currentStart.run(start, start.handlers[port], request, response)
    }
  }
}
