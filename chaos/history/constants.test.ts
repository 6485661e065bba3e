import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import * as constants from './constants.ts'

const textOf = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8')

test('the judge has at most 30 constants, each with its reason', () => {
  const explained = [...textOf('constants.ts').matchAll(/\*\/\nexport const (\w+)/g)].map(([, name]) => name)
  expect(Object.entries(constants).filter(([, value]) => typeof value !== 'number')).toEqual([])
  expect(explained.sort()).toEqual(Object.keys(constants).sort())
  expect(explained.length).toBeLessThanOrEqual(30)
})

test('no other file of the judge declares a number', () => {
  // These have numbers for the runner, the screens, the wording and remarks.
  const shared = /\/(block-interval|consensus-rounds|newcomers|alarm-text|explanation|leaks)\.ts$/
  const files = globSync('{history,verdict}/**/*.ts', { cwd: new URL('..', import.meta.url) }).filter(
    file => !/^history\/constants\.ts$|\.test\.ts$/.test(file) && !shared.test(file),
  )
  // A name in capitals with a digit in its value, or any name whose value consists of numbers.
  const declaration = /\bconst (?:[A-Z][A-Z_\d]+\b.* = .*\b\d.*|\w+(?:: number)? = [-(]*\d[-\d_.e */+()]*$)/gm
  expect(files).toContain('history/heal.ts')
  expect(
    files.flatMap(
      file =>
        textOf(`../${file}`)
          .match(declaration)
          ?.map(line => `${file}: ${line}`) ?? [],
    ),
  ).toEqual([])
})
