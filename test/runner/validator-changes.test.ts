// A change of the validators that a crash may lose, in virtual time.
// @module-tag untimed

import { expect, test, vi } from 'vitest'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { recordExperiment } from '../../chaos/runner/chains/run.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { startToyNetwork, type ToyNetwork } from './toy-network.ts'

vi.mock('node:timers/promises', () => import('../../sim/stubs/timers.ts'))

const grows: ExperimentFault = {
  name: 'grows',
  atMs: 0,
  durationMs: 10_000,
  select: { names: ['c'] },
  action: { kind: 'validator', change: 'weight', weight: 2, withinMs: 12_000 },
}
const crash: ExperimentFault = {
  name: 'crash',
  atMs: 200,
  durationMs: 500,
  select: { names: ['c'] },
  action: { kind: 'kill' },
}

/** Lets c take requests for its weight. Each takes effect so many blocks later, unless c has restarted and `isKept` is false. */
function takeChanges(toy: ToyNetwork, blocks: number, isKept: boolean) {
  const requests: { height: number; startedAt: number }[] = []
  const sender = toy.node('c')
  const serve = sender.serve.bind(sender)
  sender.serve = async (network, url, options) => {
    if (url.pathname !== '/v1/validators') return await serve(network, url, options)
    requests.push({ height: sender.head.height + blocks, startedAt: sender.startedAt })
    return Response.json({})
  }
  for (const node of toy.nodes) {
    const status = node.status.bind(node)
    node.status = network => {
      const applied = requests.find(
        ({ height, startedAt }) => height <= node.head.height && (isKept || startedAt === sender.startedAt),
      )
      const members = toy.nodes.map(({ name }) => ({ key: name, weight: applied && name === 'c' ? 2 : 1 }))
      return { ...status(network), validators: { fromHeight: applied?.height ?? 0, members } }
    }
  }
  return requests
}

test.each([
  ['is sent again if a crash has lost it', 2, { blocks: 15, isKept: false, faults: [grows, crash] }],
  ['is not if no node has restarted', 1, { blocks: 60, isKept: true, faults: [grows] }],
  ['is not while the epochs delay it', 1, { blocks: 60, isKept: true, faults: [grows, crash], every: 30 }],
])('a request %s', async (_, sent, { blocks, isKept, faults, ...period }) => {
  const toy = startToyNetwork()
  const requests = takeChanges(toy, blocks, isKept)
  const testnet: TestnetFacts = {
    ...toy.facts,
    validators: 'changing',
    validatorChanges: ['weight'],
    nodes: toy.facts.nodes.map(node => ({ ...node, processes: [], changes: { weight: 'itself' } as const })),
    ...('every' in period && { calendar: [{ name: 'epoch', unit: 'blocks', ...period }] }),
  }
  const experiment: Experiment = {
    name: 'change',
    testnet: 'toy',
    seed: 's',
    injector: 'auto',
    steadyState: { withinMs: 10_000, samples: 2, finalizing: true },
    faults,
    limits: [],
    heal: { withinMs: 30_000, samples: 2, lostBlocks: 0 },
  }
  const record = await recordExperiment({ chains: [{ experiment, target: toy.target({ testnet }) }] })
  expect(judge(record).findings.find(({ id }) => id === 'effect')).toMatchObject({ passed: true })
  expect(requests).toHaveLength(sent)
})
