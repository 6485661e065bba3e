import { expect, test } from 'vitest'
import { newSearch } from './state.ts'
import { joinState, splitState } from './stored.ts'

const runs = { passed: 7, failed: 0, inconclusive: 1 }
const state = { ...newSearch('one'), next: 9, runs, unfinished: [8], drawnMs: 5 }

test('a stored state is read as it was', () => {
  expect(joinState(splitState(state))).toEqual(state)
})

test('a search without its queue keeps its seed and its counts', () => {
  expect(joinState({ core: splitState(state).core })).toEqual({ ...newSearch('one'), next: 9, runs })
})

test('a state with a damaged core, or with a failure outside its folder, is not read', () => {
  const candidate = { testnet: { spec: {} }, experiment: { spec: {} } }
  const failure = { candidate, values: {}, finding: 'fork', verdict: { result: 'failed', reason: '', findings: [] } }
  const withFailure = (name: string) => joinState(splitState({ ...state, toConfirm: [{ ...failure, name }] }))
  expect(withFailure('unconfirmed/fork-1')).toBeDefined()
  expect(withFailure('../fork-1')).toBeUndefined()
  expect(joinState(splitState({ ...state, runs: null }))).toBeUndefined()
})
