// Makes a fault cut its links at the same moment at all nodes, although the agents apply their rows at different times:
// every row has the same start, a second in the near future, and the kernels wait for it (runtime/network/protocol.ts,
// `startsAt`).
import type { LinkRow } from '../../api/control/link.ts'
import { pause } from '../../foundation/async/pause.ts'
import { hasRules } from '../../runtime/network/nftables/steering.ts'

/** Time for all agents to apply their rows; on two busy cores ten took 0.3 s. A row of a slower agent starts late. */
const LEAD_MS = 500
const LEAD_A_NODE_MS = 20
/** Applying a row takes an agent about as long as so many answers, because it runs two commands. */
const ROW_IN_ANSWERS = 3
/**
 * Rounding up adds up to a second, and rows last four seconds longer than their fault (chaos/model/run-length.ts,
 * ALLOWANCE_MS).
 */
const MAX_LEAD_MS = 2_500

export class CommonStart {
  readonly #leadMs: number
  readonly #now: () => number
  /** Start times by row id; there is one id for each fault. */
  readonly #moments = new Map<string, number>()

  /**
   * @param nodes number of nodes that get a row at the same time
   * @param answeredMs time in which all agents answered the last request to all
   */
  constructor(nodes: number, answeredMs = 0, now: () => number = Date.now) {
    this.#leadMs = Math.min(Math.max(LEAD_MS + nodes * LEAD_A_NODE_MS, ROW_IN_ANSWERS * answeredMs), MAX_LEAD_MS)
    this.#now = now
  }

  /**
   * The row's start, milliseconds since the epoch; undefined for one that only delays or limits, which kernels cannot
   * postpone.
   */
  of({ id, classes }: LinkRow): number | undefined {
    if (!classes.some(({ link }) => hasRules(link))) return undefined
    const known = this.#moments.get(id)
    if (known !== undefined) return known
    const moment = Math.ceil((this.#now() + this.#leadMs) / 1_000) * 1_000
    this.#moments.set(id, moment)
    return moment
  }

  /** Resolves when a row that was put is in force, or the signal aborts. */
  async reached(row: LinkRow, signal: AbortSignal): Promise<void> {
    const start = this.of(row) ?? 0
    // A timer counts from the event loop's last look at its own clock, so it can fire early by the wall clock.
    while (this.#now() < start && !signal.aborted) await pause(start - this.#now(), signal)
  }
}
