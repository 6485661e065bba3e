import { expect, test } from 'vitest'
import { nextTurn, type RankedValidator } from './turns.ts'

function turns(powers: number[], priorities: number[], count: number): string {
  let set: RankedValidator[] = powers.map((power, index) => ({
    address: 'ABC'[index]!,
    power: BigInt(power),
    priority: BigInt(priorities[index]!),
  }))
  return Array.from({ length: count }, () => {
    const turn = nextTurn(set)
    set = turn.set
    return turn.proposer
  }).join('')
}

test.each([
  ['equal validators take turns by address', [1, 1, 1], [0, 0, 0], 'ABCABC'],
  ['turns follow the weights', [1, 3], [0, 0], 'BABBBABB'],
  ['a priority far behind is scaled, so its validator does not wait for long', [1, 1], [50, -50], 'AAABAB'],
])('%s', (_, powers, priorities, order) => {
  expect(turns(powers, priorities, order.length)).toBe(order)
})
