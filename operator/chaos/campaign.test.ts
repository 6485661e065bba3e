// Random events for experiments, runners and the operator, in any order: two runs never overlap, and each ends.
// @module-tag gate
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { ExperimentPhase, ExperimentStatus } from '../../api/cluster/status.ts'
import {
  cut,
  endedJob,
  experiment,
  iso,
  job,
  planAt,
  T0,
  testnet,
  written,
} from '../../test/fixtures/operator/chaos-worlds.ts'
import type { Job } from '../runtime/resource.ts'
import { isOver } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

const SECOND = 1_000
/** Set `TRELLIS_PLAN_RUNS=1000` for a longer search. */
const numRuns = Number(process.env.TRELLIS_PLAN_RUNS ?? 150)

const events = [
  'runner-says',
  'runner-ends',
  'runner-dies',
  'job-vanishes',
  'testnet-breaks',
  'testnet-heals',
  'abort',
  'delete',
  'time',
] as const
const step = fc.record({
  event: fc.constantFrom(...events),
  who: fc.nat({ max: 3 }),
  seconds: fc.integer({ min: 1, max: 120 }),
  /** Writes after which the operator dies. */
  writes: fc.option(fc.nat({ max: 4 }), { nil: Number.POSITIVE_INFINITY }),
})
type Step = typeof step extends fc.Arbitrary<infer S> ? S : never

class Lab {
  experiments: StoredExperiment[]
  jobs = new Map<string, Job>()
  now = T0
  ready = true

  constructor(policies: readonly ('refuse' | 'queue')[]) {
    this.experiments = policies.map((whenBusy, index) =>
      experiment(`e${index}`, { spec: { whenBusy }, creationTimestamp: iso(T0 + (index % 2) * SECOND) }),
    )
  }

  happen({ event, who, seconds }: Step): void {
    this.now += seconds * SECOND
    const found = this.experiments[who % Math.max(1, this.experiments.length)]
    if (event === 'testnet-breaks' || event === 'testnet-heals') this.ready = event === 'testnet-heals'
    if (!found) return
    const { name } = found.metadata
    const runs = this.jobs.has(name) && !this.jobs.get(name)!.metadata.deletionTimestamp
    if (event === 'runner-says' && runs && !isOver(found))
      this.#say(name, { phase: 'Injecting', reason: 'x', message: '' })
    if (event === 'runner-ends' && runs) {
      if (!isOver(found)) this.#say(name, { phase: 'Passed', reason: 'Healed', message: '', endedAt: iso(this.now) })
      this.jobs.set(name, endedJob(name, 'Complete', this.now))
    }
    if (event === 'runner-dies' && runs) this.jobs.set(name, endedJob(name, 'Failed', this.now))
    if (event === 'job-vanishes') this.jobs.delete(name)
    if (event === 'abort')
      this.#change(name, each => ({ ...each, spec: { ...(each.spec as object), faults: [cut], abort: true } }))
    if (event === 'delete') {
      this.experiments = this.experiments.filter(({ metadata }) => metadata.name !== name)
      this.jobs.delete(name)
    }
  }

  reconcile(until: number): void {
    let writes = 0
    const may = () => writes++ < until
    const storedTestnet = testnet(this.ready ? {} : { status: 'False' })
    const { experiments } = planAt(this.now, {
      experiments: this.experiments,
      jobs: [...this.jobs.values()],
      storedTestnet,
    })
    for (const plan of experiments) {
      const { name } = plan.experiment.metadata
      if (plan.status && may()) this.#change(name, () => written(plan))
      for (const { object } of plan.create)
        if (may() && object.kind === 'Job' && !this.jobs.has(name)) this.jobs.set(name, job(name))
      for (const _ of plan.remove) if (may()) this.jobs.delete(name)
    }
  }

  /** Runs that could hold faults. */
  get underWay(): string[] {
    return this.experiments.filter(each => each.status?.plan && !isOver(each)).map(({ metadata }) => metadata.name)
  }

  get phases(): (ExperimentPhase | undefined)[] {
    return this.experiments.map(({ status }) => status?.phase)
  }

  #say(name: string, status: ExperimentStatus): void {
    this.#change(name, each => ({ ...each, status: { ...each.status, ...status } }))
  }

  #change(name: string, change: (each: StoredExperiment) => StoredExperiment): void {
    this.experiments = this.experiments.map(each => (each.metadata.name === name ? change(each) : each))
  }
}

test('experiments on one testnet never run at once, and all end', async () => {
  const policies = fc.array(fc.constantFrom('refuse' as const, 'queue' as const), { minLength: 2, maxLength: 4 })
  await fc.assert(
    fc.property(policies, fc.array(step, { maxLength: 30 }), (whenBusy, steps) => {
      const lab = new Lab(whenBusy)
      for (const each of steps) {
        lab.reconcile(each.writes)
        expect(lab.underWay.length).toBeLessThanOrEqual(1)
        const over = new Map(
          lab.experiments.filter(isOver).map(({ metadata, status }) => [metadata.name, status?.phase]),
        )
        lab.happen(each)
        lab.reconcile(each.writes)
        // A final phase never changes.
        for (const { metadata, status } of lab.experiments)
          if (over.has(metadata.name)) expect(status?.phase).toBe(over.get(metadata.name))
      }
      // From here on only time passes, enough for the longest run of each experiment in turn.
      for (let passes = 0; passes < 60; passes++) {
        lab.now += 60 * SECOND
        lab.reconcile(Number.POSITIVE_INFINITY)
        expect(lab.underWay.length).toBeLessThanOrEqual(1)
      }
      expect(
        lab.experiments.filter(each => !isOver(each)),
        lab.phases.join(),
      ).toEqual([])
      expect([...lab.jobs.values()].filter(({ status }) => !status?.conditions)).toEqual([])
    }),
    { numRuns },
  )
})
