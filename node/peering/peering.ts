// Carries out the decisions of node/peers over a stack: dials, disconnections, offences and bans.
// The `PeerKeeper` makes those decisions. A *plan* is its list of peers to dial and to disconnect now.
import { isBehindNat } from '../../api/configs/nat-address.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'
import { type KeeperInit, PeerKeeper } from '../peers/keeper.ts'
import {
  type PeerAddress,
  type PeerId,
  type PeerInfo,
  PUNCH_TIMEOUT_MS,
  RequestFailed,
  type RequestOptions,
  type Stack,
  type Traversal,
} from '../port/stack.ts'

/** The time between two plans when nothing happens. */
const PLAN_INTERVAL_MS = 250
/** After a loss or an offence the next plan waits this long, so that several of them lead to one plan. */
const PLAN_SOON_MS = 20
/** The most relays that are asked in turn for one dial. */
const MAX_RELAYS_ASKED = 3

export interface PeeringParts extends KeeperInit {
  readonly stack: Stack
  readonly traversal?: Traversal | undefined
  readonly metrics: Metrics
  /** A clock that only runs forward. */
  readonly now: () => number
  readonly onBanned: (peer: PeerId, offence: string) => void
}

export class Peering {
  readonly keeper: PeerKeeper
  /** Why the newest dial failed; undefined when it did not. */
  dialFailure: string | undefined
  /** Whether too few blocks arrive. The node sets it once it watches its chain. */
  isCutOff = (): boolean => false
  readonly #parts: PeeringParts
  readonly #stopped = new AbortController()
  #timer: NodeJS.Timeout | undefined
  #soon: NodeJS.Timeout | undefined

  constructor(parts: PeeringParts) {
    this.#parts = parts
    this.keeper = new PeerKeeper({ ...parts, canPunch: parts.traversal !== undefined })
  }

  start(): void {
    this.#timer = setInterval(() => this.#runPlan(), PLAN_INTERVAL_MS)
    this.#runPlan()
  }

  stop(): void {
    clearInterval(this.#timer)
    clearTimeout(this.#soon)
    this.#stopped.abort()
  }

  /** True for a peer that may not be connected now. */
  denies(peer: PeerId): boolean {
    return this.keeper.denies(peer, this.#parts.now())
  }

  /** Returns the peer's score, from -100 to 0. */
  scoreOf(peer: PeerId): number {
    return this.keeper.scores.score(peer, this.#parts.now())
  }

  connected(peer: PeerInfo): void {
    this.keeper.connected(peer, this.#parts.now())
  }

  disconnected(peer: PeerInfo): void {
    this.keeper.disconnected(peer, this.#parts.now())
    this.#planSoon()
  }

  /** Records misbehaviour, and disconnects the peer when the score is too low. */
  offended(peer: PeerId, offence: string): void {
    const now = this.#parts.now()
    const before = this.keeper.scores.standing(peer, now)
    const standing = this.keeper.offended(peer, offence, now)
    this.#parts.metrics.get('trellis_node_offences_total').inc({ offence })
    if (standing === 'good') return
    if (standing === 'ban' && before !== 'ban') this.#parts.onBanned(peer, offence)
    this.#planSoon()
  }

  #connect(peer: PeerAddress, options: RequestOptions): Promise<void> {
    const { stack, traversal } = this.#parts
    if (traversal === undefined || !isBehindNat(peer)) return stack.connect(peer, options)
    return this.#punch(traversal, peer.id).then(() => stack.connect(peer, options))
  }

  /** Asks relays in turn for a hole punch. Rejects with RequestFailed if no relay reaches the peer. */
  async #punch(traversal: Traversal, peer: PeerId): Promise<void> {
    const { stack, now } = this.#parts
    const { relays } = this.keeper
    const timeout = AbortSignal.timeout(PUNCH_TIMEOUT_MS)
    const signal = AbortSignal.any([timeout, this.#stopped.signal])
    for (const relay of relays.choose(peer, stack.peers(), now()).slice(0, MAX_RELAYS_ASKED)) {
      try {
        return await traversal.punch(peer, relay, signal)
      } catch {
        relays.failed(peer, relay, now())
      }
      if (signal.aborted) break
    }
    throw new RequestFailed(timeout.aborted ? 'timeout' : 'closed', 'the peer is behind NAT, and no relay reached it')
  }

  #planSoon(): void {
    this.#soon ??= setTimeout(() => {
      this.#soon = undefined
      this.#runPlan()
    }, PLAN_SOON_MS)
  }

  #runPlan(): void {
    const { stack, now, metrics } = this.#parts
    if (this.#stopped.signal.aborted) return
    const plan = this.keeper.plan(stack.peers(), now(), this.isCutOff())
    for (const { peer, reason } of plan.disconnect) void stack.disconnect(peer, reason).catch(() => undefined)
    for (const { peer, timeoutMs } of plan.connect) {
      const backoffMs = this.keeper.sinceFailure(peer.id, now())
      if (backoffMs !== null) metrics.get('trellis_node_redial_backoff_seconds').observe(backoffMs / 1_000)
      this.#connect(peer, { timeoutMs, signal: this.#stopped.signal }).then(
        () => {
          metrics.get('trellis_node_dials_total').inc({ outcome: 'ok' })
          this.dialFailure = undefined
          this.keeper.dialEnded(peer.id, true, now())
        },
        error => {
          const outcome = error instanceof RequestFailed && error.code === 'timeout' ? 'timeout' : 'failed'
          metrics.get('trellis_node_dials_total').inc({ outcome })
          this.dialFailure = (error as Error).message
          this.keeper.dialEnded(peer.id, false, now())
        },
      )
    }
  }
}
