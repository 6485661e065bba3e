// Repeats a live run once if an overloaded machine kept it from a verdict. Nothing else is repeated (test/README.md).
import type { Verdict } from '../../api/results/verdict.ts'
import { isOnlyOverloaded } from '../../chaos/verdict/overload.ts'
import { OVERLOADED_RUN } from '../../tools/ci/repeats.ts'

type Judged = Pick<Verdict, 'result' | 'reason' | 'findings'>

/** Throws the one error after which Vitest repeats a test, if only an overloaded machine made the run inconclusive. */
export function throwIfOverloaded(verdict: Judged): void {
  if (isOnlyOverloaded(verdict)) throw new Error(`${OVERLOADED_RUN}: ${verdict.reason}`)
}

/** Asserts the result of a live run, and otherwise shows its reason and the findings that did not pass. */
export function expectResult(verdict: Judged, expected: 'passed' | 'failed'): void {
  if (verdict.result === expected) return
  throwIfOverloaded(verdict)
  const open = verdict.findings.filter(({ passed }) => !passed)
  const lines = open.flatMap(({ title, cause, value, evidence }) => [
    `${title} (${cause}): ${value}`,
    ...evidence.map(line => `  ${line}`),
  ])
  throw new Error(
    [`expected the verdict ${expected}, but it is ${verdict.result}: ${verdict.reason}`, ...lines].join('\n'),
  )
}
