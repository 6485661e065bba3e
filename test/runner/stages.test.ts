// Runs in stages on clients with a bug, in virtual time.
// @module-tag untimed

import { expect, test, vi } from 'vitest'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { runAndJudge } from './judged-run.ts'
import { startToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const cutOff: ExperimentFault = {
  name: 'cut',
  atMs: 0,
  durationMs: 2_000,
  select: { names: ['c'] },
  action: { kind: 'partition', shape: 'isolate', direction: 'both' },
}

/** Returns an experiment that cuts `c` off, and kills it in a second stage. */
const inStages = (healWithinMs: number): Experiment => ({
  name: 'stages',
  testnet: 'toy',
  seed: 's',
  injector: 'auto',
  steadyState: { withinMs: 10_000, samples: 2, finalizing: true },
  faults: [cutOff, { ...cutOff, name: 'cure', stage: { number: 2, atMs: 0 }, action: { kind: 'kill' } }],
  limits: [],
  heal: { withinMs: healWithinMs, samples: 2, lostTransactions: 0, lostBlocks: 0, observeMs: 1_000 },
})

test('a fork ends the wait for the heal before the next stage', async () => {
  const toy = startToyNetwork()
  let hasForked = false
  const { record, verdict } = await runAndJudge({
    experiment: inStages(180_000),
    target: toy.target(),
    onProgress: () => {
      const [alone, other] = ['c', 'a'].map(name => toy.node(name))
      const own = alone?.chain().find(({ hash }) => !other?.blocks.has(hash))
      const rival = other?.chain().find(({ height }) => height === own?.height)
      if (hasForked || !alone || !other || !own || !rival) return
      hasForked = true
      alone.finalized = own
      other.finalized = rival
      // It keeps its branch, so the network never heals.
      const take = alone.take.bind(alone)
      alone.take = (block, from) => (from === 'self' ? take(block, from) : undefined)
    },
  })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'fork' } })
  expect(record.windows).toHaveLength(1)
  expect(record.phases.at(-1)!.at - record.windows[0]!.liftedAt!).toBeLessThan(record.experiment.heal.withinMs)
})

test('a restart in the next stage does not hide that a validator has stopped proposing', async () => {
  const toy = startToyNetwork()
  const victim = toy.node('c')
  const { startedAt } = victim
  // From its first reorg until it is restarted, its new blocks reach nobody.
  const hasStopped = (): boolean => victim.deepest > 0 && victim.startedAt === startedAt
  for (const node of toy.nodes) {
    const take = node.take.bind(node)
    node.take = (block, from) => {
      const isMissed = block.producer === victim.name && hasStopped() && !victim.blocks.has(block.hash)
      if (!isMissed) take(block, from)
    }
  }
  const { verdict } = await runAndJudge({ experiment: inStages(10_000), target: toy.target() })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'validators' }, targets: [{ fault: 'cut' }] })
})

const bursts: ExperimentFault = {
  name: 'load',
  atMs: 0,
  durationMs: 30_000,
  select: {},
  action: { kind: 'transactions', rate: 10, shape: 'bursts' },
}

test('a crash ends the transactions of a stage, calls off a fault that waits, and the record says so', async () => {
  const toy = startToyNetwork()
  const waiting: ExperimentFault = { ...cutOff, when: { height: 1_000_000, delayMs: 0, withinMs: 120_000 } }
  let hasCrashed = false
  const { record, verdict } = await runAndJudge({
    experiment: { ...inStages(10_000), faults: [bursts, waiting] },
    target: toy.target(),
    onProgress: ({ faults }) => {
      if (faults[0]?.state !== 'active' || hasCrashed) return
      hasCrashed = true
      toy.node('b').restart()
    },
  })
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'crash' } })
  expect(record.windows).toMatchObject([{ fault: 'load', liftedAt: record.cutShortAt }])
  expect(record.phases.at(-1)?.at).toBeLessThan(record.windows[0]?.plannedEnd ?? 0)
})

test('bursts go on with transfers alone if no node can have the generator', async () => {
  const target = startToyNetwork().target()
  const { record } = await runAndJudge({
    experiment: { ...inStages(10_000), faults: [{ ...bursts, durationMs: 6_000 }] },
    target: { ...target, testnet: { ...target.testnet, load: { ...target.testnet.load, generator: {} } } },
  })
  expect(record.generator).toBeUndefined()
  expect(record.windows).toMatchObject([{ fault: 'load', failures: [] }])
})
