import { expect, test } from 'vitest'
import {
  headAt,
  type RecordChange,
  reporting,
  runWith,
  samplesOf,
  withEvent,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { DisagreementSigns, signsAtEnd } from './signs.ts'

const alarm = (name: string) => withEvent('b', { kind: 'alarm', at: 9_000, name, text: 'boom', lines: [] })
const says =
  (message: string): RecordChange =>
  run =>
    void Object.assign(run, { statusErrors: [{ node: 'b', at: 9_000, message }] })
const answers =
  (json: string, build: string): RecordChange =>
  run => {
    const given = { kind: 'results', request: '', at: 9_000 }
    const first = { ...given, node: 'a', build: 'old', json: '{"gas":1}' }
    const differences = [{ name: 'the results', height: 4, first, second: { ...given, node: 'b', build, json } }]
    run.answerChecks = [{ node: 'b', build, start: 9_000, end: 9_000, blocks: 1, agreed: 0, differences }]
  }
const otherRoot = (to: number) => samplesOf(5_100, to, ['b'], ({ state }) => Object.assign(state ?? {}, { root: 'x' }))

test.each<[string, RecordChange, object[]]>([
  ['a healthy run', () => {}, []],
  ['another state root', otherRoot(6_000), [{ node: 'b', height: 5 }]],
  ['a lasting problem', reporting(9_000, 20_000, ['b'], { problem: 'consensus failure' }), [{ node: 'b' }]],
  ['a panic', alarm('panic'), [{ node: 'b' }]],
  ['a panic in a transaction', alarm('transaction-panic'), []],
  ['a refused block', says('geth refused block 4: invalid gas used'), [{ node: 'b' }]],
  ['another error', says('it has not answered yet'), []],
  ['another answer', answers('{"gas":2}', 'old'), [{ node: 'b', height: 4 }]],
  ['a field that another build adds', answers('{"gas":1,"more":2}', 'new'), []],
])('finds the signs of %s, each only once', (_, change, expected) => {
  const signs = new DisagreementSigns()
  const record = runWith(change)
  expect(signs.take(record)).toEqual(expected)
  expect(signs.take(record)).toEqual([])
})

test('a node that differs in every block gives only its first signs', () => {
  const heights = new DisagreementSigns().take(runWith(otherRoot(20_000))).map(({ height }) => height)
  expect(heights).toEqual([5, 6, 7, 8, 9, 10, 11, 12])
})

test('at the end, only a node that is far behind is a sign', () => {
  expect(signsAtEnd(runWith())).toEqual([])
  expect(signsAtEnd(runWith(headAt(50_000, Infinity, ['b'], 'm9', 9)))).toEqual([{ node: 'b' }])
})
