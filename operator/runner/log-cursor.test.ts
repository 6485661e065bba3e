import { expect, test } from 'vitest'
import { LogCursor } from './log-cursor.ts'

const logOf = (...texts: string[]): string => texts.map(text => `2026-01-01T00:00:01.500000000Z ${text}\n`).join('')

test('takes each whole line once, and notices a gap', () => {
  const cursor = new LogCursor()
  expect(cursor.take(logOf('a', 'b c', 'd').slice(0, -1))).toBe('a\nb c\n')
  expect(cursor.query.sinceTime).toBe('2026-01-01T00:00:01.000Z')
  expect(cursor.take(logOf('a', 'b c', 'd', 'd'))).toBe('d\nd\n')
  expect(cursor.take(logOf('a', 'b c', 'd', 'd', 'd'))).toBe('d\n')
  expect(() => cursor.take(logOf('x'))).toThrow('rotated')
})
