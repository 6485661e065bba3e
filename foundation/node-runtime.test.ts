import { mkdirSync, mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findRuntime } from './node-runtime.ts'

function findBeside(script: string): string {
  using folder = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'runtime-'))
  mkdirSync(join(folder.path, 'bin'))
  writeFileSync(join(folder.path, 'bin/node'), script, { mode: 0o755 })
  return findRuntime('20.19.0', folder.path).replace(folder.path, '')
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
