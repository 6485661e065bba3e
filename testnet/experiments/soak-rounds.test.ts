import { expect, test } from 'vitest'
import type { Site } from '../../api/sites.ts'
import type { SoakState } from '../../chaos/soak/state.ts'
import {
  experimentPath,
  filesInFolder,
  readExperiment,
  readExperimentFile,
  withSoakLength,
} from '../../sdk/documents.ts'
import { planErrors, testnetAt } from '../../test/fixtures/sites.ts'
import { beginSoak, describeSoak, planRound, type SoakSubject } from './soak-rounds.ts'

const soak = readExperiment(experimentPath('soak')).value

function soakAt(site: Site, more: object = {}): SoakSubject {
  return { ...testnetAt(site, more), experiment: { ...soak, spec: { ...soak.spec, testnet: 'net' } } }
}

function roundAfter(subject: SoakSubject, passed: number, more: Partial<SoakState> = {}, now = 0) {
  return planRound(subject, { ...beginSoak(subject, 0), rounds: { passed, failed: 0, inconclusive: 0 }, ...more }, now)
}

const atHeight = (height: number) => ({ way: { from: { height: 1, time: 0 }, to: { height, time: 0 }, crossings: {} } })

test.each<Site>(['builtIn', 'process', 'image', 'pod'])(
  'restarts, wipes, pauses and cuts one node at the site %s',
  site => {
    const faults = describeSoak(soakAt(site), 0)[1]
    expect(faults).toMatch(/^faults: one in each round, on all-3: restart, wipe, .*pause, cut$/)
  },
)

test('begins with a calm round, and then takes the faults in turns', () => {
  const faults = [0, 1, 2, 3, 4, 5].map(passed => roundAfter(soakAt('builtIn'), passed).fault)
  expect(faults).toEqual([undefined, 'restart', 'wipe', 'pause', 'restart', 'wipe'])
  expect(roundAfter(soakAt('builtIn'), 6, { faults: { pause: 1 } }).fault).toBe('cut')
})

test('spares the validators if there is a full node, and a single node always', () => {
  const groups = [
    { name: 'rpc', role: 'full' },
    { name: 'all', role: 'validator', count: 4 },
  ]
  expect(roundAfter(soakAt('process', { groups }), 1).experiment.spec.faults).toMatchObject([
    { select: { names: ['rpc-0'] } },
  ])
  expect(roundAfter(soakAt('process', { groups: [{ name: 'all', role: 'validator' }] }), 1)).toMatchObject({
    experiment: { spec: { faults: [] } },
    skipped: { restart: 'the testnet has no node to spare' },
  })
})

test('leaves out a fault that the chain need not survive', () => {
  const groups = [{ name: 'all', role: 'validator', count: 2 }]
  expect(roundAfter(soakAt('process', { groups }), 2)).toMatchObject({
    experiment: { spec: { faults: [] } },
    skipped: { wipe: expect.stringContaining('would not have the quorum') },
  })
})

test('gives a sync more time on a longer chain, and stops wiping before it would take too long', () => {
  const subject = soakAt('process')
  expect(roundAfter(subject, 2, atHeight(1_000)).experiment.spec.heal.within).toBe('1030s')
  expect(roundAfter(subject, 2, atHeight(2_000)).skipped).toHaveProperty('wipe')
  const series = [{ figure: 'syncPerBlock', points: [{ at: 0, value: 10, rounds: 1 }] }] as const
  expect(roundAfter(subject, 2, { ...atHeight(20_000), series }).experiment.spec.heal.within).toBe('830s')
})

test('changes the validators so that the set is as before, and not while it differs', () => {
  const changesAfter = (more = {}) =>
    roundAfter(soakAt('process'), 3, more).experiment.spec.faults.map(({ name }) => name)
  expect(changesAfter()).toEqual(['weight', 'leave', 'join'])
  expect(changesAfter({ spareWeight: 0 })).toEqual(['pause'])
})

test('jumps to an entry of the calendar that it would not reach', () => {
  const chain = { calendar: { soon: { every: '10m' }, unbonding: { lasts: '21d' } } }
  const { experiment } = roundAfter(soakAt('builtIn', { chain }), 3, atHeight(100))
  expect(experiment.spec.faults).toMatchObject([{ timeJump: { to: 'unbonding' } }])
})

test('the last round takes the rest of the time, and one after it is calm', () => {
  const subject = soakAt('process')
  expect(roundAfter(subject, 1).experiment.spec.heal.observe).toBe('150s')
  expect(roundAfter(subject, 1, {}, 3_400_000).experiment.spec.heal.observe).toBe('200s')
  expect(roundAfter(subject, 1, {}, 3_600_000).fault).toBeUndefined()
})

test('refuses faults of its own, and a limit on the load that each round would spend again', () => {
  const spec = { soak: { for: '1h' }, faults: [] }
  const faults = [{ name: 'stop', duration: '1s', pause: {} }]
  expect(() => planErrors(testnetAt('process'), { ...spec, faults })).toThrow(/a soak chooses its own faults/)
  expect(() => planErrors(testnetAt('process', { load: { rate: 1, limit: { transactions: 9 } } }), spec)).toThrow(
    /again in each round/,
  )
  expect(planErrors(testnetAt('process', { ttl: '30m' }), spec)).toEqual([expect.stringContaining('raise spec.ttl')])
})

test('is not among all experiments of the library, and takes its length from the command', () => {
  expect(filesInFolder(experimentPath('all'))).not.toContain(experimentPath('soak'))
  const file = readExperimentFile(experimentPath('soak'))
  expect(withSoakLength(file, '8h')).toMatchObject({
    parsed: { value: { spec: { soak: { for: '8h' } } } },
    written: { spec: { soak: { for: '8h' } } },
  })
  expect(() => withSoakLength(file, '8')).toThrow(/^--for 8: /)
  expect(() => withSoakLength(readExperimentFile(experimentPath('halves')), '8h')).toThrow(/only for a soak/)
})
