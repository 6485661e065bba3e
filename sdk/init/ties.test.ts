import { expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { apiProbes } from '../../clients/families/probes.ts'
import type { ComposeModel } from '../../local/containers/compose/model.ts'
import { withComposeMembers } from '../../local/containers/compose/resolve.ts'
import { testnetKindIn } from '../presets.ts'
import { findChains, type ProbedMember } from './chains.ts'
import { describeFindings } from './init.ts'
import { SecretPlaces } from './secret-places.ts'

const probe = apiProbes.find(({ standard }) => standard === 'ethereum')!
const machine = { sourceAt: (path: string) => ({ path, kind: 'folder' as const }), sockets: [] }
const dialling = (host: string) => ({ command: [`--url=http://${host}:8545`] })
const needing = (service: string) => ({ depends_on: { [service]: { condition: 'service_started' } } })

/** Returns the Testnets that init writes for a project with the chains `child` and `root`, as a run reads them. */
async function initAndResolve(more: ComposeModel['services']) {
  const model = { name: 'p', services: { child1: {}, child2: {}, root1: {}, ...more } }
  const members = Object.keys(model.services).map((name): ProbedMember => {
    const network = /^(child|root)\d/.exec(name)?.[1]
    const ports = network ? [{ port: 9 }, { port: 80, url: `http://${name}:80`, node: { probe, network } }] : []
    return { service: name, name, image: network ?? name, ports }
  })
  const selection = { kind: 'compose', compose: { files: ['compose.yaml'] }, model } as const
  const answering = { answers: {}, ask: async () => undefined, places: new SecretPlaces('.', {}) }
  const { text } = await describeFindings({ title: 'p', selection }, members, findChains(members), answering)
  const all = parseResources(text, 'net.yaml', testnetKindIn('net.yaml')).map(({ value }) => value as Testnet)
  return all.map(testnet => withComposeMembers(testnet, model, machine, all))
}

test.each<[string, ComposeModel['services'], child: string, root: string]>([
  ['nothing else', {}, '', ''],
  ['a service that shows no chain', { grafana: {} }, 'grafana', ''],
  ['a node that dials the other chain', { child1: dialling('root1') }, 'root/root1', ''],
  ['a service between the chains', { child1: dialling('lb'), lb: dialling('root1') }, 'root/lb', 'lb'],
  [
    'a database of both chains',
    { child1: { ...needing('db'), ...dialling('root1') }, root1: needing('db'), db: {} },
    'root/root1 root/db',
    'db',
  ],
])('a run accepts the file for two chains and %s', async (_, more, ...expected) => {
  const found = (await initAndResolve(more)).map(({ spec: { dependsOn = [], compose } }) =>
    [...dependsOn, ...(compose?.others ?? []).map(({ name }) => name)].join(' '),
  )
  expect(found).toEqual(expected)
})

test('chains that dial each other get a file whose refusal names the rest', async () => {
  await expect(initAndResolve({ child1: dialling('root1'), root1: dialling('child1') })).rejects.toThrow('dials')
})
