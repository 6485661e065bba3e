import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { progressFile, writeFileWhole } from '../../local/state-folder.ts'
import { watchFaults } from './fault-changes.ts'

test('reports the start and the end of a fault', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-faults-'))
  const ended = new AbortController()
  onTestFinished(() => {
    ended.abort()
    rmSync(folder, { recursive: true })
  })
  let changes = 0
  watchFaults(folder, ended.signal, () => changes++)
  const run = { experiment: 'cut', pid: 1, startedAt: 0, phase: 'inject', message: '', until: null, verdict: null }
  const rest = { fidelity: 'userspace', endsBy: 0, outcome: null, timeline: [] }
  for (const [index, state] of ['active', 'over'].entries()) {
    const faults = [{ name: 'cut', state, until: null, targets: 2, sides: [1, 1], members: [['a'], ['b']] }]
    writeFileWhole(progressFile(folder), JSON.stringify({ ...run, ...rest, faults }))
    await expect.poll(() => changes, { timeout: 30_000 }).toBe(index + 1)
  }
})
