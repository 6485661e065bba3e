import { expect, test } from 'vitest'
import { batchMs } from './batching.ts'

test.each([
  [8, 0],
  [1_000, 100],
  [1_000_000, 500],
])('changes of a testnet of %i nodes are collected for %i ms', (nodes, ms) => expect(batchMs(nodes)).toBe(ms))
