// What a check says: answers that are true, false or unknown. The worst of them becomes its finding.

import type { Doubt, Finding, FindingCause, Gap, Ground } from '../../api/results/verdict.ts'
import type { BugSymptom, KnownBug } from '../../api/testnet/known-bugs.ts'
import { span } from '../../foundation/text/format.ts'
import { longestWithoutPeers } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { lateMs, latenessText } from '../history/lateness.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { type Excuse, excusedTime, findExcuse, othersSuffice, type Premise } from './excuses.ts'

/** What happened. `limit` replaces that of the check, and names the field that changes it. */
export interface Statement
  extends Partial<Pick<Finding, 'at' | 'causedAt' | 'nodes' | 'limit' | 'evidence' | 'operations'>> {
  /** One plain sentence that stands by itself, because it may become the reason of the verdict. */
  readonly text: string
  /** The time in which the cause of a failure lies. By default that is `at`, or else the whole run. */
  readonly arose?: TimeSpan
  /** What a failure takes for granted, where that is not the same for all answers of its check. */
  readonly premises?: readonly Premise[]
  /** The nodes that can have caused a failure, if not `nodes`. Empty for any node. */
  readonly suspects?: readonly string[]
  /** Lets a known bug of the release that `nodes` ran at `causedAt` or `at` explain it. It must fit all that failed. */
  readonly symptom?: BugSymptom
  /** The kind of request that has shown it, to which a known bug can be limited. */
  readonly request?: string
  /** If it stands for several failures, the time of the last. A known bug must list all releases until then. */
  readonly lastAt?: number
}

export interface Answer extends Statement {
  /** null when the record does not show it. */
  readonly holds: boolean | null
  /** The ground of a failure, or the kind of a doubt. */
  readonly cause?: FindingCause
  /** A longer observation can change it, so the runner goes on. */
  readonly isOpen: boolean
  /** Whether the next stage must wait while it is open. By default it must for a failure, and for a doubt that time resolves. With false, it counts only at the end of the run. */
  readonly delaysStage?: boolean
  /** Only the judge sets it, on a failure that this bug explains. */
  readonly known?: KnownBug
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
  /** What it could not test. gaps.ts decides what that means for the run. */
  readonly gaps?: readonly Gap[]
  /** What a pass rests on. With a count of 0 there is no tick. */
  readonly checked?: Finding['checked']
  /** Replaces the title of a pass where the usual one would be untrue, as after a loss that is allowed. */
  readonly passTitle?: string | false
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
  /** Whether the work was still owed without these nodes in that part of the time. By default it needs all, or `node` and a quorum. */
  readonly canSpare?: (nodes: ReadonlySet<string>, part: TimeSpan) => boolean
  readonly isOpen?: boolean
}

/** Returns the answer on a missed time limit: a broken promise, unless a late machine or an interruption accounts for it. */
export function missedLimit(
  history: RunHistory,
  { missedMs, node, canSpare, isOpen = false, ...time }: Miss,
  said: string | Statement,
): Answer {
  const given = { at: time.from, ...(node && { nodes: [node] }), ...stated(said) }
  const alone = longestWithoutPeers(history, time, given.nodes)
  const statement = alone
    ? { ...given, text: `${given.text}; ${alone.node} had no peers for ${span(alone.ms)}` }
    : given
  const lostMs = lateMs(history, time, node)
  if (lostMs === 0 || lostMs < missedMs) {
    const spares: Miss['canSpare'] =
      canSpare ?? ((taken, part) => node !== undefined && !taken.has(node) && othersSuffice(history, taken, part))
    const excused = excusedTime(history, time, statement.nodes ?? [], spares)
    return excused && excused.ms + lostMs >= missedMs
      ? excusedBy(excused.by, statement, time.to >= history.lastRoundAt)
      : fails('promise', { premises: [], arose: { ...time, to: time.to - missedMs }, ...statement }, isOpen)
  }
  // The lateness leaves a doubt, but a quieter machine would not shorten the client's wait before it dials again.
  if (alone && alone.ms > lostMs) return doubts('no-peers', statement, time.to >= history.lastRoundAt)
  const text = `${statement.text}, but ${latenessText(lostMs)}`
  return doubts('late-machine', { ...statement, text }, time.to >= history.lastRoundAt)
}

export const excusedBy = ({ doubt, text }: Excuse, said: Statement, isOpen = false): Answer =>
  doubts(doubt, { ...said, text: `${said.text}, but ${text}` }, isOpen)

/** Turns a failure into a doubt if one of its premises did not hold. `ofProofs`: those of the check's proofs. */
export function unlessExcused(history: RunHistory, answer: Answer, ofProofs: readonly Premise[] = []): Answer {
  if (answer.holds !== false) return answer
  const {
    cause,
    at,
    nodes = [],
    suspects = nodes,
    premises = cause === 'proof' ? ofProofs : ['calm' as const],
  } = answer
  const arose = answer.arose ?? { from: at ?? history.began, to: at ?? Infinity }
  const [excuse] = premises.flatMap(premise => findExcuse(history, premise, suspects, arose) ?? [])
  return excuse ? excusedBy(excuse, answer) : answer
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

/** A result with the name of its finding. */
export type NamedResult = CheckResult & Pick<Finding, 'id' | 'group' | 'title'>
