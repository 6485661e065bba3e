import { expect, test } from 'vitest'
import { CANNOT_PASS } from '../../chaos/verdict/foresight.ts'
import { endsSearch } from './trials.ts'

test('a trial that cannot pass ends the search only while no other has reached its faults', () => {
  const error = { code: 'refused', message: `${CANNOT_PASS}, because the check own timed out` } as const
  expect(endsSearch(error, { hasStarted: true, hasBeenSteady: false })).toBe(true)
  expect(endsSearch(error, { hasStarted: true, hasBeenSteady: true })).toBe(false)
})
