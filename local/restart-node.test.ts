import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { restartNode } from './restart-node.ts'
import { claimTestnet } from './state/experiment-claim.ts'
import type { LocalTestnet } from './state/testnets.ts'

test('refuses a restart while an experiment runs on the testnet, except with force', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'restart-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  claimTestnet(folder, 'halves')
  const testnet: LocalTestnet = { name: 'net', folder, standing: 'running', record: undefined }
  const restart = (force: boolean) =>
    restartNode(testnet, 'miner-0', { wipe: false, force }, new AbortController().signal)
  await expect(restart(false)).rejects.toMatchObject({
    code: 'experiment-running',
    message: expect.stringContaining('experiment halves runs on testnet net'),
    fix: expect.stringContaining('--force'),
  })
  // No supervisor answers in this folder.
  await expect(restart(true)).rejects.not.toMatchObject({ code: 'experiment-running' })
})
