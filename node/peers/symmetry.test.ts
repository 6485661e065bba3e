import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type ConnectionDirection, gone, isSymmetryOverdue, opened, type Symmetry } from './symmetry.ts'

const deadlineMs = 5_000
type Opening = readonly [ConnectionDirection, at: number]
const after = (openings: readonly Opening[]): Symmetry =>
  openings.reduce((before, [direction, at]) => opened(before, direction, at), gone(0))

test.each<[string, Opening[], Symmetry]>([
  ['a peer that dialled us has one direction', [['incoming', 1]], { kind: 'IncomingOnly', since: 1 }],
  ['so has one that we dialled', [['outgoing', 1]], { kind: 'OutgoingOnly', since: 1 }],
  [
    'connected back, it is of use',
    [
      ['incoming', 1],
      ['outgoing', 2],
    ],
    { kind: 'Symmetric', since: 2 },
  ],
  [
    'in either order',
    [
      ['outgoing', 1],
      ['incoming', 2],
    ],
    { kind: 'Symmetric', since: 2 },
  ],
  [
    'the same direction again wins no time',
    [
      ['incoming', 1],
      ['incoming', 900],
    ],
    { kind: 'IncomingOnly', since: 1 },
  ],
  ['without any it is gone', [], { kind: 'Gone', since: 0 }],
])('%s', (_, openings, expected) => {
  expect(after(openings)).toEqual(expected)
})

test('one direction alone is overdue at the deadline, two never are', async () => {
  const opening = fc.tuple(fc.constantFrom<ConnectionDirection>('incoming', 'outgoing'), fc.nat(deadlineMs - 1))
  await fc.assert(
    fc.property(fc.array(opening), unordered => {
      const openings = unordered.toSorted(([, a], [, b]) => a - b)
      const state = after(openings)
      const asymmetric = new Set(openings.map(([direction]) => direction)).size === 1
      const begun = openings[0]?.[1] ?? 0
      expect(isSymmetryOverdue(state, begun + deadlineMs - 1, deadlineMs)).toBe(false)
      expect(isSymmetryOverdue(state, begun + deadlineMs, deadlineMs)).toBe(asymmetric)
    }),
  )
})
