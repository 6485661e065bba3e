// The result of a check is a list of answers. Each answer is one sentence that is true (it passes), false (it fails) or
// unknown (it is a doubt). The worst answer becomes the check's finding. This file also turns a failure into a doubt
// when an excuse (excuses.ts) or a late machine explains it. A failure is either a *proof*, which is a contradiction in
// the record, or a broken *promise*, such as a missed time limit. A machine is *late* when it is too busy to run its
// timers on time.

import type { Doubt, Finding, FindingCause, Gap, Ground } from '../../api/results/verdict.ts'
import type { BugSymptom, KnownBug } from '../../api/testnet/known-bugs.ts'
import { span } from '../../foundation/text/format.ts'
import { longestWithoutPeers } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { lateMs, latenessText } from '../history/lateness.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { type Excuse, excusedTime, findExcuse, othersSuffice, type Premise } from './excuses.ts'

/** What happened. `limit` replaces the limit of the check, and names the field with which a user can change it. */
export interface Statement
  extends Partial<Pick<Finding, 'at' | 'causedAt' | 'nodes' | 'limit' | 'evidence' | 'operations'>> {
  /** One plain sentence that stands by itself, because it may become the reason of the verdict. */
  readonly text: string
  /** The time in which the cause of a failure lies. By default that is `at`, or else the whole run. */
  readonly arose?: TimeSpan
  /**
   * The assumptions under which this is a failure, such as that the node kept its data (excuses.ts). A statement sets
   * them if they differ from the defaults of its check.
   */
  readonly premises?: readonly Premise[]
  /** The nodes that can have caused a failure, if they are not `nodes`. An empty list stands for any node. */
  readonly suspects?: readonly string[]
  /**
   * A known bug with this symptom can explain the failure, if it lists the release that `nodes` ran at `causedAt` or
   * `at`. The symptom must fit all that failed.
   */
  readonly symptom?: BugSymptom
  /** The kind of request that has shown the failure. A known bug can be limited to some kinds. */
  readonly request?: string
  /**
   * The time of the last failure, if the statement stands for several. A known bug must list all releases until then.
   */
  readonly lastAt?: number
}

export interface Answer extends Statement {
  /** Whether the promise was kept. It is null if the record does not show that. */
  readonly holds: boolean | null
  /** The ground of a failure, or the kind of a doubt. */
  readonly cause?: FindingCause
  /** A longer observation can change the answer, so the runner keeps observing. */
  readonly isOpen: boolean
  /**
   * Whether the next stage must wait while the answer is open. By default it must wait for a failure, and for a doubt
   * that time resolves. With false, the answer counts only at the end of the run.
   */
  readonly delaysStage?: boolean
  /** The known bug that explains this failure. Only the judge sets it. */
  readonly known?: KnownBug
}

/** Without answers, a check does not apply to the run and gives no finding. */
export interface CheckResult {
  readonly answers: readonly Answer[]
  /** What the check demands, in words for the user. */
  readonly limit?: string
  readonly figures?: Readonly<Record<string, number>>
  readonly evidence?: readonly string[]
  /** Observations that are worth knowing, but do not change the result. */
  readonly remarks?: readonly string[]
  /** What the check could not test. gaps.ts decides what that means for the run. */
  readonly gaps?: readonly Gap[]
  /** What a pass is based on. With a count of 0, the finding is not shown as passed. */
  readonly checked?: Finding['checked']
  /** Replaces the title of a pass where the usual one would be untrue, as after a loss that is allowed. */
  readonly passTitle?: string | false
  readonly output?: string | undefined
}

/** Returns an answer that passes. With `isOpen`, it also keeps the run going. */
export const passes = (text: string, isOpen = false): Answer => ({ holds: true, text, isOpen })

const stated = (said: string | Statement): Statement => (typeof said === 'string' ? { text: said } : said)

/** Returns an answer that fails. */
export function fails(cause: Ground, said: string | Statement, isOpen = false): Answer {
  return { ...stated(said), holds: false, cause, isOpen }
}

/** Returns an answer that is unknown. By default it is open only if the observation was too short. */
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
  /** How much of the span must have been lost to lateness or interruptions for the limit to count as kept. */
  readonly missedMs: number
  /** The node that had to do the work. If it is absent, all nodes had to. */
  readonly node?: string | undefined
  /**
   * Returns whether the work was still due without these nodes in that part of the span. By default the work needs all
   * nodes, or `node` and a quorum.
   */
  readonly canSpare?: (nodes: ReadonlySet<string>, part: TimeSpan) => boolean
  readonly isOpen?: boolean
}

/**
 * Returns the answer on a missed time limit. It is a broken promise, unless a late machine or an interruption accounts
 * for the miss. If a limit of 30 s was missed by 4 s, for example, it is only a doubt if they took at least 4 s of that
 * time. Such a doubt stays open if the span reaches to the last samples.
 */
export function missedLimit(
  history: RunHistory,
  { missedMs, node, canSpare, isOpen = false, ...time }: Miss,
  said: string | Statement,
): Answer {
  const plain = { at: time.from, ...(node && { nodes: [node] }), ...stated(said) }
  const alone = longestWithoutPeers(history, time, plain.nodes)
  const statement = alone
    ? { ...plain, text: `${plain.text}; ${alone.node} had no peers for ${span(alone.ms)}` }
    : plain
  const lostMs = lateMs(history, time, node)
  // Lateness alone does not explain the miss, but it may together with the time that interruptions have taken.
  if (lostMs === 0 || lostMs < missedMs) {
    const spares: Miss['canSpare'] =
      canSpare ?? ((taken, part) => node !== undefined && !taken.has(node) && othersSuffice(history, taken, part))
    const excused = excusedTime(history, time, statement.nodes ?? [], spares)
    return excused && excused.ms + lostMs >= missedMs
      ? excusedBy(excused.by, statement, time.to >= history.lastRoundAt)
      : fails('promise', { premises: [], arose: { ...time, to: time.to - missedMs }, ...statement }, isOpen)
  }
  // Lateness explains the miss. But if a node was without peers for even longer, the doubt names that cause. The advice
  // to use a quieter machine would not help a client that waits long before it dials its peers again.
  if (alone && alone.ms > lostMs) return doubts('no-peers', statement, time.to >= history.lastRoundAt)
  const text = `${statement.text}, but ${latenessText(lostMs)}`
  return doubts('late-machine', { ...statement, text }, time.to >= history.lastRoundAt)
}

/** Returns the doubt that a failure becomes under this excuse. */
export const excusedBy = ({ doubt, text }: Excuse, said: Statement, isOpen = false): Answer =>
  doubts(doubt, { ...said, text: `${said.text}, but ${text}` }, isOpen)

/**
 * Turns a failure into a doubt if one of its premises did not hold. `ofProofs` are the default premises of the check's
 * proofs. Any other failure assumes `calm` by default.
 */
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

/**
 * Returns the answer on a count of misses since a time after the faults, such as the turns that a validator has missed.
 * A count below the limit may be chance, so it is only a doubt. From the limit on it is treated as a missed time limit,
 * which stays open until `heal.within` is over, because the node may still recover.
 */
export function missedCount(history: RunHistory, misses: MissCount, said: string | Statement): Answer {
  const { from, node, count, limit, certain = count } = misses
  if (count < limit) return doubts('too-short', said)
  const to = history.lastRoundAt
  // This converts the count into a time. With 8 misses and a limit of 6, a quarter of the span was beyond the limit.
  const missedMs = (to - from) * (1 - limit / certain)
  return missedLimit(history, { from, to, node, missedMs, isOpen: to < history.deadline }, said)
}

/** A result with the name of its finding. */
export type NamedResult = CheckResult & Pick<Finding, 'id' | 'group' | 'title'>
