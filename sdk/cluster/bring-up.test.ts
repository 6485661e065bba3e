import { expect, test } from 'vitest'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { clusterReadyMs, patienceMs } from './bring-up.ts'

const waitFor = (exec: object): number => {
  const groups = [{ name: 'a', role: 'miner', client: { image: 'mine:1', exec } }]
  return clusterReadyMs({ metadata: { name: 'net' }, spec: { chain: { protocol: 'cometbft' }, groups } })
}

test("`up` waits for the images, and then for each step that has the client's start timeout", () => {
  expect(waitFor({})).toBe(300_000)
  expect(waitFor({ startTimeout: '20m' })).toBeGreaterThan(25 * 60_000)
  expect(waitFor({ startTimeout: '20m', setup: [['init']], prepare: [['import']] })).toBeGreaterThan(65 * 60_000)
})

test.each([
  ['CrashLoop', 1, 5_000],
  ['CrashLoop', 2, 30_000],
  ['WrongAdapter', 1, 0],
  ['NotWorking', 1, 30_000],
  ['ImagePull', 1, Number.POSITIVE_INFINITY],
])('`up` bears %s in generation %i for %d ms', (reason, generation, ms) => {
  const testnet = { metadata: { name: 'net', generation }, status: { conditions: [{ type: 'Ready', reason }] } }
  expect(patienceMs(testnet as unknown as StoredTestnet)).toBe(ms)
})
