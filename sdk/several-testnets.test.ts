// Files with several Testnets, from their text to the plan of a run.

import { expect, test } from 'vitest'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { joinTestnets, testnetsIn } from '../api/testnet/several-testnets.ts'
import { parseResources } from '../chaos/experiment/resources.ts'
import { kindsOf, type WrittenFault, type WrittenTestnet } from '../chaos/explore/candidate.ts'
import { simplifications } from '../chaos/explore/simplify.ts'
import { newSearch } from '../chaos/explore/state.ts'
import { Chance } from '../foundation/math/chance.ts'
import { assertKnownVariables } from '../local/other-testnets/plan.ts'
import { chainAccess } from '../testnet/network/endpoints.ts'
import { withUsedTestnets } from '../testnet/network/used-testnets.ts'
import { checkedForms } from './check/trial.ts'
import { experimentPath, readExperiment, readTestnetFile } from './documents.ts'
import { planRuns } from './experiment-plan.ts'
import { type PlannedCandidate, planCandidate, whyNotPromised } from './explore/check.ts'
import { exploreSettingsSchema, readSearch } from './explore/settings.ts'
import { drawingForSeveral } from './explore/several.ts'
import { testnetsFor } from './explore/testnets.ts'
import { testnetKindIn } from './presets.ts'

const FILE = 'examples/ibc/written-here.yaml'

function parse(kind: string, specs: Record<string, object>) {
  const texts = Object.entries(specs).map(([name, spec]) =>
    JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name }, spec }),
  )
  return parseResources(texts.join('\n---\n'), FILE, testnetKindIn(FILE))
}

const chain = (more = {}, client = {}) => ({
  chain: { protocol: 'cosmos' },
  groups: [{ name: 'v', role: 'validator', client }],
  ...more,
})
const read = (specs: Record<string, object>) => readTestnetFile(FILE, undefined, parse('Testnet', specs)).testnet
const relayerTo = (other: string) => ({ services: [{ name: 'relayer', from: './relayer', uses: ['v-0', other] }] })
const setup = (name: string, ...uses: string[]) => ({ name, uses, prepare: [['true']] })
const inRow = () => read({ hub: chain(), zone: chain(relayerTo('hub/v-0')), far: chain(relayerTo('zone/v-0')) })

test.each<[string, object, RegExp]>([
  ['an unknown testnet', chain({ dependsOn: ['zome/v-0'] }), /no other Testnet `zome`.*zone/s],
  ['an unknown node', chain(relayerTo('zone/v-1')), /zone has no node or service `v-1`/],
  ['a cycle of testnets', chain({ dependsOn: ['zone/v-0'] }), /hub needs zone needs hub/],
  ['a cycle of services', chain({ services: [setup('a', 'v-0', 'b'), setup('b', 'v-0', 'a')] }), /a needs b needs a/],
  [
    'a variable of a testnet that it does not use',
    chain({}, { args: ['{TRELLIS_ZONE_RPC_URL}'] }),
    /not a placeholder/,
  ],
  [
    'a misspelt variable in a service',
    chain({ services: [{ name: 's', uses: 'v-0', command: ['echo', '{TRELLIS_V_0_RPC_URL}', '{TRELLIS_RPC_ULR}'] }] }),
    /^[^\n]*\{TRELLIS_RPC_ULR\} is not a variable.*TRELLIS_RPC_URL/,
  ],
  ['a bridge to itself', chain({ bridges: [{ name: 'b', ibc: {} }] }), /needs two testnets/],
  [
    'IBC on a chain without accounts',
    chain({ chain: { protocol: 'cometbft' }, bridges: [{ name: 'b', to: 'zone', ibc: {} }] }),
    /needs an account on hub/,
  ],
  [
    'a bridge that cannot be read',
    chain({ bridges: [{ name: 'b', to: 'zone', send: { command: ['true'] } }] }),
    /needs `sent`/,
  ],
  [
    'the preset of a client for a service',
    chain({ services: [{ name: 's', uses: 'v-0', from: 'etcd' }] }),
    /describes no `service`/,
  ],
])('refuses %s', (_, hub, message) => expect(() => read({ hub, zone: chain(relayerTo('hub/v-0')) })).toThrow(message))

test('IBC sends from the accounts of the first group that lists any', async () => {
  const accounts = [{ address: 'a', privateKey: 'b' }]
  const hubWith = (...lists: object[][]) => {
    const groups = lists.map((accounts, index) => ({
      name: 'vw'[index],
      role: 'validator',
      client: { exec: { accounts } },
    }))
    const hub = { chain: { protocol: 'cometbft' }, groups, bridges: [{ name: 'b', to: 'zone', ibc: {} }] }
    return testnetsIn(read({ hub, zone: chain(relayerTo('hub/v-0')) })).find(it => it.metadata.name === 'hub')!
  }
  expect(await chainAccess(hubWith([], accounts), {})).toMatchObject({ accounts })
  expect(() => hubWith([])).toThrow(/needs an account on hub/)
})

const usedOf = (testnet: string) => [
  { testnet, name: 'v-0', variables: { TRELLIS_PORTAL_ADDRESS: '0x1' }, endpoints: { rpc: `http://${testnet}:1` } },
]

test('relayers that share a chain get different accounts', () => {
  const envOf = (name: string, other: string) =>
    withUsedTestnets(joinTestnets(testnetsIn(inRow()), name), usedOf(other)).spec.services![0]!.env
  expect(envOf('zone', 'hub')).toMatchObject({ TRELLIS_OTHER_RPC_URL: 'http://hub:1', TRELLIS_RELAYER_ACCOUNT: '7' })
  expect(envOf('far', 'zone')).toMatchObject({
    TRELLIS_ZONE_V_0_RPC_URL: 'http://zone:1',
    TRELLIS_RELAYER_ACCOUNT: '8',
  })
})

test('a client gets the outputs of the chain on which it depends, and an unknown one is refused', () => {
  const withArgument = (word: string) =>
    read({
      top: chain({ dependsOn: ['hub/v-0'] }, { args: [word, '{{home}}'] }),
      hub: chain({ services: [setup('portal', 'v-0')] }),
    })
  const { groups } = withUsedTestnets(withArgument('{TRELLIS_HUB_PORTAL_ADDRESS}'), usedOf('hub')).spec
  expect(groups[0]!.client!.args).toEqual(['0x1', '{{home}}'])
  expect(() => assertKnownVariables(withArgument('{TRELLIS_HUB_PORTAL_ADRESS}'), usedOf('hub'))).toThrow(
    'is not a variable',
  )
  expect(() => withArgument('{TRELLIS_HUB_RCP_URL}')).toThrow(/is not a variable.*TRELLIS_HUB_RPC_URL/)
  expect(() => withArgument('{TRELLIS_HUB_PORTEL_ADDRESS}')).toThrow('is not a variable')
})

function plan(...faults: object[]) {
  const spec = {
    testnet: 'zone',
    faults: faults.map((fault, index) => ({ name: `f${index}`, duration: '9s', ...fault })),
  }
  return planRuns(
    readExperiment(FILE, parse('ChaosExperiment', { run: spec })),
    { testnet: inRow(), world: 'local' },
    0,
  )[0]!.plan
}

test('each fault is planned on its own testnet, and a link on the one that dials', () => {
  const { faults, warnings } = plan(
    { select: { names: ['relayer'] }, kill: {} },
    { when: { after: 'f0' }, select: { testnet: 'hub' }, pause: {} },
    { link: { to: 'far' } },
  )
  expect(faults).toMatchObject([
    { testnet: 'zone', targets: ['relayer'] },
    { testnet: 'hub', targets: ['v-0'] },
    { testnet: 'far', linkTo: 'zone' },
  ])
  expect(warnings).toEqual([])
})

test('refuses a fault on a testnet, a service or a link that does not exist', () => {
  expect(() => plan({ select: { testnet: 'hob' }, kill: {} })).toThrow('no testnet `hob`')
  expect(() => plan({ select: { testnet: 'hub', names: ['relayer'] }, kill: {} })).toThrow('no name `relayer`')
  expect(plan({ select: { testnet: 'hub' }, link: { to: 'far' } }).warnings).toMatchObject([{ fatal: true }])
})

test('a search hits the link and the relayer, and then each chain, always beside the other one', () => {
  const { settings, ...searched } = readSearch(exploreSettingsSchema, {}, 'examples/ibc/testnets.yaml')
  const { draw } = drawingForSeveral(searched, settings, 600_000).planOf(newSearch('seed'), () => 600_000)
  const runs = [0, 1, 2].map(number => draw(number)!)
  const names = runs.map(({ candidate }) =>
    testnetsIn(candidate.testnet)
      .map(({ metadata }) => metadata.name)
      .join(),
  )
  expect(names).toEqual(['zone,hub', 'hub,zone', 'zone,hub'])
  expect(kindsOf(runs[0]!).sort()).toEqual(['kill', 'link', 'partition', 'pause'])
})

const ofSize = (count: number, more = {}) => chain({ groups: [{ name: 'v', role: 'validator', count }], ...more })
/** `zone` uses the fourth node of `hub`. */
const twoChains = () =>
  read({ zone: ofSize(5, { ...relayerTo('hub/v-3'), bridges: [{ name: 'way', to: 'hub', ibc: {} }] }), hub: ofSize(5) })
const sizesOf = (testnet: WrittenTestnet): string =>
  testnetsIn(testnet)
    .map(({ metadata, spec }) => `${metadata.name} ${spec.groups[0]?.count}`)
    .join(', ')

function runsWith(more: object) {
  const spec = { testnet: 'zone', faults: [{ name: 'stop', duration: '9s', pause: {} }], ...more }
  return planRuns(
    readExperiment(FILE, parse('ChaosExperiment', { run: spec })),
    { testnet: twoChains(), world: 'local' },
    0,
  )
}

test('variations move a fault between the chains, and change any of them', () => {
  const variations = {
    'faults.stop.select.testnet': ['zone', 'hub'],
    'testnet.groups.v.count': [2],
    'testnet.hub/groups.v.count': [4],
  }
  const runs = runsWith({ variations })
  expect(runs.map(({ testnet }) => sizesOf(testnet))).toEqual(['zone 2, hub 4', 'zone 2, hub 4'])
  expect(runs.flatMap(({ plan }) => plan.faults)).toMatchObject([
    { testnet: 'zone', targets: { length: 2 } },
    { testnet: 'hub', targets: { length: 4 } },
  ])
})

test('refuses a variation of an unknown testnet, and one that removes a node which another testnet uses', () => {
  expect(() => runsWith({ variations: { 'testnet.hob/groups.v.count': [4] } })).toThrow('no testnet `hob`')
  expect(() => runsWith({ variations: { 'testnet.hub/groups.v.count': [4, 3] } })).toThrow(
    /no node or service `v-3`.*count 3/,
  )
})

test('an experiment of the library hits the first testnet, but a misspelt name is refused', () => {
  const [run] = planRuns(readExperiment(experimentPath('halves')), { testnet: twoChains(), world: 'local' }, 0)
  expect(run?.plan).toMatchObject({ testnet: 'zone, hub', faults: [{ testnet: 'zone' }] })
  expect(() => runsWith({ testnet: 'hob' })).toThrow('is none of the testnets')
})

test('a check starts the smallest form of each chain, beside all that this needs, and without bridges', () => {
  const file = read({
    top: ofSize(5, { dependsOn: ['zone/v-4'], bridges: [{ name: 'way', to: 'zone', ibc: {} }] }),
    zone: ofSize(5, relayerTo('hub/v-3')),
    hub: ofSize(5),
  })
  const forms = checkedForms(file, false)
  expect(forms.map(sizesOf)).toEqual(['hub 2', 'zone 2', 'top 2, zone 5, hub 5'])
  expect(forms.flatMap(({ spec }) => spec.bridges ?? [])).toEqual([])
  expect(checkedForms(file, true).map(sizesOf)).toEqual(['hub 5', 'zone 5, hub 5', 'top 5, zone 5, hub 5'])
})

function candidateWith(...faults: WrittenFault[]): PlannedCandidate {
  const spec = { testnet: 'zone', faults }
  const planned = planCandidate(
    {
      testnet: twoChains(),
      experiment: { apiVersion: API_VERSION, kind: 'ChaosExperiment', metadata: { name: 'run' }, spec },
    },
    {},
  )
  if (typeof planned === 'string') throw new Error(planned)
  return planned
}

test('shrinking keeps each fault on its chain, and each node that another chain uses', () => {
  const planned = candidateWith(
    { name: 'here', duration: '9s', select: { names: ['v-4'] }, pause: {} },
    { name: 'there', duration: '9s', select: { testnet: 'hub', names: ['v-1', 'v-4'] }, pause: {} },
  )
  const steps = new Map(simplifications(planned).map(({ step, candidate }) => [step, candidate]))
  const targetsAfter = (step: string) => {
    const simpler = planCandidate(steps.get(step)!, {})
    return typeof simpler === 'string'
      ? simpler
      : simpler.chains.map(({ faults }) => faults.flatMap(({ targets }) => targets).join())
  }
  expect(targetsAfter('there: only v-1')).toEqual(['v-4', 'v-1'])
  expect(targetsAfter('3 in v')).toEqual(['v-0', 'v-1,v-4'])
  expect(targetsAfter('4 in v of hub')).toEqual(['v-4', 'v-0,v-1'])
  expect(targetsAfter('3 in v of hub')).toMatch('no node or service `v-3`')
})

test('shrinking knows what the second chain promises to survive', () => {
  const forGood = { name: 'stop', select: { testnet: 'hub', count: 1 }, pause: {} }
  expect(whyNotPromised(candidateWith(forGood))).toMatch('does not promise')
  expect(whyNotPromised(candidateWith({ ...forGood, duration: '2s' }))).toBeUndefined()
})

test('a search draws the variations that the file gives a chain, and no others', () => {
  const hub = { metadata: { name: 'hub' }, spec: ofSize(4, { variations: { 'groups.v.count': [5] } }) }
  const file = {
    metadata: { name: 'zone' },
    spec: { groups: [{ name: 'v', role: 'validator', count: 4, client: { from: 'etcd' } }] },
    others: [hub],
  }
  const { settings, ...searched } = readSearch(exploreSettingsSchema, {}, file)
  expect([...searched.variations.keys()]).toEqual(['hub'])
  const written = joinTestnets(testnetsIn(searched.written), 'hub')
  const { variant, values } = testnetsFor({ ...searched, written }, settings)(new Chance('seed'))
  expect(sizesOf(variant)).toBe('hub 5, zone 4')
  expect(values).toEqual({ 'groups.v.count': 5 })
})
