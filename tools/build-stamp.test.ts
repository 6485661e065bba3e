import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { fingerprintInputs, fingerprintOutputs } from './build-stamp.ts'

test.each([
  ['node/main.ts', true],
  ['web/new.css', true],
  ['node_modules/.package-lock.json', true],
  ['dist/node.js', true],
  ['node/main.test.ts', false],
  ['docs/images/a.png', false],
])('a change to %s makes a build necessary: %s', (changed, isNecessary) => {
  const root = mkdtempSync(join(tmpdir(), 'trellis-stamp-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const stamp = () => fingerprintInputs(root) + fingerprintOutputs(root)
  for (const path of ['node/main.ts', 'dist/node.js']) write(path, 'old')
  const before = stamp()
  write(changed, 'newer')
  expect(stamp() !== before).toBe(isNecessary)
})
