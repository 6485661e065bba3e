import { expect, test } from 'vitest'
import { type DeliveryState, deliveryOf } from './delivery.ts'

type Answer = Parameters<typeof deliveryOf>[0]

test.each<[string, Answer, Partial<DeliveryState>, written: string, generated: string]>([
  ['it is accepted', { outcome: 'ok' }, {}, 'pending', 'pending'],
  ['it is turned down', { outcome: 'failed' }, {}, 'refused', 'refused'],
  ['the mempool is full', { outcome: 'failed', isPoolFull: true }, {}, 'owed', 'refused'],
  ['the node has not looked at it', { outcome: 'failed', isUnjudged: true }, {}, 'owed', 'refused'],
  ['the connection is refused', { outcome: 'unknown', isUnjudged: true }, {}, 'owed', 'refused'],
  ['it is turned down behind a gap', { outcome: 'failed' }, { followsGap: true }, 'owed', 'refused'],
  ['it is turned down, but may have arrived', { outcome: 'failed' }, { mayHaveArrived: true }, 'pending', 'pending'],
  ['the answer is unclear', { outcome: 'unknown' }, {}, 'owed', 'pending'],
  ['no answer comes', undefined, {}, 'owed', 'pending'],
])('the delivery of a draft when %s', (_, answer, state, written, generated) => {
  const of = (isWritten: boolean) =>
    deliveryOf(answer, { isWritten, mayHaveArrived: false, followsGap: false, ...state }).kind
  expect([of(true), of(false)]).toEqual([written, generated])
})

test.each<[Answer, before: boolean, after: boolean]>([
  [{ outcome: 'unknown', isUnjudged: true }, false, false],
  [{ outcome: 'failed', isUnjudged: true }, false, false],
  [{ outcome: 'failed', isUnjudged: true }, true, true],
  [{ outcome: 'unknown' }, false, true],
  [undefined, false, true],
])('an owed draft remembers whether it may have arrived after %j (before: %s)', (answer, before, after) => {
  const delivery = deliveryOf(answer, { isWritten: true, mayHaveArrived: before, followsGap: false })
  expect(delivery).toEqual({ kind: 'owed', mayHaveArrived: after })
})
