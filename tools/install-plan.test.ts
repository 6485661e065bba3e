import { expect, test } from 'vitest'
import { withArchives } from './install-plan.ts'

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
