import { expect, test } from 'vitest'
import { type PacketCounter, type PacketKind, PacketTotals } from './tally.ts'

type Reading = readonly [name: string, metered: PacketKind, packets: number]
const totalsAfter = (...rounds: (readonly Reading[])[]): Record<PacketKind, number> => {
  const totals = new PacketTotals()
  for (const round of rounds)
    totals.update(
      new Map(round.map(([name, metered, packets]): [string, PacketCounter] => [name, { metered, packets }])),
    )
  return { in: totals.total('in'), out: totals.total('out'), shaped: totals.total('shaped') }
}

test.each<[what: string, rounds: (readonly Reading[])[], totals: Record<PacketKind, number>]>([
  ['nothing yet', [], { in: 0, out: 0, shaped: 0 }],
  [
    'present counters',
    [
      [
        ['a', 'in', 3],
        ['b', 'out', 5],
        ['c', 'shaped', 7],
        ['d', 'in', 1],
      ],
    ],
    { in: 4, out: 5, shaped: 7 },
  ],
  ['the last value of each counter', [[['a', 'in', 3]], [['a', 'in', 9]]], { in: 9, out: 0, shaped: 0 }],
  ['a removed counter', [[['a', 'in', 3]], []], { in: 3, out: 0, shaped: 0 }],
  ['a removed counter once', [[['a', 'in', 3]], [], []], { in: 3, out: 0, shaped: 0 }],
  ['a reset counter', [[['a', 'out', 3]], [['a', 'out', 1]], [['a', 'out', 2]]], { in: 0, out: 5, shaped: 0 }],
  [
    'a counter that was removed and added again',
    [[['a', 'out', 3]], [], [['a', 'out', 4]]],
    { in: 0, out: 7, shaped: 0 },
  ],
])('counts %s', (_, rounds, totals) => {
  expect(totalsAfter(...rounds)).toEqual(totals)
})
