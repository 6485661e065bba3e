// Counts the results of Vitest. A test that did not run counts as a failure, unless `allowedSkips` lists it.
import type { FileReport, SkippedTest, TestReport } from './reporter.ts'
import { isTaggedFor, type TierName } from './test-files.ts'

export interface AllowedSkip {
  readonly path: string
  /** This is the full name of the test, with ` > ` after each of its groups. */
  readonly name: string
  readonly reason: string
}

/** Only these tests may skip in the gate and in the full tier. */
export const allowedSkips: readonly AllowedSkip[] = [
  {
    path: 'test/clients/namespaces.test.ts',
    name: 'a program that talks over UDP and reports no peers > the delay line counts what it drops',
    reason: 'a kernel with netem needs no delay line',
  },
]

export interface TestTally {
  readonly passed: number
  /** There is one paragraph for each failure. */
  readonly failures: readonly string[]
  /** There is one line for each test that was allowed to skip. */
  readonly skips: readonly string[]
  /** There is one line for each live run that was repeated because the machine was overloaded. */
  readonly repeats: readonly string[]
}

export interface TallyRules {
  /** These are the paths of the files that had to run. */
  readonly expected: readonly string[]
  /** Tests that belong to a later tier than this one were left out on purpose, and do not count as skipped. */
  readonly tier: TierName
  /** The tests of this tier have run in an earlier step, and were left out too. */
  readonly after?: TierName
  /** These tests may skip. `any` allows all skips, for a developer's machine, which may lack root or a program. */
  readonly allowed: readonly AllowedSkip[] | 'any'
}

const SHOWN_SKIPS = 10

export const emptyTally: TestTally = { passed: 0, failures: [], skips: [], repeats: [] }
export const failedTally = (what: string): TestTally => ({ ...emptyTally, failures: [`failed: ${what}`] })

export const addTallies = (tallies: readonly TestTally[]): TestTally => ({
  passed: tallies.reduce((sum, { passed }) => sum + passed, 0),
  failures: tallies.flatMap(({ failures }) => failures),
  skips: tallies.flatMap(({ skips }) => skips),
  repeats: tallies.flatMap(({ repeats }) => repeats),
})

/** Counts a report. Each file that is missing from it, ran no test or skipped one without permission adds a failure. */
export function tallyReport({ files, failures }: TestReport, rules: TallyRules): TestTally {
  const missing = rules.expected.filter(path => !files.some(file => file.path === path))
  return addTallies([
    { ...emptyTally, failures },
    ...files.map(file => ({ ...tallyFileReport(file, rules), repeats: file.repeats })),
    ...missing.map(path => failedTally(`${path} did not run`)),
  ])
}

function tallyFileReport({ path, passed, failures, skipped }: FileReport, rules: TallyRules): TestTally {
  const { tier, after, allowed } = rules
  // After a failed setup Vitest skips the remaining tests, so only the failure is reported.
  if (failures.length > 0) return { ...emptyTally, passed, failures }
  const excuse = ({ name, note }: SkippedTest): string | undefined =>
    allowed === 'any'
      ? (note ?? 'the output above says why')
      : allowed.find(skip => skip.path === path && skip.name === name)?.reason
  const due = skipped.filter(({ tags }) => isTaggedFor(tags, tier) && !(after && isTaggedFor(tags, after)))
  const unexcused = due.filter(test => excuse(test) === undefined)
  if (unexcused.length > 0) {
    const names = unexcused.slice(0, SHOWN_SKIPS).map(({ name, note }) => `\n    ${name}${note ? ` (${note})` : ''}`)
    const advice = 'install what they need, or give the reason in tools/ci/tally.ts'
    return { ...failedTally(`${path} skipped ${unexcused.length} of its tests; ${advice}${names.join('')}`), passed }
  }
  if (passed + due.length === 0) return failedTally(`${path} ran no test`)
  return { ...emptyTally, passed, skips: due.map(test => `skipped: ${path}: ${test.name}: ${excuse(test)}`) }
}

/**
 * Returns the end of the log: the skips and repeats, the details of each failure, a short list of all failures, and the
 * counts.
 */
export function summarizeTally({ passed, failures, skips, repeats }: TestTally): string {
  const briefly = failures.length > 1 ? failures.map(failure => failure.split('\n', 2).join('\n')) : []
  const counts = `${passed} passed, ${failures.length} failed${skips.length > 0 ? `, ${skips.length} skipped` : ''}`
  const repeated =
    repeats.length > 0 ? [`live runs repeated because the machine was overloaded: ${repeats.length}`] : []
  return [...skips, ...repeats, ...failures, ...briefly, ...repeated, counts].join('\n')
}
