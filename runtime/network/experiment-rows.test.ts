import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { rowOf } from '../../test/fixtures/chaos/agent-rows.ts'
import { ExperimentRows, LeaseRefused, type Now } from './experiment-rows.ts'
import { MAX_EXPERIMENTS } from './limits.ts'

const at = (ms: number): Now => ({ wall: 1_000_000 + ms, monotonic: ms })
const wall = (ms: number): number => at(ms).wall
const claim = { experiment: 'run', notAfter: wall(60_000) }
const cut = (endsAt: number, id = 'cut') => ({ ...rowOf(id, 'out', { drop: true }, '10.0.0.2'), endsAt })
const start = () => new ExperimentRows({ maxLeaseMs: 15_000 })
const ends = (leases: ExperimentRows) => leases.active().map(({ row, end }) => [row.id, end])

function refusal(attempt: () => void): string {
  try {
    attempt()
  } catch (error) {
    if (error instanceof LeaseRefused) return `${error.code} ${error.field}`
    throw error
  }
  return 'done'
}

test('a row holds until its own end or the lease’s, whichever is first', () => {
  const leases = start()
  leases.put(claim, { until: wall(10_000), rows: [cut(wall(4_000), 'short'), cut(wall(40_000), 'long')] }, at(0))
  expect(ends(leases)).toEqual([
    ['short', 4_000],
    ['long', 10_000],
  ])
  expect(leases.nextEnd()).toBe(4_000)
  expect(leases.expire(3_999)).toEqual([])
  expect(leases.expire(4_000).map(({ row }) => row.id)).toEqual(['short'])
  leases.renew(claim, wall(20_000), at(9_000))
  expect(ends(leases)).toEqual([['long', 20_000]])
  expect(leases.expire(20_000).map(({ row }) => row.id)).toEqual(['long'])
  expect([leases.active(), leases.nextEnd()]).toEqual([[], Number.POSITIVE_INFINITY])
  expect(refusal(() => leases.renew(claim, wall(25_000), at(21_000)))).toBe('unknown experiment')
})

test.each([
  ['the longest lease', 15_000, 60_000, 'done'],
  ['a longer one', 15_001, 60_000, 'too-long until'],
  ['one that has ended', 0, 60_000, 'too-late until'],
  ['a row beyond the experiment’s end', 10_000, 60_001, 'too-late rows.0.endsAt'],
  ['a row that ended on the way here', 10_000, -1, 'done'],
])('%s', (_name, until, endsAt, expected) => {
  const leases = start()
  expect(refusal(() => leases.put(claim, { until: wall(until), rows: [cut(wall(endsAt))] }, at(0)))).toBe(expected)
  if (expected !== 'done') expect(leases.active()).toEqual([])
})

test('a row in force continues when it is put again, whatever the start of the request', () => {
  const leases = start()
  const rows = [cut(wall(60_000), 'first')]
  leases.put(claim, { until: wall(10_000), startsAt: wall(1_000), rows }, at(0))
  const both = [...rows, cut(wall(60_000), 'second')]
  leases.put(claim, { until: wall(15_000), startsAt: wall(7_000), rows: both }, at(5_000))
  expect(leases.active().map(({ startsAt }) => startsAt)).toEqual([wall(1_000), wall(7_000)])
})

test('no renewal passes the experiment’s end', () => {
  const leases = start()
  leases.put(claim, { until: wall(55_000), rows: [cut(wall(60_000))] }, at(50_000))
  expect(refusal(() => leases.renew(claim, wall(60_001), at(50_001)))).toBe('too-late until')
  expect(refusal(() => leases.renew(claim, wall(60_000), at(50_001)))).toBe('done')
})

test('refuses requests of an ended experiment until its absolute end', () => {
  const leases = start()
  leases.put(claim, { until: wall(10_000), rows: [cut(wall(20_000))] }, at(0))
  leases.end(claim, at(1_000))
  expect(leases.active()).toEqual([])
  expect(refusal(() => leases.put(claim, { until: wall(10_000), rows: [] }, at(1_000)))).toBe('ended experiment')
  expect(refusal(() => leases.renew(claim, wall(10_000), at(1_000)))).toBe('ended experiment')
  const restarted = new ExperimentRows({ maxLeaseMs: 15_000 }, JSON.parse(JSON.stringify(leases.state())))
  expect(refusal(() => restarted.put(claim, { until: wall(10_000), rows: [] }, at(1_000)))).toBe('ended experiment')
  restarted.expire(60_000)
  expect(restarted.state().ended).toEqual([])
})

test('refuses more than MAX_EXPERIMENTS experiments', () => {
  const leases = start()
  const put = (index: number) =>
    leases.put({ ...claim, experiment: `run-${index}` }, { until: wall(10_000), rows: [] }, at(0))
  for (let index = 0; index < MAX_EXPERIMENTS; index++) put(index)
  expect(refusal(() => put(MAX_EXPERIMENTS))).toBe('too-many experiment')
  expect(refusal(() => put(0))).toBe('done')
})

test('setting the wall clock does not lengthen a lease', () => {
  const leases = start()
  leases.put(claim, { until: wall(10_000), rows: [cut(wall(60_000))] }, at(0))
  const setBack: Now = { wall: wall(0) - 3_600_000, monotonic: 9_000 }
  expect(refusal(() => leases.renew(claim, wall(10_000), setBack))).toBe('too-long until')
  expect(ends(leases)).toEqual([['cut', 10_000]])
})

test('no sequence of requests keeps a row longer than one lease after the last accepted one', async () => {
  const request = fc.record({
    kind: fc.constantFrom('put', 'renew', 'end', 'expire'),
    run: fc.integer({ min: 0, max: 2 }),
    after: fc.integer({ min: 0, max: 8_000 }),
    until: fc.integer({ min: -2_000, max: 30_000 }),
    endsAt: fc.integer({ min: -2_000, max: 90_000 }),
  })
  await fc.assert(
    fc.property(fc.array(request, { maxLength: 30 }), requests => {
      const leases = start()
      const granted = new Map<string, number>()
      let ms = 0
      for (const { kind, run, after, until, endsAt } of requests) {
        ms += after
        const own = { ...claim, experiment: `run-${run}` }
        const outcome = refusal(() => {
          if (kind === 'put') leases.put(own, { until: wall(ms + until), rows: [cut(wall(ms + endsAt))] }, at(ms))
          else if (kind === 'renew') leases.renew(own, wall(ms + until), at(ms))
          else if (kind === 'end') leases.end(own, at(ms))
          else leases.expire(ms)
        })
        if (outcome === 'done' && (kind === 'put' || kind === 'renew')) granted.set(own.experiment, ms)
        for (const { experiment, end } of leases.active()) {
          expect(end).toBeLessThanOrEqual((granted.get(experiment) ?? 0) + 15_000)
          expect(end).toBeLessThanOrEqual(60_000)
        }
      }
    }),
  )
})
