// A Vitest reporter for continuous integration: writes a TestReport as JSON to the file named by TRELLIS_TEST_REPORT.
import { writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { Reporter, SerializedError, TestModule } from 'vitest/node'

export interface TestReport {
  readonly passed: number
  /** Tests, and files and groups whose setup failed. */
  readonly failed: number
  readonly skipped: number
  /** A paragraph for each test, file and group that failed. */
  readonly failures: readonly string[]
}

/** Of the start of an error and of its end: after a long message, the end says what was expected, and where. */
const SHOWN_LINES = 10

export default class TestReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly SerializedError[]): void {
    const failures = unhandled.map(error => paragraph('failed outside of any test', [error]))
    const count = { passed: 0, failed: unhandled.length, skipped: 0 }
    for (const module of modules) {
      const file = relative(process.cwd(), module.moduleId)
      const groups = [...module.children.allSuites()].map(
        suite => [`${file}: ${suite.fullName}`, suite.errors()] as const,
      )
      for (const [name, errors] of [[file, module.errors()] as const, ...groups]) {
        if (errors.length === 0) continue
        count.failed++
        failures.push(paragraph(`failed: ${name}`, errors))
      }
      for (const test of module.children.allTests()) {
        const { state, errors = [] } = test.result()
        count[state === 'pending' ? 'skipped' : state]++
        if (errors.length > 0) failures.push(paragraph(`failed: ${file}: ${test.fullName}`, errors))
      }
    }
    const report: TestReport = { ...count, failures }
    const target = process.env.TRELLIS_TEST_REPORT
    if (target === undefined) throw new Error('TRELLIS_TEST_REPORT names no file for the report')
    writeFileSync(target, JSON.stringify(report))
  }
}

function paragraph(title: string, [error]: readonly SerializedError[]): string {
  const lines = stripVTControlCharacters(error?.stack ?? error?.message ?? '')
    .split('\n')
    .filter(line => !/^\s+at .*(node_modules|<anonymous>\)|node:internal)/.test(line))
  if (lines.length > 2 * SHOWN_LINES) lines.splice(SHOWN_LINES, lines.length - 2 * SHOWN_LINES, '…')
  return [title, ...lines.map(line => `    ${line.slice(0, 300)}`)].join('\n')
}
