import { expect, test } from 'vitest'
import { compareAnswers } from './difference.ts'

test.each<[string, unknown, unknown, string[]]>([
  ['another order', [{ a: 1, b: 2 }, 3], [3, { b: 2, a: 1 }], []],
  ['a list of one item, as JSONata gives it', 'a', ['a'], []],
  ['a field that is null', { a: 1, b: null }, { a: 1 }, []],
  ['a dead item', ['a', 'b'], ['a', 'c'], ['only the service has "b"', 'only the node has "c"']],
  ['an item that counts twice', ['a', 'a'], 'a', ['the service repeats "a"']],
  ['no item', undefined, ['a', 'b'], ['only the node has "a"', 'only the node has "b"']],
  [
    'swapped topics',
    [{ t: [1, 2] }, 3],
    [3, { t: [2, 1] }],
    ['only the service has {"t":[1,2]}', 'only the node has {"t":[2,1]}'],
  ],
  [
    'swapped topics in the only row',
    { t: [1, 2] },
    { t: [2, 1] },
    ['in `t`, the order differs: the service has [1,2], and the node [2,1]'],
  ],
  ['one row, which JSONata has taken out of its list', { t: [2, 1] }, [{ t: [2, 1] }], []],
  ['a nested value', { sum: { of: 3 } }, { sum: { of: '3' } }, ['in `sum.of`, the service has 3, and the node "3"']],
])('compares answers with %s', (_, service, node, differences) => {
  const comparison = compareAnswers(service, node)
  expect(comparison.differences).toEqual(differences)
  expect(comparison.service === comparison.node).toBe(differences.length === 0)
})

test.each([[undefined], [[]], [{ items: [], count: 0 }], [''], ['0x0']])('%j is empty', value => {
  expect(compareAnswers(value, value).isEmpty).toBe(true)
  expect(compareAnswers(value, [value, 1]).isEmpty).toBe(false)
})

const row = { attributes: [{ key: 'a' }, { key: 'b' }] }
const swapped = { attributes: row.attributes.toReversed() }
test.each([
  ['one of two rows', [row, 3], [swapped, 3], undefined],
  ['the only row', [row], [swapped], undefined],
  ['a row that one side has taken out of its list', row, [swapped], undefined],
  ['the only row of a wrapper', { all: [row] }, { all: [swapped] }, undefined],
  ['what is either a row or a wrapper of rows', row, swapped, true],
])('notices swapped objects in %s', (_, service, node, isOrderUnclear) => {
  const comparison = compareAnswers(service, node)
  expect(comparison.service).not.toBe(comparison.node)
  expect(comparison.differences).not.toEqual([])
  expect(comparison.isOrderUnclear).toBe(isOrderUnclear)
})
