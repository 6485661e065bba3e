// A Vitest reporter for the tiers: prints what the default one does, and writes a TestReport as JSON to the file
// named by TRELLIS_TEST_REPORT.
import { writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { DefaultReporter, type SerializedError, type TestModule, type TestRunEndReason } from 'vitest/node'
import { retryOnOverload } from './repeats.ts'
import type { FileTimes } from './times.ts'

export interface SkippedTest {
  readonly name: string
  readonly tags: readonly string[]
  /** This is the reason that the test passed to `skip`. */
  readonly note?: string
}

export interface FileReport {
  /** The path is relative to the working directory. */
  readonly path: string
  readonly passed: number
  /** There is one paragraph for each failed test, and for the file or a group of tests if its setup failed. */
  readonly failures: readonly string[]
  readonly skipped: readonly SkippedTest[]
  /** There is one line for each test that was repeated after an overloaded run. */
  readonly repeats: readonly string[]
  /** The times are absent if the file could not be loaded. */
  readonly times?: FileTimes
}

export interface TestReport {
  readonly files: readonly FileReport[]
  /** There is one paragraph for each error that occurred outside of any test. */
  readonly failures: readonly string[]
}

/**
 * A long error is cut to this many lines from its start, and as many from its end. The end says what was expected, and
 * where.
 */
const SHOWN_LINES = 10
/**
 * Vitest prints only the wall time of a file. A file that uses at least this much CPU time gets a second line for it.
 * Most unit tests use less.
 */
const NOTABLE_CPU_SECONDS = 3

export default class TestReporter extends DefaultReporter {
  constructor() {
    // Vitest's live summary is turned off. It redraws itself in place, and the output of other steps would garble it.
    super({ summary: false })
  }

  /** Prints the errors of a file when it ends, because the end of the run may be half an hour away. */
  override onTestModuleEnd(module: TestModule): void {
    super.onTestModuleEnd(module)
    const { path, failures, times } = reportFile(module)
    if (times && times.cpu >= NOTABLE_CPU_SECONDS) this.log(`   ${Math.round(times.cpu)} s of CPU time: ${path}`)
    for (const failure of failures) this.log(failure)
  }

  override onTestRunEnd(
    modules: readonly TestModule[],
    unhandled: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    super.onTestRunEnd(modules, unhandled, reason)
    const failures = unhandled.map(error => paragraph('failed outside of any test', [error]))
    const report: TestReport = { files: modules.map(reportFile), failures }
    const target = process.env.TRELLIS_TEST_REPORT
    if (target === undefined) throw new Error('TRELLIS_TEST_REPORT names no file for the report')
    writeFileSync(target, JSON.stringify(report))
  }
}

function reportFile(module: TestModule): FileReport {
  const path = relative(process.cwd(), module.moduleId)
  const suites = [...module.children.allSuites()].map(suite => [`${path}: ${suite.fullName}`, suite] as const)
  const failures: string[] = []
  const repeats: string[] = []
  for (const [name, group] of [[path, module] as const, ...suites]) {
    if (group.errors().length > 0) failures.push(paragraph(`failed: ${name}`, group.errors()))
  }
  const skipped: SkippedTest[] = []
  let passed = 0
  for (const test of module.children.allTests()) {
    const result = test.result()
    const title = `failed: ${path}: ${test.fullName}`
    const [first, ...later] = result.errors ?? []
    const retries = test.diagnostic()?.retryCount ?? 0
    const isRepeat = retries === 1 && first !== undefined && retryOnOverload.condition.test(first.message)
    if (isRepeat) repeats.push(`repeated: ${path}: ${test.fullName}: ${first.message}`)
    if (result.state === 'failed') failures.push(paragraph(title, isRepeat ? later : result.errors))
    else if (result.state !== 'passed')
      skipped.push({ name: test.fullName, tags: test.tags, ...(result.state === 'skipped' && { note: result.note }) })
    else if (test.options.fails) failures.push(`${title} (it is marked as failing)`)
    else if (retries > 0 && !isRepeat) failures.push(paragraph(`${title} (passed on a retry)`, result.errors ?? []))
    else passed++
  }
  const times = module.state() === 'skipped' ? { cpu: 0, wall: 0 } : module.meta().times
  return { path, passed, failures, skipped, repeats, times }
}

function paragraph(title: string, [error]: readonly SerializedError[]): string {
  const lines = stripVTControlCharacters(error?.stack ?? error?.message ?? '')
    .split('\n')
    .filter(line => !/^\s+at .*(node_modules|<anonymous>\)|node:internal)/.test(line))
  if (lines.length > 2 * SHOWN_LINES) lines.splice(SHOWN_LINES, lines.length - 2 * SHOWN_LINES, '…')
  return [title, ...lines.map(line => `    ${line.slice(0, 300)}`)].join('\n')
}
