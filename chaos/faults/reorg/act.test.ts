import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { faultProblems } from '../../runner/preflight.ts'
import type { ChaosTarget } from '../../target/target.ts'
import { compile } from '../compile.ts'

test('refuses a reorg whose second repetition hits the nodes with the quorum', () => {
  const testnet = { ...healthyRun().testnet, triggersBlocks: true }
  const faults = [['a'], ['a', 'b', 'c']].map((names, before) => ({
    name: `fork-${before + 1}`,
    repetition: { of: 'fork', number: before + 1, times: 2, hasSameTargets: false },
    atMs: before * 100_000,
    durationMs: 90_000,
    select: { names },
    action: { kind: 'reorg', depth: 1, newBlocks: 2 } as const,
  }))
  expect(faultProblems({ testnet } as ChaosTarget, compile({ seed: 's', faults }, testnet.nodes))).toEqual([
    expect.stringContaining('fault fork: the selected nodes have the quorum'),
  ])
})
