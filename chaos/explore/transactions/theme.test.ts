import { expect, test } from 'vitest'
import { milliseconds } from '../../../api/values/units.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { FaultChoices } from '../../faults/choices.ts'
import type { WrittenFault } from '../candidate.ts'
import { withTransactions } from './theme.ts'

const choose = new FaultChoices(new Chance('theme'), {
  repairs: [],
  repairsTornLogs: false,
  recoversFromFailedWrites: false,
  signsSafelyAfterWipe: false,
  testnet: healthyRun().testnet,
  timersMs: [],
})
const first: WrittenFault = { name: 'first', at: '2s', duration: '10s', pause: {} }
const second: WrittenFault = { name: 'second', when: { after: 'first', delay: '3s' }, duration: '5s', pause: {} }
const third: WrittenFault = { name: 'third', when: { after: 'second' }, duration: '4s', pause: {} }
const repeated: WrittenFault = { ...first, repeat: { times: 3, every: '20s' } }

test.each<[string, number, WrittenFault[]]>([
  ['a fault with a fixed time', 12_000, [first]],
  ['a chain of faults', 24_000, [first, second, third]],
  ['repetitions with a period', 52_000, [repeated]],
  ['repetitions without a period', 32_000, [{ ...first, repeat: { times: 3 } }]],
  ['a fault that follows repetitions', 60_000, [repeated, second]],
])('the transactions outlast %s by five blocks', (_, endMs, faults) => {
  const { stages } = withTransactions({ name: 'transactions', stages: [() => faults], closing: [] })
  const generating = stages.flatMap(draw => draw(choose, 0)).filter(({ transactions }) => transactions)
  expect(generating.map(({ duration = '0s' }) => milliseconds(duration))).toEqual([endMs + choose.blocks(5)])
})
