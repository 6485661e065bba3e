// A runner dies in the middle of an experiment and another goes on from its last resume state.
// @module-tag untimed
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Result } from '../../api/verdict.ts'
import { ALLOWANCE_MS, LEASE_MS, RENEW_MS } from '../../chaos/model/run-length.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { type ResumeState, resumeStateSchema } from '../../chaos/runner/resume-state.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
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
  const { links, lifecycle } = target
  return {
    die: () => {
      dead = true
    },
    target: {
      ...target,
      links: { put: guarded(links.put), end: guarded(links.end), inForce: links.inForce },
      lifecycle: lifecycle && {
        kill: guarded(lifecycle.kill),
        pause: guarded(lifecycle.pause),
        resume: guarded(lifecycle.resume),
        revive: guarded(lifecycle.revive),
        restart: guarded(lifecycle.restart),
      },
    },
  }
}

/** Runs until `when` holds of a resume state, dies there, and says what was kept. */
async function diesWhen(
  target: ChaosTarget,
  faults: readonly ExperimentFault[],
  when: (resumeState: ResumeState) => boolean,
): Promise<ResumeState> {
  const first = mortal(target)
  const end = new AbortController()
  onTestFinished(() => end.abort())
  return await new Promise((resolve, reject) => {
    let died = false
    runAndJudge({
      experiment: experiment(faults),
      target: first.target,
      signal: end.signal,
      onResumeState: async resumeState => {
        if (!died && when(resumeState)) {
          died = true
          first.die()
          resolve(resumeStateSchema.parse(JSON.parse(JSON.stringify(resumeState))))
        }
      },
    }).catch(reject)
  })
}

test.each<{ name: string; when: (resumeState: ResumeState) => boolean; kills: string[]; result: Result }>([
  {
    name: 'while both faults are in force: the kill is not repeated, and its node comes back',
    when: ({ windows }) => windows.some(({ fault, injectedAt }) => fault === 'kill' && injectedAt !== null),
    kills: ['kill b', 'revive b'],
    result: 'passed',
  },
  {
    name: 'between the intent to kill and the kill: the kill is not made up for',
    when: ({ windows }) => windows.some(({ fault, hits }) => fault === 'kill' && hits !== undefined),
    kills: ['revive b'],
    result: 'inconclusive',
  },
])('$name', async ({ when, kills, result }) => {
  const toy = startToyNetwork()
  const calls: string[] = []
  const resumeState = await diesWhen(toy.target({}, calls), [cut, kill], when)
  const before = resumeState.windows.find(({ fault }) => fault === 'cut')!
  const { record, verdict } = await runAndJudge({
    experiment: experiment([cut, kill]),
    target: toy.target({}, calls),
    resumeState,
  })
  expect(calls).toEqual(kills)
  const [after] = record.windows
  // The clock of the experiment went on: the fault ended when it was to end, not a whole duration after the takeover.
  expect(after).toMatchObject({
    fault: 'cut',
    injectedAt: before.injectedAt,
    plannedEnd: before.plannedEnd,
    failures: [],
  })
  expect(after!.liftedAt! - before.plannedEnd).toBeLessThan(1_000)
  expect(toy.nodes.map(({ rows }) => rows.size)).toEqual([0, 0, 0, 0])
  expect(
    record.phases.map(({ phase }) => phase),
    verdict.reason,
  ).toEqual(['preflight', 'steady-state', 'inject', 'heal', 'observe', 'done'])
  expect(findingIn(verdict, 'healed').passed, verdict.reason).toBe(true)
  expect(verdict.result, verdict.reason).toBe(result)
})

const restart = (name: string, atMs: number, names: string[], staggerMs = 0): ExperimentFault => ({
  name,
  atMs,
  durationMs: 100,
  select: { names },
  action: { kind: 'restart', staggerMs },
})

test.each([
  ['turns', [restart('all', 0, ['a', 'b', 'c'], 1_000)]],
  ['faults', [restart('first', 0, ['a']), restart('second', 1_000, ['b']), restart('third', 2_000, ['c'])]],
])('%s that became due while no runner was there keep their distance', async (_, faults) => {
  const toy = startToyNetwork()
  const resumeState = await diesWhen(toy.target(), faults, ({ windows }) => windows.some(({ hits }) => hits))
  await delay(2_500)
  const resumedAt = Date.now()
  const { record } = await runAndJudge({ experiment: experiment(faults), target: toy.target(), resumeState })
  const last = record.windows.flatMap(({ hits = [] }) => hits).at(-1)!
  expect(last.node).toBe('c')
  expect(last.at - resumedAt).toBeGreaterThan(950)
})

test.each([
  ['during the delay after the event', ({ starts }: ResumeState) => starts?.[0]?.cause !== undefined],
  ['while the picked node is down', ({ windows }: ResumeState) => Boolean(windows[0]?.injectedAt)],
])('%s: the fault keeps its event and its node, and each repetition happens once', async (_, dies) => {
  const toy = startToyNetwork()
  const when = { event: 'signed', delayMs: 300 } as const
  const first: ExperimentFault = { ...kill, name: 'kill-1', durationMs: 1_000, when, select: { pick: 'event-node' } }
  const faults = [first, { ...first, name: 'kill-2', when: { ...when, after: { fault: 'kill-1' } } }]
  const calls: string[] = []
  const resumeState = await diesWhen(toy.target({}, calls), faults, dies)
  const { record } = await runAndJudge({ experiment: experiment(faults), target: toy.target({}, calls), resumeState })
  const causes = record.starts!.map(({ cause }) => cause!)
  expect(causes).toEqual([resumeState.starts![0]!.cause, expect.anything()])
  expect(causes[1]!.at).toBeGreaterThanOrEqual(record.windows[0]!.liftedAt!)
  expect(calls).toEqual(causes.flatMap(({ node }) => [`kill ${node}`, `revive ${node}`]))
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

test('a resume state that cannot be saved ends the run', async () => {
  const toy = startToyNetwork()
  const calls: string[] = []
  const { verdict } = await runAndJudge({
    experiment: experiment([kill]),
    target: toy.target({}, calls),
    onResumeState: async () => {
      throw new Error('no space left')
    },
  })
  expect(calls).toEqual([])
  expect(verdict).toMatchObject({
    result: 'inconclusive',
    reason: 'aborted: the state of the run could not be stored: no space left',
  })
})

test.each([
  { name: 'has begun', isOver: false, result: 'inconclusive', abandoned: ['step-deploy'] },
  { name: 'has ended', isOver: true, result: 'passed', abandoned: [] },
])('a step that $name is not run again', async ({ isOver, result, abandoned }) => {
  const toy = startToyNetwork()
  const calls = { started: [] as string[], abandoned: [] as string[] }
  const target = (started: string[]): ChaosTarget => ({
    ...toy.target({}, []),
    commands: {
      secrets: [],
      reaches: () => true,
      sender: () => expect.unreachable(),
      prepare: async () => {},
      run: async (_, { id, onStart }) => {
        started.push(id)
        onStart()
        await delay(100)
        return { output: '', exitCode: 0 }
      },
      abandon: async id => void calls.abandoned.push(id),
    },
  })
  const action = { kind: 'run', command: ['true'], timeoutMs: 10_000 } as const
  const faults = [{ name: 'deploy', atMs: 0, durationMs: action.timeoutMs, select: {}, action }]
  const resumeState = await diesWhen(
    target([]),
    faults,
    ({ commands: [step] = [] }) => step !== undefined && (step.endedAt !== null) === isOver,
  )
  const { verdict } = await runAndJudge({
    experiment: experiment(faults),
    target: target(calls.started),
    resumeState,
  })
  expect(calls).toEqual({ started: [], abandoned })
  expect(verdict.result, verdict.reason).toBe(result)
})
