import { describe, expect, test } from 'vitest'
import type { Transfer } from '../../../api/testnet/bridge.ts'
import { faultOn, grows, keepHead, paused, pausing } from '../../../test/fixtures/chaos/growing-runs.ts'
import {
  all,
  ends,
  killedForGood,
  lastWindow,
  type RecordChange,
  reorgOf,
  restarted,
  runWith,
  samplesOf,
  testnet,
  withoutEvents,
} from '../../../test/fixtures/chaos/record-changes.ts'
import { names, times } from '../../../test/fixtures/chaos/recorded-runs.ts'
import type { RouteRecord, RunRecord } from '../../journal/record.ts'
import { parseRunRecord } from '../../journal/record-file.ts'
import { runJson } from '../../report/formats/json.ts'
import { verdictHtml } from '../../report/html/page.ts'
import { lostStretches } from '../durability/lost-blocks.ts'
import { judge } from '../judge.ts'
import { chainHistories } from './upstream.ts'

type Reading = RouteRecord['readings'][number]

const transfer = (fields: Partial<Transfer> = {}): Transfer => ({
  id: '7',
  sent: '5',
  arrived: ['5'],
  refunded: [],
  ...fields,
})
const probe = transfer({ id: '8', sent: '6', arrived: ['6'] })

/** Returns a route that is read every second, and has these changes at their seconds. The chains heal at 41 s. */
function route(
  changes: Record<number, Transfer>,
  more: (second: number) => Partial<Reading> = () => ({}),
  end = 60,
): RouteRecord {
  const seen: typeof changes = { 25: transfer(), 46: probe, ...changes }
  const readings = Array.from({ length: end }, (_, second) => ({
    at: second * 1_000,
    source: 'b',
    destination: 'b',
    transfers: seen[second] ? [seen[second]] : [],
    ...more(second),
  }))
  const hasTotals = readings.some(({ totals }) => totals)
  return {
    bridge: 'way',
    from: 'hub',
    to: 'zone',
    withinMs: 10_000,
    hasTotals,
    sends: [
      { at: 24_000, amount: 5 },
      { at: 45_000, amount: 6 },
    ],
    readings,
  }
}

const twoChains = (routes: RouteRecord[], onHub = all(), onZone = all()): RunRecord => ({
  ...runWith(onZone, testnet({ name: 'zone' })),
  others: [runWith(onHub, testnet({ name: 'hub' }))],
  routes,
})

test('the verdict names the account of a bridge only if it has paid for a transfer', () => {
  const payersWith = (...sends: RouteRecord['sends']) => judge(twoChains([{ ...route({}), sends }])).payers
  const paid = { at: 24_000, amount: 5, payer: 'cosmos1abc' }
  expect(payersWith(paid, paid)).toEqual(['cosmos1abc, for the bridge way (hub)'])
  expect(payersWith({ at: 24_000, failure: 'refused' })).toBeUndefined()
})

function outcomeOf(record: RunRecord): string {
  const { result, reason } = judge(record)
  return `${result}: ${reason}`
}

test.each([
  [25_000, /^failed: on zone, d crashed/],
  [35_000, /^failed: on hub, d crashed/],
])('of two proven failures the earlier leads: zone has its own at %i', (at, lead) => {
  const crashAt = (time: number) => ends(['d'], time, 2, 'panic')
  expect(outcomeOf(twoChains([], crashAt(30_000), crashAt(at)))).toMatch(lead)
})

test('a gap is named once, with its testnet unless both have it', () => {
  const unsigned = testnet({ reportsDoubleSigning: false })
  const reasons = (onZone: RecordChange) => judge(twoChains([], unsigned, onZone)).gaps?.map(({ reason }) => reason)
  expect(reasons(unsigned)).toEqual(['the clients report no proofs of double signing'])
  expect(reasons(all())).toEqual(['on hub, the clients report no proofs of double signing'])
})

const unpaid = transfer({ arrived: [] })
const dropped = transfer({ sent: undefined })
const totals = (locked: string, issued: string) => () => ({ totals: { locked, issued } })
const expired = () => ({ expired: [{ id: 'client-0', testnet: 'zone', from: 19_000, to: 39_000 }] })
const listedLate = (sent: string) => (second: number) => ({
  transfers: second === 46 ? [transfer({ sent, arrived: [sent] })] : [],
})
const bft = testnet({ blocks: 'turns', finality: 'instant', checkpointInterval: 1 })
const stands = (until: number): RecordChange => grows({ gapAfter: pausing(20_000, until * 1_000), end: 70_000 })
const halted = all(stands(41), bft, paused(names))

test.each<[string, RouteRecord, RegExp]>([
  [
    'arrives',
    route({ 25: unpaid, 43: transfer() }),
    /^passed: zone and hub are healthy.*; 2 transfers from hub to zone arrived once$/,
  ],
  ['is refunded', route({ 25: transfer({ arrived: [], refunded: ['5'] }) }), /^passed: .* and 1 was refunded$/],
  [
    'is skipped',
    route({ 25: unpaid }),
    /^failed: transfer 7 of 5 from hub to zone had neither arrived nor been refunded/,
  ],
  ['still has time', route({ 25: unpaid }, undefined, 50), /^inconclusive: .* had neither arrived/],
  ['is never acknowledged', route({ 25: transfer({ isPending: true }) }), /^failed: .* was still pending on hub/],
  [
    'is acknowledged without a credit',
    route({ 25: { ...unpaid, isPending: false } }),
    /^failed: .* neither credited nor refunded$/,
  ],
  ['is credited twice', route({ 25: transfer({ arrived: ['5', '5'] }) }), /^failed: .* was credited 2 times$/],
  ['is refunded twice', route({ 25: { ...unpaid, refunded: ['5', '5'] } }), /^failed: .* was refunded 2 times$/],
  ['is credited and refunded', route({ 25: transfer({ refunded: ['5'] }) }), /^failed: .* both credited and refunded$/],
  ['arrives with another amount', route({ 25: transfer({ arrived: ['4'] }) }), /^failed: .* was credited with 4$/],
  [
    'is credited from a dead block',
    route({ 25: transfer(), 42: dropped }),
    /^failed: transfer 7 .* no longer exists: hub had dropped it/,
  ],
  ['was never sent', route({ 25: dropped }), /^failed: .* does not exist on hub$/],
  ['is taken back with its block', route({ 25: transfer(), 42: dropped, 48: { ...dropped, arrived: [] } }), /^passed/],
  ['looks wrong in only the last reading', route({ 25: transfer(), 59: dropped }), /^inconclusive/],
  [
    'was the last to be sent, before the heal',
    { ...route({ 25: transfer() }), sends: [{ at: 45_000, failure: 'no funds' }] },
    /^inconclusive: .* no funds$/,
  ],
  [
    'cannot be read after the heal',
    route({}, second => (second > 40 ? { transfers: [], failure: 'refused' } : {})),
    /^inconclusive: .* cannot be read: refused$/,
  ],
  [
    'could not be sent during the faults',
    { ...route({}), sends: [{ at: 24_000, failure: 'it hung' }, { at: 45_000 }] },
    /^inconclusive: .* during the faults: it hung$/,
  ],
  [
    'is listed only after the heal, and no later one is',
    route({}, listedLate('5')),
    /^inconclusive: .* shows no new transfer/,
  ],
  ['is listed that late, without amounts', route({}, listedLate('')), /^inconclusive: .* shows no new transfer/],
  [
    'was taken during the faults, but is never listed',
    route({}, second => (second === 25 ? { transfers: [] } : {})),
    /^inconclusive: .* lists none of them$/,
  ],
  [
    'is credited again and again',
    route({}, second => (second > 46 ? { transfers: [transfer({ arrived: Array(second).fill('5') })] } : {})),
    /^failed: .* credited 59 times$/,
  ],
  ['has lost its block too recently to be taken back', route({ 57: dropped }), /^inconclusive/],
  [
    'cannot be read at the end',
    route({}, second => (second > 49 ? { failure: 'refused' } : {})),
    /^inconclusive: .* refused$/,
  ],
  [
    'leaves vouchers that keep growing',
    route({}, second => totals('5', String(second))()),
    /^failed: hub holds 5 in escrow/,
  ],
  [
    'leaves totals that have only just begun to differ',
    route({}, second => totals('5', second > 56 ? '6' : '5')()),
    /^inconclusive/,
  ],
  [
    'explains wrong totals, and still has time',
    route({ 55: transfer({ arrived: ['5', '5'] }) }, totals('5', '10')),
    /^inconclusive: .* credited 2 times/,
  ],
  ['leaves equal totals', route({}, totals('5', '5')), /^passed/],
  ['leaves too many vouchers', route({}, totals('5', '6')), /^failed: hub holds 5 in escrow, but zone has issued 6$/],
  [
    'is behind a client that expired for no reason',
    route({ 25: unpaid }, expired),
    /^failed: the light client client-0 on zone expired/,
  ],
])('a transfer that %s', (_, own, expected) => expect(outcomeOf(twoChains([own]))).toMatch(expected))

describe('a second payment that is taken back', () => {
  const twice = transfer({ arrived: ['5', '5'] })
  const steady = all(grows({ end: 70_000 }), bft)
  const restarts = all(grows({ end: 70_000 }), restarted(['d'], 35_000))
  // In the healthy run, b and d drop at 41 s the blocks that they have made since 24 s.
  const onFork = { 29: twice, 41: transfer() }
  const refundedToo = transfer({ refunded: ['5'] })
  const readAt = (destination: (second: number) => string | undefined) => (second: number) => ({
    destination: destination(second),
  })
  test.each<[string, boolean | null, Record<number, Transfer>, RecordChange, ReturnType<typeof readAt>?]>([
    ['fails on chains that keep their blocks', false, { 25: twice, 30: transfer() }, steady],
    ['fails if it was a refund', false, { 25: refundedToo, 30: transfer() }, steady],
    ['is no proof in one reading', null, { 25: twice, 26: transfer() }, steady],
    ['is no proof if a crash may have taken its block', null, { 25: twice, 36: transfer() }, restarts],
    ['passes if a reorg drops its block', true, onFork, all()],
    ['passes if only the samples show that reorg', true, onFork, withoutEvents('reorg')],
    [
      'passes if the next reading is of another branch',
      true,
      { 29: twice, 33: transfer() },
      all(),
      readAt(at => (at < 33 ? 'b' : 'a')),
    ],
    ['is not excused by a reorg of the other chain', null, { 29: refundedToo, 41: transfer() }, all()],
    ['is not excused by an earlier reorg', null, { 55: twice, 58: transfer() }, all()],
    ['is not excused by a later reorg', null, { 25: twice, 30: transfer() }, all()],
    ['is not excused by a reorg of newer blocks', null, { 10: twice, 25: twice, 41: transfer() }, all()],
    [
      'is not excused if it may have been in the block before the fork',
      null,
      { 21: twice, 25: twice, 41: transfer() },
      all(),
    ],
    ['is not excused by the reorg of a node that was not read', null, onFork, all(), readAt(() => 'a')],
    ['is not excused if the record does not name the node', null, onFork, all(), readAt(() => undefined)],
    [
      'is not excused by a node that only lags',
      null,
      { 46: twice, 47: probe, 50: transfer() },
      keepHead(44_000, 53_000, ['a']),
      readAt(at => (at < 50 ? 'b' : 'a')),
    ],
    [
      'is not excused by the reorg that drops a third one',
      null,
      { 10: twice, 25: twice, 29: transfer({ arrived: ['5', '5', '5'] }), 41: transfer() },
      all(),
    ],
    [
      'is not excused if the older payment vanishes in a reorg of newer blocks',
      null,
      { 10: transfer(), 29: refundedToo, 41: { ...unpaid, refunded: ['5'] } },
      all(),
    ],
  ])('%s', (_, passed, changes, onZone, more) => {
    const { findings } = judge(twoChains([route(changes, more)], steady, onZone))
    expect(findings.find(({ id }) => id === 'bridge-way')).toMatchObject({
      passed,
      value: expect.stringMatching(passed ? /arrived once/ : /^transfer 7 .*, until that was taken back/),
    })
  })
})

describe('a light client that a halt let expire', () => {
  const findingWith = (locked: string) => {
    const own = route({ 25: unpaid }, () => ({ ...expired(), ...totals(locked, '5')() }))
    return judge(twoChains([own], halted)).findings.find(({ id }) => id === 'bridge-way')!
  }
  test('is named with the halt and its packets, and fails nothing', () =>
    expect(findingWith('10')).toMatchObject({
      passed: true,
      value: expect.stringMatching(
        /client-0 on zone expired because hub stood still for 2\d.* \(fault cut\); 1 packet from hub cannot be relayed \(7\)/,
      ),
    }))
  test('does not excuse a packet that was overdue before', () =>
    expect(judge(twoChains([route({ 2: { ...unpaid, id: '1' } }, expired)], halted)).findings[0]!.passed).toBeNull())
  test('gives no tick to a bridge that has paid no transfer at all', () => {
    const unused = route({}, second => ({ ...expired(), transfers: second === 25 ? [unpaid] : [] }))
    expect(judge(twoChains([unused], halted)).findings[0]).toMatchObject({ id: 'bridge-way', cause: 'untested' })
    const accepting = judge(twoChains([unused], all(halted, testnet({ acceptGaps: ['bridge-way'] }))))
    expect(accepting.gaps).toContainEqual(expect.objectContaining({ id: 'bridge-way', status: 'accepted' }))
    expect(accepting.findings.map(({ id }) => id)).not.toContain('bridge-way')
  })
  test('does not excuse an escrow that lacks those packets', () => expect(findingWith('5').passed).toBe(false))
})

test.each([
  [
    'that takes most of the trusting period',
    { at: 25_000, byMs: 3_600_000 },
    /^passed: .* because the clocks jumped 60m ahead/,
  ],
  ['of a small part of it', { at: 25_000, byMs: 2_000 }, /^failed: the light client client-0 on zone expired/],
  ['after the expiry', { at: 40_000, byMs: 3_600_000 }, /^failed: the light client client-0 on zone expired/],
])('a light client expires in a run with a jump %s', (_, jump, expected) => {
  const jumped: RecordChange = run => {
    Object.assign(run, { timeJumps: [jump] })
    for (const { at, status } of run.samples) if (status && at > jump.at) status.jumped = { aheadMs: jump.byMs }
  }
  expect(outcomeOf(twoChains([route({ 25: unpaid }, expired)], jumped, jumped))).toMatch(expected)
})

describe('a chain that stands still during a fault on another one', () => {
  const elsewhere = all(
    faultOn({ kind: 'elsewhere', does: { kind: 'pause' } }, []),
    lastWindow({ targets: [], sides: [] }),
  )
  const depends = testnet({ uses: [{ testnet: 'hub', name: 'a' }] })
  const relays = testnet({ uses: [{ testnet: 'hub', name: 'a', by: 'relayer' }] })
  test.each<[string, boolean, RecordChange, RecordChange]>([
    ['may if it depends on that one, which stands still too', true, halted, all(stands(42), depends)],
    ['may not if only its relayer uses that one', false, halted, all(stands(42), relays)],
    [
      'may not if the fault spares the node that it uses',
      false,
      all(grows({ end: 70_000 }), bft, paused(['d'])),
      all(stands(42), depends),
    ],
    ['must recover after that one', false, halted, all(stands(99), depends)],
  ])('%s', (_, passed, onHub, onZone) => {
    const { findings } = judge(twoChains([], onHub, all(onZone, bft, elsewhere)))
    expect(findings.find(({ id }) => id === 'halt')).toMatchObject({
      passed,
      value: expect.stringContaining('on zone'),
    })
  })
})

test('a failure of any chain fails the run, and the stored record and the report name that chain', () => {
  const record = parseRunRecord(runJson(twoChains([route({})], ends(['b'], times.merged))))
  const verdict = judge(record)
  expect(outcomeOf(record)).toMatch(/^failed: on hub, b crashed/)
  expect(verdict.findings.filter(({ id }) => id === 'crash')).toMatchObject([{ nodes: ['hub/b'] }])
  expect(verdictHtml(record, verdict)).toContain('Heads by node of hub')
})

test('the verdict has the weakest fidelity of the chains, and a program that all run is one build', () => {
  const images = [{ image: '/bin/simd', digest: 'sha256:1', users: ['a'] }]
  const ran =
    (injector: 'kernel' | 'userspace'): RecordChange =>
    record =>
      Object.assign(record, { injector, images })
  expect(judge(twoChains([], ran('userspace'), ran('kernel')))).toMatchObject({
    fidelity: 'userspace',
    images: [{ users: ['zone/a', 'hub/a'] }],
  })
})

test('a pass without a bridge says that no transfer was checked', () =>
  expect(outcomeOf(twoChains([]))).toMatch(/^passed: .* no transfer between them was checked/))

test('a pass names the blind spot of a transfer that has vanished unpaid, unless the bridge has totals', () => {
  const vanishing = { 29: { ...unpaid, id: '9' }, 41: { ...dropped, id: '9', arrived: [] } }
  const blindSpotsOf = (own: RouteRecord) => judge(twoChains([own])).blindSpots
  expect(blindSpotsOf(route(vanishing))).toMatchObject([
    { id: 'bridge-without-totals', text: expect.stringMatching(/^on hub, transfer 9 of the bridge way vanished/) },
  ])
  expect(blindSpotsOf(route(vanishing, totals('11', '11')))).toBeUndefined()
})

describe('a transfer that vanishes unpaid', () => {
  const gone = { ...dropped, arrived: [] }
  const other = transfer({ id: '9' })
  test.each<[string, boolean | null, Record<number, Transfer>, RecordChange]>([
    ['passes if a reorg drops its block', true, { 29: unpaid, 41: gone }, all()],
    ['passes if it was in the first block of the fork', true, { 24: unpaid, 42: gone }, all()],
    ['fails on a chain that keeps its blocks', false, { 29: unpaid, 41: gone }, halted],
    ['is not excused by a reorg of newer blocks', null, { 10: unpaid, 41: gone }, all()],
    ['is not excused by a reorg at another time', null, { 29: unpaid, 33: gone }, all()],
    ['is not excused by a restart', null, { 29: unpaid, 36: gone }, all(grows(), restarted(['b'], 35_000))],
  ])('%s', (_, passed, changes, onHub) =>
    expect(judge(twoChains([route({ 25: other, ...changes })], onHub)).findings[0]).toMatchObject({
      passed,
      value: expect.stringMatching(passed ? /arrived once/ : /^transfer 7 .* (vanished unpaid|is gone)/),
    }),
  )
  test('after the faults does not show that one was sent during them', () => {
    const own = route({ 43: unpaid, 44: gone }, second => (second === 25 ? { transfers: [] } : {}))
    expect(JSON.stringify(judge(twoChains([own])).findings[0])).toContain('lists none of them')
  })
})

test.each<[string, boolean | null, Parameters<typeof faultOn>[0]]>([
  ['stops', true, { kind: 'pause' }],
  ['only loses some packets of', null, { kind: 'loss', loss: 0.01 }],
])('a fault that %s the node of a relayer explains an expired light client: %s', (_, passed, action) => {
  const relays = testnet({ uses: [{ testnet: 'hub', name: 'a', by: 'relayer' }] })
  const record = twoChains([route({ 25: unpaid }, expired)], all(grows(), faultOn(action, ['a'])), relays)
  expect(judge(record).findings[0]).toMatchObject({
    passed,
    value: expect.stringContaining('cut hindered its relayer'),
  })
})

test.each([
  [10, true],
  [19, false],
])(
  'after hub has reverted its blocks from %i on, a chain that depends on it may give up its blocks from 13 on: %s',
  (height, passed) => {
    const renamed = (hash: string): string => (Number(hash.slice(1)) > 12 ? `x${hash}` : hash)
    const abandons = samplesOf(42_000, Infinity, names, status => {
      const head = { ...status.head, hash: renamed(status.head.hash) }
      Object.assign(status, { head, recent: status.recent!.map(renamed) })
    })
    const onZone = all(abandons, testnet({ uses: [{ testnet: 'hub', name: 'a' }], survivesCrash: 'blocks' }))
    const onHub = reorgOf('a', { ancestor: { hash: `m${height - 1}`, height: height - 1 } })
    expect(lostStretches(chainHistories(twoChains([], onHub, onZone)).get('zone')!)).toHaveLength(passed ? 0 : 1)
  },
)

test.each([
  ['a', null],
  ['d', false],
])('the relayer uses node a, and a fault that keeps %s down leaves a skipped transfer at %s', (node, passed) => {
  const relays = testnet({ uses: [{ testnet: 'hub', name: 'a', by: 'relayer' }] })
  const record = twoChains([route({ 25: unpaid })], killedForGood([node]), relays)
  expect(judge(record).findings[0]).toMatchObject({ id: 'bridge-way', passed })
})

describe('a pod that Kubernetes has evicted', () => {
  const evicted =
    (node: string): RecordChange =>
    run =>
      Object.assign(run, { interruptions: [{ node, from: 22_000, to: 58_000, takes: 'pod', reasons: [] }] })
  const relays = all(
    testnet({ name: 'third', uses: ['hub', 'zone'].map(testnet => ({ testnet, name: 'a', by: 'relayer' })) }),
    ({ testnet }) =>
      Object.assign(testnet.nodes[0]!, { services: [{ name: 'relayer', peerId: 'r', host: '', uses: ['a'] }] }),
  )
  test.each([
    ['skipped', unpaid],
    ['repeated', transfer({ arrived: ['5', '5'] })],
  ])('excuses a transfer that the relayer in a third testnet has %s', (_, own) => {
    const record = twoChains([route({ 25: own })])
    const holdsWith = (change: RecordChange) =>
      judge({ ...record, others: [...record.others!, runWith(relays, change)] }).findings[0]!.passed
    expect([holdsWith(all()), holdsWith(evicted('relayer'))]).toEqual([false, null])
  })
  test('prevents a pass if it ran the commands of the bridge', () =>
    expect(outcomeOf(twoChains([route({})], all(), evicted('bridge0')))).toMatch(/^inconclusive: .*bridge0/))
})

test('a transfer that was paid twice counts neither as arrived once nor as refunded', () => {
  const [finding] = judge(twoChains([route({ 25: transfer({ refunded: ['5'] }) })])).findings
  expect(finding!.figures).toMatchObject({ arrived: 1, refunded: 0 })
})
