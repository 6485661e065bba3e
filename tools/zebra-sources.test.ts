import { expect, test } from 'vitest'
import built from '../node/validation/zebra/wasm.json' with { type: 'json' }
import { zebraSourceHash } from './zebra-sources.ts'

test('wasm.json was compiled from the present crate', () => {
  expect(built.sources, 'run `node tools/build-zebra.ts`').toBe(zebraSourceHash())
})
