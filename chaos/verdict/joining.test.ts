// The constructed run with a fifth node that joins during the cut, on the side of a and c.

import { expect, test } from 'vitest'
import {
  all,
  finding,
  judgeWith,
  type RecordChange,
  reorgsUpTo,
  samplesOf,
} from '../../test/fixtures/chaos/record-changes.ts'
import { times } from '../../test/fixtures/chaos/recorded-runs.ts'
import { Newcomers } from '../newcomers.ts'
import type { RunNode, StatusDigest } from '../record.ts'

interface Joining {
  /** When it starts; never when undefined. */
  readonly at?: number
  /** From then until it has caught up, milliseconds. */
  readonly syncMs?: number
  readonly joins?: RunNode['joins']
}

/** Blocks behind the others while it synchronises. */
const BEHIND = 12

function behind(status: StatusDigest): StatusDigest {
  const recent = status.recent!.slice(BEHIND)
  return { ...status, recent, head: { hash: recent[0]!, height: status.head.height - BEHIND } }
}

/** `e` has the same view as `a` once it has caught up. */
const joining =
  ({ at = Number.POSITIVE_INFINITY, syncMs = 2_000, joins = { height: 22 } }: Joining): RecordChange =>
  run => {
    const node = { group: 'late', role: 'full', region: 'eu', weight: 0, peerId: 'id-e', host: '127.0.0.9' }
    run.testnet.nodes.push({ name: 'e', ...node, joins })
    for (const sample of run.samples.filter(({ node }) => node === 'a')) {
      const status = { ...sample.status!, pid: 900, startedAt: at }
      const seen = sample.at < at + syncMs ? behind(status) : status
      run.samples.push({ ...sample, node: 'e', status: sample.at < at ? null : seen })
    }
    for (const { event } of run.events.filter(({ node, event }) => node === 'a' && event.kind === 'block')) {
      if (event.kind !== 'block' || at === Number.POSITIVE_INFINITY) continue
      const madeAt = event.at - event.delayMs
      const receivedAt = Math.max(event.at, at + syncMs / 2)
      const received = { at: receivedAt, delayMs: receivedAt - madeAt, from: 'id-a' }
      run.events.push({ node: 'e', event: { ...event, ...received } })
    }
    run.changes.push({ at: times.done, node: 'e', change: 'joined' })
  }

test.each<[string, string, string, RecordChange]>([
  ['joins during the partition', 'passed', 'one head on all nodes after 850 ms', joining({ at: 30_000 })],
  ['had joined before the run', 'passed', 'one head', joining({ at: 0, syncMs: 0, joins: { height: 1 } })],
  [
    'joins after the heal, and takes its time',
    'passed',
    'one head on all nodes after 850 ms',
    joining({ at: 44_000, syncMs: 9_000, joins: { at: 43_000 } }),
  ],
  ['is not due yet', 'passed', 'one head', all(joining({ joins: { height: 1_000 } }), reorgsUpTo(9))],
  [
    'was due just before the end',
    'inconclusive',
    'e joins at height 37, 12.5 s before the end, and never answered',
    joining({ joins: { height: 37 } }),
  ],
  ['never came', 'failed', 'e joins at height 22, 35.5 s before the end, and never answered', joining({})],
  [
    'never came at its time',
    'failed',
    'e joins at 00:00:20 UTC, 40.0 s before the end, and never answered',
    joining({ joins: { at: 20_000 } }),
  ],
  [
    'stays behind where it was',
    'failed',
    'e joined 30.0 s before the end, and is at height 5 only',
    all(
      joining({ at: 30_000, syncMs: 1e9 }),
      samplesOf(30_000, 1e9, ['e'], status => {
        Object.assign(status, { head: { hash: 'm5', height: 5 }, recent: ['m5', 'm4'] })
      }),
    ),
  ],
])('a node that %s', (_, result, reason, change) => {
  const verdict = judgeWith(change)
  expect(verdict).toMatchObject({ result, reason: expect.stringContaining(reason) })
  const open = verdict.findings.filter(({ passed }) => passed !== true).map(({ id }) => id)
  expect(open).toEqual(result === 'passed' ? [] : ['end'])
})

test('how long a node took to catch up is in the evidence', () =>
  expect(finding('end', joining({ at: 30_000 })).evidence).toContain('e joined, and had caught up after 2.0 s'))

test('a node whose data a fault deleted makes progress from there', () => {
  const newcomers = new Newcomers([{ name: 'e', joins: { at: 0 } }])
  const next = (at: number, height: number, startedAt: number): void => {
    const views = [
      { name: 'a', height: 10_000, recent: ['a10000'], seenAt: at },
      { name: 'e', height, recent: [`a${height}`], seenAt: at },
    ]
    newcomers.next({
      round: at,
      at,
      views,
      silent: [],
      blockIntervalMs: 1_000,
      digests: new Map([['e', { startedAt }]]),
    })
  }
  next(10, 8_000, 1)
  next(20, 100, 15)
  next(30, 500, 15)
  expect(newcomers.byName.get('e')).toMatchObject({ height: 500, grewAt: 30, startedAt: 1 })
  next(40, 500, 15)
  expect(newcomers.byName.get('e')).toMatchObject({ height: 500, grewAt: 30 })
})

test('a validator that catches up after the heal owes no turns yet', () => {
  const validator: RecordChange = run => {
    run.testnet.blocks = 'turns'
    run.testnet.nodes.at(-1)!.weight = 1
  }
  expect(finding('validators', all(joining({ at: 50_000 }), validator))).toMatchObject({ passed: true })
})

test.each([
  [5, 55_500, null],
  [5, 55_000, false],
  [0, 48_500, null],
  [0, 48_000, false],
])('a node that stays at height %i since it joined at %i ms is healthy at the end: %s', (height, at, passed) => {
  const stuck = samplesOf(at, Infinity, ['e'], status => {
    Object.assign(status, { head: { hash: `m${height}`, height }, recent: [`m${height}`] })
  })
  expect(finding('end', all(joining({ at, joins: { at } }), stuck)).passed).toBe(passed)
})

test('a node that joins later may not be restarted from outside', () => {
  const restarted: RecordChange = run => run.changes.push({ at: 50_000, node: 'e', change: 'restarted' })
  expect(judgeWith(all(joining({ at: 30_000 }), restarted)).result).toBe('inconclusive')
})
