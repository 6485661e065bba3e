// Our node under power losses, faults of its disk and a slow CPU, in virtual time.
// @module-tag untimed

import { expect, test } from 'vitest'
import { stacks } from '../../api/testnet/stacks.ts'
import { fastRng } from '../../foundation/math/random.ts'
import { experimentYaml } from '../local/command-line.ts'
import { isFull } from '../support/campaign.ts'
import { findingIn } from '../support/findings.ts'
import { passingRun, simulate } from '../support/simulated-run.ts'

const header = { apiVersion: 'trellis.dev/v1alpha1', metadata: { name: 'small' } }
const testnet = (stack = 'websocket', consensus = 'chain') => ({
  ...header,
  kind: 'Testnet',
  spec: {
    network: { stack, topology: { shape: 'full' } },
    chain: { consensus, blockInterval: '500ms', finality: { checkpointInterval: 4 } },
    groups: [{ name: 'miner', role: 'miner', count: 3 }],
  },
})

/**
 * Some validators lose power twice. A slow disk lets that happen between a write and its sync. In every second case the first
 * of them is cut off meanwhile, so that no peer can give it back what it has lost.
 */
function powerLosses(seed: number) {
  const rng = fastRng(`power ${seed}`)
  const ms = (from: number, to: number): string => `${Math.round(from + rng() * (to - from))}ms`
  const select = { names: ['miner-0', 'miner-1', 'miner-2'].slice(0, 1 + (seed % 3)) }
  const cut = { name: 'cut', at: '3500ms', duration: '20s', select: { names: ['miner-0'] } }
  const faults = [
    { name: 'slow', duration: '12s', select, disk: { delay: ms(1, 80) } },
    { name: 'first', at: ms(3_100, 3_400), duration: '1s', select, powerLoss: {} },
    { name: 'second', at: ms(7_000, 11_000), duration: '1s', select, powerLoss: { stagger: ms(0, 300) } },
    ...(seed % 2 === 0 ? [{ ...cut, partition: { shape: 'isolate' } }] : []),
  ]
  return { ...header, kind: 'ChaosExperiment', spec: { testnet: 'small', faults } }
}

async function expectSurvival(from: number, count: number): Promise<void> {
  const failures: string[] = []
  let droppedBytes = 0
  for (let seed = from; seed < from + count; seed++) {
    const on = seed % 5 === 0 ? testnet('kademlia', 'dag') : testnet()
    const { verdict } = await simulate(powerLosses(seed), on, `${seed}`)
    if (verdict.result !== 'passed') failures.push(`seed ${seed}: ${verdict.reason}`)
    droppedBytes += findingIn(verdict, 'effect').figures.droppedBytes ?? 0
  }
  expect(failures).toEqual([])
  expect(droppedBytes).toBeGreaterThan(0)
}

test('validators that lose power keep their final blocks, and never sign twice', () => expectSurvival(1, 3))

// The first six seeds have each number of validators with and without the cut, and one DAG.
test('the same holds for more seeds', { tags: 'full' }, () => expectSurvival(4, isFull ? 1_000 : 3))

test('the calls that a slow disk delayed just before a kill are counted', { tags: 'full' }, async () => {
  // The lease is renewed after 2.25 s, and not again before the kill.
  const callsUntil = async (at: string) => {
    const faults = `{ name: slow, duration: 5s, select: { names: [miner-0] }, disk: { delay: 5ms } }
    - { name: down, at: ${at}, duration: 4s, select: { names: [miner-0] }, kill: {} }`
    const { verdict } = await simulate(experimentYaml('small', faults), testnet())
    return findingIn(verdict, 'effect').figures.delayedCalls ?? 0
  }
  expect(await callsUntil('4500ms')).toBeGreaterThan(await callsUntil('2400ms'))
})

async function logOf(action: string, stack?: string): Promise<string> {
  const fault = `{ name: fault, at: 5s, duration: 10s, select: { names: [miner-0] }, ${action} }`
  return (await passingRun(experimentYaml('small', fault), testnet(stack))).log
}

test('a node with a full disk says why it is not ready, and recovers without a restart', async () => {
  const log = await logOf('disk: { full: true }')
  expect(log).toMatch(/no longer ready.*is full[\s\S]*ready again/)
  expect(log.match(/"starting"/g)).toHaveLength(3)
})

test.for(stacks)('on %s a node recovers from I/O errors', { tags: 'full' }, async stack => {
  expect(await logOf('disk: { errors: 10% }', stack)).toMatch(/no longer ready.*EIO[\s\S]*ready again/)
})

test.for([
  { file: '*.log', how: 'flip' },
  { file: '*.ldb', how: 'flip' },
  { file: 'MANIFEST-*', how: 'truncate' },
  { file: '*', how: 'truncate' },
])('a node notices a $how of $file, and syncs again', { tags: 'full' }, async ({ file, how }) => {
  const log = await logOf(`disk: { damage: { file: '${file}', how: ${how}, at: 20% } }`)
  expect(log.match(/deleting its damaged chain/g)).toHaveLength(1)
})
