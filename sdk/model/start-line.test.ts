import { expect, test } from 'vitest'
import type { TestnetRecord } from '../../local/state/record.ts'
import { readyLine, startLine } from './start-line.ts'

test('a service is awaited, but not counted as a node', () => {
  const nodes = [
    { name: 'miner-0', role: 'miner', state: 'ready' },
    { name: 'indexer', role: 'service', state: 'starting' },
  ]
  const record = { name: 'net', testnet: { spec: { groups: [] } }, nodes } as unknown as TestnetRecord
  expect(startLine(record)).toBe('1/1 nodes ready, waiting for indexer: starting')
  expect(readyLine(record)).toBe('net: 1 node and 1 service ready')
})

test('a start that is over has no line beside the one that says so', () =>
  expect(startLine({ nodes: [{ name: 'miner-0', role: 'miner', state: 'ready' }] } as TestnetRecord)).toBeUndefined())
