import { expect, test } from 'vitest'
import { GoCrash } from './go-crash.ts'

const stack = Array.from({ length: 50 }, () => ['main.work(0x1)', '\t/src/main.go:3 +0x27']).flat()
const log = (count: number) => Array.from({ length: count }, () => 'committed a block')

test.each([
  ['the first line of one crash', ['panic: a', 'fatal error: b', ...stack], 'panic: a\n'],
  ['the later of two crashes', ['panic: a', ...stack, ...log(19), 'panic: b', ...stack, ...log(2)], 'panic: b\n'],
  ['a crash in the output of a terminal', ['panic: a', ...stack].map(line => `${line}\r`), 'panic: a\n'],
  ['no crash after which the program went on', ['panic: a', ...stack, ...log(21)], ''],
])('keeps %s', (_, lines, expected) => {
  const crash = new GoCrash()
  for (const line of lines) crash.read(line)
  expect(crash.before('')).toBe(expected)
})
