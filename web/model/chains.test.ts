import { expect, test } from 'vitest'
import { branchHistory } from '../../chaos/model/chain/branch-history.ts'
import { node, picture } from '../../test/fixtures/watched-testnet.ts'
import { type ChainSample, HISTORY_MS, nodesToAsk, withSample } from './chains.ts'

function seen(history: readonly ChainSample[], at: number, chains: string[][]): ChainSample[] {
  const shown = { ...picture(chains), nodes: [node('a'), node('b')], at }
  return withSample(history, shown)
}

test('a node has one run for each chain that it followed, and one for its silence', () => {
  const rounds = [[['a', 'b']], [['a'], ['b']], [['a'], ['b']], [['a']], [['a']]]
  const history = rounds.reduce<ChainSample[]>((before, chains, at) => seen(before, at, chains), [])
  expect(branchHistory(history).runs.get('b')).toMatchObject([
    { from: 0, to: 1, branch: { name: 'trunk' } },
    { from: 1, to: 3, branch: { name: '2f00' } },
    { from: 3, to: 4, branch: null },
  ])
})

test('drops old samples, and replaces one of the same time', () => {
  const history = [0, 5, 5, HISTORY_MS + 1].reduce<ChainSample[]>((before, at) => seen(before, at, [['a']]), [])
  expect(history.map(({ at }) => at)).toEqual([5, HISTORY_MS + 1])
})

test('asks every chain before it asks one twice, and neither light nor paused nodes', () => {
  const { nodes, report } = picture([['a', 'b', 'c'], ['d']])
  const all = [node('light', { role: 'light' }), node('paused', { state: 'paused' }), ...nodes]
  expect(nodesToAsk(all, report.heads)).toEqual(['a', 'd', 'b', 'c'])
})
