import { expect, test } from 'vitest'
import { readTestnetFile } from '../documents.ts'
import { listLibraryEntries } from './library.ts'

test('offers only the experiments that fit the testnet, and writes no duration where a fault has none', () => {
  const { testnet } = readTestnetFile('examples/clients/cometbft.yaml', undefined)
  const entries = listLibraryEntries({ testnet, world: 'cluster', running: {} })
  const faults = new Map(entries.map(({ name, faults }) => [name, faults]))
  expect(faults.get('halves')).toBe('halves 20s')
  expect(faults.get('gone-for-good')).toBe('gone, halves 15s')
  expect(faults.has('reorg-of-six')).toBe(false)
})
