// Text that tries to control a terminal or a CI system, and a check that is independent of the code under test.
import * as fc from 'fast-check'
import { expect } from 'vitest'

export const HOSTILE_TEXT =
  'begin \x1b[1mbold\x1b[0m \x1b]0;title\x07 \x9b2J \u202eback \0\b ##[warning]a ##vso[task.complete]b ' +
  "##teamcity[message text='c'] \r::notice::d\n  ::warning::e\nsection_start:1:f\r\x1b[0K end"

const PIECES = ['\x1b', '[', ']', '0m', '\x07', '\x9b', '\x85', '\x7f', '\r', '\n', '\t', ' ', ':', '::', '#', '##']
const WORDS = ['vso', 'error', 'section_end:', '1', '\u200b', '\u2066', '\u2028', "'", '"', '\\', '$(x)', 'é', '-']

export const hostileTexts = fc.string({ unit: fc.constantFrom(...PIECES, ...WORDS), maxLength: 30, size: 'max' })

export function expectHarmless(text: string): void {
  expect(text).not.toMatch(/(?![\t\n])\p{Cc}|[\u202a-\u202e\u2066-\u2069]/u)
  expect(text.replaceAll('\u200b', '')).not.toMatch(/^\s*::[a-z]|##(vso|teamcity)?\[/m)
  expect(text).not.toMatch(/section_(start|end):\d/)
}
