import { expect, test } from 'vitest'
import type { FaultWindow } from '../../api/run.ts'
import { type CompiledFault, compile } from '../matrix.ts'
import { type FaultContext, runFault } from './fault.ts'
import type { ChaosTarget } from './target.ts'

const nodes = ['a', 'b', 'c'].map(name => ({ name, group: 'miner', role: 'miner' as const, region: 'here', weight: 1 }))
const [clock] = compile(
  {
    seed: 'test',
    faults: [
      { name: 'fast', atMs: 0, durationMs: 300, select: { names: ['b'] }, action: { kind: 'clock', offsetMs: 900 } },
    ],
  },
  nodes,
) as [CompiledFault]

test('a node that comes back gets a fault again only where the fault is aimed at it', async () => {
  const skewed: string[] = []
  const machines: ChaosTarget['machines'] = {
    put: async node => void skewed.push(node),
    end: async () => undefined,
    inForce: async () => [],
  }
  const plannedStart = Date.now()
  const window: FaultWindow = {
    fault: 'fast',
    plannedStart,
    plannedEnd: plannedStart + 300,
    injectedAt: null,
    liftedAt: null,
    endedAt: null,
    targets: ['b'],
    sides: [],
    failures: [],
    counters: [],
  }
  /** Who had the fault when every node had come back once. */
  const renewed = Promise.withResolvers<string[]>()
  const context: Partial<FaultContext> = {
    target: { machines } as ChaosTarget,
    window,
    id: 'run/fast',
    now: Date.now,
    isStopped: () => false,
    isDown: () => false,
    isAwaited: () => false,
    isGone: () => false,
    save: async () => {},
    onLasting: () => {},
    onState: () => {},
    onRenewal: renew => {
      if (renew) renewed.resolve(Promise.all(['a', 'b', 'c'].map(renew)).then(() => [...skewed]))
    },
  }
  await runFault(clock, window, context as FaultContext, new AbortController().signal)
  expect(await renewed.promise).toEqual(['b', 'b'])
  expect(window).toMatchObject({ injectedAt: expect.any(Number), endedAt: expect.any(Number), failures: [] })
})
