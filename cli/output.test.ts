import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { printable } from '../foundation/text/printable.ts'
import { hostileTexts } from '../test/support/hostile-text.ts'
import { encodeOutput, type Format, type Listing, listingLines } from './output.ts'

const rows = [
  { name: 'a', height: 5, ageMs: 10 },
  { name: 'b', height: 6, ageMs: 10 },
]
const listing: Listing<(typeof rows)[number]> = {
  rows,
  name: row => row.name,
  table: wide => [wide ? 'NAME HEIGHT' : 'NAME', ...rows.map(row => `${row.name} ${row.height}`)].join('\n'),
  below: ['all is well'],
  notes: [],
}
const texts = (format: Format, again = false): string[] => listingLines(listing, format, again).map(({ text }) => text)

test.each<[Format, boolean, string[]]>([
  ['table', false, ['NAME', 'a 5', 'b 6', 'all is well']],
  ['wide', false, ['NAME HEIGHT', 'a 5', 'b 6', 'all is well']],
  ['name', false, ['a', 'b']],
  ['json', true, [JSON.stringify(rows)]],
  ['yaml', true, ['---\n- name: a\n  height: 5\n  ageMs: 10\n- name: b\n  height: 6\n  ageMs: 10']],
])('%s, one of several: %j', (format, again, expected) => expect(texts(format, again)).toEqual(expected))

test('JSON is indented when it is printed once', () => expect(JSON.parse(texts('json')[0]!)).toEqual(rows))

test('without rows there is only an empty list for programs', () => {
  const none = { ...listing, rows: [] }
  expect(listingLines(none, 'table', false)).toEqual([])
  expect(listingLines(none, 'name', false)).toEqual([])
  expect(listingLines(none, 'json', false)).toMatchObject([{ text: '[]' }])
})

test('the content of a line ignores its age', () => {
  const older = { ...listing, rows: rows.map(row => ({ ...row, ageMs: 999, height: row.name === 'a' ? 5 : 7 })) }
  const contents = (of: typeof listing): string[] => listingLines(of, 'table', true).map(line => line.content)
  const before = contents(listing)
  const after = contents(older)
  expect(after.map((text, at) => text === before[at])).toEqual([true, true, false, true])
})

test.each(['json', 'yaml'] as const)(
  '-o %s keeps every text exact, although the terminal gets no control character',
  async format => {
    const check = (text: string) => {
      const value = { [text]: [text, `${'long '.repeat(15)}${text} ::error::folded`] }
      expect(parse(printable(encodeOutput(value, format)))).toEqual(value)
    }
    await fc.assert(fc.property(hostileTexts, check), { numRuns: 500 })
  },
)
