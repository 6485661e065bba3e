// @module-tag gate

import { describe, expect, test } from 'vitest'
import { MAX_FAULTS } from '../../api/status.ts'
import { milliseconds } from '../../api/units.ts'
import type { WrittenFault } from '../../chaos/explore/candidate.ts'
import { searchKindOf, stagesIn } from '../../chaos/explore/candidate.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { type CompiledFault, endOf, isLasting } from '../../chaos/model/link-rules.ts'
import { stagesOf } from '../../chaos/model/stages.ts'
import { plannedSpan } from '../../chaos/model/timeline.ts'
import { endsProcess } from '../../chaos/model/traits.ts'
import { cometbft, miners, searchOf } from '../../test/fixtures/search.ts'

const drawn = (spec: object, options?: Parameters<typeof searchOf>[1], length = 60) => {
  const { plan } = searchOf(spec, options)
  return Array.from({ length }, (_, number) => plan.draw(number) ?? []).flat()
}
const kindsIn = (all: ReturnType<typeof drawn>) => new Set(all.flatMap(({ faults }) => faults.map(searchKindOf)))
const withTwins = <Spec extends { groups: object[] }>(spec: Spec, count = 1) => ({
  ...spec,
  groups: [...spec.groups, { name: 'twin', role: 'twin', twinOf: 'miner', count }],
})

test('a seed draws the same experiments, and another seed others', () => {
  const second = (seed: string) => searchOf(miners(4), { seed }).plan.draw(1)!.candidate
  expect(second('a')).toEqual(second('a'))
  expect(second('a')).not.toEqual(second('b'))
})

test('sixty experiments have every kind of fault', () => {
  const all = drawn({ ...withTwins(miners(4)), chaos: { kernel: true } })
  expect(all).toHaveLength(60)
  expect(new Set(searchKinds).difference(kindsIn(all))).toEqual(new Set(['attack']))
})

test('faults begin in every way', () => {
  const faults = drawn(miners(4), { faults: ['kill'] }).flatMap(({ candidate }) => candidate.experiment.spec.faults)
  const ways: ((fault: WrittenFault) => unknown)[] = [
    ({ at }) => at,
    ({ when }) => when?.after,
    ({ when }) => when?.event,
    ({ repeat }) => repeat,
    ({ duration }) => duration === undefined,
  ]
  for (const way of ways) expect(faults.some(way), `${way}`).toBe(true)
})

test('no fault waits for an event that the chain does not promise to report', () => {
  const chain = { protocol: 'cometbft', promises: { blocks: 'unknown', finality: 'reported' } }
  const events = drawn({ ...cometbft(4), chain }, { faults: ['kill', 'restart'], asWritten: true }, 200).flatMap(
    ({ faults }) => faults.flatMap(({ fault }) => fault.when?.event ?? []),
  )
  expect(events).toContain('restarted')
  expect(events.filter(event => event === 'signed' || event === 'finalized')).toEqual([])
})

test('real runs get more and more stages, as far as the time that is left has room', () => {
  const [long, short] = [3_600_000, 130_000].map(leftMs => searchOf(cometbft(4), {}, leftMs).plan)
  expect([0, 1, 2].map(number => stagesIn(long!.draw(number)!.candidate).length)).toEqual([3, 6, 9])
  const lengths = [20, 21, 22].map(number => long!.draw(number)!.candidate.experiment.spec.faults.length)
  expect(Math.max(...lengths)).toBeGreaterThan(MAX_FAULTS - 8)
  expect(endOf(short!.draw(20)!.faults)).toBeLessThan(100_000)
})

test('processes end in series beside other faults, on changing nodes, and a node that has joined is hit too', () => {
  const late = { name: 'late', role: 'full', joins: { height: 10 } }
  const { plan } = searchOf(
    { ...miners(4), groups: [...miners(4).groups, late] },
    { faults: ['kill', 'restart', 'latency'] },
    3_600_000,
  )
  const runs = [10, 11, 12].map(number => stagesOf(plan.draw(number)!.faults))
  const hasSeries = (stage: readonly CompiledFault[]): boolean => {
    const crashes = stage.filter(({ traits, fault }) => endsProcess(traits) && fault.repetition)
    return new Set(crashes.map(({ targets }) => `${targets}`)).size > 2 && stage.some(({ traits }) => traits.link)
  }
  expect(runs.flat().some(hasSeries)).toBe(true)
  const hitsLate = runs.flatMap(run =>
    run.flatMap((stage, index) =>
      stage.some(({ traits, targets }) => endsProcess(traits) && targets.includes('late-0')) ? index : [],
    ),
  )
  expect(hitsLate).not.toEqual([])
  expect(Math.min(...hitsLate)).toBeGreaterThanOrEqual(3)
})

test('some series are a crash loop of one node', () => {
  const { plan } = searchOf(miners(4), { faults: ['kill'] }, 3_600_000)
  const series = plan.draw(10)!.candidate.experiment.spec.faults.filter(({ select }) => select?.count === 1)
  expect(new Set(series.map(({ repeat }) => repeat!.targets))).toEqual(new Set(['same', undefined]))
})

test.each([1, 4])('series of crashes meet a slow disk, with %i validators', count => {
  const { plan } = searchOf(miners(count), { faults: ['kill', 'disk'] }, 3_600_000)
  const crashesOnSlowDisks = stagesOf(plan.draw(10)!.faults).map(stage => {
    const slow = stage.filter(({ traits }) => traits.needs === 'disk' && traits.loses !== 'failed-writes')
    const isOnSlowDisk = (crash: CompiledFault): boolean =>
      slow.some(disk => crash.selected.isSubsetOf(disk.selected) && endOf([crash]) < endOf([disk]))
    return stage.filter(fault => fault.traits.process === 'kill' && fault.fault.repetition && isOnSlowDisk(fault))
      .length
  })
  expect(crashesOnSlowDisks.filter(crashes => crashes >= 3).length).toBeGreaterThanOrEqual(2)
})

test('a wiped full node of another project is restarted while it catches up on a slow disk, and no wiped validator is', () => {
  const spec = cometbft(4)
  const { plan } = searchOf(
    { ...spec, groups: [...spec.groups, { name: 'full', role: 'full' }] },
    { faults: ['wipe', 'disk', 'restart'], asWritten: true },
    3_600_000,
  )
  const stages = stagesOf(plan.draw(10)!.faults)
  const wiped = stages.flatMap(faults => {
    const [wipe, disk, restart] = faults.slice(-5)
    const isDuringSync = restart && endsProcess(restart.traits) && restart.fault.when?.event === 'syncing'
    return wipe?.traits.loses === 'chain' && disk?.traits.needs === 'disk' && isDuringSync ? [...wipe.selected] : []
  })
  expect(new Set(wiped)).toEqual(new Set(['full-0']))
})

test.each([
  ['equal weights', [], 3],
  ['a validator that alone has the quorum', [{ index: 2, weight: 900 }], 1],
])('with %s, some runs end with only a quorum, of which a validator then crashes', (_, overrides, size) => {
  const groups = [
    { ...cometbft(4).groups[0], overrides },
    { name: 'full', role: 'full' },
  ]
  const { plan } = searchOf({ ...cometbft(4), groups }, { faults: ['kill'], asWritten: true }, 3_600_000)
  const ends = [0, 1, 2, 3, 4, 5].flatMap(number => {
    const [down, crash] = stagesOf(plan.draw(number)!.faults).at(-1)!
    if (!crash || !isLasting(down!)) return []
    return { running: 5 - down!.selected.size, hitsQuorum: crash.selected.isDisjointFrom(down!.selected) }
  })
  expect(ends.length).toBeGreaterThanOrEqual(2)
  expect(ends).toEqual(ends.map(() => ({ running: size, hitsQuorum: true })))
})

test('a series of power losses tears writes, and has both models of folders', () => {
  const { plan } = searchOf(cometbft(4), { faults: ['powerLoss'], asWritten: true }, 3_600_000)
  const series = plan.draw(10)!.candidate.experiment.spec.faults.filter(({ select }) => select?.count)
  expect(series.some(({ powerLoss }) => powerLoss?.torn)).toBe(true)
  expect(new Set(series.map(({ powerLoss }) => powerLoss?.folders))).toEqual(new Set([undefined, 'strict']))
})

test('a clock may be hours off, and the heal does not get that time', () => {
  const far = drawn(cometbft(4), { faults: ['clock'], asWritten: true }).filter(({ faults }) =>
    faults.some(({ fault: { action } }) => 'offsetMs' in action && Math.abs(Number(action.offsetMs)) > 3_600_000),
  )
  expect(far.length).toBeGreaterThan(0)
  for (const { candidate } of far) expect(milliseconds(candidate.experiment.spec.heal!.within!)).toBeLessThan(600_000)
})

test('every second run leaves out a kind of fault that a find needs', () => {
  const { plan, state, check, candidateWith } = searchOf(miners(4), { faults: ['kill', 'pause'] }, 3_600_000)
  state.finds.push(check(candidateWith([{ duration: '5s', kill: {} }])) as never)
  expect([1, 2].map(number => kindsIn([plan.draw(number)!]))).toEqual([new Set(['pause']), new Set(['kill', 'pause'])])
})

test('only the kinds that the user names are drawn', () => {
  expect(kindsIn(drawn(cometbft(4), { faults: ['kill', 'partition'] }))).toEqual(new Set(['kill', 'partition']))
})

test('partitions cut off just under a third, just over it, and half of the weight', () => {
  const sizes = drawn(cometbft(12), { faults: ['partition'], asWritten: true }).flatMap(({ faults }) =>
    faults.map(({ selected }) => selected.size),
  )
  expect(new Set(sizes)).toEqual(new Set([1, 3, 4, 6, 12]))
})

test('some faults end just before and after the timers of the client and of the user', () => {
  const { plan } = searchOf(cometbft(4), { faults: ['partition'], timers: ['200s'], asWritten: true }, 36_000_000)
  const all = Array.from({ length: 30 }, (_, number) => plan.draw(number)!)
  const durations = all.flatMap(({ faults }) => faults.map(({ fault }) => fault.durationMs))
  expect(durations).toEqual(expect.arrayContaining([40_500, 49_500, 180_000, 220_000]))
})

test('each run gets one of the listed settings', () => {
  const all = drawn(miners(4), {
    variations: { 'network.stack': ['casper', 'websocket'], 'groups.miner.count': ['5', 7] },
  })
  const settings = all.map(
    ({ candidate, testnet }) => `${candidate.testnet.spec.network?.stack} ${testnet.nodes.length}`,
  )
  expect(new Set(settings)).toEqual(new Set(['casper 5', 'casper 7', 'websocket 5', 'websocket 7']))
  expect(all.map(({ values }) => Object.values(values).reverse().join(' '))).toEqual(settings)
})

test('a deck has a crash on a slow disk, a return behind a cut, and a quorum that needs a recovered validator', () => {
  const all = drawn(miners(4), { faults: ['disk', 'powerLoss', 'partition', 'kill'] }, 90)
  const has = (first: string, second: string, holds: (a: CompiledFault, b: CompiledFault) => boolean) =>
    all.some(({ faults }) =>
      faults.some((b, index) => {
        const a = faults[index - 1]
        return a && searchKindOf(a) === first && searchKindOf(b) === second && holds(a, b)
      }),
    )
  const meets = (a: CompiledFault, b: CompiledFault) =>
    b.selected.isSubsetOf(a.selected) && plannedSpan(b).from < plannedSpan(a).to
  expect(has('disk', 'powerLoss', meets)).toBe(true)
  expect(has('powerLoss', 'partition', meets)).toBe(true)
  expect(has('partition', 'kill', (a, b) => isLasting(b) && b.selected.isDisjointFrom(a.selected))).toBe(true)
})

test.each<[string, Parameters<typeof searchOf>[1], string[]]>([
  ['four of five simulated runs are small', { simulated: true }, ['11 50', '5 2', '5 2', '5 2', '5 2']],
  ['a varied field is not reduced', { simulated: true, variations: { 'load.rate': [50] } }, ['11 50', '5 50']],
  [
    'limits keep the testnet whole',
    { simulated: true, limits: { limits: [{ figure: 'reorgDepth', during: 'recovery', atMost: 9 }] } },
    ['11 50', '11 50'],
  ],
  ['real runs have the whole testnet', {}, ['11 50', '11 50']],
])('%s', (_, options, sizes) => {
  const groups = [...miners(9).groups, { name: 'load', role: 'load', count: 2 }]
  const { plan } = searchOf({ ...miners(9), groups, load: { rate: 50 } }, options)
  const all = sizes.map((_, number) => plan.draw(number)!)
  expect(all.map(({ testnet, candidate }) => `${testnet.nodes.length} ${candidate.testnet.spec.load?.rate}`)).toEqual(
    sizes,
  )
  expect(all.map(({ isReduced }) => isReduced)).toEqual(sizes.map(size => size !== '11 50'))
})

test("the user's limits win over those that follow from the faults", () => {
  const limits = { heal: { within: '7s', lostBlocks: 3 } }
  const { spec } = searchOf(miners(4), { limits }).plan.draw(0)!.candidate.experiment
  expect(spec.heal).toEqual(limits.heal)
})

test("every run has the user's checks", () => {
  const checks = [{ name: 'always', command: ['true'] }]
  expect(searchOf(miners(4), { limits: { checks } }).plan.draw(0)!.candidate.experiment.spec.checks).toEqual(checks)
})

test('a kind that the nodes refuse is drawn no more, and is an error if the user has named it', () => {
  const refusal = 'fault power-loss-2: miner-0: the kernel forbids ptrace'
  const { plan, state, onRefusal } = searchOf(cometbft(4))
  onRefusal!(state, refusal)
  expect(state.notDrawn.powerLoss).toBe('miner-0: the kernel forbids ptrace')
  expect(kindsIn(Array.from({ length: 24 }, (_, number) => plan.draw(number)!))).not.toContain('powerLoss')
  expect(() => searchOf(cometbft(4), { faults: ['powerLoss'] }).onRefusal!(state, refusal)).toThrow(/forbids ptrace/)
})

test.each<[Parameters<typeof searchOf>[1], RegExp]>([
  [{ faults: ['twins'] }, /no fault `twins` can be drawn for net: the testnet has no twins/],
  [
    { variations: { 'network.stak': ['casper'] } },
    /spec.variations.network.stak\[0\]: `spec.network` has no field `stak`/,
  ],
  [
    { variations: { 'network.stack': ['casper', 'pigeons'] } },
    /spec.variations.network.stack\[1\]: spec.network.stack: /,
  ],
  [{ faults: ['wipe'], variations: { 'groups.miner.count': [1, 2] } }, /no fault `wipe` can be drawn/],
  [{ vary: {} } as object, /vary: .*`variations: \{/],
  [{ for: '10' }, /options: for: /],
])('%j is refused', (options, message) => {
  expect(() => searchOf(miners(4), options)).toThrow(message)
})

describe('what a chain must survive', () => {
  const on = (...numbers: number[]) => ({
    duration: '10s',
    select: { names: numbers.map(number => `miner-${number}`) },
  })
  const wipe = { kill: { wipe: true } }
  const wipedBehindCut = (...numbers: number[]): Partial<WrittenFault>[] => [
    { ...on(...numbers), ...wipe },
    { ...on(...numbers), at: '5s', partition: { shape: 'isolate' } },
  ]
  const ring = { ...miners(7), network: { topology: { shape: 'ring' } } }
  const withClient = (client: object) => ({ ...cometbft(4), groups: [{ ...cometbft(4).groups[0], client }] })
  const heavy = (spec: { groups: object[] }) => ({
    ...spec,
    groups: [{ ...spec.groups[0], overrides: [{ index: 0, weight: 900 }] }],
  })
  const seeded = {
    ...cometbft(4),
    network: { topology: { shape: 'discovered' } },
    groups: [...cometbft(4).groups, { name: 'seed', role: 'bootstrap' }],
  }
  const forgetful = { ...cometbft(4), chain: { protocol: 'cometbft', promises: { survivesCrash: 'nothing' } } }
  test.each<[string, object, Partial<WrittenFault>[], RegExp | undefined]>([
    ['a power loss of all', cometbft(4), [{ duration: '5s', powerLoss: {} }], undefined],
    ['one wipe among four', cometbft(4), [{ ...on(0), ...wipe }], undefined],
    ['one wipe among three', cometbft(3), [{ ...on(0), ...wipe }], /would not have the quorum/],
    [
      'a wipe, and a wrong clock on another',
      cometbft(4),
      [
        { ...on(0), ...wipe },
        { ...on(1), at: '20s', clock: { ahead: '5s' } },
      ],
      /quorum/,
    ],
    [
      'a wipe in a partition',
      cometbft(4),
      [
        { ...on(0), ...wipe },
        { ...on(1), at: '5s', partition: { shape: 'isolate' } },
      ],
      /overlap/,
    ],
    [
      'a wipe just after a stall',
      cometbft(4),
      [
        { ...on(1, 2), pause: {} },
        { ...on(0), at: '11s', ...wipe },
      ],
      /may sign twice/,
    ],
    [
      'a cut just after a wipe',
      cometbft(4),
      [
        { ...on(0), ...wipe },
        { ...on(0), at: '12s', partition: { shape: 'isolate' } },
      ],
      /may sign twice/,
    ],
    [
      'a kill just after a wipe',
      cometbft(4),
      [
        { ...on(0), ...wipe },
        { ...on(0), at: '12s', kill: {} },
      ],
      undefined,
    ],
    [
      'a kill that waits for the end of a wipe',
      miners(4),
      [
        { ...on(0), ...wipe },
        { ...on(0), when: { after: 'fault-0', event: 'syncing' }, kill: {} },
      ],
      undefined,
    ],
    ['two of our nodes wiped behind a cut', miners(4), wipedBehindCut(0, 1), undefined],
    [
      'the same for longer than they wait',
      miners(4),
      wipedBehindCut(0, 1).map(fault => (fault.at ? { ...fault, duration: '6m' } : fault)),
      /quorum/,
    ],
    ['three, which have the quorum', miners(4), wipedBehindCut(0, 1, 2), /quorum/],
    ['three of a ring, one of which has all its peers', ring, wipedBehindCut(0, 1, 2), /quorum/],
    ['a client wiped behind a cut', cometbft(4), wipedBehindCut(0), /overlap/],
    ['a clock hours ahead where validators take turns', cometbft(4), [{ ...on(0), clock: { ahead: '3h' } }], undefined],
    ['a clock behind what the protocol assumes', cometbft(4), [{ ...on(0), clock: { behind: '2m' } }], /assumes/],
    [
      'a clock hours ahead in a lottery',
      miners(4),
      [{ ...on(0), clock: { ahead: '3h' } }],
      /a time at which it has signed/,
    ],
    [
      'a start with a clock before the genesis',
      miners(4),
      [
        { ...on(0), clock: { behind: '3h' } },
        { ...on(0), at: '2s', restart: {} },
      ],
      /may refuse to start/,
    ],
    ['twins of a third', withTwins(miners(3)), [{ ...on(0), twins: {} }], /a third of the weight or more/],
    ['twins of a quarter', withTwins(miners(4)), [{ ...on(0), twins: {} }], undefined],
    ['a full disk of our node', miners(4), [{ ...on(0), disk: { full: true } }], undefined],
    ['a full disk of a client', cometbft(4), [{ ...on(0), disk: { full: true } }], /a restart must follow/],
    [
      'the same with a restart',
      cometbft(4),
      [
        { ...on(0), disk: { full: true } },
        { ...on(0), at: '11s', kill: {} },
      ],
      undefined,
    ],
    ['damage to a client', cometbft(4), [{ ...on(0), disk: { damage: { file: '*', how: 'flip' } } }], /damaged files/],
    ['a kill of all that may forget everything', forgetful, [{ duration: '5s', kill: {} }], /may lose their blocks/],
    ['a validator that stays down', miners(4), [{ select: on(0).select, kill: {} }], undefined],
    ['the same with an application of CometBFT', cometbft(4), [{ select: on(0).select, kill: {} }], undefined],
    [
      'the same where it may be removed',
      withClient({ command: './chaind' }),
      [{ select: on(0).select, kill: {} }],
      /without one of its validators/,
    ],
    [
      'the same with another application',
      withClient({ args: ['--proxy_app', 'tcp://app:26658'] }),
      [{ select: on(0).select, kill: {} }],
      /without one of its validators/,
    ],
    ['a seed that stays down', seeded, [{ select: { names: ['seed-0'] }, kill: {} }], /bootstrap node/],
    ['a validator that stays alone', heavy(miners(4)), [{ select: on(1, 2, 3).select, kill: {} }], /wait for a peer/],
    ['the same with CometBFT', heavy(cometbft(4)), [{ select: on(1, 2, 3).select, kill: {} }], undefined],
    [
      'two that stay down and break a ring',
      ring,
      [{ select: on(0, 3).select, kill: {} }],
      /could not reach each other/,
    ],
  ])('%s', (_, spec, faults, reason) => {
    const { check, candidateWith } = searchOf(spec)
    const checked = check(candidateWith(faults))
    expect(typeof checked === 'string' ? checked : undefined).toEqual(reason && expect.stringMatching(reason))
  })

  test('a quorum of a half promises nothing', () => {
    expect(() => searchOf({ ...miners(4), chain: { finality: { quorum: '1/2' } } })).toThrow(/two sides finalize/)
  })

  test.each([
    [{ join: 'forbidden' }, { leave: 'allowed', join: 'forbidden' }],
    [{ leave: 'forbidden' }, { leave: 'forbidden' }],
  ] as const)('a chain whose validators change may remove one, with the limits %j: %j', (validators, expected) => {
    const limits = { heal: { validators } }
    expect(searchOf(cometbft(4), { limits }).plan.draw(0)!.candidate.experiment.spec.heal?.validators).toEqual(expected)
  })
})
