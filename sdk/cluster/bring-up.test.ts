import { expect, test } from 'vitest'
import { clusterReadyMs } from './bring-up.ts'

const waitFor = (exec: object): number => {
  const groups = [{ name: 'a', role: 'miner', client: { image: 'mine:1', exec } }]
  return clusterReadyMs({ metadata: { name: 'net' }, spec: { chain: { protocol: 'cometbft' }, groups } })
}

test("`up` waits for the images, and then for each step that has the client's start timeout", () => {
  expect(waitFor({})).toBe(300_000)
  expect(waitFor({ startTimeout: '20m' })).toBeGreaterThan(25 * 60_000)
  expect(waitFor({ startTimeout: '20m', setup: [['init']], prepare: [['import']] })).toBeGreaterThan(65 * 60_000)
})
