// Starts a CometBFT or Cosmos node without data from a snapshot. The sidecar gives it a block to trust, and stands in
// for the public RPC service that its light client asks (ADR 25).

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { dirname, join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import type { BlockRef, ClientStart } from '../../api/observing/observation.ts'
import { pause } from '../../foundation/async/pause.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { required } from '../../foundation/required.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { Observer } from '../../runtime/observe/observer.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApi } from '../observer/chain-api.ts'
import { exchangeText } from '../observer/json-request.ts'
import { rpcAnswerSchema } from '../observer/json-rpc.ts'
import { askCometbft } from './rpc.ts'
import { E2E_SNAPSHOT_INTERVAL } from './spec.ts'

const CONFIG_FILE = 'config/config.toml'
/** This file exists from a start without data until the first block. No fault touches its folder. */
const UNFINISHED_FILE = join(HOST_FOLDER, 'state-sync')
/** The time limit is short, because the client waits only 5 s for an answer, and a paused peer must not use that up. */
const limits = { withinMs: 1_500, maxBytes: 4 * 1_024 * 1_024 }
const MAX_REQUEST_BYTES = 65_536
const RETRY_MS = 250
/**
 * A state sync is reported as a problem after this time. On a small chain, a sync takes 5 s of discovery and a few
 * seconds more.
 */
const OVERDUE_MS = 30_000
/**
 * The sidecar is listed as this many RPC servers. The light client needs two, and drops one for good when a request to
 * it times out.
 */
const SERVER_COPIES = 4
const NO_APPLICATION =
  'it does not run the built-in application e2e, which `sync: snapshot` needs; name your own in `proxy_app` if that has snapshots'

export interface StateSyncParts {
  readonly config: SidecarConfig
  /** Returns the nodes that the testnet has now. */
  readonly nodes: () => SidecarConfig['nodes']
  /** Returns what data the client will start with. */
  readonly readContent: () => ClientStart['data']
  readonly observer: Pick<Observer, 'events' | 'snapshotAbandoned'>
  readonly log: Log
  /** This aborts when the sidecar stops. */
  readonly signal: AbortSignal
}

/**
 * Handles the state sync of one start of a client. Call `configure` before the client starts, and read it through
 * `watching`.
 */
export class StateSync {
  readonly #parts: StateSyncParts
  readonly #unfinished: string
  readonly #data: ClientStart['data']
  /** This is set from the start of a state sync until the client has its first block. */
  #running: { readonly server: RunningServer; readonly since: number } | undefined
  /** The URL of the peer that is asked first. */
  #preferred = ''
  #hasApplication = false
  /** The block that the client was configured to trust. */
  trusted: BlockRef | undefined

  /** Requests a wipe if the last state sync was interrupted, because CometBFT does not resume one. */
  constructor(parts: StateSyncParts) {
    this.#parts = parts
    const { config, log } = parts
    this.#unfinished = join(config.dataDir, UNFINISHED_FILE)
    if (existsSync(this.#unfinished)) {
      log.info('the last state sync did not finish, so the client starts without data again')
      writeFileSync(join(config.dataDir, WIPE_FILE), '')
    }
    this.#data = parts.readContent()
    if (this.#data === 'kept') return
    mkdirSync(dirname(this.#unfinished), { recursive: true })
    writeFileSync(this.#unfinished, '')
  }

  /**
   * Turns on state sync in the files of a client that is about to start without data, unless the chain has no
   * snapshot yet.
   */
  async configure(): Promise<void> {
    if (this.#data === 'kept') return
    const { config, observer, log, signal } = this.#parts
    const { firstHeight } = this.#settings
    const head = await this.#highestHead()
    if (signal.aborted) return
    if (!head || head.height < firstHeight) {
      rmSync(this.#unfinished)
      const young = `the chain is at height ${head?.height}, and its first snapshot is at ${firstHeight}`
      return observer.snapshotAbandoned(head ? young : 'no other node answers')
    }
    this.#preferred = head.url
    this.trusted = { height: head.height, hash: head.hash }
    const host = await addressTowards(config.client)
    const server = await listen((request, response) => void this.#forward(request, response), { host, port: 0, signal })
    this.#running = { server, since: Date.now() }
    const fields = {
      enable: true,
      rpc_servers: Array(SERVER_COPIES).fill(`http://${host}:${server.port}`).join(','),
      trust_height: head.height,
      trust_hash: head.hash.toUpperCase(),
    }
    const path = join(config.dataDir, CONFIG_FILE)
    const { fillTomlTable } = await import('../presets/files.ts')
    writeFileSync(path, fillTomlTable(readFileSync(path, 'utf8'), 'statesync', fields))
    log.info('state sync', { from: head.url, ...fields })
  }

  /** Returns the API with a `head` that notices the end of the state sync, before anybody else sees a block. */
  watching(api: ChainApi): ChainApi {
    const { config, observer } = this.#parts
    return {
      ...api,
      head: async onAnswer => {
        const head = await api.head(onAnswer)
        if (this.#lacksApplication()) return { ...head, problem: NO_APPLICATION }
        if (!this.#running) return head
        if (head.hash === undefined) {
          const problem = 'its state sync has brought no block yet; its peers must serve snapshots'
          return Date.now() - this.#running.since < OVERDUE_MS ? head : { ...head, problem, isCatchingUp: true }
        }
        const { sync_info } = await askCometbft(apiTargetOf(config.client), 'status')
        const height = sync_info.earliest_block_height - 1
        rmSync(this.#unfinished, { force: true })
        void this.#running.server.close()
        this.#running = undefined
        if (height > 0) observer.events.emit({ kind: 'snapshot', state: 'installed', height, reason: '' })
        else observer.snapshotAbandoned('the client has executed all blocks')
        return head
      },
    }
  }

  /**
   * Returns whether the client does not run e2e although it should, since another build may ignore `proxy_app`. The
   * application e2e creates its folder of snapshots before the client answers.
   */
  #lacksApplication(): boolean {
    const { client, dataDir } = this.#parts.config
    // The folder is looked for only if this is the preset cometbft, and the first snapshot is expected from e2e.
    this.#hasApplication ||=
      client.name !== 'cometbft' ||
      this.#settings.firstHeight !== E2E_SNAPSHOT_INTERVAL ||
      globSync('*/snapshots', { cwd: dataDir }).length > 0
    return !this.#hasApplication
  }

  get #settings() {
    return required(this.#parts.config.client.stateSync, 'the configuration of the state sync')
  }

  #peerUrls(): string[] {
    const { config, nodes } = this.#parts
    return nodes().flatMap(({ name, host, api }) => (api && name !== config.name ? `http://${host}:${api}` : []))
  }

  /**
   * Returns the highest head among the peers. A node that joins late or was wiped waits for an answer. Any other node
   * asks only once, because it may be starting together with all its peers.
   */
  async #highestHead(): Promise<(BlockRef & { readonly url: string }) | undefined> {
    const { config, signal } = this.#parts
    const waits = this.#peerUrls().length > 0 && (this.#data === 'wiped' || this.#settings.isLate)
    const deadline = Date.now() + (waits ? config.client.startTimeoutMs : 0)
    for (; !signal.aborted; await pause(RETRY_MS, signal)) {
      const answers = await Promise.allSettled(
        this.#peerUrls().map(async url => {
          const { sync_info } = await askCometbft({ url }, 'status', {}, limits)
          return { url, height: sync_info.latest_block_height, hash: sync_info.latest_block_hash }
        }),
      )
      const heads = answers.flatMap(answer => (answer.status === 'fulfilled' ? answer.value : []))
      const [highest] = heads.filter(({ hash, height }) => hash || height === 0).sort((a, b) => b.height - a.height)
      if (highest || Date.now() >= deadline) return highest
    }
    return undefined
  }

  /**
   * Forwards a request of the light client to the peers. Answers with the first result, or else with the error of a
   * peer. While no peer answers, the request waits.
   */
  async #forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await boundedText({ body: request }, MAX_REQUEST_BYTES).catch(() => '')
    if (!body) return void response.destroy()
    let refusal: string | undefined
    const ask = async (url: string) => {
      const { text } = await exchangeText({ url }, body, limits)
      if (rpcAnswerSchema.parse(tryParseJson(text)).result) return { url, text }
      refusal = text
      throw new Error(`${url} has no result`)
    }
    for (; !response.destroyed; await pause(RETRY_MS)) {
      const answer = await ask(this.#preferred)
        .catch(() => Promise.any(this.#peerUrls().map(ask)))
        .catch(() => undefined)
      if (answer) this.#preferred = answer.url
      const text = answer?.text ?? refusal
      if (text) return void response.setHeader('content-type', 'application/json').end(text)
    }
  }
}

/**
 * Returns the sidecar's address on the route to its client, which may have another network namespace. No packet
 * is sent.
 */
async function addressTowards({ host, api }: SidecarConfig['client']): Promise<string> {
  const socket = createSocket('udp4')
  socket.connect(api, host)
  await once(socket, 'connect')
  const { address } = socket.address()
  socket.close()
  return address
}
