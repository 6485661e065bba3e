// One exported name has one meaning in the whole repository, so that it can be searched for. Network stacks do not
// know each other and share the words of their trade. Stubs have the names of what they replace, and the library
// those of what it calls.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { $ } from 'zx'

const declaration = /^export (?:abstract |async )?(?:interface|type|class|function\*?|const) (\w+)/gm
const onlyForTests = ['test', '*.test.ts']

test('every exported name is declared once', async () => {
  const excluded = [...onlyForTests, '*/stubs/*', 'sdk/library/index.ts'].map(pattern => `:!${pattern}`)
  const { stdout } = await $`git ls-files -- ${'*.ts'} ${'*.tsx'} ${excluded}`
  const places = new Map<string, Set<string>>()
  for (const file of stdout.trim().split('\n')) {
    const place = file.startsWith('node/stacks/') ? 'node/stacks' : file
    for (const [, name] of readFileSync(file, 'utf8').matchAll(declaration))
      places.set(name!, (places.get(name!) ?? new Set()).add(place))
  }
  expect(places.size).toBeGreaterThan(2_000)
  expect([...places].filter(([, files]) => files.size > 1).map(([name, files]) => `${name}: ${[...files]}`)).toEqual([])
})
