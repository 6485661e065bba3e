// The survey of answers asks every node about the same blocks, collects all that the node has said about blocks, and
// records how its answers compare with the earlier ones. It needs no transactions, and decides no verdict (ADR 13).

import { MAX_ANSWER_CHECKS } from '../../../api/observing/answers.ts'
import type { Wallet } from '../../../api/workload/wallet.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { fastRng } from '../../../foundation/math/random.ts'
import { indexWithinMs } from '../../history/chain/head-ranges.ts'
import type { RunRound } from '../../history/rounds.ts'
import type { JournalEntry } from '../../journal/entries.ts'
import type { RunRecord } from '../../journal/record.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { reasonOf } from '../../target/reason.ts'
import { AnswerBook } from './book.ts'
import { type SettledChain, SurveyPlan, type SurveyScope } from './plan.ts'

/** Two calls to one node are at least `least` apart, and at least `perNode` times the number of nodes. */
const CALL_MS = { least: 1_000, perNode: 100 }
/** Each call asks about this many new blocks on average. On a faster chain, the survey takes a sample of the blocks. */
const BLOCKS_PER_CALL = 2
/**
 * After a call, a node is left alone for `factor` times as long as the call took, so that large blocks do not slow it
 * down.
 */
const REST = { factor: 4, mostMs: 5_000 }
/** All nodes together may collect this much text between two calls. */
const COLLECTED_CHARS = 4 * 1_024 * 1_024
/** The survey begins this many blocks below the head. */
const EARLIER_BLOCKS = 8
/** This many heights are kept for repeated questions. Half of them are the first heights of the run. */
const MAX_HEIGHTS = 128
/** After the end of the survey, the calls that are still open and the last call get this much time. */
const LAST_CALL_MS = 2_000

export interface AnswerSurveyParts {
  readonly record: Readonly<RunRecord>
  readonly append: (entry: JournalEntry) => void
  readonly now: () => number
  /** The run takes at most this long. */
  readonly lengthMs: number
  readonly wallet: (node: string) => Wallet | undefined
  readonly rounds: () => readonly RunRound[]
  /** Returns whether a node is known not to answer now, even if it did in the last round. */
  readonly isStopped: (node: string) => boolean
}

type Ask = NonNullable<Wallet['survey']>

export class AnswerSurvey {
  readonly #parts: AnswerSurveyParts
  readonly #book = new AnswerBook()
  readonly #heights: number[] = []
  readonly #rng
  readonly #everyMs: number
  #fromHeight: number | undefined

  constructor(parts: AnswerSurveyParts) {
    const { record, lengthMs } = parts
    const nodes = record.testnet.nodes.length
    this.#parts = parts
    this.#rng = fastRng(`${record.experiment.seed}/answers`)
    this.#everyMs = Math.max(CALL_MS.least, nodes * CALL_MS.perNode, (nodes * lengthMs) / MAX_ANSWER_CHECKS)
  }

  /** Asks the nodes until the signal aborts, and then collects their last answers. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { record, wallet } = this.#parts
    const offered = new Set<string>()
    // A process that has just started may give errors for a while. So a failed question is repeated for `heal.within`
    // plus `indexWithin`, which lets the judge tell whether the error lasts (lasting-errors.ts).
    const retryCalls = Math.ceil((record.experiment.heal.withinMs + indexWithinMs(record.testnet)) / this.#everyMs)
    const surveys = record.testnet.nodes.map(({ name }) => {
      const ask = wallet(name)?.survey
      const plan = new SurveyPlan(offered, retryCalls)
      return ask && this.#surveyNode(name, ask, plan, signal)
    })
    await Promise.all(surveys)
  }

  /** Calls one node at intervals until the signal aborts, and then once more to collect its last answers. */
  async #surveyNode(node: string, ask: Ask, plan: SurveyPlan, signal: AbortSignal): Promise<void> {
    const { now, isStopped, append } = this.#parts
    const over = new AbortController()
    const endSoon = (): void => void pause(LAST_CALL_MS, over.signal).then(() => over.abort())
    signal.addEventListener('abort', endSoon, { once: true, signal: over.signal })
    let wasAsked = false
    let problem: string | undefined
    for (let isLast = false; !isLast;) {
      isLast = signal.aborted
      const start = now()
      const chain = isLast ? undefined : this.#settledChainOf(node)
      const call = () => this.#callNode(node, request => unlessAborted(ask(request), over.signal), plan, chain)
      try {
        const blocks = isStopped(node) ? 0 : await call()
        if (blocks === undefined) return over.abort()
        wasAsked ||= blocks > 0
      } catch (error) {
        // The samples already show a silent node, so only an error of a node that answers counts.
        if (chain) problem = reasonOf(error)
      }
      // A retry needs no rest, because the time in which a question hangs is no work for the node.
      const restMs = plan.isRetrying ? 0 : Math.min(REST.mostMs, REST.factor * (now() - start))
      if (!isLast) await pause(Math.max(this.#everyMs, restMs), signal)
    }
    over.abort()
    if (problem && !wasAsked)
      append({ kind: 'answers', check: { node, build: '', start: now(), end: now(), blocks: 0, agreed: 0, problem } })
  }

  /**
   * Makes one call. Without a `chain` it asks nothing and only collects. Returns the number of blocks that the node was
   * asked about, or undefined if its API has no questions.
   */
  async #callNode(node: string, ask: Ask, plan: SurveyPlan, chain: SettledChain | undefined) {
    const { record, append, now } = this.#parts
    const { nodes } = record.testnet
    const { fresh, repeated } = chain ? plan.next(chain, this.#scope()) : { fresh: new Map(), repeated: [] }
    const start = now()
    const maxChars = Math.floor(COLLECTED_CHARS / nodes.length)
    const result = await ask({ heights: [...fresh.keys(), ...repeated], maxChars })
    if (!result) return undefined
    const { build, blocks, answers, omitted } = result
    const end = now()
    const compared = this.#book.add(answers, { node, build, at: end })
    const tries = chain ? plan.note(chain, fresh, result) : []
    for (const { height } of blocks) this.#remember(height)
    const hasRoom = (record.answerChecks?.length ?? 0) < MAX_ANSWER_CHECKS - nodes.length
    if (!hasRoom || blocks.length + answers.length + omitted === 0) return blocks.length
    const rest = {
      ...(omitted > 0 && { omitted }),
      ...(tries.length > 0 && { tries }),
      ...(plan.isReviewing && { isReviewing: true as const }),
    }
    append({ kind: 'answers', check: { node, build, start, end, blocks: blocks.length, ...compared, ...rest } })
    return blocks.length
  }

  /** Returns what the plans of all nodes share now. */
  #scope(): SurveyScope {
    const { record, rounds } = this.#parts
    this.#fromHeight ??= Math.max(1, highestHead(rounds().find(({ views }) => views.length > 0)) - EARLIER_BLOCKS)
    const stride = Math.ceil(this.#everyMs / BLOCKS_PER_CALL / record.testnet.blockIntervalMs)
    const isHealing = record.phases.some(({ phase }) => phase === 'heal')
    return { stride, fromHeight: this.#fromHeight, heights: this.#heights, isHealing, rng: this.#rng }
  }

  /** Keeps the height for repeated questions. If the list is full, the oldest of its later half is dropped. */
  #remember(height: number): void {
    if (this.#heights.includes(height)) return
    if (this.#heights.push(height) > MAX_HEIGHTS) this.#heights.splice(MAX_HEIGHTS / 2, 1)
  }

  /**
   * Returns the node's chain now and `indexWithin` ago. Returns undefined unless the same process answered at both
   * times.
   */
  #settledChainOf(node: string): SettledChain | undefined {
    const { record, rounds, now } = this.#parts
    const before = now() - indexWithinMs(record.testnet)
    const latest = rounds().at(-1)
    const earlier = rounds().findLast(({ at }) => at <= before)
    const chainIn = (round: RunRound | undefined) => round?.views.find(({ name }) => name === node)
    const present = chainIn(latest)
    const settled = chainIn(earlier)
    const startedAt = latest?.digests.get(node)?.startedAt
    if (!present || !settled || startedAt === undefined || startedAt !== earlier?.digests.get(node)?.startedAt)
      return undefined
    return { now: present, settled, startedAt }
  }
}
