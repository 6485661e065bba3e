import { expect, test } from 'vitest'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { experiment, testnet } from '../../test/fixtures/operator/chaos-worlds.ts'
import { expand } from '../../testnet/expand.ts'
import { TESTNET_FILE } from '../build/configuration.ts'
import { checkStoredExperiment, experiments } from '../chaos/stored-experiment.ts'
import { planOf } from '../chaos/validate.ts'
import type { Api } from '../runtime/api.ts'
import { type ApiResource, type KubeObject, resources } from '../runtime/resource.ts'
import { checkStored, testnets } from '../testnet/stored-testnet.ts'
import { readRunInput } from './stored.ts'

const scaled = testnet(
  {},
  {
    groups: [
      { name: 'boot', role: 'bootstrap' },
      { name: 'miners', role: 'miner', count: 5 },
    ],
  },
)

test.each([
  ['those for which the run was planned, although the Testnet was scaled since', scaled, 4],
  ['those of a new testnet with the same name', { ...scaled, metadata: { ...scaled.metadata, uid: 'u-next' } }, 6],
])('the nodes of a run are %s', async (_, now, nodes) => {
  const planned = checkStored(testnet()).valid!
  const cut = checkStoredExperiment(experiment('cut')).valid!
  const document = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name: 'net' }, spec: planned.spec } as const
  const { genesis } = expand(document)
  const stored: Record<string, KubeObject> = {
    [experiments.plural]: { ...cut, status: { plan: planOf(cut, planned, Date.now()) } } as KubeObject,
    [testnets.plural]: now,
    [resources.configMaps.plural]: { data: { [TESTNET_FILE]: JSON.stringify({ genesis }) } } as unknown as KubeObject,
  }
  const api = { get: async ({ plural }: ApiResource) => stored[plural] } as unknown as Api
  const [input] = await readRunInput(api, { namespace: 'lab', name: 'cut' }, new AbortController().signal)
  expect(input?.expanded.nodes).toHaveLength(nodes)
})
