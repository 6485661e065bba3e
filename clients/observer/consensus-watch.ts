// Asks a client for its consensus round while its head stands still. The round only explains a halt, so the query runs
// beside the polls, and its failure does not make the node silent.
import type { ConsensusRound } from '../../api/observing/observation.ts'
import type { ChainApi } from './chain-api.ts'
import type { ObservedNode } from './observed-node.ts'
import { QUERY_WITHIN_MS } from './query-limit.ts'

/** A head counts as standing still after this many block intervals, but not before `STILL_MS`. */
const STILL_INTERVALS = 2
const STILL_MS = 3_000
/** A client whose consensus hangs may keep each query open, so it gets the next one only after this time. */
const RETRY_MS = 30_000

interface ConsensusWatchParts {
  readonly api: Pick<ChainApi, 'consensus'>
  readonly now: () => number
  readonly blockIntervalMs: number
}

export class ConsensusWatch {
  readonly #parts: ConsensusWatchParts
  #round: ConsensusRound | undefined
  #dueAt = 0

  constructor(parts: ConsensusWatchParts) {
    this.#parts = parts
  }

  /** Returns the last reported round, unless the head has reached its height. */
  roundAbove(headHeight: number): ConsensusRound | undefined {
    return this.#round && this.#round.height > headHeight ? this.#round : undefined
  }

  /** Asks the client if that is due, and never rejects. `headSince` is when its head was first seen. */
  async poll(headSince: number): Promise<void> {
    const { api, now, blockIntervalMs } = this.#parts
    const stillAt = headSince + Math.max(STILL_MS, STILL_INTERVALS * blockIntervalMs)
    if (!api.consensus || now() < Math.max(stillAt, this.#dueAt)) return
    this.#dueAt = Number.POSITIVE_INFINITY
    const askedAt = now()
    // A client that has just started may refuse the query.
    this.#round = await api.consensus().catch(() => undefined)
    this.#dueAt = now() - askedAt < QUERY_WITHIN_MS ? 0 : now() + RETRY_MS
  }
}

/** Returns the name of the node with this validator key, or else the key. */
export const validatorName = ({ nodes }: Pick<ObservedNode, 'nodes'>, key: string): string =>
  nodes.find(({ validator }) => validator === key)?.name ?? key
