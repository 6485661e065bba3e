import { expect, test } from 'vitest'
import { compile } from '../../faults/compile.ts'
import type { FaultAction } from '../../faults/table.ts'
import { addEvidence } from '../../journal/fold.ts'
import type { FaultWindow } from '../../journal/record.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { Processes } from '../../target/processes.ts'
import type { ActOnNodes, ChaosTarget } from '../../target/target.ts'
import { type FaultContext, runFault } from './fault.ts'

const nodes = ['a', 'b', 'c'].map(name => ({ name, group: 'miner', role: 'miner' as const, region: 'here', weight: 1 }))

/** Runs a fault on b, and returns its window. */
async function runOnB(
  action: FaultAction,
  machines: Partial<ChaosTarget['machines']>,
  more: Partial<FaultContext> = {},
  durationMs: number | null = 300,
) {
  const faults = [{ name: 'test', atMs: 0, durationMs, select: { names: ['b'] }, action }]
  const [compiled] = compile({ seed: 'test', faults }, nodes) as [CompiledFault]
  const plannedStart = Date.now()
  const window: FaultWindow = {
    fault: 'test',
    plannedStart,
    plannedEnd: plannedStart + (durationMs ?? 0),
    injectedAt: null,
    liftedAt: null,
    endedAt: null,
    targets: ['b'],
    sides: [],
    failures: [],
    counters: [],
  }
  const context: Partial<FaultContext> = {
    target: { machines } as ChaosTarget,
    window,
    id: 'run/test',
    now: Date.now,
    isStopped: () => false,
    isKeptStopped: () => true,
    isDown: () => false,
    isAwaited: () => false,
    isGone: () => false,
    report: evidence => addEvidence(window, evidence),
    flush: async () => {},
    onLasting: () => {},
    onRenewal: () => {},
    ...more,
  }
  await runFault(compiled, context as FaultContext, new AbortController().signal)
  return window
}

test('a node that comes back gets a fault again only where the fault is aimed at it', async () => {
  const skewed: string[] = []
  /** Who had the fault when every node had come back once. */
  const renewed = Promise.withResolvers<string[]>()
  const window = await runOnB(
    { kind: 'clock', offsetMs: 900 },
    { put: async node => void skewed.push(node), end: async () => undefined },
    {
      onRenewal: renew => {
        if (renew) renewed.resolve(Promise.all(['a', 'b', 'c'].map(renew)).then(() => [...skewed]))
      },
    },
  )
  expect(await renewed.promise).toEqual(['b', 'b'])
  expect(window).toMatchObject({ injectedAt: expect.any(Number), endedAt: expect.any(Number), failures: [] })
})

/** Runs a fault without a duration whose first lease is over within a second. Returns its window, and what ends it. */
async function runLasting(action: FaultAction, act: ActOnNodes) {
  let end = async (): Promise<void> => {}
  const context: Partial<FaultContext> = {
    processes: new Processes(act, Date.now),
    session: { refresh: async () => {} } as never,
    lease: { lastsMs: 1_000, renewMs: 10 },
    onLasting: lift => {
      end = lift
    },
  }
  return { window: await runOnB(action, {}, context, null), end }
}

test.each([
  [{ kind: 'kill' }, ['kill', 'kill', 'revive']],
  [{ kind: 'pause' }, ['pause', 'pause', 'resume']],
  [{ kind: 'replace', args: [] }, ['restart', 'extend-build', 'restore']],
] as const)('a lasting %j outlives its planned end, and always has an end of its own', async (action, expected) => {
  const calls: { action: string; until: number | undefined }[] = []
  const { window, end } = await runLasting(action, async (_, action, { until } = {}) => {
    calls.push({ action, until })
    return { pid: 1 }
  })
  const firstEnd = window.plannedEnd
  await expect.poll(() => window.plannedEnd, { timeout: 5_000 }).toBeGreaterThan(firstEnd)
  await end()
  expect([calls[0], calls[1], calls.at(-1)].map(call => call!.action)).toEqual(expected)
  expect(calls.at(-2)!.until).toBeGreaterThan(window.plannedEnd)
  expect(calls.at(-2)!.until).toBeLessThan(Date.now() + 10_000)
})

test('a renewal that fails leaves the end in the record, so that the judge sees the lapse', async () => {
  let refusals = 0
  const { window, end } = await runLasting({ kind: 'replace', args: [] }, async (_, action) => {
    if (action === 'extend-build') throw new Error(`refusal ${++refusals}`)
    return { pid: 1 }
  })
  const firstEnd = window.plannedEnd
  await expect.poll(() => refusals, { timeout: 5_000 }).toBeGreaterThan(1)
  await end()
  expect(window.plannedEnd).toBe(firstEnd)
})

test('a renewal that arrives after the end of the lease is not recorded', async () => {
  const renewed = Promise.withResolvers<void>()
  const { window, end } = await runLasting({ kind: 'replace', args: [] }, async (_, action) => {
    if (action !== 'extend-build') return { pid: 1 }
    await expect.poll(() => Date.now(), { timeout: 5_000 }).toBeGreaterThan(window.plannedEnd + 100)
    setImmediate(renewed.resolve)
    return { pid: null }
  })
  const firstEnd = window.plannedEnd
  await renewed.promise
  await end()
  expect(window.plannedEnd).toBe(firstEnd)
})

const cpu = { kind: 'cpu', milliCores: 10 } as const
const neverStopped = { id: 'run/test', since: 1, delayedCalls: 0, failedCalls: 0, stoppedMs: 0, cpuMs: 10 }

test.each([
  ['the fault', { lastsMs: 10_000, renewMs: 3_000 }],
  ['a lease that is not renewed', { lastsMs: 100, renewMs: 3_000 }],
])('a node that crashes on a full disk is asked for its counters after the end of %s', async (_, lease) => {
  let leaseEndsAt = 0
  let isUp = false
  const reviveCrashed = async (): Promise<void> => {
    isUp = Date.now() > leaseEndsAt
  }
  const window = await runOnB(
    { kind: 'disk', delayMs: 0, errors: 0, full: true },
    {
      put: async (_node, { endsAt }) => {
        leaseEndsAt = endsAt
        return undefined
      },
      end: async () => (isUp ? { ...neverStopped, failedCalls: 3 } : Promise.reject(new Error('connection refused'))),
    },
    { processes: { reviveCrashed } as never, lease },
  )
  expect(leaseEndsAt).toBeLessThanOrEqual(window.plannedEnd)
  expect(window.machines).toMatchObject([{ node: 'b', failedCalls: 3 }])
})

test('the window records a lease that is longer than usual, so that the judge allows for it', async () => {
  const machines = { put: async () => undefined, end: async () => undefined }
  expect((await runOnB({ kind: 'cpu', milliCores: 50 }, machines)).leaseMs).toBe(60_000)
  expect((await runOnB({ kind: 'clock', offsetMs: 900 }, machines)).leaseMs).toBeUndefined()
})

test('a slow disk keeps its counters when the node is killed before the usual renewal', async () => {
  const began = Date.now()
  const window = await runOnB(
    { kind: 'disk', delayMs: 50, errors: 0, full: false },
    { put: async () => ({ ...neverStopped, delayedCalls: Date.now() > began + 100 ? 2 : 0 }) },
    { isDown: () => true, processes: { reviveCrashed: async () => {} } as never },
    2_500,
  )
  expect(window.machines).toMatchObject([{ node: 'b', delayedCalls: 2 }])
})

test.each([
  ['has not answered since its restart', 'userspace', false],
  ['is down, and gets the fault from the kernel', 'kernel', true],
])('a fault is not in force before a node has it that %s', async (_, fidelity, isKept) => {
  let acceptedAt = Number.POSITIVE_INFINITY
  const put = async (): Promise<undefined> => {
    await new Promise(resolve => setTimeout(resolve, 100))
    acceptedAt = Math.min(acceptedAt, Date.now())
  }
  const target = { fidelity, machines: { put, end: async () => undefined } } as unknown as ChaosTarget
  const more = { target, isStopped: () => true, isKeptStopped: () => isKept }
  const window = await runOnB({ kind: 'clock', offsetMs: 900 }, {}, more)
  expect(window.injectedAt).toBeGreaterThanOrEqual(acceptedAt)
})

test('the lease of a CPU limit ends with the fault', async () => {
  const ends: number[] = []
  const window = await runOnB(cpu, {
    put: async (_node, { endsAt }) => void ends.push(endsAt),
    end: async () => undefined,
  })
  expect(ends[0]).toBeGreaterThanOrEqual(window.plannedStart + 300)
  expect(ends[0]).toBeLessThanOrEqual(window.plannedEnd)
  expect(ends[1]).toBe(window.plannedEnd)
})

test.each([
  ['its start', undefined, 0],
  ['its end', neverStopped, 1],
])(
  'counters of a CPU limit without a stop count only from its end: the last are from %s',
  async (_, atEnd, recorded) => {
    const window = await runOnB(cpu, { put: async () => neverStopped, end: async () => atEnd })
    expect(window.machines ?? []).toHaveLength(recorded)
  },
)
