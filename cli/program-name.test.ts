import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { withProgramName } from './program-name.ts'

test.each([
  ['bin', 'trellis'],
  ['node_modules/.bin', 'npx trellis'],
  ['not-in-path', 'bin/trellis'],
])('trellis in the folder %s is spelled %s', (folder, spelled) => {
  const root = mkdtempSync(join(tmpdir(), 'trellis-path-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, folder), { recursive: true })
  writeFileSync(join(root, folder, 'trellis'), '', { mode: 0o755 })
  const env = { PATH: `${root}/node_modules/.bin:${root}/bin` }
  const text = (name: string) => `see \`${name} status\`\nData  ${name} up a && ${name} down`
  expect(withProgramName(text('trellis'), env)).toBe(text(spelled))
})

test.each([
  '`kubectl trellis status`',
  'this is a bug in trellis, see',
  'the protocol `trellis` has',
  '  trellis 0.1.0',
  'Folder  trellis runs/1',
])('other uses of the name stay: %s', text => expect(withProgramName(text, {})).toBe(text))
