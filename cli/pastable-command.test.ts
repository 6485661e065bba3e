import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { pastableCommand } from './pastable-command.ts'

test.each([
  ['trellis', 'bin', 'trellis'],
  ['trellis', 'node_modules/.bin', 'npx trellis'],
  ['trellis', 'not-in-path', 'bin/trellis'],
  ['kubectl trellis', 'not-in-path', 'kubectl trellis'],
])('%s in the folder %s is spelled %s', (program, folder, spelled) => {
  const root = mkdtempSync(join(tmpdir(), 'trellis-path-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, folder), { recursive: true })
  writeFileSync(join(root, folder, 'trellis'), '', { mode: 0o755 })
  const env = { PATH: `${root}/node_modules/.bin:${root}/bin` }
  expect(pastableCommand({ program, env }, 'up', 'my file')).toBe(`${spelled} up 'my file'`)
})
