// Syncs a long gap in ranges of heights, from the last final block up. The usual search backwards from a peer's tip
// (SyncDAG, connect.ts) would have to keep the headers of the whole gap in memory. A range is not downloaded if other
// peers answer and none of them has its last block.
import { pause } from '../../../../foundation/async/pause.ts'
import { type Rng, sample } from '../../../../foundation/math/random.ts'
import type { Hash } from '../../../chain/index.ts'
import type { PeerId, StackEvents } from '../../../port/stack.ts'
import type { PeerLink, PeerLinks } from '../peer-links.ts'
import { CallFailed } from '../rpc/call-failed.ts'
import type { Connector } from './connect.ts'
import { type DagClient, reportFailure } from './dag-client.ts'
import type { Downloader } from './downloader.ts'
import type { FreshView } from './fresh-blocks.ts'
import type { HeaderSummary } from './summaries.ts'

/** A tip this many blocks above our head is reached by ranges. */
export const MIN_RANGE_SYNC_GAP = 1_024
/** The number of heights in one range. */
const RANGE = 512
/** The next range is requested once no more downloads than this are in progress. */
const MAX_AHEAD = 2 * RANGE
const AHEAD_POLL_MS = 50
/** This many other peers are asked whether they have the last block of a range too. */
const WITNESSES = 4

export interface RangeSyncInit {
  readonly links: Pick<PeerLinks, 'all'>
  readonly client: DagClient
  readonly connector: Connector
  readonly downloader: Downloader
  readonly stackView: FreshView
  readonly events: Pick<StackEvents, 'onMisbehaviour'>
  readonly rng: Rng
  readonly signal: AbortSignal
}

export class RangeSync {
  readonly #init: RangeSyncInit
  #target: number | undefined

  constructor(init: RangeSyncInit) {
    this.#init = init
  }

  /** Height of the tip that is synced to; undefined when no sync is running. */
  get target(): number | undefined {
    return this.#target
  }

  get isRunning(): boolean {
    return this.#target !== undefined
  }

  /**
   * Syncs from the peer, whose tip is at the height `tip`. Resolves when the blocks near that tip are here, or the
   * peer's history leads no further. Do not call it while `isRunning`.
   */
  async run(link: PeerLink, tip: number): Promise<void> {
    this.#target = tip
    try {
      await this.#sync(link, tip)
    } catch (error) {
      reportFailure(this.#init.events, link.contact.peer, error)
    } finally {
      this.#target = undefined
    }
  }

  async #sync(link: PeerLink, tip: number): Promise<void> {
    const { downloader, stackView, connector } = this.#init
    for (let from = stackView.finalized().height + 1; from + MIN_RANGE_SYNC_GAP / 2 < tip;) {
      while (downloader.size > MAX_AHEAD) await this.#pause()
      const range = await this.#range(link, from)
      const last = range[0]
      if (last === undefined) break
      const holders = await this.#holders(last.hash, link)
      // The peer may have invented a history that no other peer has.
      if (holders === undefined) break
      const summaries = await connector.connect(link, last.hash, range)
      downloader.schedule(summaries, holders, new Set())
      if (summaries.length === 0 && last.height > stackView.height && downloader.get(last.hash) === undefined) break
      from = last.height + 1
    }
    while (downloader.size > 0) await this.#pause()
  }

  async #pause(): Promise<void> {
    this.#init.signal.throwIfAborted()
    await pause(AHEAD_POLL_MS)
  }

  /** Fetches the summaries of one range. They are returned highest first, as SyncDAG reads them. */
  async #range(link: PeerLink, start: number): Promise<HeaderSummary[]> {
    const end = start + RANGE - 1
    const range: HeaderSummary[] = []
    let lowest = start
    for await (const summary of this.#init.client.range(link, start, end)) {
      // Strictly ascending heights bound the answer, and the next range begins above this one.
      if (summary.height < lowest || summary.height > end)
        throw new CallFailed('malformed', `height ${summary.height} instead of ${lowest} to ${end}`)
      lowest = summary.height + 1
      range.unshift(summary)
    }
    return range
  }

  /**
   * Returns the source and the other peers that have the block, or undefined if others answered and none of them has
   * it.
   */
  async #holders(hash: Hash, source: PeerLink): Promise<PeerId[] | undefined> {
    const { links, rng, client } = this.#init
    const others = sample(
      links.all().filter(link => link !== source),
      WITNESSES,
      rng,
    )
    const answers = await Promise.all(
      others.map(async link => {
        try {
          let has = false
          for await (const summary of client.ancestors(link, { targets: [hash], known: [], maxDepth: 0 }))
            has ||= summary.hash === hash
          return has
        } catch {
          return undefined
        }
      }),
    )
    const holders = others.filter((_, index) => answers[index] === true).map(({ contact }) => contact.peer)
    return holders.length === 0 && answers.includes(false) ? undefined : [source.contact.peer, ...holders]
  }
}
