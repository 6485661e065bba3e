import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { computeBuildId, fingerprintInputs, fingerprintOutputs } from './build-stamp.ts'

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

test('the id of a build follows the contents of its sources, and not their place or the tests', () => {
  function idOf(source: string, itsTest: string): string {
    const root = mkdtempSync(join(tmpdir(), 'trellis-stamp-'))
    onTestFinished(() => rmSync(root, { recursive: true }))
    mkdirSync(join(root, 'node'))
    writeFileSync(join(root, 'node/main.ts'), source)
    writeFileSync(join(root, 'node/main.test.ts'), itsTest)
    return computeBuildId(root)
  }
  expect(idOf('old', 'new')).toBe(idOf('old', 'old'))
  expect(idOf('new', 'old')).not.toBe(idOf('old', 'old'))
})
