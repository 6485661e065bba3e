import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { createUsageMeter } from './usage.ts'

test.runIf(process.platform === 'linux')("the size of a node's data leaves out the files of faults", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-usage-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const name of ['db', HOST_FOLDER]) {
    mkdirSync(join(folder, name))
    writeFileSync(join(folder, name, 'file'), '0123')
  }
  expect(
    await createUsageMeter(
      () => [process.pid],
      folder,
      async () => '',
    )({ selectors: [], withGauges: false }),
  ).toMatchObject({ diskBytes: 4 })
})
