// Reasons for a runner to leave its run to another one.
import { afterEach, expect, test } from 'vitest'
import { ConnectionError } from '../runtime/api-error.ts'
import { SupersededError } from './claim.ts'
import { HAND_OVER_MS, reasonToLeave, UNHEARD_MS } from './claim-watch.ts'

const ends: AbortController[] = []
afterEach(() => {
  for (const end of ends.splice(0)) end.abort()
})

/** A clock that advances by so much with every call. */
const clock = (stepMs: number) => {
  let now = 0
  return () => (now += stepMs)
}

function looked(check: () => Promise<void>, { stepMs = 1, leaving = false } = {}): Promise<string> {
  const [end, left] = [new AbortController(), new AbortController()]
  ends.push(end)
  if (leaving) left.abort()
  return reasonToLeave({ check }, left.signal, end.signal, clock(stepMs))
}
const still = Symbol('still')
const within = (ms: number, reason: Promise<string>) =>
  Promise.race([reason, new Promise(resolve => setTimeout(resolve, ms, still))])
const mine = async () => {}
const unheard = async () => {
  throw new ConnectionError('refused')
}

test('another runner has replaced it', async () => {
  const check = async () => {
    throw new SupersededError('b has taken over the run')
  }
  expect(await looked(check)).toBe('b has taken over the run')
})

test('it is terminating, and has waited for its successor long enough', async () => {
  expect(await looked(mine, { leaving: true, stepMs: HAND_OVER_MS })).toBe('another runner has to continue the run')
})

test('it has not reached the API server for too long', async () => {
  expect(await looked(unheard, { stepMs: UNHEARD_MS })).toMatch(/^the API server has not answered for \d+ s: refused$/)
})

test.each<[string, () => Promise<void>, boolean]>([
  ['no other runner has replaced it', mine, false],
  ['it has only just begun to terminate', mine, true],
  ['the API server is away for a moment', unheard, false],
])('it continues while %s', async (_name, check, leaving) => {
  expect(await within(100, looked(check, { leaving }))).toBe(still)
})
