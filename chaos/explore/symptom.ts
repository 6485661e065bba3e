// Decides whether two runs failed in the same way. In doubt it says that they did not. They may then still be related,
// in which case both are kept in one folder.

import type { Finding, Verdict } from '../../api/results/verdict.ts'
import { failuresOf, type TrialRun } from './trial.ts'

/**
 * The last line of a process counts as its error only if it has one of these words. Otherwise it may be any line of its
 * log.
 */
const ERROR_MARK = /panic|error|\berr\b(?!=)|fatal|assert|exception|fail/i
/** Programs put these before an error, depending on who reports it. */
const LABEL = /^(?:panic|error|fatal)$/
/** Matches a line of source code outside Go's runtime. */
const SOURCE_LINE = /(?<!runtime\/(?:\w+\/)?|[\w-])[\w-]+\.(?:go|rs|java|[jt]s|c|cc|cpp|h):\d+/
/**
 * Matches what changes from run to run: the line after an error, the thread, folders, anything with a digit, and the
 * words at which a long text is cut.
 */
const VARYING = /; then .*|thread (['"]).*?\1|\S*\/|[\w+-]*[\d…][\w+…-]*/g

/** A finding that has failed, with the verdict in which it did. */
export interface Symptom {
  readonly finding: string
  readonly verdict: Verdict
}

/** Returns the finding if it failed by proof. */
export const proofOf = ({ finding, verdict }: Symptom): Finding | undefined =>
  verdict.findings.find(({ id, cause }) => id === finding && cause === 'proof')

/**
 * Returns whether the failure is that nodes executed a block in different ways. That can fail any of several findings,
 * depending on what the runner happens to see first, so the id of the finding does not tell.
 */
export const isDisagreement = ({ finding, verdict }: Symptom): boolean =>
  verdict.findings.some(({ id, disputedBlock }) => id === finding && disputedBlock !== undefined)

/**
 * Returns whether the run fails the same finding, both or neither by proof, and with the same error of the client or
 * both with none. Any two disagreements about a block are alike too.
 */
export function failsLike({ verdict }: Pick<TrialRun, 'verdict'>, symptom: Symptom): boolean {
  if (isDisagreement(symptom) && failuresOf(verdict).some(finding => isDisagreement({ finding, verdict }))) return true
  const own = { finding: symptom.finding, verdict }
  if (!failuresOf(verdict).includes(own.finding) || !proofOf(own) !== !proofOf(symptom)) return false
  const ownWords = errorWords(own)
  const otherWords = errorWords(symptom)
  const [fewer, more] = ownWords.size <= otherWords.size ? [ownWords, otherWords] : [otherWords, ownWords]
  // The same error may be wrapped in more words in one run, as in `failed to start: X`, so a subset is enough.
  return fewer.size === 0 ? more.size === 0 : fewer.isSubsetOf(more)
}

/**
 * A node or a chain that stands still fails one of these, depending on when that is noticed and whether the quorum
 * needs the node.
 */
const STANDSTILL: readonly string[] = ['halt', 'healed', 'responsive']

/** Returns whether each of two runs fails like the other. */
export const isSameSymptom = (a: Symptom, b: Symptom): boolean => failsLike(a, b) && failsLike(b, a)

/**
 * Returns whether a failure probably has the same cause as an earlier one. That is so if both quote the same error of a
 * client. If neither quotes an error, it is enough that one fails like the other, or that both are standstills. A
 * failure with proof is never related to one without, because it is too important to lie in the folder of a missed
 * limit.
 */
export function isRelated(failure: Symptom, earlier: Symptom): boolean {
  if (errorWords(failure).size + errorWords(earlier).size > 0) return isSameSymptom(failure, earlier)
  if (proofOf(failure) && !proofOf(earlier)) return false
  const isStandstill = [failure, earlier].every(each => STANDSTILL.includes(each.finding) && !proofOf(each))
  return isStandstill || failsLike(failure, earlier) || failsLike(earlier, failure)
}

/**
 * Returns the words and the source line of the error with which a client crashed or raised an alarm; none if it named
 * no error.
 */
export function errorWords(symptom: Symptom): Set<string> {
  // After a disagreement, a client's error only says that the node has noticed it, and nothing about the cause.
  if (isDisagreement(symptom)) return new Set()
  const { value = '', evidence = [] } = proofOf(symptom) ?? {}
  // The text of a crash quotes the last line after the exit code or the signal, and that of an alarm after a colon.
  const quoted = { crash: /(?:code \d+|SIG[A-Z]+): (.*)/, alarms: /: (.*)/ }[symptom.finding]?.exec(value)?.[1] ?? ''
  if (symptom.finding !== 'alarms' && !ERROR_MARK.test(quoted)) return new Set()
  const words =
    quoted
      .toLowerCase()
      .replaceAll(VARYING, ' ')
      .match(/[a-z_]{3,}/g) ?? []
  const source = SOURCE_LINE.exec([quoted, ...evidence].join('\n')) ?? []
  return new Set([...words.filter(word => !LABEL.test(word)), ...source])
}
