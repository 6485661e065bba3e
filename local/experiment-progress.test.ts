import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { RunLength } from '../chaos/run-length.ts'
import { judge } from '../chaos/verdict/judge.ts'
import { healthyRun } from '../test/fixtures/chaos/recorded-runs.ts'
import { ProgressWriter, readProgress } from './experiment-progress.ts'

test('each line of a verdict has a mark, and an overloaded machine is a warning', () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-progress-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const run = structuredClone(healthyRun())
  for (const { status } of run.samples) if (status) status.lagMs = 900
  new ProgressWriter(folder, 'cut', { steadyMs: 0, restMs: 0 } as RunLength, 'userspace').close(judge(run), false)
  const { verdict, message } = readProgress(folder)!
  expect(verdict!.filter(line => !/^[✔○] /.test(line))).toEqual([expect.stringMatching(/^▲ Valid test conditions: /)])
  expect(message).toContain('the machine was overloaded')
})
