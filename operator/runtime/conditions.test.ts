import { expect, test } from 'vitest'
import { MAX_CONDITION_MESSAGE_CHARS } from '../../api/cluster/conditions.ts'
import { withConditions } from './conditions.ts'

const noon = Date.parse('2026-11-20T12:00:00.123Z')
const ready = { type: 'Ready', status: 'True' as const, reason: 'AllReady', message: 'all' }

test.each([
  ['a first condition has the present time', [], '12:00:00Z'],
  ['the same status keeps its time', [['Ready', 'True']], '11:00:00Z'],
  ['another status moves it', [['Ready', 'False']], '12:00:00Z'],
  ['the time of another type does not count', [['Connected', 'True']], '12:00:00Z'],
] as const)('%s', (_, before, time) => {
  const earlier = { reason: 'Earlier', message: '', lastTransitionTime: '2026-11-20T11:00:00Z' }
  const previous = before.map(([type, status]) => ({ ...earlier, type, status }))
  expect(withConditions(previous, [ready], 1, noon)).toEqual([
    { ...ready, observedGeneration: 1, lastTransitionTime: `2026-11-20T${time}` },
  ])
})

test('cuts a message that is too long, and refuses an invalid reason', () => {
  const [long] = withConditions([], [{ ...ready, message: 'x'.repeat(MAX_CONDITION_MESSAGE_CHARS + 1) }], 1, noon)
  expect(long?.message.length).toBe(MAX_CONDITION_MESSAGE_CHARS)
  expect(() => withConditions([], [{ ...ready, reason: 'two words' }], 1, noon)).toThrow(
    '"two words" is not a valid reason',
  )
})
