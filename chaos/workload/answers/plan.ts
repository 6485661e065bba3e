// Plans the survey of one node. The *survey* (survey.ts) asks all nodes the same questions about the same blocks, so
// that their answers can be compared. The plan decides which blocks the next call asks about, and which outcomes the
// record needs. A *try* is one question about one block, and a *build* is a version of the client. Pure.

import { MAX_SURVEYED_BLOCKS, type QuestionTry, type SurveyResult } from '../../../api/observing/answers.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { type Rng, sample } from '../../../foundation/math/random.ts'
import { blocksAbove, hashAt, heightAtDepth, type NodeChain } from '../../model/chain/convergence.ts'

/** A call asks about at most this many new blocks. A node that has caught up is asked about the newest ones first. */
const NEW_BLOCKS = 4
/** After a restart, a node is asked again about this many of its newest blocks, and about as many older ones. */
const AFTER_RESTART = 4
/** After the faults, a node that has restarted is asked about all earlier blocks, this many in each call. */
const REVIEWED_BLOCKS = 8
/** One in this many calls repeats the questions about an older block. */
const REPEATS_EVERY = 8
/** At most this many blocks with a failed question are retried at a time. */
const RETRIED_BLOCKS = 2
const MAX_REMEMBERED = 1_024

/** What all nodes share. */
export interface SurveyScope {
  /** The survey asks about one in this many blocks, and about the same ones at every node. */
  readonly stride: number
  /** No block below this height is new. */
  readonly fromHeight: number
  /** These are the first and the latest heights that any node was asked about. */
  readonly heights: readonly number[]
  /** True once the faults are over. */
  readonly isHealing: boolean
  readonly rng: Rng
}

/**
 * A node's chain as it is `now`, and as it was so long ago that the node must have indexed those blocks (`settled`).
 * The same process has shown both.
 */
export interface SettledChain {
  readonly now: NodeChain
  readonly settled: NodeChain
  readonly startedAt: number
}

export class SurveyPlan {
  /** Maps each height to the hash that it had when the node was asked about it. */
  readonly #asked = new Map<number, string>()
  /** Maps the height of each block with a failed question to the number of calls since that failure. */
  readonly #retries = new Map<number, number>()
  /** For each build and kind of question, this has the greatest depth at which the present process has answered it. */
  readonly #deepest = new Map<string, number>()
  readonly #offered: Set<string>
  /** These are the builds and kinds whose last try has failed. */
  readonly #failing = new Set<string>()
  readonly #retryCalls: number
  #startedAt: number | undefined
  /** The node was not asked about these earlier heights since its last restart. */
  #unreviewed = new Set<number>()
  #calls = 0

  /**
   * @param offered The builds and kinds of questions that any node has answered. The plans of all nodes add to it.
   * @param retryCalls The number of calls that repeat a failed question.
   */
  constructor(offered: Set<string>, retryCalls: number) {
    this.#retryCalls = retryCalls
    this.#offered = offered
  }

  get isRetrying(): boolean {
    return this.#retries.size > 0
  }

  /** True while the node has restarted, and has not been asked again about all earlier blocks. */
  get isReviewing(): boolean {
    return this.#unreviewed.size > 0
  }

  /**
   * Returns the blocks for the next call: those that are new to the node with their hashes, and the heights to repeat.
   */
  next({ now, settled, startedAt }: SettledChain, scope: SurveyScope) {
    const { stride, fromHeight, heights, isHealing, rng } = scope
    // A block is settled if the node had it at the earlier time, still has it, and has another block on top of it.
    const isSettled = (height: number): boolean => {
      const [then, present] = [settled, now].map(chain => hashAt(chain, height))
      // Below the blocks that a chain lists, it is taken to be unchanged.
      return height <= settled.height && height < now.height && (!then || !present || then === present)
    }
    const fresh = new Map<number, string>()
    for (const [depth, hash] of settled.recent.entries()) {
      const height = heightAtDepth(settled, depth)
      if (height < fromHeight || fresh.size === NEW_BLOCKS) break
      // The first block at or above each multiple of `stride` is chosen. This also works if heights have gaps.
      const isChosen = Math.floor(height / stride) > Math.floor(heightAtDepth(settled, depth + 1) / stride)
      if (isChosen && isSettled(height) && this.#asked.get(height) !== hash) fresh.set(height, hash)
    }
    const older = heights.filter(isSettled)
    const again = [...this.#retries.keys()]
    // Besides the retries, a new process is asked about the first, the newest and some random blocks. After the faults,
    // the rest of its review follows. Otherwise a random old block comes up now and then.
    if (this.#startedAt !== startedAt) {
      const newest = [...this.#asked.keys()].sort((a, b) => b - a).slice(0, AFTER_RESTART)
      again.push(...older.slice(0, 1), ...newest, ...sample(older, AFTER_RESTART, rng))
      if (this.#startedAt !== undefined) this.#unreviewed = new Set(older)
    } else if (isHealing && this.isReviewing) {
      const reviewed = sample([...this.#unreviewed], REVIEWED_BLOCKS, rng)
      // A block that the node lacks must not come up again and again.
      for (const height of reviewed) this.#unreviewed.delete(height)
      again.push(...reviewed)
    } else if (++this.#calls % REPEATS_EVERY === 0) again.push(...sample(older, 1, rng))
    const repeated = [...new Set(again)].filter(height => isSettled(height) && !fresh.has(height))
    return { fresh, repeated: repeated.slice(0, MAX_SURVEYED_BLOCKS - fresh.size) }
  }

  /** Notes the outcome of a call. Returns the tries that show something new about what the node serves. */
  note(chain: SettledChain, fresh: ReadonlyMap<number, string>, { build, blocks }: SurveyResult): QuestionTry[] {
    if (blocks.length > 0 && this.#startedAt !== chain.startedAt) {
      this.#startedAt = chain.startedAt
      this.#deepest.clear()
    }
    for (const { height } of blocks) {
      const hash = fresh.get(height)
      if (hash !== undefined) this.#asked.set(height, hash)
    }
    for (const { height } of blocks) this.#unreviewed.delete(height)
    dropOldest(this.#asked, MAX_REMEMBERED)
    const retried = new Set(this.#retries.keys())
    for (const [height, calls] of this.#retries)
      if (calls < this.#retryCalls) this.#retries.set(height, calls + 1)
      else this.#retries.delete(height)
    return blocks.flatMap(({ height, questions }) => {
      const depth = blocksAbove(chain.now, height)
      // An error is worth a retry only if a node must keep this answer, and a node of this build has given such a one.
      const hasFailed = questions.some(
        ({ kind, isKept, error }) => error && isKept && this.#offered.has(`${build} ${kind}`),
      )
      if (!hasFailed) this.#retries.delete(height)
      else if (!retried.has(height) && this.#retries.size < RETRIED_BLOCKS) this.#retries.set(height, 0)
      const tries = questions.map(question => ({ ...question, height, depth, isRepeated: !fresh.has(height) }))
      // The answers that end the retries of a block are recorded too, to show that its error did not last.
      return tries.filter(
        each =>
          this.#isWorthRecording(`${build} ${each.kind}`, each) || (retried.has(height) && !hasFailed && !each.error),
      )
    })
  }

  /**
   * Returns whether the record needs this try. It needs an answer that follows an error, or is the deepest of its
   * process. It needs every error, but only the first for a kind that no node of the build has answered.
   */
  #isWorthRecording(key: string, { depth, error }: QuestionTry): boolean {
    if (error !== undefined) {
      const isNews = this.#offered.has(key) || !this.#failing.has(key)
      this.#failing.add(key)
      return isNews
    }
    const deepest = this.#deepest.get(key) ?? -1
    this.#deepest.set(key, Math.max(depth, deepest))
    this.#offered.add(key)
    return this.#failing.delete(key) || depth > deepest
  }
}
