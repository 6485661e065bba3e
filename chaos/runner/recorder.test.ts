import { expect, test } from 'vitest'
import { healthyRun } from '../../test/fixtures/chaos/recorded-runs.ts'
import { MAX_GAPS } from '../journal/record.ts'
import { type Recorder, startRecording } from './recorder.ts'

const facts = healthyRun()
const recorder = (): Recorder => {
  const { experiment, testnet, injector } = facts
  return startRecording({ experiment, testnet, injector }, () => 1)
}
const exit = (node: string, at: number) => ({ node, at, code: 1, reason: 'ended with exit code 1' })

test.each([
  ['once while it stays the same', ['x', 'x', 'x'], ['x']],
  ['at each change', ['x', 'y', 'x'], ['x', 'y', 'x']],
  ['again after a status', ['x', undefined, 'x'], ['x', 'x']],
  ['not at all for a node that answers', [undefined], undefined],
])('records an error %s', (_, errors, expected) => {
  const own = recorder()
  for (const error of errors) own.statusError('a', error)
  expect(own.record.statusErrors?.map(({ message }) => message)).toEqual(expected)
})

test('keeps the first ends and the last errors of a node that fails again and again, and those of others', () => {
  const own = recorder()
  own.statusError('b', 'other')
  for (let count = 0; count < 100; count++) {
    own.exit(exit('a', count))
    own.exit(exit('a', count))
    own.statusError('a', `error ${count}`)
  }
  own.exit(exit('b', 0))
  const { exits = [], statusErrors = [] } = own.record
  expect([exits.length, exits[1], exits.at(-1)]).toEqual([33, exit('a', 1), exit('b', 0)])
  expect([statusErrors.length, statusErrors[0]?.message, statusErrors.at(-1)?.message]).toEqual([
    33,
    'other',
    'error 99',
  ])
})

test('ends that went as requested leave room for a crash', () => {
  const own = recorder()
  for (let at = 0; at < 5_000; at++) own.exit({ ...exit('a', at), askedBy: 'experiment', sent: ['SIGKILL'] })
  own.exit(exit('a', 5_000))
  expect(own.record.exits).toContainEqual(exit('a', 5_000))
})

test('an end that a sidecar reports is among the others, unless it is from before the run', () => {
  const own = recorder()
  own.phase('steady-state')
  for (const at of [0, 2]) own.event('a', { kind: 'exit', ...exit('a', at) })
  expect([own.record.exits, own.record.events]).toEqual([[exit('a', 2)], []])
})

test('a later round of a soak has the ends that were reported since the round before', () => {
  const own = recorder()
  own.set({ previous: { endedAt: -5, blockIntervalMs: 1_000, hadLoad: false, nodes: [] } })
  own.phase('steady-state')
  for (const at of [-6, 0]) own.event('a', { kind: 'exit', ...exit('a', at) })
  expect(own.record.exits).toEqual([exit('a', 0)])
})

test('a query that timed out between two samples is among the errors of its node', () => {
  const own = recorder()
  own.phase('steady-state')
  own.event('a', { kind: 'timeout', at: 2, reason: 'no answer within 3 s' })
  expect(own.record.statusErrors).toEqual([{ node: 'a', at: 2, message: 'no answer within 3 s' }])
  expect(own.record.events).toEqual([])
})

test('an alarm is recorded once with its longest report, and of a flood the first and the last ones stay', () => {
  const own = recorder()
  const alarm = (at: number, ...lines: string[]) => ({ kind: 'alarm' as const, at, name: 'panic', text: 'x', lines })
  for (const lines of [['x'], ['x', 'stack'], ['x']]) own.event('a', alarm(0, ...lines))
  for (const _ of ['sent', 'sent again']) for (let at = 1; at < 100; at++) own.event('a', alarm(at, 'x'))
  expect(own.record.events[0]).toEqual({ node: 'a', event: alarm(0, 'x', 'stack') })
  const times = own.record.events.map(({ event }) => event.at).sort((a, b) => a - b)
  expect(times).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 92, 93, 94, 95, 96, 97, 98, 99])
})

test('covers every gap in the events, however many there are', () => {
  const own = recorder()
  for (let count = 0; count < 3_000; count++) own.gap('a', count * 10_000, count * 10_000 + 1)
  own.gap('b', 5, 6)
  expect(own.record.gaps.length).toBeLessThanOrEqual(MAX_GAPS)
  expect(own.record.gaps.slice(-2)).toMatchObject([
    { node: 'a', to: 29_990_001 },
    { node: 'b', from: 5, to: 6 },
  ])
})
