// What `spec.releases` gives the nodes, which faults it allows, and which upgrades it adds.
import { describe, expect, test } from 'vitest'
import { withRelease } from '../api/testnet/releases.ts'
import { joinTestnets } from '../api/testnet/several-testnets.ts'
import { compile } from '../chaos/faults/compile.ts'
import { readExperiment } from '../sdk/documents.ts'
import { UnfitError } from '../sdk/errors.ts'
import { planRuns, type TestnetUnderTest } from '../sdk/experiment-plan.ts'
import { planErrors, testnetAt } from '../test/fixtures/sites.ts'
import { groupImage, namesImages, withoutImages } from './containers/images.ts'
import { clientOf, placements } from './expand.ts'
import { experimentOn } from './experiments/heal-time.ts'

const next = { args: ['--v2'] }
const together = { next, sideBySide: true }
const reversible = { ...together, downgrade: true }
const halting = (halt: object) => ({ next, sideBySide: false, halt })
const byCommand = halting({ command: ['halt', '{height}'] })
const fixed = halting({ height: 30 })
const validators = { name: 'all', role: 'validator', count: 4 }
const on = (releases: object | undefined, ...groups: object[]) =>
  testnetAt('process', { releases, groups: groups.length > 0 ? groups : [validators] })

test.each<[object | undefined, string, object?]>([
  [{ sideBySide: true }, 'both releases are the same build'],
  [{ next }, 'sideBySide'],
  [{ next, sideBySide: false }, 'says where the previous release halts'],
  [{ ...fixed, sideBySide: true }, 'applies only with `sideBySide: false`'],
  [{ ...fixed, downgrade: true }, 'needs `sideBySide: true`'],
  [{ ...together, syncsOldBlocks: true }, 'includes that promise'],
  [halting({ height: 30, plan: 'v2' }), 'needs exactly one field'],
  [halting({ command: ['halt'] }), 'does not get the height'],
  [halting({ command: ['halt', '{height}', '{peers}'] }), '{peers}, which is not a placeholder'],
  [{ ...together, next: { command: 'new', version: 'v1.0.0' } }, 'does not apply with `command`'],
  [{ ...together, next: { args: ['{hme}'] } }, '{hme}'],
  [undefined, 'needs `spec.releases`', { release: 'next' }],
  [fixed, 'cannot sync the blocks of the previous release', { release: 'next', joins: { height: 40 } }],
  [fixed, 'on a snapshot of the next one', { sync: 'snapshot', joins: { height: 40 } }],
])('a Testnet with %j is refused: %s', (releases, message, late = {}) => {
  expect(() => on(releases, validators, { name: 'late', role: 'full', ...late })).toThrow(message)
})

test('a release replaces the program of the client, and adds to its arguments', () => {
  const client = { command: './dev', args: ['--own'], image: 'chain:dev' }
  const releases = { previous: { version: 'v0.38.21' }, next: { image: 'other:2', ...next }, sideBySide: true }
  const { spec } = on(releases, { ...validators, client }).testnet
  const buildsOf = (own: typeof spec) =>
    own.groups.map(group => ({ ...clientOf({ spec }, group)?.settings, image: groupImage(spec, group) }))
  expect(buildsOf(spec)).toMatchObject([{ command: undefined, image: 'chain:v0.38.21', args: ['--own'] }])
  expect(buildsOf(withRelease(spec, 'next'))).toMatchObject([
    { command: './dev', image: 'other:2', args: ['--own', '--v2'] },
  ])
})

test('the image of one release makes the nodes containers, and without images no two releases remain', () => {
  const { spec } = on({ next: { image: 'chain:2' }, sideBySide: true }).testnet
  expect(namesImages(spec)).toBe(true)
  expect(withoutImages(spec).releases).toBeUndefined()
})

const first = { names: ['all-0'] }
const up = { name: 'up', replace: { release: 'next' } }
const down = { name: 'down', stage: 2, replace: { release: 'previous' } }
const upgrade = { name: 'v2', upgrade: {} }
const wipe = { name: 'lost', stage: 2, duration: '5s', select: first, kill: { wipe: true } }

function problemsOf(place: TestnetUnderTest, faults: object[], more: object = {}): string {
  try {
    return planErrors(place, { faults, ...more }).join('; ')
  } catch (error) {
    return (error as Error).message
  }
}

test.each<[string, object, object[]]>([
  ['an upgrade, a downgrade and an upgrade', reversible, [up, down, { ...up, name: 'again', stage: 3 }]],
  [
    'two halves in turn',
    together,
    [
      { ...up, select: first },
      { ...up, name: 'b', stage: 2, select: { names: ['all-1'] } },
    ],
  ],
  ['a wipe of an upgraded node', together, [up, wipe]],
  ['a pause right after an upgrade', together, [up, { name: 'b', when: { after: 'up' }, duration: '5s', pause: {} }]],
  ['a wipe after a halt', byCommand, [upgrade, wipe]],
  [
    'a wipe before a halt',
    byCommand,
    [
      { ...wipe, stage: 1 },
      { ...upgrade, stage: 2 },
    ],
  ],
  [
    'a crash at the halt',
    fixed,
    [upgrade, { name: 'b', when: { height: 29 }, duration: '5s', select: first, kill: {} }],
  ],
])('%s can run as processes and in pods', (_, releases, faults) => {
  expect(problemsOf(on(releases), faults)).toBe('')
  expect(problemsOf(testnetAt('pod', { releases }), faults)).toBe('')
})

test.each<[string, object | undefined, object[], object?]>([
  ['names no releases', undefined, [up]],
  ['names no releases', undefined, [upgrade]],
  ['neither halts', together, [upgrade]],
  ['cannot run side by side', byCommand, [up]],
  ['do not promise a downgrade', together, [up, down]],
  ['do not promise a downgrade', together, [{ ...up, duration: '9s' }]],
  ['would already run the next release', together, [up, { ...up, name: 'b', stage: 2 }]],
  ['would already run the previous release', reversible, [{ ...up, select: first }, down]],
  ['while `up` changes its build', reversible, [up, { ...down, duration: '9s' }]],
  ['while `up` changes its build', reversible, [up, { ...down, stage: 1, at: '9s' }]],
  [
    'move the upgrade to the first stage',
    fixed,
    [
      { ...wipe, stage: 1 },
      { ...upgrade, stage: 2 },
    ],
  ],
  ['wiped during v2', byCommand, [upgrade, { ...wipe, stage: 1, at: '20s' }]],
  ['is wiped once', byCommand, [upgrade, { ...wipe, repeat: { times: 2, every: '30s' } }]],
  [
    'a network that stays apart',
    fixed,
    [{ name: 'cut', duration: '9s', partition: { shape: 'halves' } }],
    { expect: 'apart' },
  ],
  ['before a soak', fixed, [], { soak: { for: '1h' } }],
  ['`plan` needs the governance', halting({ plan: 'v2' }), [upgrade]],
])('an experiment is refused with "%s"', (message, releases, faults, more) => {
  expect(problemsOf(on(releases), faults, more)).toContain(message)
})

test('a change of release leaves out the groups that start with it, and is refused if no other remains', () => {
  const newcomer = { name: 'late', role: 'full', release: 'next', joins: { height: 40 } }
  expect(problemsOf(on(together, validators, newcomer), [up])).toBe('')
  expect(problemsOf(on(together, { ...validators, release: 'next' }), [up])).toContain('already run the next release')
})

describe('the library', () => {
  const read = (name: string) => readExperiment(`examples/chaos/${name}.yaml`)
  const sideBySide = ['rolling-upgrade', 'mixed-releases', 'sync-old-history']
  const coordinated = ['coordinated-upgrade', 'sync-across-upgrade']
  function fits(name: string, releases: object): boolean {
    try {
      return planRuns(read(name), on(releases), 0).length > 0
    } catch (error) {
      if (error instanceof UnfitError) return false
      throw error
    }
  }
  test.each<[object, string[]]>([
    [together, sideBySide],
    [reversible, [...sideBySide, 'downgrade']],
    [byCommand, coordinated],
    [fixed, coordinated],
  ])('has experiments for %j', (releases, expected) => {
    const all = [...sideBySide, 'downgrade', ...coordinated, 'halves', 'back-without-data']
    expect(all.filter(name => fits(name, releases))).toEqual([...expected, 'halves', 'back-without-data'])
  })

  const stagesOf = (name: string, { testnet }: TestnetUnderTest) =>
    experimentOn(read(name).value, testnet).faults.map(({ name, stage }) => `${stage?.number ?? 1} ${name}`)
  test('gets an upgrade first only where the nodes halt in any case, and one more after a wipe', () => {
    expect(stagesOf('back-without-data', on(fixed))).toEqual(['2 lost', '1 upgrade', '2 lost-upgrade'])
    expect(stagesOf('back-without-data', on(byCommand))).toEqual(['1 lost'])
    expect(stagesOf('back-without-data', on(fixed, { ...validators, release: 'next' }))).toEqual(['1 lost'])
    expect(stagesOf('sync-across-upgrade', on(fixed))).toEqual(['1 upgrade', '2 lost', '2 lost-upgrade'])
  })

  test('lets a wiped node keep the next release if that can sync the old blocks', () => {
    const syncing = { ...fixed, syncsOldBlocks: true }
    const newcomer = { name: 'late', role: 'full', release: 'next', joins: { height: 40 } }
    const place = on(syncing, validators, newcomer)
    expect(fits('sync-across-upgrade', syncing)).toBe(true)
    expect(stagesOf('sync-across-upgrade', place)).toEqual(['1 upgrade', '2 lost'])
    const [, lost] = experimentOn(read('sync-across-upgrade').value, place.testnet).faults
    expect(lost?.action).not.toHaveProperty('release')
  })

  test('need not show what only that upgrade tests', () => {
    const { testnet } = on(fixed)
    const compiled = compile(experimentOn(read('halves').value, testnet), placements(testnet))
    expect(compiled.flatMap(({ traits }) => traits.tests)).not.toContain('durability')
  })

  test('does not fit a file with several testnets if it needs such an upgrade', () => {
    const { testnet } = on(fixed)
    const other = { ...on(undefined).testnet, metadata: { name: 'other' } }
    const place = { testnet: joinTestnets([testnet, other]), world: 'local' } as const
    expect(() => planRuns(read('halves'), place, 0)).toThrow('in a run of several testnets')
  })

  test('keeps its limits beside an upgrade that Trellis adds', () => {
    expect(experimentOn(read('halves').value, on(fixed).testnet).limits).toMatchObject([{ is: 'stalls' }])
  })
})

test('a change of release is refused if only one of the two has an image', () => {
  const spec = { faults: [{ name: 'roll', replace: { release: 'next' } }] }
  const client = { exec: { command: ['chaind'], api: 'cometbft' } }
  const errorsWith = (images: object) => () =>
    planErrors(
      testnetAt('pod', {
        chain: { protocol: 'exec' },
        groups: [{ ...validators, client }],
        releases: { ...images, sideBySide: true },
      }),
      spec,
    )
  const previous = { image: 'chain:1' }
  expect(errorsWith({ previous })).toThrow('spec.releases.next.image')
  expect(errorsWith({ previous, next: { image: 'chain:2' } })).not.toThrow()
})
