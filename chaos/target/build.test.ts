import { expect, test } from 'vitest'
import { noProcess } from '../../api/control/node-action.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { buildTarget } from './build.ts'
import type { TargetNode } from './node.ts'

const options = { signal: new AbortController().signal }

/** Returns a target whose run ends at this time, with what its only node has received. */
function targetUntil(endsBy: number) {
  const received: [string, number | undefined][] = []
  const node: TargetNode = {
    name: 'a',
    endpoint: { name: 'a', statusUrl: '', adminUrl: '' },
    act: async (action, { until } = {}) => {
      received.push([action, until])
      return noProcess
    },
    links: {
      put: async ({ id, endsAt }) => void received.push([id, endsAt]),
      end: async () => undefined,
      inForce: async () => [],
    },
  }
  return { received, target: buildTarget([node], { testnet: {} as TestnetFacts, fidelity: 'kernel', endsBy }) }
}

test('ends every fault with the run at the latest', async () => {
  const end = Date.now() + 600_000
  const { target, received } = targetUntil(end)
  await target.links.put('a', { id: 'short', endsAt: end - 1, classes: [] }, options)
  await target.links.put('a', { id: 'long', endsAt: end + 1, classes: [] }, options)
  await target.act('a', 'pause', { until: end - 1 })
  await target.act('a', 'kill', { until: end + 1 })
  expect(Object.fromEntries(received)).toEqual({ short: end - 1, long: end, pause: end - 1, kill: end })
})

test('only undoes faults after the end of the run', async () => {
  const { target, received } = targetUntil(Date.now())
  for (const action of ['kill', 'pause', 'restart'] as const)
    await expect(target.act('a', action)).rejects.toThrow('passed its deadline')
  for (const action of ['revive', 'resume', 'restore'] as const) await target.act('a', action)
  expect(received.map(([action]) => action)).toEqual(['revive', 'resume', 'restore'])
})
