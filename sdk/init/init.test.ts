import { describe, expect, test } from 'vitest'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { fractionParts } from '../../api/values/units.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { hasQuorum } from '../../chaos/model/chain/quorum.ts'
import { apiProbes } from '../../clients/families/probes.ts'
import type { ConsensusSigns, Payer } from '../../clients/observer/study/api-study.ts'
import { composeMembers, recipeOf } from '../../local/containers/compose/model.ts'
import { chainPromises } from '../../testnet/experiments/promises.ts'
import { testnetKindIn } from '../presets.ts'
import { findChains, type ProbedMember } from './chains.ts'
import type { ChainFindings, StudiedNode } from './findings.ts'
import { describeFindings, describeSource } from './init.ts'
import type { InitAnswers, InitQuestion } from './questions.ts'
import { SecretPlaces } from './secret-places.ts'
import type { NodeSelection } from './source.ts'

const compose: NodeSelection = { kind: 'compose', compose: { files: ['compose.yaml'] } }
const funded: Payer = {
  kind: 'accounts',
  accounts: [
    { address: '0xab', privateKey: '0x01', hdPath: '', source: { secret: '01', origin: 'known', isPublic: true } },
  ],
  balance: 5_000n,
}

function member(name: string, api?: string, said: object = {}, more = [{ port: 9 }]): ProbedMember {
  const probe = apiProbes.find(({ standard, preset }) => (standard ?? preset) === api)
  const port = { port: 80, url: `https://${name}:1`, ...(probe && { node: { probe, ...said } }) }
  return { service: name, name, image: name.replace(/\d+/, ''), ports: [...more, port] }
}
const ethereum = (...names: string[]) => names.map(name => member(name, 'ethereum'))

interface Case extends Partial<Omit<ChainFindings, 'nodes'>> {
  readonly selection?: NodeSelection
  readonly answers?: InitAnswers
  /** What the person types, in order. */
  readonly typed?: string[]
  readonly ofNode?: (name: string) => Partial<StudiedNode>
}

async function init(
  members: ProbedMember[],
  { selection = compose, answers = {}, typed = [], ofNode, ...seen }: Case = {},
) {
  const findings = findChains(members).map(({ api, nodes }) => ({
    api,
    nodes: nodes.map(node => ({ ...node, weight: node.node?.weight, ...ofNode?.(node.name) })) as never,
    ...seen,
  }))
  const asked: InitQuestion[] = []
  const ask = async (question: InitQuestion) => typed[asked.push(question) - 1]
  const { text, ...rest } = await describeFindings({ title: '2_My Net', selection }, members, findings, {
    answers,
    ask,
    places: new SecretPlaces('.', {}),
  })
  const specs = parseResources(text, 'net.yaml', testnetKindIn('net.yaml')).map(({ value }) => (value as Testnet).spec)
  const lacked = rest.chains[0]!.checks.flatMap(({ name, state }) => (state === 'ok' ? [] : name))
  const groups = specs.flatMap(({ groups }) => groups)
  const roles = groups.map(({ role, containers }) => `${role} ${containers?.services}`)
  return { ...rest, text, asked, lacked, spec: specs[0]!, groups, roles }
}

test.each<[string, ProbedMember[], ...string[]]>([
  [
    'roles',
    [member('full', 'cometbft', { weight: 0 }), member('v', 'cometbft', { weight: 1 })],
    'validator v',
    'full full',
  ],
  [
    'a proxy with the id of a node',
    [member('a', 'etcd', { id: '1' }, []), member('b', 'etcd', { id: '1' })],
    'validator b',
  ],
  ['proxies without ids', [member('lb', 'ethereum', {}, []), ...ethereum('nginx', 'z')], 'validator z'],
  ['pairs', [...ethereum('el1', 'el2'), member('cl1', 'beacon')], 'validator cl1'],
  [
    'two chains',
    ['a1', 'b10', 'b2'].map(it => member(it, 'bitcoin', { network: it[0] })),
    'validator b2,b10',
    'validator a1',
  ],
  ['replicas', ['rpc-1', 'rpc-2'].map(it => ({ ...member(it, 'cometbft'), service: 'rpc' })), 'validator rpc'],
])('writes a valid Testnet for %s', async (_, members, ...roles) => {
  expect((await init(members)).roles).toEqual(roles)
})

test('allows the end of services that are named like jobs, and of no node', async () => {
  const others = ['checks', 'smoke-test', 'test-db', 'latest'].map(name => member(name))
  const { spec } = await init([...ethereum('test1', 'test2'), ...others])
  expect(spec.compose?.allowExits).toEqual(['checks', 'smoke-test'])
})

describe('a chain whose headers are sealed', () => {
  const members = ethereum('node-1', 'node-2', 'node-3')
  const signs: ConsensusSigns = {
    kind: 'bft',
    evidence: 'the headers are those of IBFT',
    isCertain: true,
    validators: ['0x1', '0x2'],
    producers: ['0x1', '0x2', '0x1', '0x2'],
  }
  const sealed: Case = {
    signs,
    payer: funded,
    blocks: { isGrowing: true, interval: { ms: 2_000, isEven: true }, hasStateRoot: true },
    ofNode: name => ({
      data: { paths: [`/data/${name.at(-1)}`], isWipeable: true },
      ...(name !== 'node-3' && { validator: `0x${name.at(-1)}`, weight: 1, keyFile: `/data/${name.at(-1)}/key` }),
    }),
  }

  test('gets every check, and only its promise about crashes is a question', async () => {
    const { spec, groups, roles, asked, lacked, text } = await init(members, sealed)
    expect([roles, lacked]).toEqual([['validator node-1,node-2', 'full node-3'], []])
    expect(spec.chain).toMatchObject({
      blockInterval: '2s',
      promises: { finality: 'instant', blocks: 'turns', survivesCrash: 'finalized' },
    })
    expect(groups[0]!.containers).toMatchObject({
      keyFiles: { 'node-1': '/data/1/key', 'node-2': '/data/2/key' },
      dataPaths: { 'node-1': ['/data/1'], 'node-2': ['/data/2'] },
    })
    expect(groups[1]!.client).toMatchObject({
      dataPaths: ['/data/3'],
      exec: { accounts: [{ address: '0xab', privateKey: '0x01' }] },
    })
    expect(spec.load?.rate).toBe(5)
    expect(asked.map(({ guess }) => guess)).toEqual(['finalized'])
    expect(text).toMatch(/finality: instant # found.*\n.*\n.*survivesCrash: finalized # guessed/)
  })

  test.each<[string, Case]>([
    ['one validator has made all blocks', { signs: { ...signs, producers: ['0x1', '0x1', '0x1', '0x1'] } }],
    ['its nodes do not say who they are', { ofNode: () => ({}) }],
    ['its blocks name no producer', { signs: { ...signs, producers: [undefined, undefined, undefined] } }],
  ])('promises no turns if %s', async (_, other) => {
    expect((await init(members, { ...sealed, ...other })).spec.chain.promises).toEqual({
      finality: 'instant',
      survivesCrash: 'finalized',
    })
  })

  test.each([3, 4, 5, 6, 9, 150])('has the quorum of QBFT with %i validators', async count => {
    const validators = Array.from({ length: count }, (_, index) => `0x${index}`)
    const { chain } = (await init(members, { ...sealed, signs: { ...signs, validators, acceptsTwoThirds: true } })).spec
    const facts = { finality: 'instant', quorum: fractionParts(chain.finality.quorum) } as const
    const least = Math.ceil((2 * count) / 3)
    expect([hasQuorum(least - 1, count, facts), hasQuorum(least, count, facts)]).toEqual([false, true])
  })

  test('needs a majority and has no finality with Clique', async () => {
    const { chain } = (await init(members, { ...sealed, signs: { ...signs, kind: 'authority' } })).spec
    expect(chain).toMatchObject({
      finality: { quorum: '1/2' },
      promises: { finality: 'none', survivesCrash: 'blocks' },
    })
  })

  test.each<NodeSelection>([{ kind: 'containers' }, { kind: 'urls' }, { kind: 'pods', labels: { app: 'chain' } }])(
    'limits what a run may spend on $kind',
    async selection => {
      const { spec, lacked } = await init(members, { ...sealed, selection, ofNode: () => ({ weight: 1 }) })
      expect(spec.load?.limit?.fees).toBe('50')
      expect(lacked).toContain('wipe')
    },
  )
})

describe('an Ethereum API that shows no consensus', () => {
  const members = ethereum('validator1', 'validator2', 'watcher')

  test('is tested for forks by default, with every guess marked', async () => {
    const { spec, roles, text, asked, lacked } = await init(members)
    expect(spec.chain.promises).toEqual({ finality: 'instant', survivesCrash: 'finalized' })
    expect(roles).toEqual(['validator validator1,validator2', 'full watcher'])
    expect(text.match(/(role|finality|survivesCrash): .*/g)).toEqual(
      Array(4).fill(expect.stringContaining('# guessed')),
    )
    expect(asked.map(({ guess }) => guess)).toEqual(['bft', 'validator1,validator2', 'finalized'])
    expect(lacked).toEqual(['state', 'validators', 'wipe', 'workload'])
  })

  const payerWith = async (secret: string) => (secret === 'rich' ? funded : undefined)
  const answers = { consensus: 'raft', validators: 'watcher', survivesCrash: 'nothing', accountKey: 'rich' } as const
  test.each<[string, Case, number]>([
    ['a person', { typed: Object.values(answers) }, 4],
    ['flags', { answers }, 0],
  ])('takes the answers of %s, and marks none of them', async (_, answers, questions) => {
    const { spec, roles, text, asked } = await init(members, { ...answers, payerWith })
    expect(spec.chain.promises).toEqual({ finality: 'instant', blocks: 'leader', survivesCrash: 'nothing' })
    expect([roles[0], spec.load?.rate, asked.length]).toEqual(['validator watcher', 5, questions])
    expect(text).not.toMatch(/(role|finality|survivesCrash): .*#/)
  })

  test('says so if the given key has no funds', async () => {
    const { chains } = await init(members, { answers: { accountKey: 'poor' }, payerWith })
    expect(chains[0]!.checks.at(-1)).toMatchObject({ name: 'workload', found: 'the key that you gave has no funds' })
  })

  test('refuses to promise only final blocks where there are none', async () => {
    await expect(init(members, { answers: { consensus: 'work', survivesCrash: 'finalized' } })).rejects.toMatchObject({
      fix: 'write `blocks` or `nothing`',
    })
  })

  test('refuses a flag that names no node', async () => {
    await expect(init(members, { answers: { validators: 'validator3' } })).rejects.toMatchObject({
      fix: 'name some of validator1, validator2, watcher',
    })
  })

  test('gets a workload throughout if no block came without one', async () => {
    const blocks = { isGrowing: false, interval: undefined, hasStateRoot: false }
    expect((await init(members, { blocks, payer: { kind: 'free' } })).spec.chain.promises?.emptyBlocks).toBe(false)
    expect((await init(members, { blocks })).lacked).toContain('blocks')
  })
})

test('gives validators with different weights their own groups', async () => {
  const { groups } = await init([3e12, 1e12, 1e12].map((weight, index) => member(`v${index}`, 'cometbft', { weight })))
  expect(groups.map(({ weight, containers }) => `${weight} ${containers?.services}`)).toEqual([
    '1000000 v0',
    '333333 v1,v2',
  ])
})

test.each<[string, (index: number) => Record<string, string>, object[], boolean]>([
  [
    'a label that only they have',
    index => ({ 'rev-hash': `${index > 1}`, part: `${index > 1}` }),
    [{ part: 'false' }, { part: 'true' }],
    true,
  ],
  ['a label of each', index => ({ pod: `${index}` }), [{ pod: '0' }, { pod: '1' }, { pod: '2' }], true],
  ['a label that the user has to add', () => ({}), [{ node: 'p0' }, { node: 'p1' }, { node: 'p2' }], false],
])('tells the pods of validators from the others by %s', async (_, labelsOf, expected, isComplete) => {
  const labels = { app: 'chain' }
  const pods = [1, 1, 0].map((weight, index) => ({
    ...member(`p${index}`, 'cometbft', { weight }),
    labels: { ...labels, ...labelsOf(index) },
  }))
  const written = await init(pods, { selection: { kind: 'pods', labels } })
  expect(written.groups.map(group => group.pods?.labels)).toEqual(expected.map(own => ({ ...labels, ...own })))
  expect(written.isComplete).toBe(isComplete)
})

test('lists only full nodes, if no URL leads to a validator', async () => {
  const { groups } = await init([member('a', 'cometbft', { weight: 0 })], { selection: { kind: 'urls' } })
  expect(groups).toMatchObject([{ role: 'full', nodes: [{ name: 'a', url: 'https://a:1' }] }])
})

test('says that a service with another API may be a further chain', async () => {
  const { text } = await init([member('a', 'cometbft'), member('b', 'ethereum')])
  expect(text).toContain('guessed: there is no further chain')
})

test.each(apiProbes.map(({ standard, preset }) => standard ?? preset))(
  'leaves no run on %s without a promise about crashes',
  async api => {
    const { spec } = await init([member('a', api)])
    expect(chainPromises({ spec }).survivesCrash).toMatch(/^(blocks|finalized)$/)
  },
)

test('asks for the credentials of a usual port', async () => {
  const ports = [{ port: 18_443, url: 'http://127.0.0.1:1', needsCredentials: true }]
  const { text, isComplete, roles } = await init([{ ...member('a'), ports }])
  expect([isComplete, roles]).toEqual([false, ['validator a']])
  expect(text).toMatch(/standard: bitcoin.*USER:PASSWORD.*FILL IN/)
  expect(text).toContain('healsWithin: 90s')
  expect(text).toMatch(/load: .* may spend from the wallet of each node/)
})

test('leaves three lines to fill in for an unknown API, also with several groups', async () => {
  const { text, roles, spec } = await init(['grafana', 'n1', 'n2', 'rpc'].map(it => ({ ...member(it), image: 'one' })))
  expect(roles).toEqual(['validator n1,n2', 'full rpc'])
  expect(spec.chain.promises).toEqual({ finality: 'instant', survivesCrash: 'finalized' })
  expect(text.match(/(?<=^ +)\w+(?=: .*FILL IN)/gm)).toEqual(['head', 'block', 'submit'])
  expect(text).toContain('# n2 listens on 9, 80 (https)')
})

test('takes the port with JSON-RPC for an unknown API, and not the lower one with metrics', async () => {
  const url = 'http://127.0.0.1:1'
  const ports = [
    { port: 1, url, format: 'metrics' },
    { port: 2, url },
    { port: 3, url, format: 'JSON-RPC' },
  ] as const
  const { groups, text } = await init([{ ...member('a'), ports }])
  expect(groups).toMatchObject([{ containers: { port: 3 }, client: { exec: { api: { block: { rpc: 'block' } } } } }])
  expect(text).toContain('# a listens on 1 (metrics), 2 (http), 3 (JSON-RPC)')
})

test('takes all services that are built from one Dockerfile, although their images have different names', async () => {
  const services = {
    a: { build: { context: '/src', args: { NAME: 'a' } } },
    b: { build: { context: '/src', args: { NAME: 'b' } } },
    c: { image: 'net-a' },
    site: { build: { context: '/src', target: 'site' } },
  }
  const model = { name: 'net', services }
  const members = composeMembers(model).map(({ name, image }) => ({
    ...member(name),
    image,
    recipe: recipeOf(model, image),
  }))
  expect((await init(members)).roles).toEqual(['validator a,b,c'])
})

test.each([
  ['bft', 3, true],
  ['bft', 4, false],
  ['raft', 3, false],
  ['work', 2, false],
] as const)(
  'says whether the library can wipe a validator of a %s chain with %i',
  async (consensus, count, isTooSmall) => {
    const members = Array.from({ length: count }, (_, index) => member(`v${index}`))
    const ofNode = () => ({ data: { paths: [], isWipeable: true } })
    const { chains } = await init(members, { answers: { consensus }, ofNode })
    const row = chains[0]?.checks.find(({ name }) => name === 'wipe')
    expect(row?.found.includes('can spare no validator')).toBe(isTooSmall)
  },
)

test('names a service that has ended with an error, because it may be a node', async () => {
  const crashed = { ...member('v3'), ports: [], ending: { lines: ['starting', 'cannot open the key'], isError: true } }
  const { chains, roles } = await init([...ethereum('v1', 'v2'), crashed])
  expect(roles).toEqual(['validator v1,v2'])
  expect(chains[0]?.checks[0]).toMatchObject({ name: 'v3', found: 'it ended with an error: cannot open the key' })
})

test('refuses a key for a chain whose transactions Trellis cannot sign', async () => {
  await expect(init([member('a', 'bitcoin')], { answers: { accountKey: '0x01' } })).rejects.toMatchObject({
    fix: 'leave out --account-key',
  })
})

test('shows the last lines of nodes that have all ended with code 0', async () => {
  const readEnding = async () => ({ lines: ['invalid configuration'], isError: false })
  const members = ['v1', 'v2'].map(name => ({ ...member(name), probe: async () => [], readEnding }))
  const source = { title: 'net', selection: compose, members, close: async () => {} }
  const progress = { update() {} } as never
  const terms = { waitMs: 0, progress, signal: new AbortController().signal, answers: {}, ask: async () => undefined }
  const error = await describeSource(source, { ...terms, places: new SecretPlaces('.', {}) }).catch(thrown => thrown)
  expect(error.message).toContain('v1, v2 ended with code 0')
  expect(JSON.stringify(error)).toContain('invalid configuration')
})

test('writes the periods that a calendar can hold, or else a hint', async () => {
  const entries = { epoch: { every: 30 }, never: { at: undefined }, off: { lasts: 0 }, 'no name': { at: 5 } }
  const periods = Object.entries(entries).map(([name, value]) => ({
    path: `calendar.${name}`,
    value,
    evidence: 'it says so',
  }))
  const found = await init(ethereum('node'), { periods })
  expect(found.spec.chain.calendar).toEqual({ epoch: { every: 30 } })
  expect(found.text).not.toContain('# calendar')
  for (const members of [ethereum('node'), [member('node', 'cometbft')]]) {
    const { text } = await init(members)
    const uncommented = text.replace(/# (?=calendar|chain)/, '')
    const [document] = parseResources(uncommented, 'net.yaml', testnetKindIn('net.yaml'))
    expect(document?.value).toMatchObject({ spec: { chain: { calendar: { epoch: { every: 50 } } } } })
  }
})
