// Counts the nodes' answers to one kind of query, such as reads or lookups, as right, wrong or undecidable. It then
// turns the counts into the result of a check.

import { isRateLimit } from '../../../api/observing/observation.ts'
import { MAX_EVIDENCE } from '../../../api/results/verdict.ts'
import type { Operation, OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { FEWEST_FOR_SHARE, RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelinesOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { type Answer, type CheckResult, passes } from '../answer.ts'
import { servingTimes } from '../health.ts'
import { startsOf } from '../lasting-errors.ts'

type ByKind = { readonly [Kind in Operation['kind']]?: OperationOf<Kind>[] }

/** Returns the operations by their kind. */
export const operationsByKind = oncePerHistory(
  ({ record }) => Object.groupBy(record.operations ?? [], ({ kind }) => kind) as ByKind,
)

/** Returns the result of a run without such queries. It has a gap if a transaction was executed. */
export function withoutQueries(
  history: RunHistory,
  kind: 'read' | 'lookup',
  isPromised: boolean | undefined,
): CheckResult {
  const { workload } = history.record
  if (!workload || !workloadOf(history).log.sent.some(it => it.executions.length > 0)) return { answers: [] }
  const isOwed = !!isPromised && workload.rate > 0 && !workload.whyNoSending
  const fix = isOwed
    ? `check \`exec.${kind}\`, or lengthen \`heal.observe\``
    : `add \`exec.${kind}\`, or make some in a workload of your own`
  return { answers: [], gaps: [{ reason: `no ${kind} was made`, fix, isPromised: isOwed }] }
}

/** Why an answer proves nothing. Each text follows the number of such answers. */
const unjudgedCauses = {
  error: 'got an error',
  unread: 'were about a block or a first value that the record lacks',
  restart: 'came while the head of the node was unknown, as around a restart',
  light: 'came from a light node, whose head is unknown',
  unseen: 'may have come from a block that nobody saw',
  branch: 'named a block that the node had just left, or did not show yet',
  index: 'came before the node had to index the block',
} as const
type UnjudgedCause = keyof typeof unjudgedCauses

function subjectOf(query: OperationOf<'read' | 'lookup' | 'events'>): string {
  if (query.kind === 'events') return `${query.fromHeight} to ${query.toHeight}`
  return query.kind === 'read' ? query.key : query.id
}

type TallyResult = CheckResult & Required<Pick<CheckResult, 'remarks' | 'gaps'>>

export class AnswerTally {
  readonly counts = { right: 0, wrong: 0, cannotTell: 0 }
  /** How many of the answers that prove nothing looked wrong, by cause. */
  readonly suspects = new Map<UnjudgedCause, number>()
  readonly #history: RunHistory
  readonly #judged: ReadonlySet<string>
  readonly #failures = new Map<string, Answer[]>()
  readonly #unjudged = new Map<UnjudgedCause, number>()
  #waitsUntil = -Infinity

  constructor(history: RunHistory) {
    this.#history = history
    this.#judged = new Set([...history.full, ...history.names.filter(name => history.nodeOf(name)?.role === 'light')])
  }

  /** Counts answers that prove nothing. An attacker or a twin may say anything, so its answers do not count. */
  cannotTell({ node }: Operation, cause: UnjudgedCause, count = 1): void {
    if (!this.#judged.has(node)) return
    this.counts.cannotTell += count
    this.#unjudged.set(cause, (this.#unjudged.get(cause) ?? 0) + count)
  }

  /**
   * Counts the queries that got an error as answers that prove nothing. An error is left out if the node later answered
   * the same query, because that answer is judged in its place. Two kinds of errors always count: one on a read of a
   * past height, and one from a healthy process that had served the same query before, unless it is a rate limit.
   */
  countErrors<Query extends OperationOf<'read' | 'lookup' | 'events'>>(
    queries: readonly Query[],
    isAnswer: (query: Query) => boolean,
  ): void {
    if (queries.every(isAnswer)) return
    const answered = queries.filter(isAnswer)
    for (const [node, ofNode] of Map.groupBy(queries, ({ node }) => node)) {
      if (ofNode.every(isAnswer)) continue
      const isFull = this.#history.full.includes(node)
      const serving = isFull ? servingTimes(this.#history, node, answered) : []
      const starts = isFull ? startsOf(this.#history, node) : []
      for (const alike of Map.groupBy(ofNode, subjectOf).values()) {
        const answers = alike.filter(isAnswer).sort((a, b) => a.start - b.start)
        for (const query of alike.filter(it => !isAnswer(it))) {
          const { start, end, reason = '' } = query
          const before = lastIndexUpTo(answers, it => it.start, start)
          const servedAt = answers[before]?.start
          const hadServed = servedAt !== undefined && !starts.some(at => servedAt < at && at <= end)
          const wasOwed = hadServed && !isRateLimit(reason) && serving.some(it => it.from <= start && end <= it.to)
          const isPastRead = query.kind === 'read' && query.height !== undefined
          if (wasOwed || isPastRead || before === answers.length - 1) this.cannotTell(query, 'error')
        }
      }
    }
  }

  /** Counts an answer that looks wrong but proves nothing yet. The run goes on for the samples that can decide it. */
  suspect(operation: Operation, cause: UnjudgedCause, moreMs = 0): void {
    this.cannotTell(operation, cause)
    this.suspects.set(cause, (this.suspects.get(cause) ?? 0) + 1)
    this.#waitsUntil = Math.max(this.#waitsUntil, operation.end + RESPONDS_WITHIN_MS + moreMs)
  }

  /** Counts wrong answers. Only the first few of each `sort` are described, for each process of a node. */
  wrong({ node, end }: Operation, sort: string, describe: () => Answer, count = 1): void {
    this.counts.wrong += count
    // A known bug or an excuse may cover one process or release, and must not hide the next.
    const answers = timelinesOf(this.#history).get(node)?.answers ?? []
    const { startedAt } = answers[lastIndexUpTo(answers, ({ at }) => at, end)]?.status ?? {}
    const described = this.#failures.getOrInsert(`${node} ${startedAt} ${sort}`, [])
    if (described.length < MAX_EVIDENCE) described.push(describe())
  }

  /** Returns the result. If none of the `queries` could be judged, that is a gap. */
  result(unit: string, limit: string, queries: readonly Operation[], isPromised = true): TallyResult {
    const { right, cannotTell } = this.counts
    const timeOf = ({ at }: Answer): number => required(at, 'the time of a wrong answer')
    const failures = [...this.#failures.values()].flat().sort((a, b) => timeOf(a) - timeOf(b))
    const text = `${plural(right, unit)} agreed with the blocks${cannotTell > 0 ? `, cannot tell for ${cannotTell}` : ''}`
    const gap = queries.some(({ outcome }) => outcome === 'ok')
      ? {
          reason: `no ${unit} could be compared with the blocks`,
          fix: 'report the `transactions` of each block, and the id and the effects of each transaction',
        }
      : { reason: `no ${unit} was answered (${queries.at(-1)?.reason ?? 'no reason'})`, fix: 'enable that query' }
    // Restarts and forks always leave a few percent unjudged, which is not worth a remark.
    const isNotable = cannotTell >= FEWEST_FOR_SHARE && cannotTell > (right + cannotTell) / 20
    const causes = [...this.#unjudged]
      .sort(([, a], [, b]) => b - a)
      .map(([cause, count]) => `${count} ${unjudgedCauses[cause]}`)
    return {
      answers: [...failures, passes(text, this.#history.lastRoundAt < this.#waitsUntil)],
      limit,
      checked: { count: right, unit, ...(cannotTell > 0 && { unjudged: cannotTell }) },
      remarks: isNotable ? [`${plural(cannotTell, unit)} could not be judged: ${causes.join(', ')}`] : [],
      figures: this.counts,
      gaps: right > 0 ? [] : [{ ...gap, isPromised }],
    }
  }
}
