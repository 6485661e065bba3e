// Checks that the summary of a verdict fits on one screen.

import { expect } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import { type SummaryOptions, summaryLines } from '../../chaos/report/terminal/summary.ts'
import { widthOf } from '../../foundation/text/width.ts'

/** Asserts that a pass takes at most 22 lines of 80 columns, and any other result 30. Returns the text. */
export function expectOneScreen(
  verdict: Verdict,
  run: Pick<SummaryOptions, 'record' | 'logs' | 'threads' | 'restore'> = {},
): string {
  const results = { folder: 'runs/1', report: 'runs/1/report.html', more: 'trellis chaos judge runs/1 -v' }
  const text = summaryLines(verdict, { color: false, width: 80, ...results, ...run }).join('\n')
  const lines = text.split('\n')
  expect(lines.length, text).toBeLessThanOrEqual(verdict.result === 'passed' ? 22 : 30)
  expect(Math.max(...lines.map(widthOf)), text).toBeLessThanOrEqual(80)
  return text
}
