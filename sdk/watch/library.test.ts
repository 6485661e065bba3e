import { expect, test } from 'vitest'
import { library } from './library.ts'

test('a fault without a duration is listed by its name alone', () => {
  const faults = library().map(({ faults }) => faults)
  expect(faults).toContainEqual(expect.stringMatching(/^gone, halves \d/))
  expect(faults.join()).not.toContain('undefined')
})
