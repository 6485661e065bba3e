// Decides what a run of Vitest has proved. A test that did not run counts as a failure, unless it is excused here.
import type { FileReport, SkippedTest, TestReport } from './reporter.ts'
import { laterTags, type TierName } from './test-files.ts'

export interface AllowedSkip {
  readonly path: string
  /** The full name of the test, with ` > ` after each of its groups. */
  readonly name: string
  readonly reason: string
}

/** The only tests that may skip in the gate and in the full tier. */
export const allowedSkips: readonly AllowedSkip[] = [
  {
    path: 'test/clients/namespaces.test.ts',
    name: 'a program that talks over UDP and reports no peers > the delay line counts what it drops',
    reason: 'a kernel with netem needs no delay line',
  },
]

export interface TestTally {
  readonly passed: number
  /** A paragraph for each failure. */
  readonly failures: readonly string[]
  /** A line for each test that was allowed to skip. */
  readonly skips: readonly string[]
  /** A line for each live run that was repeated because the machine was overloaded. */
  readonly repeats: readonly string[]
}

export interface TallyRules {
  /** Paths of the files that had to run. */
  readonly expected: readonly string[]
  /** The run left out the tests of later tiers. */
  readonly tier: TierName
  /** `any` is for a developer's machine, which may lack root or a program. */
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

function tallyFileReport({ path, passed, failures, skipped }: FileReport, { tier, allowed }: TallyRules): TestTally {
  // A failed setup skips the tests after it. The failure is the news.
  if (failures.length > 0) return { ...emptyTally, passed, failures }
  const excuse = ({ name, note }: SkippedTest): string | undefined =>
    allowed === 'any'
      ? (note ?? 'the output above says why')
      : allowed.find(skip => skip.path === path && skip.name === name)?.reason
  const due = skipped.filter(({ tags }) => !tags.some(tag => laterTags[tier].includes(tag)))
  const unexcused = due.filter(test => excuse(test) === undefined)
  if (unexcused.length > 0) {
    const names = unexcused.slice(0, SHOWN_SKIPS).map(({ name, note }) => `\n    ${name}${note ? ` (${note})` : ''}`)
    const advice = 'install what they need, or give the reason in tools/ci/tally.ts'
    return { ...failedTally(`${path} skipped ${unexcused.length} of its tests; ${advice}${names.join('')}`), passed }
  }
  if (passed + due.length === 0) return failedTally(`${path} ran no test`)
  return { ...emptyTally, passed, skips: due.map(test => `skipped: ${path}: ${test.name}: ${excuse(test)}`) }
}

/** Returns the end of the log: what is known of each failure, all of them again in a few lines, and the counts. */
export function summarizeTally({ passed, failures, skips, repeats }: TestTally): string {
  const briefly = failures.length > 1 ? failures.map(failure => failure.split('\n', 2).join('\n')) : []
  const counts = `${passed} passed, ${failures.length} failed${skips.length > 0 ? `, ${skips.length} skipped` : ''}`
  const repeated =
    repeats.length > 0 ? [`live runs repeated because the machine was overloaded: ${repeats.length}`] : []
  return [...skips, ...repeats, ...failures, ...briefly, ...repeated, counts].join('\n')
}
