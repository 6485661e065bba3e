import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { testnetKind } from '../api/check/testnet.ts'
import { formatPath } from '../api/parsing/errors.ts'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { checkPlain } from '../api/parsing/parse.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { checkAgainst } from '../chaos/experiment/check.ts'
import { resolveExperiment } from '../chaos/experiment/resolve.ts'
import { parseResources } from '../chaos/experiment/resources.ts'
import { type ChaosExperiment, experimentSchema } from '../chaos/experiment/schema.ts'
import { compile } from '../chaos/faults/compile.ts'
import { rowsOf } from '../chaos/model/network/link-rules.ts'
import { expand, placements } from './expand.ts'
import { testnetFacts } from './experiments/facts.ts'
import { chainAccess, commandSecrets } from './network/endpoints.ts'

const header = (kind: string) => ({ apiVersion: API_VERSION, kind, metadata: { name: 'net' } })
const check = (fields: object) =>
  checkPlain(testnetKind, {
    ...header('Testnet'),
    spec: {
      chain: { protocol: 'cometbft' },
      groups: [
        { name: 'v', role: 'validator', count: 3 },
        { name: 'late', role: 'full', joins: { height: 5 } },
      ],
      services: [{ name: 'indexer', command: ['index'], uses: ['v-1', 'v-0'], ...fields }],
    },
  })
const { value: testnet } = check({}) as { value: Testnet }
const pair = (service: object) => ({ service, node: { rpc: 'status' } })

test.each([
  [{ name: 'indexer-1' }, 'name: ends with a number'],
  [{ name: 'v' }, 'name: `v` is already a name'],
  [{ uses: 'v' }, 'uses: the testnet has no node `v`'],
  [{ uses: ['v-0', 'late-0'] }, 'uses[1]: late-0 is a twin or an attacker, or joins later'],
  [{ ports: { api: 0 } }, 'ports.api: 0 is out of range'],
  [{ env: { PEERS: '{peers}' } }, 'env.PEERS: contains {peers}, which is not a placeholder'],
  [{ progress: { get: '/' } }, 'ports: has no port `api`'],
  [{ ports: { api: 8000 }, progress: { get: '/rows/$name' } }, 'progress.get: would send `$name` as it is written'],
  [{ progress: { command: ['height'], get: '/' } }, 'progress.get: does not apply with `command`'],
  [{ ports: { web: 8000 }, compare: pair({ get: '/', value: 'a[' }) }, 'compare.service.value: is not valid JSONata'],
  [
    { ports: { web: 8000 }, compare: pair({ get: '/{height}' }) },
    'compare: uses `height`, which comes from `progress`',
  ],
])('refuses a service with %j', (fields, problem) => {
  const checked = check(fields)
  const problems = 'violations' in checked ? checked.violations : []
  expect(problems.map(({ path, message }) => `${formatPath(path)}: ${message}`)).toEqual([
    expect.stringContaining(`spec.services[0].${problem}`),
  ])
})

const experimentWith = (fault: object): ChaosExperiment =>
  experimentSchema.parse({
    ...header('ChaosExperiment'),
    spec: { testnet: 'net', faults: [{ name: 'f', duration: '9s', ...fault }] },
  })
const select = { names: ['indexer'] }
const sides = (...groups: string[][]) => ({ partition: { shape: 'groups', groups } })

test.each([
  [{ select: { names: ['indexer', 'v-0'] }, kill: {} }, 'acts on the service indexer and on nodes'],
  [sides(['indexer', 'v-2'], ['v-0']), 'acts on the service indexer and on nodes'],
  [sides(['indexer'], ['v-2']), 'cuts no link between indexer and a node that it uses'],
  [{ select, reorg: { depth: 2 } }, 'cannot hit the service indexer'],
  [{ select: { groups: ['indexer'] }, kill: {} }, '`indexer` is a service'],
  [{ select: { ...select, roles: ['validator'] }, kill: {} }, 'has no group, role or region'],
])('refuses the fault %j', (fault, problem) => {
  const problems = checkAgainst(experimentWith(fault), 'net', placements(testnet))
  expect(problems.map(({ message }) => message)).toEqual([expect.stringContaining(problem)])
})

test.each([
  [{ select, partition: { shape: 'isolate' } }, ['indexer>v-0', 'indexer>v-1', 'v-0>indexer', 'v-1>indexer']],
  [{ select, partition: { shape: 'isolate', direction: 'out' } }, ['indexer>v-0', 'indexer>v-1']],
  [sides(['indexer'], ['v-1']), ['indexer>v-1', 'v-1>indexer']],
  [sides(['v'], ['indexer']), ['indexer>v-0', 'indexer>v-1', 'v-0>indexer', 'v-1>indexer']],
  [{ select, loss: { percent: '5%' } }, ['indexer>v-0', 'indexer>v-1', 'v-0>indexer', 'v-1>indexer']],
  [sides(['v-0'], ['v-1']), ['v-0>v-1', 'v-1>v-0']],
])('the fault %j acts on the links %j', (fault, links) => {
  const experiment = experimentWith(fault)
  expect(checkAgainst(experiment, 'net', placements(testnet))).toEqual([])
  const { nodes } = testnetFacts(expand(testnet), {}, name => name, 0)
  const rows = rowsOf(compile(resolveExperiment(experiment), nodes)[0]!, nodes, 'id', 0)
  const sent = [...rows].flatMap(([from, { classes }]) =>
    classes.flatMap(({ direction, peers }) => (direction === 'out' ? peers.map(to => `${from}>${to.name}`) : [])),
  )
  expect(sent.sort()).toEqual(links)
})

test('a fault that names no service hits none', () => {
  const [kill] = compile(resolveExperiment(experimentWith({ kill: {} })), placements(testnet))
  expect(kill!.targets).toEqual(['v-0', 'v-1', 'v-2', 'late-0'])
})

test.each(['ponder', 'ethers'])('the experiment of the examples fits %s.yaml', name => {
  const read = (file: string) =>
    parseResources(readFileSync(new URL(`../examples/services/${file}.yaml`, import.meta.url), 'utf8'), file)[0]!.value
  expect(checkAgainst(read('reorg') as ChaosExperiment, 'indexed', placements(read(name) as Testnet))).toEqual([])
})

test('the secrets of a command include the secret outputs of services', async () => {
  const outputs = { adminPassword: 'open-sesame', contract: 'registry' }
  const chain = await chainAccess(testnet, {})
  expect(commandSecrets(testnet, { ...chain, nodes: [{ name: 'indexer', endpoints: {}, outputs }] })).toEqual([
    ...commandSecrets(testnet, chain),
    'open-sesame',
  ])
})
