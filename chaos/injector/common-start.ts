// Makes a fault cut its links at the same moment at all nodes, although the agents apply their rules at different
// times. Every rule gets the same start, a whole second in the near future, and the kernels wait for it (`startsAt` in
// runtime/network/protocol.ts).
import type { LinkRow } from '../../api/control/link.ts'
import { pause } from '../../foundation/async/pause.ts'
import { hasRules } from '../../runtime/network/nftables/steering.ts'

/**
 * All agents get this long to apply their rules. On two busy cores, ten agents took 0.3 s. The rule of a slower agent
 * starts late.
 */
const LEAD_MS = 500
const LEAD_PER_NODE_MS = 20
/** An agent needs about as long to apply a rule as to answer this many requests, because it runs two commands. */
const ANSWERS_PER_RULE = 3
/**
 * The lead must stay below the four seconds by which rules outlast their fault (`ALLOWANCE_MS` in
 * chaos/model/run-length.ts), and rounding up adds up to a second.
 */
const MAX_LEAD_MS = 2_500

export class CommonStart {
  readonly #leadMs: number
  readonly #now: () => number
  /** Maps the id of a rule to its start. All rules of a fault have the same id. */
  readonly #moments = new Map<string, number>()

  /**
   * @param nodes The number of nodes that get a rule at the same time.
   * @param answeredMs The time that all agents took to answer the last request that went to all of them.
   */
  constructor(nodes: number, answeredMs = 0, now: () => number = Date.now) {
    this.#leadMs = Math.min(Math.max(LEAD_MS + nodes * LEAD_PER_NODE_MS, ANSWERS_PER_RULE * answeredMs), MAX_LEAD_MS)
    this.#now = now
  }

  /**
   * Returns the rule's start in milliseconds since the epoch. Returns undefined for a rule that only delays traffic or
   * limits its rate, because the kernel cannot postpone those.
   */
  of({ id, classes }: LinkRow): number | undefined {
    if (!classes.some(({ link }) => hasRules(link))) return undefined
    const known = this.#moments.get(id)
    if (known !== undefined) return known
    const moment = Math.ceil((this.#now() + this.#leadMs) / 1_000) * 1_000
    this.#moments.set(id, moment)
    return moment
  }

  /** Resolves when a rule that was put has come into force, or when the signal aborts. */
  async reached(row: LinkRow, signal: AbortSignal): Promise<void> {
    const start = this.of(row) ?? 0
    // A timer counts from the event loop's last look at its own clock, so it can fire early by the wall clock.
    while (this.#now() < start && !signal.aborted) await pause(start - this.#now(), signal)
  }
}
