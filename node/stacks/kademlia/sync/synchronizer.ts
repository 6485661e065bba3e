// Keeps the node's DAG in sync with its peers: requests the tips of every new peer, and of a random one every few
// seconds, which finds the blocks that gossip missed. Source: CasperLabs' specification, "Syncing the DAG".
// To *pull* is to request a peer's tips and fetch what is missing below them. A *claim* is the head in a peer's status.
import { type Rng, sample } from '../../../../foundation/math/random.ts'
import type { Checkpoint, Hash } from '../../../chain/index.ts'
import type { PeerId, StackEvents, SyncProgress } from '../../../port/stack.ts'
import type { PeerLink, PeerLinks } from '../peer-links.ts'
import type { NodeMessage } from '../protocol/services.ts'
import { CallFailed } from '../rpc/call-failed.ts'
import { Announcements } from './announcements.ts'
import type { BlockFetch } from './block-fetch.ts'
import { Connector } from './connect.ts'
import { DagClient, reportFailure } from './dag-client.ts'
import type { Downloader } from './downloader.ts'
import type { FreshView } from './fresh-blocks.ts'
import { MIN_RANGE_SYNC_GAP, RangeSync } from './range-sync.ts'
import type { HeaderSummary } from './summaries.ts'

const PULL_INTERVAL_MS = 5_000
/** The most tips that are read from one peer. Only a network that was partitioned into very many parts has more. */
const MAX_TIPS = 64
/**
 * A claimed head may be this many blocks above ours without a check. It may also be this far above the peer's own tips,
 * because a reorg can lower a head.
 */
const CLAIM_TOLERANCE = 8

export interface SynchronizerInit {
  readonly links: PeerLinks
  readonly fetch: BlockFetch
  readonly downloader: Downloader
  readonly stackView: FreshView
  readonly sender: NodeMessage
  /** Hex public keys of the validators that may produce blocks. */
  readonly producers: ReadonlySet<string>
  readonly events: Pick<StackEvents, 'onGossip' | 'onMisbehaviour' | 'isSyncHeld'>
  readonly rng: Rng
  /** The node has accepted an announced block; `holders` have it. */
  readonly relay: (hash: Hash, holders: readonly PeerId[]) => void
}

export class Synchronizer {
  readonly #init: SynchronizerInit
  readonly #client: DagClient
  readonly #connector: Connector
  readonly #rangeSync: RangeSync
  readonly #announcements: Announcements
  readonly #stopped = new AbortController()
  /** Peers whose claim is being checked. */
  readonly #checking = new Set<PeerLink>()
  readonly #firstPulls = new WeakMap<PeerLink, Promise<void>>()
  /** A peer has sent its tips, so we know whether we are behind. */
  #hasTips = false
  #timer: NodeJS.Timeout | undefined

  constructor(init: SynchronizerInit) {
    const { signal } = this.#stopped
    const client = new DagClient(init.sender, init.producers, signal)
    const connector = new Connector({ ...init, client, producerCount: init.producers.size })
    this.#init = init
    this.#client = client
    this.#connector = connector
    this.#rangeSync = new RangeSync({ ...init, client, connector, signal })
    this.#announcements = new Announcements({ ...init, connector, rangeSync: this.#rangeSync, signal })
  }

  start(): void {
    this.#timer = setInterval(() => {
      for (const link of sample(this.#init.links.all(), 1, this.#init.rng)) void this.pull(link)
    }, PULL_INTERVAL_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#stopped.abort()
  }

  get progress(): SyncProgress {
    const { downloader, stackView, links } = this.#init
    const checked = Math.max(stackView.height, downloader.height)
    const target = Math.max(checked, this.#rangeSync.target ?? 0)
    // Every new block puts us one behind for a moment.
    const behind = target > stackView.height + 1 || (!this.#hasTips && links.all().length > 0)
    return { state: behind ? 'syncing' : 'idle', target, checked }
  }

  /**
   * Pulls from a new peer, but skips tips below our head. After a partition, a peer on a shorter branch is busy
   * fetching ours, so its branch waits for the regular pull.
   */
  linked(link: PeerLink): void {
    this.#firstPulls.set(link, this.pull(link, { leastHeight: this.#init.stackView.height }))
  }

  /** Fetches the blocks that a peer announced and that we lack. */
  announced(peer: PeerId, hashes: readonly Hash[]): void {
    this.#announcements.add(peer, hashes)
  }

  /** Catches up with all peers after sync was held. */
  resume(): void {
    for (const link of this.#init.links.all()) void this.pull(link)
    this.#announcements.resume()
  }

  /**
   * Requests the peer's tips, and fetches the missing blocks below each tip that is at `leastHeight` or higher. It
   * reports the peer if all its tips are far below the `claimedHeight` of its status.
   */
  async pull(link: PeerLink, { leastHeight = 0, claimedHeight = 0 } = {}): Promise<void> {
    const { stackView, downloader, events } = this.#init
    const { peer } = link.contact
    if (events.isSyncHeld?.() && claimedHeight === 0) return
    try {
      const tips = await this.#tips(link)
      if (await this.#isFalseClaim(claimedHeight, tips)) events.onMisbehaviour(peer, 'sync-false-status')
      if (events.isSyncHeld?.()) return
      const top = tips.reduce<HeaderSummary | undefined>((a, b) => (a && a.height >= b.height ? a : b), undefined)
      if (top !== undefined && top.height > stackView.height + MIN_RANGE_SYNC_GAP) {
        if (!(await stackView.isSigned(top.header))) throw new CallFailed('malformed', 'the tip has no valid signature')
        if (!this.#rangeSync.isRunning) void this.#syncRanges(link, top.height)
      }
      for (const tip of tips) {
        if (this.#rangeSync.isRunning) break
        if (stackView.hasBlock(tip.hash) || tip.height <= Math.max(leastHeight - 1, stackView.finalized().height))
          continue
        // A tip nearly always builds on our blocks, and then its own summary is enough.
        downloader.schedule(await this.#connector.connect(link, tip.hash, [tip]), [peer], new Set())
      }
      this.#hasTips = true
    } catch (error) {
      reportFailure(events, peer, error)
    }
  }

  /** Pulls from a peer whose status has a better head that is unknown, as after its reorg. */
  async checkClaim(link: PeerLink, { hash, height }: Checkpoint, isBetter: boolean): Promise<void> {
    const { stackView, downloader } = this.#init
    const isFarAhead = height > stackView.height + CLAIM_TOLERANCE
    // The first pull may bring a near head. A far one does not wait for it, because a liar could stall that pull.
    if (!isFarAhead) await this.#firstPulls.get(link)
    const isWanted = isBetter && !stackView.hasBlock(hash) && !downloader.get(hash)
    if (this.#checking.has(link) || !(isWanted || isFarAhead)) return
    this.#checking.add(link)
    await this.pull(link, { claimedHeight: height })
    this.#checking.delete(link)
  }

  /** Tells whether the peer claims a head far above ours, but has no validly signed tip near that height. */
  async #isFalseClaim(height: number, tips: readonly HeaderSummary[]): Promise<boolean> {
    const { stackView } = this.#init
    if (height <= stackView.height + CLAIM_TOLERANCE) return false
    const backing = tips.find(tip => tip.height >= height - CLAIM_TOLERANCE)
    // A peer that has just installed a snapshot may have no tips.
    return backing ? !(await stackView.isSigned(backing.header)) : tips.length > 0
  }

  async #tips(link: PeerLink): Promise<HeaderSummary[]> {
    const tips: HeaderSummary[] = []
    for await (const tip of this.#client.tips(link)) {
      tips.push(tip)
      if (tips.length === MAX_TIPS) break
    }
    return tips
  }

  async #syncRanges(link: PeerLink, tip: number): Promise<void> {
    await this.#rangeSync.run(link, tip)
    this.#announcements.resume()
    // The rest of the gap is short, unless the peer's history led nowhere.
    if (tip <= this.#init.stackView.height + MIN_RANGE_SYNC_GAP) await this.pull(link)
  }
}
