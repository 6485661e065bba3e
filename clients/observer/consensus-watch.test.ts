import { expect, test } from 'vitest'
import { ConsensusWatch } from './consensus-watch.ts'

const round = { height: 7, round: 2 }

/** Returns a function that polls at a time, with a head that came at time 0, and gives the number of queries so far. */
function watched(answer: () => Promise<typeof round>, blockIntervalMs = 1_000) {
  let now = 0
  let queries = 0
  const consensus = () => {
    queries++
    return answer()
  }
  const watch = new ConsensusWatch({ api: { consensus }, now: () => now, blockIntervalMs })
  const queriesAt = async (at: number): Promise<number> => {
    now = at
    await Promise.race([watch.poll(0), new Promise(setImmediate)])
    return queries
  }
  return { watch, queriesAt }
}

test('asks only while the head stands still, and forgets the round with the next block', async () => {
  const { watch, queriesAt } = watched(async () => round, 5_000)
  expect([await queriesAt(9_000), await queriesAt(10_000), await queriesAt(11_000)]).toEqual([0, 1, 2])
  expect([watch.roundAbove(6), watch.roundAbove(7)]).toEqual([round, undefined])
})

test('asks again at the next poll after a refusal', async () => {
  const { queriesAt } = watched(() => Promise.reject(new Error('it is starting')))
  expect([await queriesAt(3_000), await queriesAt(4_000)]).toEqual([1, 2])
})

test('sends a client that hangs one query at a time, and the next one 30 s after its timeout', async () => {
  const { promise, reject } = Promise.withResolvers<typeof round>()
  const { queriesAt } = watched(() => promise)
  expect([await queriesAt(3_000), await queriesAt(10_000)]).toEqual([1, 1])
  reject(new Error('timeout'))
  await new Promise(setImmediate)
  expect([await queriesAt(39_000), await queriesAt(40_000)]).toEqual([1, 2])
})
