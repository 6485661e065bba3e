// @module-tag gate

import { describe, expect, test } from 'vitest'
import { MAX_FAULTS } from '../../api/cluster/status.ts'
import type { ThemeName } from '../../api/results/search.ts'
import { milliseconds } from '../../api/values/units.ts'
import type { WrittenFault } from '../../chaos/explore/candidate.ts'
import { searchKindOf, stagesIn } from '../../chaos/explore/candidate.ts'
import type { CrashPoint } from '../../chaos/explore/crash-points.ts'
import { OPENING, themeOf } from '../../chaos/explore/themes.ts'
import { lifeKinds } from '../../chaos/faults/life-events.ts'
import { searchKinds, typesIn } from '../../chaos/faults/table.ts'
import { type CompiledFault, endOf, isLasting } from '../../chaos/model/network/link-rules.ts'
import { stagesOf } from '../../chaos/model/stages.ts'
import { plannedSpan } from '../../chaos/model/timeline.ts'
import { endsProcess } from '../../chaos/model/traits.ts'
import { cometbft, miners, ordinarySearchOf as searchOf } from '../../test/fixtures/search.ts'

const drawn = (spec: object, options?: Parameters<typeof searchOf>[1], length = 60) => {
  const { plan } = searchOf(spec, options)
  return Array.from({ length }, (_, number) => plan.draw(number) ?? []).flat()
}
/** Returns the first whole runs with a theme. */
function runsOf(theme: ThemeName, count: number, spec: object, options?: Parameters<typeof searchOf>[1]) {
  const { plan } = searchOf(spec, options, 3_600_000)
  const terms = {
    seed: '',
    kinds: options?.faults ?? searchKinds,
    isDeterministic: false,
    mayHaveOneValidator: plan.draw(OPENING.length)?.theme === 'one validator',
    timersMs: [1],
    crashPoints: [],
    unfinished: [],
  }
  const numbers = Array(200)
    .keys()
    .filter(number => themeOf(number, terms).name === theme)
  return [...numbers.take(count)].map(number => plan.draw(number)!)
}
const mixedStages = (...given: [spec: object, options?: Parameters<typeof searchOf>[1]]) =>
  runsOf('mixed', 4, ...given).flatMap(({ faults }) => stagesOf(faults))
const mixedFaults = (...given: Parameters<typeof mixedStages>) =>
  runsOf('mixed', 4, ...given).flatMap(({ candidate }) => candidate.experiment.spec.faults)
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

test('the first three runs have every kind of fault, each in a stage of its own', () => {
  const { plan } = searchOf({ ...withTwins(miners(4)), chaos: { kernel: true } }, {}, 600_000)
  const first = [0, 1, 2].map(number => plan.draw(number)!)
  const leading = first.flatMap(({ faults }) => stagesOf(faults).map(([fault]) => searchKindOf(fault!)))
  // The built-in node has no generator of transactions.
  expect(new Set(searchKinds).difference(new Set(leading))).toEqual(
    new Set(['attack', 'transactions', 'hold', ...lifeKinds]),
  )
})

test('the first run has the testnet as it is written, and the first of each other theme variations that rule out no fault', () => {
  const { plan } = searchOf(cometbft(4), {}, 600_000)
  const [plain, ...others] = [0, 1, 2].map(number => Object.keys(plan.draw(number)!.values))
  expect(plain).toEqual([])
  for (const varied of others) {
    expect(varied.length).toBeGreaterThan(2)
    expect(varied.filter(name => ['size', 'weights', 'sync'].includes(name))).toEqual([])
  }
})

test('variations meet each other and the themes sooner than by chance', () => {
  const option = (name: string) => [name, { share: '30%', oneOf: { on: { client: { args: [`--${name}`] } } } }]
  const client = { exec: { command: ['mychaind'], status: ['mystatus'] } }
  const spec = { chain: { protocol: 'exec' }, groups: [{ name: 'node', role: 'miner', count: 3, client }] }
  const variations = Object.fromEntries([...'abcd'].map(option))
  const runs = drawn(spec, { variations, faults: ['kill'] }, 7).map(({ values }) => Object.keys(values))
  // Drawn apart, a pair is in these six runs less than half of the time, and all pairs in 1 of 50 searches.
  const pairs = runs.flatMap(names => names.flatMap(a => names.flatMap(b => (a < b ? a + b : []))))
  expect(new Set(pairs).size).toBe(6)
})

test('a search begins with a kill, a power loss and a restart of all nodes', () => {
  const { faults } = runsOf('plain', 1, cometbft(4))[0]!.candidate.experiment.spec
  expect(faults.slice(0, 3)).toEqual([
    { name: 'kill-1', duration: '1s', kill: {} },
    { name: 'power-loss-1', stage: 2, duration: '1s', powerLoss: {} },
    { name: 'restart-1', stage: 3, duration: '1s', restart: {} },
  ])
})

test('some runs have one kind of fault, many times on one node', () => {
  const runs = runsOf('one kind', 3, cometbft(4), { asWritten: true })
  expect(runs.map(run => [...kindsIn([run])])).toEqual([['pause'], ['clock'], ['kill']])
  for (const { faults } of runs) {
    const hits = Map.groupBy(
      faults.flatMap(({ selected }) => [...selected]),
      node => node,
    )
    expect(Math.max(...hits.values().map(({ length }) => length))).toBeGreaterThanOrEqual(16)
  }
})

test('an early run has one validator, unless the size must not vary', () => {
  const spec = { ...cometbft(4), groups: [...cometbft(4).groups, { name: 'full', role: 'full' }] }
  const fourth = (asWritten: boolean) => searchOf(spec, { asWritten }, 600_000).plan.draw(3)!
  expect(fourth(false)).toMatchObject({
    theme: 'one validator',
    values: { size: 1 },
  })
  expect(fourth(false).testnet.nodes.filter(({ weight }) => weight > 0)).toHaveLength(1)
  expect([...kindsIn([fourth(false)])]).toEqual(expect.arrayContaining(['disk', 'kill', 'powerLoss']))
  expect(fourth(true).theme).toBe('one kind')
})

test('a sole validator gets its crashes without a slow disk, but no slow disk without crashes', () => {
  const fourth = (...faults: string[]) => searchOf(cometbft(4), { faults }, 600_000).plan.draw(3)!
  expect([...kindsIn([fourth('kill', 'powerLoss')])]).toEqual(['kill', 'powerLoss'])
  expect(fourth('disk').theme).toBe('mixed')
})

test('some runs restart nothing', () => {
  const faults = runsOf('no restart', 3, cometbft(4)).flatMap(({ faults }) => faults)
  expect(faults.length).toBeGreaterThan(40)
  expect(faults.filter(fault => endsProcess(fault.traits) && !isLasting(fault))).toEqual([])
})

test('some runs let the chain grow older and older before the first process ends', () => {
  const ages = runsOf('old chain', 3, cometbft(4), { asWritten: true }).map(
    ({ faults }) => faults.find(({ traits }) => endsProcess(traits))!.fault.atMs,
  )
  expect(ages[0]).toBeGreaterThan(200_000)
  expect(ages).toEqual(ages.toSorted((a, b) => a - b))
  expect(ages[2]).toBeGreaterThan(2 * ages[0]!)
})

describe('once a run has shown crash points', () => {
  const point = { group: 'miner', during: 'run', call: 'sync', occurrence: 1, misses: 0, doubts: 0 } as const
  function searchWithPoints(leftMs = 600_000) {
    const search = searchOf(cometbft(4), { asWritten: true }, leftMs)
    const points: CrashPoint[] = [
      { ...point, file: 'wal' },
      { ...point, file: 'wal', occurrence: 2 },
      { ...point, file: 'blocks' },
      { ...point, file: 'table', isRare: true },
      ...['a', 'b', 'c', 'd', 'e', 'f'].map(file => ({ ...point, file, group: 'full', isOfFollower: true }) as const),
    ]
    search.state.crashPoints = points
    return { ...search, points }
  }

  test('they get the next run, and no other theme loses its turn', () => {
    const themesOf = ({ plan }: ReturnType<typeof searchOf>, ...runs: number[]) =>
      runs.map(run => plan.draw(run)!.theme)
    const without = themesOf(searchOf(cometbft(4), { asWritten: true }, 600_000), 3, 4)
    expect(themesOf(searchWithPoints(), 3, 4, 5)).toEqual(['crash points', ...without])
  })

  test('three nodes crash before the one write of a block, and the fourth only after it', () => {
    const [others, ahead] = stagesIn(searchWithPoints().plan.draw(3)!.candidate)[0]!
    expect(others).toMatchObject({ when: { file: 'blocks', nodes: others!.select }, select: { names: { length: 3 } } })
    expect(ahead!.when).toEqual({ ...others!.when, delay: '0.3s' })
    expect(others!.select!.names).not.toContain(ahead!.select!.names![0])
  })

  test('all nodes crash together at a point', () => {
    const { faults } = searchWithPoints().plan.draw(3)!
    expect(faults.some(({ fault, targets }) => fault.when?.file && !fault.select.pick && targets.length === 4)).toBe(
      true,
    )
  })

  test('a series of kills waits for a client that is slow to start', () => {
    const { plan, state } = searchOf(cometbft(4), { faults: ['kill'], asWritten: true }, 600_000)
    state.crashPoints = [{ ...point, file: 'wal', startMs: 60_000 }]
    plan.draw(3)
    const { theme, faults } = plan.draw(4)!
    expect(theme).toBe('one kind')
    for (const { fault } of faults) expect(fault.when!.withinMs).toBeGreaterThan(60_000)
  })

  test('a bare quorum crashes at every step of a block, and does not wait for a rare call', () => {
    const [down, _opening, ...crashes] = stagesOf(searchWithPoints().plan.draw(3)!.faults).at(-1)!
    expect(isLasting(down!)).toBe(true)
    const steps = crashes.map(({ fault: { when } }) => `${when!.file} ${when!.occurrence ?? 1}`)
    expect(new Set(steps)).toEqual(new Set(['wal 1', 'wal 2', 'blocks 1']))
  })

  test('in a situation, the first point is awaited only after a fault that has waited for its effect', () => {
    const strained = stagesIn(searchWithPoints().plan.draw(3)!.candidate).filter(stage => stage.length > 2)
    expect(strained.map(([, opening]) => opening?.when?.event)).toEqual([
      'stalled',
      'finalized',
      'stalled',
      'finalized',
    ])
    for (const [, opening, hit] of strained) expect(hit?.when).toMatchObject({ event: 'disk', after: opening?.name })
  })

  test('in two runs, each situation meets crashes, cuts and pauses at points', () => {
    const { plan } = searchWithPoints(3_600_000)
    const runs = Array.from({ length: 12 }, (_, run) => plan.draw(3 + run)!).filter(run => run.theme === 'crash points')
    const strained = runs.flatMap(({ candidate }) => stagesIn(candidate).slice(0, -1)).filter(stage => stage.length > 2)
    const pairs = strained.map(stage => stage.slice(0, 2).map(fault => typesIn(fault)[0]!.kind))
    expect(pairs.map(String).sort()).toEqual(
      ['latency', 'pause'].flatMap(long => ['partition', 'pause', 'powerLoss'].map(short => `${long},${short}`)),
    )
  })

  test('a run reserves only the points for which it has time', () => {
    const { plan, points } = searchWithPoints(0)
    plan.draw(3)
    expect(points.filter(({ run }) => run === 3).map(({ file }) => file)).toEqual(['blocks'])
  })
})

describe('a short fault inside a situation', () => {
  const stagesWith = (theme: ThemeName) =>
    stagesIn(runsOf(theme, 1, cometbft(4), { asWritten: true })[0]!.candidate).filter(stage => stage[1]?.when?.event)
  const kindOf = (fault: WrittenFault): string => typesIn(fault)[0]!.kind
  const pairsIn = (stages: WrittenFault[][]): Set<string> =>
    new Set(stages.flatMap(([long, ...short]) => short.map(fault => `${kindOf(long!)} ${kindOf(fault)}`)))
  const product = (long: string[], short: string[]) => new Set(long.flatMap(a => short.map(b => `${a} ${b}`)))

  test('meets every situation in the first run of its theme', () => {
    expect(pairsIn(stagesWith('failed rounds'))).toEqual(
      product(['partition', 'latency', 'disk', 'kill'], ['kill', 'powerLoss']),
    )
    expect([...pairsIn(stagesWith('no restart'))]).toEqual(
      expect.arrayContaining([...product(['latency', 'kill'], ['pause', 'partition', 'latency', 'clock'])]),
    )
  })

  test('waits for the effect of that, and for a later round once nodes have reported one', () => {
    const { plan, state } = searchOf(cometbft(4), { asWritten: true }, 3_600_000)
    const effects = () =>
      stagesIn(plan.draw(4)!.candidate).map(([, ...short]) => new Set(short.map(it => it.when?.event)))
    const each = (...events: string[]) => events.map(event => new Set([event]))
    expect(effects()).toEqual(each('stalled', 'stalled', 'stalled', 'finalized', 'finalized'))
    state.reportsRounds = true
    expect(effects()).toEqual(each('stalled', 'later-round', 'stalled', 'finalized', 'finalized'))
  })
})

test('in a run of kills, each waits until the node has a new block, so that none cures it unseen', () => {
  const [run] = runsOf('one kind', 1, cometbft(4), { faults: ['kill'], asWritten: true })
  for (const { fault, targets } of run!.faults) {
    expect(fault.when?.event).toBe('finalized')
    expect(targets).toContain(fault.when!.nodes!.names![0])
  }
})

test('faults begin in every way', () => {
  const faults = mixedFaults(miners(4), { faults: ['kill'] })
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

test('mixed runs get more and more stages, as far as an experiment and the time that is left have room', () => {
  const runs = runsOf('mixed', 12, cometbft(4), { asWritten: true })
  const longest = runs.toSorted((a, b) => b.faults.length - a.faults.length)[0]!.candidate
  expect(stagesIn(runs[0]!.candidate).length).toBeLessThan(stagesIn(longest).length)
  expect(longest.experiment.spec.faults.length).toBeGreaterThan(MAX_FAULTS - 16)
  const short = searchOf(cometbft(4), {}, 130_000).plan.draw(1)!
  expect(endOf(short.faults)).toBeLessThan(100_000)
  expect(short.theme).toBeUndefined()
})

test('processes end in series beside other faults, on changing nodes, and a node that has joined is hit too', () => {
  const late = { name: 'late', role: 'full', joins: { height: 10 } }
  const spec = { ...miners(4), groups: [...miners(4).groups, late] }
  const runs = runsOf('mixed', 4, spec, { faults: ['kill', 'restart', 'latency'] }).map(({ faults }) =>
    stagesOf(faults),
  )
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
  const series = mixedFaults(miners(4), { faults: ['kill'] }).filter(({ select }) => select?.count === 1)
  expect(new Set(series.map(({ repeat }) => repeat!.targets))).toEqual(new Set(['same', undefined]))
})

test.each([1, 4])('series of crashes meet a slow disk, with %i validators', count => {
  const crashesOnSlowDisks = mixedStages(miners(count), { faults: ['kill', 'disk'] }).map(stage => {
    const slow = stage.filter(({ traits }) => traits.needs?.includes('disk') && traits.loses !== 'failed-writes')
    const isOnSlowDisk = (crash: CompiledFault): boolean =>
      slow.some(disk => crash.selected.isSubsetOf(disk.selected) && endOf([crash]) < endOf([disk]))
    return stage.filter(fault => fault.traits.process === 'kill' && fault.fault.repetition && isOnSlowDisk(fault))
      .length
  })
  expect(crashesOnSlowDisks.filter(crashes => crashes >= 3).length).toBeGreaterThanOrEqual(2)
})

test('a wiped full node of another project is restarted while it catches up on a slow disk, and no wiped validator is', () => {
  const spec = cometbft(4)
  const stages = mixedStages(
    { ...spec, groups: [...spec.groups, { name: 'full', role: 'full' }] },
    { faults: ['wipe', 'disk', 'restart'], asWritten: true },
  )
  const wiped = stages.flatMap(faults => {
    const [wipe, disk, restart] = faults.slice(-5)
    const isDuringSync = restart && endsProcess(restart.traits) && restart.fault.when?.event === 'syncing'
    return wipe?.traits.loses === 'chain' && disk?.traits.needs?.includes('disk') && isDuringSync
      ? [...wipe.selected]
      : []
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
  const ends = runsOf('mixed', 6, { ...cometbft(4), groups }, { faults: ['kill'], asWritten: true }).flatMap(
    ({ faults }) => {
      const [down, crash] = stagesOf(faults).at(-1)!
      if (!crash || !isLasting(down!)) return []
      return { running: 5 - down!.selected.size, hitsQuorum: crash.selected.isDisjointFrom(down!.selected) }
    },
  )
  expect(ends.length).toBeGreaterThanOrEqual(2)
  expect(ends).toEqual(ends.map(() => ({ running: size, hitsQuorum: true })))
})

test('a series of power losses tears writes, and has both models of folders', () => {
  const series = mixedFaults(cometbft(4), { faults: ['powerLoss'], asWritten: true }).filter(
    ({ select }) => select?.count,
  )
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
  const options = { faults: ['partition'], timers: ['200s'], asWritten: true }
  const durationsIn = (runs: ReturnType<typeof runsOf>) =>
    runs.flatMap(({ faults }) => faults.map(({ fault }) => fault.durationMs))
  expect(new Set(durationsIn(runsOf('timers', 2, cometbft(4), options)))).toEqual(new Set([220_000, 49_500]))
  const mixed = durationsIn(runsOf('mixed', 24, cometbft(4), options))
  expect([40_500, 180_000].some(ms => mixed.includes(ms))).toBe(true)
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
  const all = runsOf('mixed', 20, miners(4), { faults: ['disk', 'powerLoss', 'partition', 'kill'] })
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

test('the limit after a drawn reorg is left to grow with its cut, unless the user has set one', () => {
  const healOf = (limits = {}) =>
    searchOf(miners(4), { faults: ['reorg'], limits }).plan.draw(0)!.candidate.experiment.spec.heal
  expect(healOf()).toMatchObject({ mayGrow: true })
  expect(healOf({ heal: { within: '7s' } })).toEqual({ within: '7s' })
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
  [{ vary: {} } as object, /has no field `vary`/],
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
    [
      'a wrong clock beside a validator that stays down',
      cometbft(4),
      [
        { select: on(0).select, kill: {} },
        { ...on(1), clock: { ahead: '3h' } },
      ],
      undefined,
    ],
    ['two wrong clocks', cometbft(4), [{ ...on(0, 1), clock: { ahead: '3h' } }], /quorum/],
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

test('a search is refused if a gap would keep it from stopping any node', () => {
  const unsaid = { ...cometbft(4), chain: { protocol: 'cometbft', promises: { survivesCrash: 'unknown' } } }
  expect(() => searchOf(unsaid)).toThrow('`chain.promises.survivesCrash: blocks`')
  expect(searchOf(unsaid, { faults: ['partition'] }).plan.draw(0)).toBeDefined()
})
