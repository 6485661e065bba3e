import { expect, test } from 'vitest'
import { AnswerBook } from './book.ts'

const answer = (index: number, value: unknown) => ({
  name: `receipt ${index}`,
  block: 'aa',
  kind: 'receipt',
  request: 'receipt',
  json: JSON.stringify(value),
})
const many = (count: number, value: unknown) => Array.from({ length: count }, (_, index) => answer(index, value))
const by = (node: string, build = 'v1') => ({ node, build, at: 0 })

test('counts all differences, and keeps a few examples of each field', () => {
  const book = new AnswerBook()
  book.add(many(100, { a: 1, b: 1 }), by('x'))
  const { differed, differences } = book.add([...many(99, { a: 2, b: 1 }), answer(99, { a: 2, b: 2 })], by('y'))
  expect(differed).toBe(100)
  expect(differences?.map(({ name }) => name)).toEqual(['receipt 0', 'receipt 1', 'receipt 99'])
})

test('forgets the middle of a long run, and keeps its start and its end', () => {
  const book = new AnswerBook()
  book.add(many(200, 'x'.repeat(200_000)), by('x'))
  const differs = (index: number) => book.add([answer(index, 'other')], by('y')).differed
  expect([0, 199, 50].map(differs)).toEqual([1, 1, undefined])
})
