import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { RunLength } from '../chaos/model/run-length.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { healthyRun } from '../test/fixtures/chaos/recorded-runs.ts'
import { ProgressWriter, readProgress } from './experiment-progress.ts'

test('the progress of a run that has ended has its findings and its heal time', () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-progress-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  new ProgressWriter(folder, 'cut', { steadyMs: 0, restMs: 0 } as RunLength, 'userspace').close(
    judge(healthyRun()),
    false,
  )
  const { verdict, message, outcome } = readProgress(folder)!
  expect(verdict).toEqual(
    expect.arrayContaining([
      'Liveness',
      'passed: Healed: all nodes were on one chain 850 ms after the last fault (4 nodes checked)',
    ]),
  )
  expect(message).toContain('all nodes were on one chain 850 ms after the last fault')
  expect(outcome).toEqual({ verdict: 'passed', healMs: 850 })
})
