import { expect, test } from 'vitest'
import type { CountedFault } from '../../../chaos/progress/progress.ts'
import { FaultEvents } from './fault-events.ts'

const fault = (state: CountedFault['state'], fields: Partial<CountedFault> = {}): CountedFault => ({
  name: 'cut',
  state,
  until: null,
  targets: ['a', 'b'],
  sides: [],
  injected: 2,
  recovered: 0,
  ...fields,
})
const turn = (number: number) => ({ repetition: { number, times: 2 } })

test.each([
  [
    'a fault',
    [fault('waiting', { injected: 0 }), fault('active'), fault('lifting'), fault('over')],
    ['', 'FaultBegan', '', 'FaultEnded'],
  ],
  ['one that is over when it is first seen', [fault('over'), fault('over')], ['FaultBegan FaultEnded', '']],
  ['a step', [fault('active', { targets: [], injected: 0 })], ['FaultBegan']],
  ['one that cannot be injected', [fault('failed', { injected: 0 })], ['FaultFailed']],
  [
    'one that repeats',
    [fault('over', turn(1)), fault('active', turn(2)), fault('over', turn(2))],
    ['FaultBegan', '', 'FaultEnded'],
  ],
])('reports %s', (_, states, reasons) => {
  const events = new FaultEvents()
  const reported = states.map(state => events.take([state]).map(({ reason }) => reason))
  expect(reported.map(each => each.join(' '))).toEqual(reasons)
})

test('the successor of a lost runner reports only the end', () => {
  const events = new FaultEvents([{ name: 'cut', state: 'active', targets: 2, injected: 2, recovered: 0 }])
  expect(events.take([fault('over', turn(1))], { isRunOver: true })).toMatchObject([
    { note: 'fault cut ended after 1 of 2 times' },
  ])
})
