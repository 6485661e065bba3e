// @module-tag gate

import { describe, expect, test } from 'vitest'
import type { LifeThemeName } from '../../api/results/search.ts'
import { testnetAfter } from '../../chaos/experiment/planned-testnet.ts'
import { type CheckedCandidate, kindsOf, type WrittenFault } from '../../chaos/explore/candidate.ts'
import { placeOfRun } from '../../chaos/explore/order.ts'
import { simplifications } from '../../chaos/explore/simplify.ts'
import { stagesOf } from '../../chaos/model/stages.ts'
import { endsProcess } from '../../chaos/model/traits.ts'
import { cometbft, miners, searchOf } from '../../test/fixtures/search.ts'

const calendar = { epoch: { every: 20 }, fork: { at: 40 }, day: { every: '1d' }, unbonding: { lasts: '21d' } }
const groups = [...cometbft(4).groups, { name: 'full', role: 'full', count: 2 }]
const builds = { previous: { version: 'v0.38.21' }, next: { version: 'v0.38.26' } }
const living = (releases: object) => ({
  chain: { protocol: 'cometbft', calendar },
  groups,
  releases: { ...builds, ...releases },
})
const rolling = living({ sideBySide: true, downgrade: true })
const halting = living({ sideBySide: false, halt: { height: 60 } })

/** Returns the first run of each theme. */
function firstRuns(spec: object, options = {}): Partial<Record<string, CheckedCandidate>> {
  const { plan } = searchOf(spec, { asWritten: true, ...options }, 3_600_000)
  return Object.fromEntries([0, 1, 2, 3, 4].flatMap(run => plan.draw(run) ?? []).map(run => [run.theme, run]))
}
const written = (run?: CheckedCandidate): WrittenFault[] => run?.candidate.experiment.spec.faults ?? []
const stages = (run?: CheckedCandidate) => stagesOf(run?.faults ?? [])

test('each theme gets one of the first runs, and the ordinary runs keep their order', () => {
  const themes: LifeThemeName[] = ['validators', 'time']
  const places = Array.from({ length: 11 }, (_, run) => placeOfRun(run, themes))
  const names = places.map(place => ('theme' in place ? `${place.theme}-${place.turn}` : place.number))
  expect(names.join(' ')).toBe('0 validators-0 time-0 1 2 3 validators-1 4 5 6 time-1')
})

describe('the first runs on a chain with a life', () => {
  const { validators, epochs, releases, time } = firstRuns(rolling)

  test('restart a node in the middle of an epoch, and crash nodes at its boundary and before a fork', () => {
    const crashes = written(epochs).flatMap(({ kill, when }) =>
      kill && when ? `${when.boundary} ${when.blocks ?? 0}` : [],
    )
    expect(crashes).toEqual(expect.arrayContaining(['fork -2', 'epoch 3', 'epoch 0', 'epoch -1']))
  })

  test('restart all nodes in an epoch whose beginning a validator has missed', () => {
    const restart = written(epochs).find(({ restart, when }) => restart && when?.after)
    const missed = written(epochs).find(({ name }) => name === restart?.when?.after)
    expect(restart?.select).toBeUndefined()
    expect(missed).toMatchObject({ kill: {}, when: { boundary: 'epoch', blocks: -1 } })
  })

  test('make every change of the set, two at a time, and crash nodes in the block that changes it', () => {
    const changes = stages(validators).map(stage =>
      stage.flatMap(({ traits }) => traits.changesValidators?.change ?? []),
    )
    expect(changes).toEqual(
      expect.arrayContaining([['join'], ['weight'], ['leave'], ['join', 'leave'], ['leave', 'leave']]),
    )
    expect(written(validators).some(({ kill, when }) => kill && when?.event === 'validators-changed')).toBe(true)
  })

  test('change the set while the releases are mixed, sync with the next release, and downgrade', () => {
    const all = stages(releases)
    const releasesIn = (index: number) => {
      const { nodes = [] } = releases ? testnetAfter(releases.testnet, all.slice(0, index).flat()) : {}
      return [...new Set(nodes.map(({ release = 'previous' }) => release))].sort().join()
    }
    const met = all.flatMap((stage, index) => stage.map(({ traits }) => `${traits.searchKind} ${releasesIn(index)}`))
    expect(met).toEqual(expect.arrayContaining(['join next,previous', 'wipe next', 'downgrade next']))
  })

  test('let an unbonding end after a validator has left, and turn the day', () => {
    const steps = written(time).flatMap(({ timeJump, validator }) => timeJump?.to ?? validator?.change ?? [])
    expect(steps.slice(0, 3)).toEqual(['day', 'leave', 'unbonding'])
  })

  test('end with a node that syncs from the genesis and a restart of all', () => {
    for (const run of [validators, epochs, releases, time]) {
      const [wipe, , restart] = stages(run).slice(-3).flat()
      expect(wipe?.traits.loses).toBe('chain')
      expect(restart && endsProcess(restart.traits) && restart.targets.length).toBe(6)
    }
  })

  test('can be shrunk to no faults, because a boundary may be all that a failure needs', () => {
    const [first] = epochs ? simplifications(epochs) : []
    expect(first?.candidate.experiment.spec.faults).toEqual([])
    expect(first && searchOf(rolling, { asWritten: true }).check(first.candidate)).toBeTypeOf('object')
  })
})

test('a node joins while the previous release is about to halt', () => {
  const [upgrade, join] = written(firstRuns(halting).releases)
  expect(upgrade).toMatchObject({ upgrade: {} })
  expect(join).toMatchObject({ validator: { change: 'join' } })
  expect(join?.stage).toBeUndefined()
  expect(join?.when?.height).toSatisfy(height => height >= 56 && height < 60)
})

test('later runs combine events and faults, and always leave three validators', () => {
  const { plan } = searchOf(rolling, { asWritten: true, faults: ['join', 'leave', 'kill'] }, 3_600_000)
  const runs = Array.from({ length: 16 }, (_, run) => plan.draw(run) ?? []).flat()
  const stories = runs.filter(({ theme }) => theme === 'validators')
  expect(stories.length).toBeGreaterThan(1)
  for (const { testnet, faults } of stories)
    for (const index of stagesOf(faults).keys()) {
      const { nodes } = testnetAfter(
        testnet,
        stagesOf(faults)
          .slice(0, index + 1)
          .flat(),
      )
      expect(nodes.filter(({ weight }) => weight > 0).length).toBeGreaterThanOrEqual(3)
    }
})

test('`--faults` may name only changes of the validators', () => {
  const { plan } = searchOf(rolling, { asWritten: true, faults: ['weight'] }, 3_600_000)
  for (const run of [0, 1].map(plan.draw)) expect(run && kindsOf(run)).toEqual(['weight'])
})

test('a search says why it draws no change of the validators and no upgrade', () => {
  const { state, goals } = searchOf(miners(4))
  expect(state.notDrawn).toMatchObject({
    join: expect.stringContaining('docs/guides/validators.md'),
    rollingUpgrade: expect.stringContaining('spec.releases'),
  })
  expect(goals.themes).not.toContain('validators')
})

test('a search that finds nothing owes each boundary and each wait of the calendar', () => {
  expect(searchOf(rolling, { asWritten: true }).goals.states).toEqual(
    expect.arrayContaining(['a boundary of fork', 'a boundary of day', 'the whole length of unbonding']),
  )
})

describe('the fault model follows the changes of the set', () => {
  const { check, candidateWith } = searchOf(rolling, { asWritten: true })
  const on = (name: string) => ({ select: { names: [name] } })
  const wipe = (name: string) => ({ ...on(name), stage: 2, duration: '3s', kill: { wipe: true } })

  test.each<[string, Partial<WrittenFault>[], boolean]>([
    ['one of five may lose its data', [{ ...on('full-0'), validator: { change: 'join' } }, wipe('miner-0')], true],
    ['one of three may not', [{ ...on('miner-1'), validator: { change: 'leave' } }, wipe('miner-0')], false],
    ['a node that has left may', [{ ...on('miner-1'), validator: { change: 'leave' } }, wipe('miner-1')], true],
    [
      'a heavy newcomer may not',
      [{ ...on('full-0'), validator: { change: 'join', weight: 300 } }, wipe('full-0')],
      false,
    ],
  ])('%s', (_, faults, isAllowed) => {
    expect(check(candidateWith(faults))).toEqual(isAllowed ? expect.any(Object) : expect.stringMatching(/quorum|twice/))
  })
})

describe('on a chain that jails', () => {
  const jailing = (jail: string) => ({
    chain: { protocol: 'cosmos', calendar: { 'signing-window': { lasts: 12 }, jail: { lasts: jail } } },
    groups: [{ name: 'miner', role: 'validator', count: 5 }],
  })
  const { check, candidateWith, state } = searchOf(jailing('60s'), { asWritten: true })

  test('a validator returns only if its time in jail is short enough for a run', () => {
    expect(state.notDrawn).not.toHaveProperty('unjail')
    expect(searchOf(jailing('10m'), { asWritten: true }).state.notDrawn).toHaveProperty('unjail')
  })

  test('one that may be in jail is not asked to leave', () => {
    const away = { select: { names: ['miner-0'] }, duration: '20s', kill: {} }
    const leaves = (name: string) => ({ select: { names: [name] }, stage: 2, validator: { change: 'leave' as const } })
    expect(check(candidateWith([away, leaves('miner-0')]))).toContain('may be in jail')
    expect(check(candidateWith([away, leaves('miner-1')]))).toBeTypeOf('object')
  })
})
