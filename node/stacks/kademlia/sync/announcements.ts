// Fetches the blocks that peers announce: each from one peer at a time, then from the next that announced it. A *pass*
// is one attempt to fetch one block from one peer. *Range sync* is the catch-up over a long gap (range-sync.ts).
import { type Hash, headerOfBlock } from '../../../chain/index.ts'
import { Offers } from '../../../gossip/offers.ts'
import type { PeerId, StackEvents } from '../../../port/stack.ts'
import type { PeerLink, PeerLinks } from '../peer-links.ts'
import type { BlockFetch } from './block-fetch.ts'
import type { Connector } from './connect.ts'
import { reportFailure } from './dag-client.ts'
import type { Downloader } from './downloader.ts'
import type { FreshView } from './fresh-blocks.ts'
import type { RangeSync } from './range-sync.ts'
import { type HeaderSummary, headerSummaryOf } from './summaries.ts'

/** The most announced blocks that are fetched at one time. */
const MAX_PASSES = 16

export interface AnnouncementsInit {
  readonly links: Pick<PeerLinks, 'get'>
  readonly fetch: BlockFetch
  readonly connector: Connector
  readonly rangeSync: Pick<RangeSync, 'isRunning'>
  readonly downloader: Downloader
  readonly stackView: FreshView
  readonly events: Pick<StackEvents, 'onGossip' | 'onMisbehaviour' | 'isSyncHeld'>
  /** The node has accepted an announced block; `holders` have it. */
  readonly relay: (hash: Hash, holders: readonly PeerId[]) => void
  readonly signal: AbortSignal
}

export class Announcements {
  readonly #init: AnnouncementsInit
  /** Announced blocks, and the peers that have them. */
  readonly #offers = new Offers()
  /** The blocks to relay once the node accepts them. The number of offers limits this set. */
  readonly #toRelay = new Set<Hash>()
  /** Blocks without known parents that wait for the end of range sync, and a peer that has them. */
  readonly #postponed = new Map<Hash, PeerId>()
  /** Blocks to fetch next, and from which peer. */
  #due: { readonly hash: Hash; readonly peer: PeerId }[] = []
  #passes = 0

  constructor(init: AnnouncementsInit) {
    this.#init = init
  }

  /** Notes that the peer has these blocks, which we lack, and fetches them. */
  add(peer: PeerId, hashes: readonly Hash[]): void {
    const { downloader } = this.#init
    for (const hash of hashes) {
      const scheduled = downloader.get(hash)
      if (scheduled !== undefined) {
        downloader.schedule([scheduled], [peer], new Set([hash]))
        continue
      }
      const { isNew, fetch } = this.#offers.offered(peer, [hash])
      if (isNew) this.#toRelay.add(hash)
      for (const due of fetch) this.#due.push({ hash: due, peer })
    }
    this.#startDuePasses()
  }

  /** Continues with the blocks that waited for the end of range sync, or of the download of a snapshot. */
  resume(): void {
    for (const [hash, peer] of this.#postponed) this.#due.push({ hash, peer })
    this.#postponed.clear()
    this.#startDuePasses()
  }

  #startDuePasses(): void {
    while (this.#passes < MAX_PASSES && !this.#init.signal.aborted) {
      const next = this.#due.shift()
      if (next === undefined) return
      this.#passes++
      void this.#pass(next.hash, next.peer).finally(() => {
        this.#passes--
        this.#startDuePasses()
      })
    }
  }

  /** Tries to fetch the block from this peer. If that fails, it queues the next peer that has announced the block. */
  async #pass(hash: Hash, peer: PeerId): Promise<void> {
    const link = this.#init.links.get(peer)
    let done = false
    try {
      if (link !== undefined) done = await this.#fetch(link, hash)
    } catch (error) {
      reportFailure(this.#init.events, peer, error)
    }
    const next = done ? new Map<PeerId, unknown>() : this.#offers.missed([hash])
    for (const [other] of next) this.#due.push({ hash, peer: other })
    if (next.size === 0 && !this.#postponed.has(hash)) this.#toRelay.delete(hash)
  }

  /**
   * Fetches an announced block, and returns false if the peer did not deliver it. The block nearly always builds on
   * blocks that we have. It is then checked like any gossip, and relayed while it is executed.
   */
  async #fetch(link: PeerLink, hash: Hash): Promise<boolean> {
    const { fetch, stackView, events, relay, downloader, signal } = this.#init
    const block = await fetch.block(link, hash, true, signal)
    const summary = headerSummaryOf(headerOfBlock(block))
    if (!summary.parents.every(parent => stackView.hasBlock(parent))) {
      downloader.addEarly(hash, block)
      return await this.#fetchAncestors(link, summary)
    }
    const verdict = await events.onGossip('block', block, link.contact.peer)
    // Another peer may have the body that belongs to the header.
    if (verdict === 'reject' && !fetch.hasOwnBody(block)) return false
    const holders = this.#offers.release([hash])
    if (verdict === 'accept') {
      stackView.add(hash, block)
      relay(hash, holders)
    }
    return true
  }

  /** Schedules the block and its missing ancestors. False when the peer did not lead us to a known block. */
  async #fetchAncestors(link: PeerLink, summary: HeaderSummary): Promise<boolean> {
    const { downloader, stackView, connector, rangeSync, events } = this.#init
    const { hash } = summary
    // During range sync every new block would need the summaries of the whole gap.
    if (rangeSync.isRunning || events.isSyncHeld?.()) {
      this.#postponed.set(hash, link.contact.peer)
      return true
    }
    const summaries = await connector.connect(link, hash, [summary])
    // Another pass may have scheduled it in the meantime.
    const scheduled = downloader.get(hash)
    const found = scheduled === undefined ? summaries : [scheduled]
    if (found.length === 0 && !stackView.hasBlock(hash)) return false
    // A peer that has a block has its ancestors too.
    downloader.schedule(found, this.#offers.release([hash]), this.#toRelay)
    return true
  }
}
