import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { findRuntime } from './node-runtime.ts'

function findBeside(script: string): string {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'runtime-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  mkdirSync(join(folder, 'bin'))
  writeFileSync(join(folder, 'bin/node'), script, { mode: 0o755 })
  return findRuntime('20.19.0', folder).replace(folder, '')
}

test('an older Node finds the one of the package', () => {
  expect(findBeside('#!/bin/sh\n')).toBe('/bin/node')
})

test.each([
  ['too old', '#!/bin/sh\necho "version GLIBC_2.28 not found" >&2; exit 1', '(version GLIBC_2.28 not found); install'],
  ['missing', '#!/no/such/loader\n', 'needs glibc, which this system lacks; install'],
])('says that glibc is %s', (_, script, message) => {
  expect(() => findBeside(script)).toThrow(message)
})
