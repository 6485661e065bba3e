import { expect, test } from 'vitest'
import { cometbftAnswers } from './answers.ts'

const { partsOf } = cometbftAnswers({ url: 'http://127.0.0.1:1' })
const shared = (method: string, params: object, result: unknown) =>
  partsOf!({ method, params }, result, 10).filter(({ isPerNode }) => !isPerNode)
const results = (result: object) => shared('block_results', { height: '5' }, { txs_results: [result] })
const event = (index: boolean) => ({ code: 0, events: [{ attributes: [{ key: 'a', index }] }] })

test('nodes may index different attributes', () => {
  expect(results(event(true))).toEqual(results(event(false)))
})

test('only the log of a failure may differ', () => {
  expect(results({ code: 5, log: 'a' })).toEqual(results({ code: 5, log: 'b' }))
  expect(results({ code: 0, log: 'a' })).not.toEqual(results({ code: 0, log: 'b' }))
})

test('a commit counts once it is canonical', () => {
  const names = (canonical: boolean) =>
    shared('commit', { height: '5' }, { canonical, signed_header: { header: {} } }).map(({ name }) => name)
  expect([names(false), names(true)]).toEqual([['the header'], ['the header', 'the commit']])
})

test('summaries have their heights from the request, unless the node has shortened its range', () => {
  const heightsFor = (maxHeight: string) =>
    shared('blockchain', { minHeight: '8', maxHeight }, { block_metas: [{}, {}] }).map(({ height }) => height)
  expect([heightsFor('9'), heightsFor('10')]).toEqual([[9, 8], []])
})
