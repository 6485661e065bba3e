// Tells which of the many bugs of one run would have failed it alone.
import type { AnswerPair } from '../../../../api/observing/answers.ts'
import { judge } from '../../../../chaos/verdict/judge.ts'
import { PROXIED_NODE, type ProxiedRun } from './proxied-run.ts'
import { errorText, type Hit } from './tamperer.ts'

/** Returns whether the run shows that Trellis has caught this very bug. If not, it may still catch it in a run of its own. */
export const isAttributed = (run: ProxiedRun, hit: Hit): boolean =>
  hit.change ? failsByChange(run, hit) : quotesError(run, hit)

const quotesError = ({ verdict }: ProxiedRun, { id }: Hit): boolean =>
  verdict.findings.some(
    ({ passed, value, evidence }) =>
      passed === false && [value, ...evidence].some(line => line.includes(errorText(id))),
  )

/** Judges the record without any error, and with only those pairs of answers in which no other change has a part. */
function failsByChange({ record, log }: ProxiedRun, own: Hit): boolean {
  const hits = log.flatMap(({ hit }) => hit ?? [])
  const isOwn = (pair: AnswerPair): boolean => hits.every(hit => hasPart(hit, pair) === (hit.id === own.id))
  const answerChecks = (record.answerChecks ?? []).map(check => ({
    ...check,
    differences: check.differences?.filter(isOwn),
    tries: undefined,
  }))
  return judge({ ...record, answerChecks }).findings.some(({ id, passed }) => id === 'answers' && passed === false)
}

/**
 * Returns whether a change affected one of the two answers. The record shortens long requests, so the comparison allows
 * for that.
 */
const hasPart = (hit: Hit, { first, second }: AnswerPair): boolean =>
  [first, second].some(
    ({ node, request }) => node === PROXIED_NODE && hit.request.startsWith(request.replace(/…$/, '')),
  )
