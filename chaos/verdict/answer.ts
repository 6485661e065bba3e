// What a check says: answers that are true, false or unknown. The worst of them becomes its finding.

import type { Doubt, Finding, FindingCause, Ground } from '../../api/verdict.ts'
import type { RunHistory } from '../history/history.ts'
import { interruptionText, mayExplain, takenTime } from '../history/interruptions.ts'
import { lateMs, latenessText } from '../history/lateness.ts'
import type { TimeSpan } from '../model/connectivity.ts'

/** What happened. `limit` replaces that of the check, and names the field that changes it. */
export interface Statement extends Partial<Pick<Finding, 'at' | 'nodes' | 'limit' | 'evidence'>> {
  /** One plain sentence that stands by itself, because it may become the reason of the verdict. */
  readonly text: string
}

export interface Answer extends Statement {
  /** null when the record does not show it. */
  readonly holds: boolean | null
  /** The ground of a failure, or the kind of a doubt. */
  readonly cause?: FindingCause
  /** A longer observation can change it, so the runner goes on. */
  readonly isOpen: boolean
  /** The time that it lost to the machine and the platform was already weighed against the miss. */
  readonly isWeighed?: true
}

/** Without answers, a check does not apply to the run and gives no finding. */
export interface CheckResult {
  readonly answers: readonly Answer[]
  /** What is demanded, for people. */
  readonly limit?: string
  readonly figures?: Readonly<Record<string, number>>
  readonly evidence?: readonly string[]
  /** What is worth knowing and decides nothing. */
  readonly remarks?: readonly string[]
  /** Why a part of the check is not possible with these clients, which decides nothing either. */
  readonly unmeasured?: readonly string[]
  readonly output?: string | undefined
}

export const passes = (text: string, isOpen = false): Answer => ({ holds: true, text, isOpen })

const stated = (said: string | Statement): Statement => (typeof said === 'string' ? { text: said } : said)

export function fails(cause: Ground, said: string | Statement, isOpen = false): Answer {
  return { ...stated(said), holds: false, cause, isOpen }
}

export function doubts(cause: Doubt, said: string | Statement, isOpen = cause === 'too-short'): Answer {
  return { ...stated(said), holds: null, cause, isOpen }
}

/** Returns the answers, or else one that passes with this text. */
export const orPasses = (answers: readonly Answer[], text: string): readonly Answer[] =>
  answers.length > 0 ? answers : [passes(text)]

/** A contradiction in the record. `at` is the first moment that shows it. */
export type Violation = Statement & { readonly at: number }

/** Returns a failure for each violation, the earliest first. */
export const proofsOf = (violations: readonly Violation[]): Answer[] =>
  violations.toSorted((a, b) => a.at - b.at).map(violation => fails('proof', violation))

/** A time limit that was not kept. */
export interface Miss extends TimeSpan {
  /** How much of the time must have been lost for the limit to hold without it. */
  readonly missedMs: number
  /** The node that owed the work; all nodes when absent. */
  readonly node?: string | undefined
  /** Whether the work was still owed without these nodes. By default it needs all. */
  readonly canSpare?: (nodes: ReadonlySet<string>) => boolean
  readonly isOpen?: boolean
}

/** Returns the answer on a missed time limit: a broken promise, unless a late machine or an interruption accounts for it. */
export function missedLimit(
  history: RunHistory,
  { missedMs, node, canSpare, isOpen = false, ...time }: Miss,
  said: string | Statement,
): Answer {
  const statement = { at: time.from, ...(node && { nodes: [node] }), ...stated(said) }
  const lostMs = lateMs(history, time, node)
  if (lostMs === 0 || lostMs < missedMs) {
    const taken = takenTime(history.record, time, node, canSpare)
    return taken && taken.ms + lostMs >= missedMs
      ? doubts('interrupted', `${statement.text}, but ${interruptionText(taken.by)}`, time.to >= history.lastRoundAt)
      : { ...fails('promise', statement, isOpen), isWeighed: true }
  }
  const text = `${statement.text}, but ${latenessText(history, lostMs)}`
  return doubts('late-machine', { ...statement, text }, time.to >= history.lastRoundAt)
}

/** Turns a failure into a doubt if an interruption by the platform can explain it. `needsDisk`: its proof assumes that nodes keep their disks. */
export function unlessInterrupted({ record }: RunHistory, answer: Answer, needsDisk = false): Answer {
  if (answer.holds !== false || answer.isWeighed || (answer.cause === 'proof' && !needsDisk)) return answer
  const by = mayExplain(record, answer)
  return by ? doubts('interrupted', { ...answer, text: `${answer.text}, but ${interruptionText(by)}` }) : answer
}

interface MissCount extends Pick<Miss, 'from' | 'node'> {
  readonly count: number
  readonly limit: number
  /** The part of the count that a late machine cannot have caused; all of it by default. */
  readonly certain?: number
}

/** Returns the answer on misses since a time after the faults. Too few may be chance, and more may be made up for until `heal.within`. */
export function missedCount(history: RunHistory, misses: MissCount, said: string | Statement): Answer {
  const { from, node, count, limit, certain = count } = misses
  if (count < limit) return doubts('too-short', said)
  const to = history.lastRoundAt
  const missedMs = (to - from) * (1 - limit / certain)
  return missedLimit(history, { from, to, node, missedMs, isOpen: to < history.deadline }, said)
}
