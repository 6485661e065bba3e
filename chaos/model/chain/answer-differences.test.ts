import { expect, test } from 'vitest'
import { differencesOf } from './answer-differences.ts'

const between = (first: unknown, second: unknown): string[] =>
  differencesOf({ json: JSON.stringify(first) }, { json: JSON.stringify(second) }).map(it => `${it.sort} ${it.path}`)

test.each<[string, unknown, unknown, string[]]>([
  ['the order of fields means nothing', { a: 1, b: 2 }, { b: 2, a: 1 }, []],
  ['the order of a list does', { a: [1, 2] }, { a: [2, 1] }, ['value a[0]', 'value a[1]']],
  ['a shorter list is another value', { logs: [{}] }, { logs: [] }, ['value logs']],
  ['a deep field has its path', { a: [{ b: { c: 'x' } }] }, { a: [{ b: { c: 'y' } }] }, ['value a[0].b.c']],
  ['either answer may lack a field', { a: 1 }, { b: null }, ['field a', 'field b']],
  ['a field of every object is a field like others', {}, { constructor: 1 }, ['field constructor']],
  [
    'a number has several notations',
    ['0x1f', '0x', 31],
    ['0x001F', '0x0', '31'],
    ['format [0]', 'format [1]', 'format [2]'],
  ],
  ['hex digits are no decimal ones', '0x10', '10', ['value ']],
  ['large numbers are exact', '0xde0b6b3a7640001', '0xde0b6b3a7640000', ['value ']],
  ['nothing has several notations', [null, null], [[], ''], ['format [0]', 'format [1]']],
  ['nothing is not zero or false', [null, null], ['0x0', false], ['value [0]', 'value [1]']],
  ['a text may be in base64', 'a2V5', 'key', ['format ']],
  ['the case of a word counts', 'Hello', 'hello', ['value ']],
  ['values come first', { a: 1, z: 1 }, { z: 2 }, ['value z', 'field a']],
])('%s', (_, first, second, expected) => {
  expect(between(first, second)).toEqual(expected)
})

test('a value that differs is found behind any number of additional fields', () => {
  const fields = Object.fromEntries(Array.from({ length: 1_000 }, (_, index) => [`field${index}`, index]))
  expect(between({ ...fields, last: 1 }, { last: 2 })[0]).toBe('value last')
})

test('numbers above 2^53 keep their digits', () => {
  expect(differencesOf({ json: '[9007199254740993]' }, { json: '[9007199254740992]' })).toMatchObject([
    { sort: 'value' },
  ])
})
