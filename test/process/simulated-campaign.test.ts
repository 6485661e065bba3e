import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

// Every change of the nodes gives a seed another run, so a defect that a campaign finds needs a test of its own.
test('random simulated experiments pass', async () => {
  const out = mkdtempSync(join(tmpdir(), 'trellis-campaign-'))
  try {
    const args = ['sim/campaign/main.ts', '--seeds', '4', '--from', '1000', '--out', out]
    const { stdout } = await promisify(execFile)(process.execPath, args)
    expect(stdout).toContain('4 runs, 0 failed')
  } finally {
    rmSync(out, { recursive: true, force: true })
  }
})
