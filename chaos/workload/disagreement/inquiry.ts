// Asks the nodes how they executed a block as soon as they seem to disagree, because a later fault may restart or wipe
// them. It records the lowest block on which they disagree, and decides no verdict (ADR 13).
//
// A *sign* is a hint in the record that a node has executed a block differently, such as another state root (signs.ts).

import { pause } from '../../../foundation/async/pause.ts'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { compareExecutions, type ExecutionAtNode, MAX_COMPARED_NODES } from '../../model/chain/disagreement.ts'
import type { AnswerSurveyParts } from '../answers/survey.ts'
import { type DisagreementSign, DisagreementSigns, signsAtEnd } from './signs.ts'

const POLL_EVERY_MS = 250
/** A node that is paused must not hold up the comparison of the others for long. */
const ANSWER_WITHIN_MS = 3_000
/** The end of a run waits at most this long for the answers that are still open. */
const LAST_ANSWERS_MS = 1_500
/** From a block on which nodes disagree, the inquiry goes back at most this many blocks. */
const MAX_STEPS_BACK = 16
const MAX_WAITING_SIGNS = 64

export type InquiryParts = Pick<AnswerSurveyParts, 'record' | 'append' | 'now' | 'wallet'>

export class DisagreementInquiry {
  readonly #parts: InquiryParts
  readonly #signs = new DisagreementSigns()
  readonly #over = new AbortController()

  constructor(parts: InquiryParts) {
    this.#parts = parts
  }

  /** Follows the record until `observed` resolves, which is when nothing more is added to it. Never rejects. */
  async run(observed: Promise<unknown>): Promise<void> {
    const { record, wallet } = this.#parts
    if (!record.testnet.nodes.some(({ name }) => wallet(name)?.executed)) return void (await observed)
    const ended = new AbortController()
    const lastAnswers = observed.then(async () => {
      ended.abort()
      await pause(LAST_ANSWERS_MS, this.#over.signal)
      this.#over.abort()
    })
    while (!ended.signal.aborted) {
      await this.#investigate(this.#signs.take(record))
      await pause(POLL_EVERY_MS, ended.signal)
    }
    await this.#investigate([...this.#signs.take(record), ...signsAtEnd(record)])
    this.#over.abort()
    await lastAnswers
  }

  /**
   * Compares the nodes at the height of each sign, the lowest first, unless an equal or lower one is known to differ.
   */
  async #investigate(signs: readonly DisagreementSign[]): Promise<void> {
    const located = await Promise.all(
      signs.slice(0, MAX_WAITING_SIGNS).map(async ({ node, height }) => {
        const found = height ?? (await this.#ask(node))[0]?.height
        return found ? [{ node, height: found }] : []
      }),
    )
    const byHeight = Map.groupBy(located.flat(), ({ height }) => height)
    for (const [height, same] of [...byHeight].sort(([a], [b]) => a - b)) {
      const { disagreement, testnet } = this.#parts.record
      if (height >= (disagreement?.height ?? Infinity)) return
      const nodes = new Set([...same.map(({ node }) => node), ...testnet.nodes.map(({ name }) => name)])
      await this.#traceBack([...nodes].slice(0, MAX_COMPARED_NODES), height)
    }
  }

  /** Compares the block of this height, and earlier ones for as long as the nodes disagree on them too. */
  async #traceBack(nodes: readonly string[], top: number): Promise<void> {
    const { record, append, now } = this.#parts
    let asked = nodes
    for (let height = top; height >= Math.max(1, top - MAX_STEPS_BACK); height--) {
      const at = now()
      const executions = (await Promise.all(asked.map(node => this.#ask(node, height)))).flat()
      const found = compareExecutions(executions)
      asked = [...new Set(executions.map(({ node }) => node))]
      if (found) append({ kind: 'facts', facts: { disagreement: { ...found, at, isFirst: height === 1 } } })
      else {
        // No difference shows at this height. The block above is then the first with a difference, but only if a node
        // of each side has answered here.
        const later = record.disagreement
        if (later?.height === height + 1 && later.sides.every(side => side.nodes.some(node => asked.includes(node))))
          append({ kind: 'facts', facts: { disagreement: { ...later, isFirst: true } } })
        return
      }
    }
  }

  /** Asks the node how it executed a block. Returns an empty list if the node does not answer in time. */
  async #ask(node: string, height?: number): Promise<ExecutionAtNode[]> {
    const executed = this.#parts.wallet(node)?.executed
    if (!executed || this.#over.signal.aborted) return []
    const limit = AbortSignal.any([this.#over.signal, AbortSignal.timeout(ANSWER_WITHIN_MS)])
    const blocks = await unlessAborted(executed({ height }), limit).catch(() => [])
    return blocks.map(block => ({ ...block, node }))
  }
}
