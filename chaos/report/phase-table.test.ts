import { expect, test } from 'vitest'
import type { PhaseFigures } from '../../api/results/verdict.ts'
import { phaseTable } from './phase-table.ts'

const phase = (a: number | null, b: number | null): PhaseFigures => ({
  name: 'during',
  ms: 1_000,
  finalized: null,
  lag: null,
  blockRate: null,
  longestPauseMs: null,
  finalityLag: null,
  missedSlots: null,
  transactionsPerSecond: null,
  errorRate: null,
  inclusion: null,
  finality: null,
  usage: [],
  producers: [
    { node: 'a', blocks: 3, transactions: a },
    { node: 'b', blocks: 3, transactions: b },
  ],
})
const rowsOf = (...phases: PhaseFigures[]) => phaseTable({ phases }, true).filter(row => /tx/.test(row.join()))

test('the transactions in the blocks of each producer are shown only for a run that has some', () => {
  expect(rowsOf(phase(null, null))).toEqual([])
  expect(rowsOf(phase(0, 2.5), phase(1, null))).toEqual([
    ['fullest blocks', 'b 2.5 tx', 'a 1.0 tx'],
    ['emptiest blocks', 'a 0.0 tx', 'a 1.0 tx'],
    ['tx/block of a', '0.0', '1.0'],
    ['tx/block of b', '2.5', 'not measured'],
  ])
})
