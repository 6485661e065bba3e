import { expect, test } from 'vitest'
import { INITIAL_WINDOW_BYTES, SlowStart } from './slow-start.ts'

// `2@100`: two initial windows at 100 ms. The round trip is 100 ms.
test.each([
  ['the initial window leaves at once', '1@5', '1@5'],
  ['the window doubles with each round trip', '10@1000', '1@1000 2@1100 4@1200 3@1300'],
  ['later writes wait behind earlier ones', '2@1000 2@1010', '1@1000 1@1100 1@1100 1@1200'],
  ['a busy connection keeps its window', '3@1000 4@1300', '1@1000 2@1100 4@1300'],
  ['the window halves for each idle time-out', '3@1000 4@1400', '1@1000 2@1100 2@1400 2@1500'],
  ['an idle connection starts again', '3@1000 3@9000', '1@1000 2@1100 1@9000 2@9100'],
  ['small messages do not open the window', '0.5@1000 0.5@1100 2@1200', '0.5@1000 0.5@1100 1@1200 1@1300'],
])('%s', (_, writes, expected) => {
  const slowStart = new SlowStart(100)
  const flights = writes.split(' ').flatMap(write => {
    const [windows, at] = write.split('@').map(Number)
    return slowStart.send(windows! * INITIAL_WINDOW_BYTES, at!)
  })
  expect(flights.map(({ at, bytes }) => `${bytes / INITIAL_WINDOW_BYTES}@${at}`).join(' ')).toBe(expected)
})
