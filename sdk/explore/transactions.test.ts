// @module-tag gate

import { expect, test } from 'vitest'
import { type CheckedCandidate, kindsOf, stagesIn } from '../../chaos/explore/candidate.ts'
import { loadShapes } from '../../chaos/model/shapes.ts'
import { cometbft, searchOf } from '../../test/fixtures/search.ts'

const cosmos = {
  chain: { protocol: 'cosmos' },
  image: 'example.org/chain:1',
  groups: [
    { name: 'validator', role: 'validator', count: 4 },
    { name: 'full', role: 'full' },
  ],
}

function firstRuns(spec: object, count: number, options = {}) {
  const { plan } = searchOf(spec, options, 3_600_000)
  return Array.from({ length: count }, (_, run) => plan.draw(run)).filter(run => run !== undefined)
}
const runs = firstRuns(cosmos, 7)
const ownRuns = runs.filter(({ theme }) => theme === 'transactions')
const faultsOf = (run?: CheckedCandidate) => run?.candidate.experiment.spec.faults ?? []

test('the first run and every third one are about transactions', () => {
  expect(runs.flatMap(({ theme }, run) => (theme === 'transactions' ? run : []))).toEqual([0, 3, 6])
  expect(runs[1]?.theme).toBe('plain')
})

test('the first run has every shape, and ends with a node that executes the chain from its genesis', () => {
  const faults = faultsOf(ownRuns[0])
  const shapes = faults.flatMap(({ transactions }) => (transactions ? (transactions.shape ?? 'steady') : []))
  expect(new Set(shapes)).toEqual(new Set(loadShapes))
  expect(faults.at(-1)).toMatchObject({ kill: { wipe: true }, select: { names: ['full-0'] } })
})

test('it restarts a node while it generates, but never the one that serves the queries', () => {
  const restarted = faultsOf(ownRuns[0]).flatMap(({ restart, select }) => (restart ? (select?.names ?? 'all') : []))
  expect(new Set(restarted)).toEqual(new Set(['full-0']))
})

test('later runs have one node that starts from a snapshot', () => {
  for (const { candidate } of ownRuns.slice(1))
    expect(candidate.testnet.spec.groups.flatMap(({ name, sync }) => (sync ? name : []))).toEqual(['late'])
})

test('the validators change while transactions are generated', () => {
  const { candidate } = runs.find(({ theme }) => theme === 'validators') ?? {}
  const changing = candidate ? stagesIn(candidate).filter(stage => stage.some(({ validator }) => validator)) : []
  expect(changing.filter(stage => stage.some(({ transactions }) => transactions)).length).toBeGreaterThan(
    changing.length / 2,
  )
})

test.each([
  [['transactions'], ['transactions']],
  [
    ['kill', 'restart'],
    ['kill', 'restart'],
  ],
])('with the faults %s, it draws no others', (faults, kinds) => {
  expect(new Set(firstRuns(cosmos, 4, { faults }).flatMap(kindsOf))).toEqual(new Set(kinds))
})

test('a chain without a generator gets none, and the report says why', () => {
  const { plan, state, goals } = searchOf(cometbft(4), {}, 3_600_000)
  expect([plan.draw(0)?.theme, goals.themes?.includes('transactions')]).toEqual(['plain', false])
  expect(state.notDrawn.transactions).toContain('cannot generate transactions')
})
