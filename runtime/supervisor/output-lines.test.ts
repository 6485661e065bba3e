import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { MAX_LOG_LINE_CHARS, parseLog } from '../../api/observing/log-line.ts'
import { OutputLines } from './output-lines.ts'

beforeEach(() => void vi.useFakeTimers({ now: 1_000 }))
afterEach(() => void vi.useRealTimers())

function output(name?: string) {
  let file = ''
  const whole: string[] = []
  const write = (text: string): void => {
    file += text
  }
  const lines = new OutputLines({ name, write, onLine: line => whole.push(line) })
  return { lines, whole, logged: () => parseLog(file, 'a').map(({ at, source, text }) => `${at} ${source} ${text}`) }
}

test('each line is logged with its time and process, and passed on without them', () => {
  const { lines, whole, logged } = output('signer')
  lines.take('\u001b[31mone\u001b[0m\r\n\ntw')
  vi.advanceTimersByTime(10)
  lines.take('o\nlast')
  lines.close()
  expect(logged()).toEqual([
    '1000 client [signer] one',
    '1000 client [signer] ',
    '1010 client [signer] two',
    '1010 client [signer] last',
  ])
  expect(whole).toEqual(['one', '', 'two', 'last'])
})

test.each([
  ['mit\n', ['1250 client cannot com', '2000 client mit'], 'cannot commit'],
  ['\n', ['1250 client cannot com'], 'cannot com'],
])('an unfinished line is logged soon, and passed on whole when %j follows', (rest, expected, line) => {
  const { lines, whole, logged } = output()
  lines.take('cannot com')
  vi.advanceTimersByTime(1_000)
  expect([logged(), whole]).toEqual([expected.slice(0, 1), []])
  lines.take(rest)
  expect([logged(), whole]).toEqual([expected, [line]])
})

test('a long line is cut, and says by how much', () => {
  const { lines, logged } = output()
  for (let count = 0; count < 3; count++) lines.take('x'.repeat(MAX_LOG_LINE_CHARS))
  lines.take('\nnext\n')
  expect(logged().map(line => line.replace(/x{100,}/, 'X'))).toEqual([
    '1000 client X… [16384 more characters were cut]',
    '1000 client next',
  ])
})
