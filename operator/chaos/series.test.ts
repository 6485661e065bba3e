import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { EndPhase } from '../../api/cluster/status.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { experiment, iso, planAt, planOfOne, T0, testnet, written } from '../../test/fixtures/operator/chaos-worlds.ts'
import { isOver } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

const MINUTE = 60_000
const DAY_MINUTES = 24 * 60

/** The experiments of a testnet over time. Each plan sees the results of the one before. */
class Lab {
  experiments: StoredExperiment[]
  now = T0
  readonly made: string[] = []
  readonly seeds: string[] = []

  constructor(spec: object) {
    this.experiments = [experiment('nightly', { spec })]
  }

  /** `until`: number of writes before the operator dies. */
  reconcile(until = Number.POSITIVE_INFINITY): number | undefined {
    let writes = 0
    const may = () => writes++ < until
    const { experiments, requeueAfterMs } = planAt(this.now, { experiments: this.experiments })
    for (const plan of experiments) {
      const { name } = plan.experiment.metadata
      if (plan.status && may())
        this.experiments = this.experiments.map(each => (each.metadata.name === name ? written(plan) : each))
      for (const { object, resource } of plan.create) {
        if (resource.plural !== 'chaosexperiments' || !may()) continue
        if (this.experiments.some(({ metadata }) => metadata.name === object.metadata.name)) continue
        const run = object as StoredExperiment
        this.made.push(run.metadata.name)
        this.seeds.push((run.spec as { seed: string }).seed)
        const metadata = {
          ...run.metadata,
          uid: `u-${run.metadata.name}`,
          creationTimestamp: iso(this.now),
          generation: 1,
        }
        this.experiments.push({ ...run, metadata })
      }
      for (const { name: removed } of plan.remove)
        if (may()) this.experiments = this.experiments.filter(({ metadata }) => metadata.name !== removed)
    }
    return requeueAfterMs
  }

  settle(): void {
    for (let passes = 0; passes < 4; passes++) this.reconcile()
  }

  get series(): StoredExperiment {
    return this.experiments[0]!
  }

  get runs(): string[] {
    return this.experiments.slice(1).map(({ metadata }) => metadata.name)
  }

  /** Changes the spec of the series as the API server would, and lets the operator see it. */
  edit(change: object): void {
    const { metadata, spec } = this.series
    const generation = (metadata.generation ?? 0) + 1
    this.experiments[0] = {
      ...this.series,
      metadata: { ...metadata, generation },
      spec: { ...(spec as object), ...change },
    }
    this.settle()
  }

  at(minutes: number): void {
    this.now = T0 + minutes * MINUTE
    this.settle()
  }

  end(phase: EndPhase): void {
    this.experiments = this.experiments.map(each =>
      each === this.series || isOver(each) ? each : { ...each, status: { ...each.status, phase } },
    )
  }
}

const daily = { schedule: { cron: '30 12 * * *' } }

describe('repeats', () => {
  test('run one after the other with different seeds, and are summed up', () => {
    const lab = new Lab({ repeat: 3, seed: 's' })
    for (const phase of ['Passed', 'Failed', 'Passed'] as const) {
      lab.settle()
      expect(lab.runs.filter(name => name !== 'nightly').length).toBe(lab.made.length)
      lab.end(phase)
    }
    lab.settle()
    expect(lab.made).toEqual(['nightly-1', 'nightly-2', 'nightly-3'])
    expect(lab.seeds).toEqual(['s/1', 's/2', 's/3'])
    expect(lab.series.status).toMatchObject({
      phase: 'Failed',
      reason: 'RunsFailed',
      message: '2 of 3 runs passed, 1 failed',
      runs: { made: 3, passed: 2, failed: 1 },
    })
  })

  test('keep the newest runs, and the counts of all', () => {
    const lab = new Lab({ repeat: 6, keep: 2 })
    for (let run = 0; run < 6; run++) {
      lab.settle()
      lab.end('Passed')
    }
    lab.settle()
    expect(lab.runs).toEqual(['nightly-5', 'nightly-6'])
    expect(lab.series.status).toMatchObject({ phase: 'Passed', reason: 'AllPassed', runs: { made: 6, passed: 6 } })
  })

  test('that are aborted abort the present run', () => {
    const lab = new Lab({ repeat: 3 })
    lab.settle()
    lab.experiments[0] = { ...lab.series, spec: { ...(lab.series.spec as object), abort: true } }
    lab.settle()
    expect(lab.experiments.map(({ status }) => status?.phase)).toEqual(['Aborted', 'Aborted'])
    expect(lab.made).toEqual(['nightly-1'])
  })

  test('end the same way wherever an operator dies', { tags: 'gate' }, async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: 3 }), { maxLength: 24 }), deaths => {
        const lab = new Lab({ repeat: 3, keep: 1 })
        for (let step = 0; step < 40 && !isOver(lab.series); step++) {
          lab.reconcile(deaths[step])
          if (step % 3 === 2) lab.end('Passed')
        }
        lab.settle()
        expect(lab.made).toEqual(['nightly-1', 'nightly-2', 'nightly-3'])
        expect(lab.series.status).toMatchObject({ phase: 'Passed', runs: { made: 3, passed: 3 } })
      }),
      { numRuns: 60 },
    )
  })
})

describe('a matrix', () => {
  const variations = {
    'faults.cut.duration': ['10s', '20s'],
    'heal.lostBlocks': [3],
  }
  const all = (lab: Lab, runs: number): void => {
    for (let run = 0; run < runs; run++) {
      lab.settle()
      lab.end('Passed')
    }
    lab.settle()
  }
  const specs = (lab: Lab) => lab.experiments.slice(1).map(({ spec }) => spec as ChaosExperiment['spec'])

  test('runs each combination once, and keeps all runs', () => {
    const lab = new Lab({ variations, keep: 1 })
    all(lab, 2)
    expect(lab.runs).toEqual(['nightly-1', 'nightly-2'])
    expect(lab.seeds).toEqual(['nightly', 'nightly'])
    expect(specs(lab)).toMatchObject([
      { faults: [{ duration: '10s' }], heal: { lostBlocks: 3 } },
      { faults: [{ duration: '20s' }], heal: { lostBlocks: 3 } },
    ])
    expect(specs(lab).some(spec => 'variations' in spec)).toBe(false)
    expect(lab.experiments[2]?.metadata.annotations).toEqual({
      'trellis.dev/values': 'faults.cut.duration 20s, heal.lostBlocks 3',
    })
    expect(lab.series.status).toMatchObject({ phase: 'Passed', runs: { made: 2, passed: 2 } })
  })

  test('with repeats runs all combinations repeatedly, each time with another seed', () => {
    const lab = new Lab({ variations, repeat: 2 })
    all(lab, 4)
    expect(specs(lab).map(({ faults }) => faults[0]?.duration)).toEqual(['10s', '20s', '10s', '20s'])
    expect(lab.seeds).toEqual(['nightly/1', 'nightly/1', 'nightly/2', 'nightly/2'])
    expect(lab.series.status).toMatchObject({ phase: 'Passed', runs: { made: 4 } })
  })

  test.each([
    [
      'does not fit the testnet with one of its values',
      { 'faults.cut.select.count': [2, 1] },
      'Invalid',
      /needs 2 \(with faults\.cut\.select\.count 1\)/,
    ],
    ['varies the testnet', { 'testnet.network.stack': ['casper'] }, 'Unsupported', /needs its own testnet/],
  ])('that %s makes no run', (_name, entry, reason, message) => {
    const lab = new Lab({ variations: entry })
    lab.settle()
    expect(lab.made).toEqual([])
    expect(lab.series.status).toMatchObject({ phase: 'Inconclusive', reason, message: expect.stringMatching(message) })
  })

  test('that needs net agents makes no run in a cluster without them', () => {
    const api = { head: { get: '/blocks/latest', finalized: 'height' }, block: { get: '/blocks/{height}' } }
    const pods = { labels: { app: 'chain' }, port: 8545 }
    const selecting = testnet(
      {},
      {
        chain: { protocol: 'exec', blockInterval: '1s', promises: { finality: 'instant' } },
        groups: [{ name: 'all', role: 'validator', pods, client: { exec: { api } } }],
      },
    )
    const members = ['a', 'b', 'c', 'd'].map(name => ({ name, group: 'all', pod: name, uid: name }))
    const storedTestnet = { ...selecting, status: { ...selecting.status, members } }
    const experiments = [experiment('a', { spec: { variations: { 'faults.cut.duration': ['10s', '20s'] } } })]
    expect(planOfOne(T0, 'a', { storedTestnet, experiments })).toMatchObject({
      status: { reason: 'Unsupported', message: expect.stringContaining('the cluster has no net agents') },
      create: [],
    })
  })
})

describe('a schedule', () => {
  test('reports its next time, and runs then', () => {
    const lab = new Lab(daily)
    expect(lab.reconcile()).toBe(30 * MINUTE + 1)
    lab.settle()
    expect(lab.made).toEqual([])
    expect(lab.series.status).toMatchObject({
      phase: 'Pending',
      reason: 'Scheduled',
      runs: { nextTime: iso(T0 + 30 * MINUTE) },
    })
    lab.now = T0 + 30 * MINUTE
    lab.settle()
    expect(lab.made).toEqual(['nightly-1'])
    expect(lab.series.status).toMatchObject({
      phase: 'Running',
      reason: 'RunUnderWay',
      message: 'run 1 (nightly-1) is under way',
      runs: { nextTime: iso(T0 + (24 * 60 + 30) * MINUTE) },
    })
    lab.end('Passed')
    lab.settle()
    expect(lab.made).toEqual(['nightly-1'])
  })

  test('runs once for several missed times', () => {
    const lab = new Lab(daily)
    lab.settle()
    lab.now = T0 + 10 * 24 * 60 * MINUTE
    lab.settle()
    lab.end('Passed')
    lab.settle()
    expect(lab.made).toEqual(['nightly-1'])
  })

  test.each([
    ['skips', 'refuse', ['nightly-1']],
    ['waits for', 'queue', ['nightly-1', 'nightly-2']],
  ])('%s a scheduled time during a run with whenBusy %s', (_name, whenBusy, made) => {
    const lab = new Lab({ schedule: { cron: '*/2 * * * *' }, whenBusy })
    for (const minute of [0, 2, 4]) {
      lab.now = T0 + minute * MINUTE
      lab.settle()
    }
    lab.now += 1
    lab.end('Passed')
    lab.settle()
    expect(lab.made).toEqual(made)
  })

  test('ends after the given number of runs', () => {
    const lab = new Lab({ ...daily, repeat: 2 })
    for (const day of [0, 1, 2]) {
      lab.now = T0 + (day * 24 * 60 + 30) * MINUTE
      lab.settle()
      lab.end('Inconclusive')
      lab.settle()
    }
    expect(lab.made).toEqual(['nightly-1', 'nightly-2'])
    expect(lab.series.status).toMatchObject({ phase: 'Inconclusive', reason: 'NotAllPassed' })
  })
})

describe('a schedule that is changed', () => {
  const longer = [{ name: 'cut', duration: '20s', partition: { shape: 'halves' } }]

  test('leaves its present run alone, makes the next one by the new spec, and keeps both', () => {
    const lab = new Lab(daily)
    lab.at(30)
    const running = lab.experiments[1]
    lab.edit({ faults: longer })
    expect(lab.experiments[1]).toEqual(running)
    lab.end('Passed')
    lab.at(DAY_MINUTES + 30)
    expect(lab.experiments.slice(1).map(({ spec }) => spec)).toMatchObject([
      { faults: [{ duration: '10s' }] },
      { faults: [{ duration: '20s' }] },
    ])
    expect(lab.series.status?.runs).toMatchObject({ made: 2, passed: 1 })
  })

  test('starts no run for a new time that has already passed', () => {
    const lab = new Lab(daily)
    lab.at(20)
    lab.edit({ schedule: { cron: '10 12 * * *' } })
    lab.at(31)
    expect(lab.made).toEqual([])
    expect(lab.series.status?.runs?.nextTime).toBe(iso(T0 + (DAY_MINUTES + 10) * MINUTE))
    lab.at(DAY_MINUTES + 10)
    expect(lab.made).toEqual(['nightly-1'])
  })

  test('in its faults only still makes the run that is due', () => {
    const lab = new Lab(daily)
    lab.settle()
    lab.now = T0 + 31 * MINUTE
    lab.edit({ faults: longer })
    expect(lab.made).toEqual(['nightly-1'])
  })

  test.each([
    ['Suspended', { suspend: true }, { suspend: false }],
    ['Invalid', { schedule: { ...daily.schedule, timeZone: 'Europe/Berlim' } }, daily],
  ])('starts no run while it is %s, and makes up for none afterwards', (reason, stop, resume) => {
    const lab = new Lab({ ...daily, whenBusy: 'queue', variations: { 'heal.lostBlocks': [3] } })
    lab.at(30)
    lab.edit(stop)
    expect(lab.experiments.filter(isOver)).toEqual([])
    lab.end('Passed')
    lab.at(5 * DAY_MINUTES)
    expect(lab.series.status).toMatchObject({ phase: 'Pending', reason, runs: { nextTime: undefined } })
    const isStalled = () => lab.series.status?.conditions?.some(({ type }) => type === 'Stalled')
    expect(isStalled()).toBe(reason === 'Invalid')
    lab.edit(resume)
    expect(isStalled()).toBe(false)
    expect(lab.made).toEqual(['nightly-1'])
    expect(lab.series.status).toMatchObject({ reason: 'Scheduled', runs: { made: 1, passed: 1 } })
    lab.at(5 * DAY_MINUTES + 30)
    expect(lab.runs).toEqual(['nightly-1', 'nightly-2'])
    expect(lab.experiments[2]?.spec).not.toHaveProperty('suspend')
  })
})

test('a series with unchecked commands creates no run, even if its status says that it runs', () => {
  const faults = [{ name: 'deploy', run: { command: ['true'], image: 'busybox' } }]
  const lab = new Lab({ repeat: 2, faults })
  lab.experiments[0] = { ...lab.series, status: { plan: { seed: 'forged' } } } as StoredExperiment
  lab.settle()
  expect([lab.made, lab.series.status?.reason]).toEqual([[], 'CommandsForbidden'])
})
