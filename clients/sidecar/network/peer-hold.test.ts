import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { holdPeers } from './peer-hold.ts'

/** The client is done at the given step of the hold. A step takes 100 ms or more. */
async function hold(
  doneAtStep: number,
  { hasTraffic = true, isSettingUp = false, startTimeoutMs = 60_000, pausedMs = 0 } = {},
) {
  let steps = 0
  let isOpen = false
  const open = (): void => {
    isOpen = true
  }
  const held = await holdPeers(
    {
      connections: { hasTraffic, open },
      isDone: () => steps >= doneAtStep,
      isSettingUp: () => isSettingUp,
      startTimeoutMs,
      untilRunning: () => delay(steps++ === 0 ? pausedMs : 0),
    },
    new AbortController().signal,
  )
  expect(isOpen).toBe(true)
  return held
}

test.concurrent.for([
  ['nothing is held without a need', 0, {}, { heldMs: 0, ranOut: false }],
  ['a hold ends with the first answer', 2, {}, { ranOut: false }],
  ['a client that needs its peers first gets them', 25, {}, { ranOut: true }],
  [
    'the time in which a client loads without peers does not count',
    25,
    { hasTraffic: false },
    { heldMs: 0, ranOut: false },
  ],
  ['nor does the time of a pause', 2, { pausedMs: 2_500 }, { ranOut: false }],
  ['a setup may take longer', 25, { isSettingUp: true }, { ranOut: false }],
  ['but not longer than a start', 25, { isSettingUp: true, startTimeoutMs: 500 }, { ranOut: true }],
] as const)('%s', async ([, doneAtStep, options, expected]) => {
  expect(await hold(doneAtStep, options)).toMatchObject(expected)
})
