import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { nodePackageFor, withArchives } from './install-plan.mjs'

test('each optional dependency is the Node of one platform', () => {
  const lock = JSON.parse(readFileSync('package-lock.json', 'utf8'))
  const nameFor = (platform: string, arch: string) => nodePackageFor(lock, { platform, arch })?.name
  expect([nameFor('darwin', 'arm64'), nameFor('linux', 'arm64'), nameFor('linux', 'x64')]).toEqual(
    Object.keys(lock.packages[''].optionalDependencies),
  )
  expect(nameFor('darwin', 'x64')).toBeUndefined()
})

test.each([
  ['node_modules/a', {}, 'a/-/a-1.0.0.tgz'],
  ['node_modules/a/node_modules/@b/c', {}, '@b/c/-/c-1.0.0.tgz'],
  ['node_modules/alias', { name: 'real' }, 'real/-/real-1.0.0.tgz'],
])('%s keeps its hash, and gets the address of its archive', (path, more, archive) => {
  const entry = { version: '1.0.0', integrity: 'sha512-x', ...more }
  expect(withArchives({ packages: { '': {}, [path]: entry } }, 'https://example.org/npm/').packages).toEqual({
    '': {},
    [path]: { ...entry, resolved: `https://example.org/npm/${archive}` },
  })
})
