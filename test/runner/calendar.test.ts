// Runs on a chain with a calendar, in virtual time.
// @module-tag untimed

import { expect, test, vi } from 'vitest'
import { calendarSchema, resolveCalendar, type WrittenCalendar } from '../../api/testnet/calendar.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { heightAt } from '../../chaos/history/rounds.ts'
import type { Experiment, ExperimentFault, Trigger } from '../../chaos/model/values.ts'
import { runTimelineOf } from '../../chaos/report/evidence/timeline.ts'
import { remarkTexts } from '../../chaos/report/outcome.ts'
import { exampleOf } from '../guide-examples.ts'
import { runAndJudge } from './judged-run.ts'
import { startToyNetwork, type ToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const restart: ExperimentFault = {
  name: 'crash',
  atMs: 0,
  durationMs: 1_000,
  select: { names: ['c'] },
  action: { kind: 'kill' },
}

function experimentWith(when?: Omit<Trigger, 'delayMs'>): Experiment {
  return {
    name: 'calendar',
    testnet: 'toy',
    seed: 's',
    injector: 'auto',
    steadyState: { withinMs: 10_000, samples: 2, finalizing: true },
    faults: [{ ...restart, ...(when && { when: { ...when, delayMs: 0 } }) }],
    limits: [],
    heal: { withinMs: 30_000, samples: 2, lostBlocks: 0 },
  }
}

async function runWith(toy: ToyNetwork, calendar: WrittenCalendar, experiment = experimentWith()) {
  const target = toy.target({ testnet: { ...toy.facts, calendar: resolveCalendar(calendar) } })
  const { record, verdict } = await runAndJudge({ experiment, target })
  const history = historyOf(record)
  return { record, verdict, history, lastHeight: heightAt(history.rounds, Infinity) }
}

/** Returns a network whose node `c` takes no block from this height on, once it has been restarted. */
function startWithColdCache(height: number): ToyNetwork {
  const toy = startToyNetwork()
  const victim = toy.node('c')
  const { startedAt } = victim
  const take = victim.take.bind(victim)
  victim.take = (block, from) =>
    victim.startedAt !== startedAt && block.height >= height ? undefined : take(block, from)
  return toy
}

test('without a calendar, a run ends before a node fails at the next epoch', async () => {
  const { verdict } = await runWith(startWithColdCache(200), {})
  expect(verdict.result).toBe('passed')
})

test('with the calendar that run fails, and names the boundary', async () => {
  const { verdict } = await runWith(startWithColdCache(200), { epoch: { every: 200 } })
  expect(verdict.result).toBe('failed')
  expect(verdict.reason).toContain('that was at the boundary epoch at height 200')
})

test('a run sends transactions until it is beyond the next boundary, and then ends', async () => {
  const { verdict, record, history, lastHeight } = await runWith(startToyNetwork(), { epoch: { every: 200 } })
  expect(verdict.result).toBe('passed')
  expect(verdict.calendar).toEqual([{ name: 'epoch', crossings: 1, last: 'epoch at height 200' }])
  expect(lastHeight).toBeGreaterThan(240)
  expect(lastHeight).toBeLessThan(320)
  expect(heightAt(history.rounds, record.workload?.sending?.to ?? 0)).toBeGreaterThan(200)
  expect(runTimelineOf(history, verdict, []).filter(({ kind }) => kind === 'boundary')).toMatchObject([
    { text: 'the chain crosses epoch at height 200' },
  ])
})

test('a run does not wait for a boundary that is out of reach, and names it with the way there', async () => {
  const { verdict, lastHeight } = await runWith(startToyNetwork(), { fork: { at: 3_000 } })
  expect(verdict.result).toBe('passed')
  expect(lastHeight).toBeLessThan(300)
  expect(remarkTexts(verdict)).toContainEqual(
    expect.stringMatching(/^the run did not reach fork at height 3000, \d+ blocks .*`heal.observe: 5m`/),
  )
})

test('the calendar of the guide is crossed as far as it is in reach', async () => {
  const calendar = calendarSchema.parse(exampleOf('docs/guides/calendar.md').yaml().spec.chain.calendar)
  const toy = startToyNetwork()
  vi.setSystemTime('2030-01-01T12:00:00Z')
  const { verdict } = await runWith(toy, calendar)
  expect(verdict.result).toBe('passed')
  expect(verdict.calendar).toMatchObject([
    { name: 'epoch', last: expect.any(String) },
    { name: 'rewards', crossings: 0, unreached: expect.stringContaining('timeJump: { to: rewards }') },
    { name: 'prague', last: 'prague at height 120' },
  ])
})

test.each([-5, -1, 0, 10])('a fault begins %i blocks from a boundary', async blocks => {
  const aimed = experimentWith({ boundary: 'epoch', blocks })
  const { verdict, record } = await runWith(startToyNetwork(), { epoch: { every: 60 } }, aimed)
  expect(verdict.result).toBe('passed')
  expect(record.starts?.[0]?.cause).toMatchObject({ height: 60 + blocks, boundary: 'epoch at height 60' })
})

test('a fault aims at a boundary in time by the clock', async () => {
  const aimed = experimentWith({ boundary: 'tick', blocks: -3 })
  const { verdict, record } = await runWith(startToyNetwork(), { tick: { every: '20s' } }, aimed)
  expect(verdict.result).toBe('passed')
  expect(Math.round(record.starts?.[0]?.cause?.at ?? 0) % 20_000).toBe(19_700)
})

test('a chain that halts at the boundary for which the only fault waits fails', async () => {
  const toy = startToyNetwork()
  for (const node of toy.nodes) {
    const take = node.take.bind(node)
    node.take = (block, from) => (block.height >= 60 ? undefined : take(block, from))
  }
  const aimed = experimentWith({ boundary: 'epoch', blocks: 3, withinMs: 10_000 })
  const { verdict, record } = await runWith(toy, { epoch: { every: 60 } }, aimed)
  expect(record.windows).toEqual([])
  expect(verdict).toMatchObject({ result: 'failed', cause: { finding: 'halt' } })
  expect(verdict.reason).toContain('that was at the boundary epoch at height 60')
})

test.each<[WrittenCalendar, string]>([
  [{ fork: { at: 2 } }, 'the chain has already passed `fork`'],
  [{ fork: { at: '2100-01-01T00:00:00Z' } }, 'let a `timeJump` come first'],
])('a run is inconclusive, and does not wait, if its fault cannot reach %j', async (calendar, reason) => {
  const { verdict, lastHeight } = await runWith(startToyNetwork(), calendar, experimentWith({ boundary: 'fork' }))
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining(reason) })
  expect(lastHeight).toBeLessThan(200)
})
