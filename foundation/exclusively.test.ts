import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { exclusively, LockBusy } from './exclusively.ts'

test('the lock of a dead process is taken without a wait, and then keeps others out', async () => {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'lock-'))
  onTestFinished(() => folder.remove())
  const lock = join(folder.path, 'lock')
  mkdirSync(lock)
  writeFileSync(join(lock, 'pid'), String(spawnSync('true').pid))
  await exclusively(lock, 0, () => expect(exclusively(lock, 0, async () => {})).rejects.toThrow(LockBusy))
})
