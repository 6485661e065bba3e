import { expect, test } from 'vitest'
import { pointTableOf } from './points.ts'

/** Returns the id under which the coverage of a program is merged, if its only function is in this file. */
function idWith(path: string): string {
  const lines = [{ address: 16, file: { path, package: 'store' }, line: 1 }]
  const code = { unit: 'function', entry: 0, functions: [{ name: 'commit', address: 16 }], inlined: [], lines } as const
  return JSON.parse(pointTableOf(code, { id: 'same', name: 'chaind' }).legend!).id
}

test('the coverage of a program whose lines were found is not merged with one whose lines were not', () => {
  expect(idWith('src/store.rs')).toBe(idWith('src/store.rs'))
  expect(idWith('src/store.rs')).not.toBe(idWith('store'))
})
