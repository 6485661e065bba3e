import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import licenses from '../node/validation/zebra/third-party.json' with { type: 'json' }
import built from '../node/validation/zebra/wasm.json' with { type: 'json' }
import { NATIVE_ZEBRA, ZEBRA_FOLDER, zebraSourceHash } from './zebra-sources.ts'

test('both builds were compiled from the present crate', () => {
  expect(built.sources, 'run `node tools/build-zebra.ts`').toBe(zebraSourceHash())
  expect(hash('sha256', readFileSync(join(ZEBRA_FOLDER, NATIVE_ZEBRA)))).toBe(built.nativeHash)
})

test('third-party.json has the licences of the present Cargo.lock, and of every crate that the module names', () => {
  expect(licenses.sources, 'run `node tools/notices/crates.ts`').toBe(zebraSourceHash())
  // Panic messages have the paths of source files.
  const named = new Set(atob(built.base64).match(/(?<=crates\/)[^/]+(?=\/src\/)/g))
  expect(named.size).toBeGreaterThan(0)
  const listed = licenses.components.map(({ name, version }) => `${name}-${version}`)
  expect(listed).toEqual(expect.arrayContaining([...named]))
  expect(built.compiler).toContain(` ${licenses.components.at(-1)!.version} `)
})
