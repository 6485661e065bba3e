import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { expectHarmless, hostileTexts } from '../../test/support/hostile-text.ts'
import { forTerminal } from './own-codes.ts'
import { printable, printableJson, withoutControls } from './printable.ts'
import { coloured } from './theme.ts'

test.each([
  ['\x1b[31mred\x1b[0m', 'red'],
  ['a\x1b]0;title\x07b', 'ab'],
  ['a\x1b]0;no end\nb', 'a ]0;no end\nb'],
  ['one\r\ntwo\rthree\b\0!', 'one\ntwo three  !'],
  ['txt.\u202eexe', 'txt. exe'],
  ['a\n\t ::error::b', 'a\n\t : :error::b'],
  ['\x1b[0m::error::b', ': :error::b'],
  ['a ##[error]b ##vso[c]', 'a # #[error]b # #vso[c]'],
])('%j is printed as %j', (text, expected) => expect(printable(text)).toBe(expected))

test.each(['std::vector::at', '::1 and ::2', '## Heading [1]', '\tat main.go:1', '東京 é 👩‍💻 می‌خواهم'])(
  'ordinary text stays: %s',
  text => expect(printable(text)).toBe(text),
)

test('any text becomes harmless, and then stays as it is', async () => {
  const check = (text: string) => {
    expectHarmless(printable(text))
    expect(printable(printable(text))).toBe(printable(text))
  }
  await fc.assert(fc.property(hostileTexts, check), { numRuns: 3_000 })
})

test('JSON keeps its value through the terminal', async () => {
  const check = (text: string) => {
    const value = { [text]: [text] }
    expect(JSON.parse(printable(printableJson(JSON.stringify(value, null, 2))))).toEqual(value)
  }
  await fc.assert(fc.property(hostileTexts, check), { numRuns: 1_000 })
})

test('a sequence that begins in one element of a page does not remove the markup after it', () =>
  expect(withoutControls('<p>\x1b]0;</p><p>\x07\x1b[</p>')).toBe('<p> ]0;</p><p>  [</p>'))

test('the terminal gets our colours, but not the same colours from a client', () =>
  expect(forTerminal(`${coloured('good', '::error::a\x1b[0m')} \x1b[34mb`)).toBe('\x1b[34m: :error::a\x1b[0m b'))
