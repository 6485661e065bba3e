import { expect, test } from 'vitest'
import { healthyRun } from '../../../test/fixtures/chaos/recorded-runs.ts'
import { findFaultObstacles, obstacleText } from '../../experiment/obstacles.ts'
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
  const experiment = { ...healthyRun().experiment, faults }
  const obstacles = findFaultObstacles({ experiment, compiled: compile(experiment, testnet.nodes), testnet })
  expect(obstacles.map(obstacleText)).toEqual([
    expect.stringContaining('fault fork: the selected nodes have the quorum'),
  ])
})
