// Chooses the full nodes that the light node follows, its "sources". The syncer uses this in the place of a network
// stack. The connections themselves are in the page (connections.ts).
import { type Method, type PeerInfo, RequestFailed, type RequestOptions } from '../../node/port/stack.ts'
import type { SyncOffence } from '../../node/sync/offences.ts'
import type { Syncer } from '../../node/syncer/syncer.ts'
import type { FollowedChain, PageEnd } from './messages.ts'

const MAX_SOURCES = 4
/** A node is not asked for this long after it was silent or disconnected. */
const BACKOFF_MS = 5_000
/** A node that was late is kept if it has answered within this time: the page itself may be the slow one. */
const PATIENCE_MS = 15_000
/** Neither a fault nor a reorg can explain these offences. */
const lies: ReadonlySet<SyncOffence> = new Set(['sync-invalid-headers', 'sync-wrong-body', 'sync-wrong-proof'])

type SourceEvents = Pick<Syncer, 'onConnected' | 'onDisconnected'>

/** The tables of this class have at most one entry for each node of the testnet. */
export class LightSources {
  /** These nodes have lied, and are not asked again. */
  readonly liars = new Map<string, SyncOffence>()
  /** This says why the last request failed. It is empty if it was answered. */
  failure = ''
  readonly #page: PageEnd
  readonly #chain: FollowedChain
  readonly #events: SourceEvents
  readonly #followed = new Map<string, PeerInfo>()
  readonly #dialling = new Set<string>()
  readonly #answeredAt = new Map<string, number>()
  readonly #retryAt = new Map<string, number>()

  constructor(page: PageEnd, chain: FollowedChain, events: SourceEvents) {
    this.#page = page
    this.#chain = chain
    this.#events = events
  }

  /** Follows the first of these nodes that are usable, and no others. */
  choose(nodes: readonly string[]): void {
    const isUsable = (node: string): boolean =>
      !this.liars.has(node) && (this.#retryAt.get(node) ?? 0) <= performance.now()
    const chosen = nodes.filter(isUsable).slice(0, MAX_SOURCES)
    for (const node of this.#followed.keys()) if (!chosen.includes(node)) this.#drop(node)
    for (const node of chosen)
      if (!this.#followed.has(node) && !this.#dialling.has(node) && this.#dialling.size < MAX_SOURCES)
        void this.#connect(node)
  }

  peers(): PeerInfo[] {
    return [...this.#followed.values()]
  }

  /** Handles an offence that the syncer reports. It drops a node that has lied, or has not answered for a long time. */
  offended(node: string, offence: SyncOffence): void {
    if (lies.has(offence)) this.liars.set(node, offence)
    if (lies.has(offence) || this.#isSilent(node)) void this.disconnect(node)
  }

  async disconnect(node: string): Promise<void> {
    this.#retryAt.set(node, performance.now() + BACKOFF_MS)
    this.#drop(node)
  }

  async *request(node: string, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array> {
    const answer = await this.#page.request(node, method, bytes, options.timeoutMs)
    if (options.signal?.aborted) throw new RequestFailed('closed', 'the request was cancelled')
    this.failure = 'frames' in answer ? '' : `${node}: ${answer.message}`
    if ('frames' in answer) {
      this.#answeredAt.set(node, performance.now())
      return yield* answer.frames
    }
    // WebRTC does not report immediately that a node was killed.
    if (this.#isSilent(node)) await this.disconnect(node)
    throw new RequestFailed(answer.code, answer.message)
  }

  #isSilent(node: string): boolean {
    return performance.now() - (this.#answeredAt.get(node) ?? 0) > PATIENCE_MS
  }

  async #connect(id: string): Promise<void> {
    this.#dialling.add(id)
    try {
      await this.#page.connect(id, this.#chain)
      const peer: PeerInfo = {
        id,
        address: id,
        host: id,
        direction: 'outbound',
        connectedAt: Date.now(),
        latencyMs: null,
      }
      this.#followed.set(id, peer)
      this.#answeredAt.set(id, performance.now())
      this.#events.onConnected(peer)
    } catch (error) {
      this.failure = `${id}: ${(error as Error).message}`
      await this.disconnect(id)
    } finally {
      this.#dialling.delete(id)
    }
  }

  #drop(node: string): void {
    if (!this.#followed.delete(node)) return
    this.#page.disconnect(node)
    this.#events.onDisconnected(node)
  }
}
