// A runner dies in the middle of an experiment, and its journal is judged as far as it came.
// @module-tag untimed

import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { journalInto, parseJournal, RUNNER_LOST } from '../../chaos/journal/lines.ts'
import { ALLOWANCE_MS, LEASE_MS, RENEW_MS } from '../../chaos/model/run-length.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { recordExperiment } from '../../chaos/runner/chains/run.ts'
import { liftLeftovers } from '../../chaos/runner/injecting/leftovers.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { findingIn } from '../support/findings.ts'
import { runAndJudge } from './judged-run.ts'
import { startToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const experiment = (faults: readonly ExperimentFault[]): Experiment => ({
  name: 'test',
  testnet: 'toy',
  seed: 's',
  injector: 'auto',
  faults,
  steadyState: { withinMs: 10_000, samples: 2, finalizing: true },
  heal: { withinMs: 4_000, samples: 2, lostBlocks: 0, observeMs: 1_000 },
})
const cut: ExperimentFault = {
  name: 'cut',
  atMs: 0,
  durationMs: 4_000,
  select: {},
  action: { kind: 'partition', shape: 'halves', direction: 'both' },
}
const kill: ExperimentFault = {
  name: 'kill',
  atMs: 500,
  durationMs: 2_500,
  select: { names: ['b'] },
  action: { kind: 'kill' },
}

/** Of a target whose runner is dead: nothing it asks for happens any more. */
function mortal(target: ChaosTarget): { target: ChaosTarget; die: () => void } {
  let dead = false
  const guarded = <A extends unknown[], R>(act: (...args: A) => Promise<R>) => {
    return async (...args: A): Promise<R> => (dead ? await new Promise<never>(() => {}) : await act(...args))
  }
  const { links, act } = target
  return {
    die: () => {
      dead = true
    },
    target: {
      ...target,
      links: { put: guarded(links.put), end: guarded(links.end), inForce: links.inForce },
      act: guarded(act),
    },
  }
}

test('the faults of a lost runner are lifted, and nothing denies their effect', async () => {
  const toy = startToyNetwork()
  const first = mortal(toy.target())
  const end = new AbortController()
  onTestFinished(() => end.abort())
  let text = ''
  const journal = journalInto(line => {
    text += line
  })
  void recordExperiment({
    chains: [{ experiment: experiment([cut, kill]), target: first.target }],
    journal,
    signal: end.signal,
  })
  while (!text.includes('"hits"')) await delay(100)
  await delay(1_000)
  first.die()
  const record = parseJournal(text)
  const verdict = judge(record)
  expect(verdict).toMatchObject({ result: 'inconclusive', reason: `aborted: ${RUNNER_LOST}` })
  expect(findingIn(verdict, 'effect').value).toContain('the journal ends before the fault does')
  const rows = () => toy.nodes.reduce((sum, node) => sum + node.rows.size, 0)
  expect(rows()).toBeGreaterThan(0)
  const calls: string[] = []
  expect(await liftLeftovers(record, toy.target({}, calls), end.signal)).toEqual([])
  expect([calls, rows()]).toEqual([['revive b', 'resume b'], 0])
})

test('rows end no later than the lease and the end of the fault', async () => {
  const toy = startToyNetwork()
  const target = toy.target()
  const ends: { left: number; at: number; endsAt: number }[] = []
  const { record } = await runAndJudge({
    experiment: experiment([{ ...cut, durationMs: 8_500 }]),
    target: {
      ...target,
      links: {
        ...target.links,
        put: async (node, row, options) => {
          ends.push({ left: row.endsAt - Date.now(), at: Date.now(), endsAt: row.endsAt })
          await target.links.put(node, row, options)
        },
      },
    },
  })
  const { plannedEnd } = record.windows[0]!
  for (const { left, endsAt } of ends) {
    expect(left).toBeLessThanOrEqual(LEASE_MS)
    expect(endsAt).toBeLessThanOrEqual(plannedEnd + ALLOWANCE_MS + 1)
  }
  expect(ends.length / toy.nodes.length - 1).toBe(Math.floor(8_500 / RENEW_MS))
})

test('a judge that throws during the run ends it, and the journal is whole', async () => {
  const { append } = journalInto(() => {})
  const kinds: string[] = []
  const record = await recordExperiment({
    chains: [{ experiment: experiment([cut]), target: startToyNetwork().target() }],
    journal: {
      append: entry => {
        kinds.push(entry.kind)
        // Only the history reads this field of the record.
        const damaged = { kind: 'facts', facts: { experiment: { ...experiment([cut]), heal: null as never } } } as const
        return append(entry.kind === 'evidence' && entry.evidence.endedAt ? damaged : entry)
      },
    },
  })
  expect([record.aborted, kinds.at(-1)]).toEqual([
    expect.stringContaining('judging the run so far threw TypeError'),
    'end',
  ])
})
