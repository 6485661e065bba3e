// `expose` and `pod`, from the spec to the writes and the status.
import { describe, expect, test } from 'vitest'
import { FakeCluster, settings } from '../../test/fixtures/operator/cluster.ts'
import { runnerPodOptions } from '../build/pod-options.ts'
import { withRunnerPlace } from '../refused-place.ts'
import type { Secret, Service, StatefulSet } from '../runtime/resource.ts'
import { ChainAccesses } from './planning/exposure.ts'
import { Planner } from './planning/plan.ts'
import { checkStored } from './stored-testnet.ts'
import type { TestnetWorld } from './world.ts'

const specWith = (group: object, more: object = {}) => ({
  groups: [
    { name: 'b', role: 'bootstrap' },
    { name: 'm', role: 'miner', ...group },
  ],
  ...more,
})
const plan = (cluster: FakeCluster, world: Partial<TestnetWorld> = {}, config = settings) =>
  new Planner(config).plan({ ...cluster.world(), ...world }, cluster.now)
const provisioned = ({ status }: ReturnType<typeof plan>) => {
  const { reason, message } = status!.conditions!.find(({ type }) => type === 'Provisioned')!
  return `${reason}: ${message}`
}
const applied = ({ apply }: ReturnType<typeof plan>, kind: string, name = 't-m') =>
  apply.find(({ object }) => object.kind === kind && object.metadata.name === name)?.object

describe('an exposed group', () => {
  const ofClient = (chain: object, client?: object) =>
    new FakeCluster({ chain, image: 'client:1', groups: [{ name: 'm', role: 'miner', expose: {}, client }] })
  const answering = (parameters?: object) =>
    ({
      latest: new Map([['m-0', { status: { parameters } }]]),
      earlier: new Map(),
    }) as unknown as TestnetWorld['rounds']
  const exec = {
    command: ['a', '{port.api}'],
    status: ['b'],
    ports: { ws: 9001, admin: 9002 },
    endpoints: { admin: '' },
  }

  test.each<[name: string, chain: Record<string, string>, ports: number[], client?: object]>([
    ['geth', { execution: 'geth' }, [8545, 8546]],
    ['CometBFT', { protocol: 'cometbft' }, [26_657]],
    ['Cosmos', { protocol: 'cosmos' }, [26_657, 9090, 1317, 8545, 8546]],
    ['btcd', { protocol: 'bitcoin' }, [18_556]],
    ['any program', { protocol: 'exec' }, [17_451, 9001], { exec }],
  ])('of %s opens only the ports of applications', (_, chain, numbers, ...[client]) => {
    const first = plan(ofClient(chain, client))
    const ports = numbers.map(port => ({ port }))
    const served = chain.protocol === 'cosmos' ? ports.slice(0, 3) : ports
    expect(applied(first, 'Service')).toMatchObject({ spec: { ports: served } })
    expect(applied(first, 'NetworkPolicy')).toMatchObject({
      spec: { ingress: [{ from: [{ podSelector: {} }], ports }] },
    })
  })

  test('gets its Secret when a node answers, keeps it while none does, and has no password in the status', async () => {
    const cluster = ofClient({ protocol: 'bitcoin' })
    const accesses = new ChainAccesses()
    expect(await accesses.of(cluster.world())).toBeUndefined()
    const chain = await accesses.of({ ...cluster.world(), rounds: answering() })
    const first = plan(cluster, { chain })
    const { data } = applied(first, 'Secret', 't-m.env') as Secret
    expect(atob(data!.TRELLIS_RPC_URL!)).toMatch(/^https:\/\/trellis:[0-9a-f]{64}@t-m\.lab\.svc:18556$/)
    expect(atob(data!.TRELLIS_CHAIN_ID!)).toBe('simnet')
    cluster.execute(first)
    const { remove, status } = plan(cluster)
    expect(remove).toEqual([])
    expect(status?.groups).toMatchObject([{ endpoints: { rpc: 'https://t-m.lab.svc:18556' }, secret: 't-m.env' }])
  })

  test('of a Cosmos chain gets the ports of an EVM when a node reports one, and keeps them while none answers', async () => {
    const cluster = ofClient({ protocol: 'cosmos' })
    const portsAfter = async (parameters?: object) => {
      const rounds = answering({ chainId: 'mine-1', prefix: 'mine', ...parameters })
      const chain = parameters && (await new ChainAccesses().of({ ...cluster.world(), rounds }))
      cluster.execute(plan(cluster, chain ? { chain } : {}))
      return (cluster.world().stored.get('services/t-m') as Service).spec!.ports!.map(({ port }) => port)
    }
    expect(await portsAfter({})).toEqual([26_657, 9090, 1317])
    expect(await portsAfter({ evmDenom: 'atest' })).toEqual([26_657, 9090, 1317, 8545, 8546])
    expect(await portsAfter()).toContain(8545)
  })

  test('of a Cosmos chain has the accounts of the prefix that its nodes report', async () => {
    const rounds = answering({ chainId: 'mine-1', prefix: 'mine' })
    const chain = await new ChainAccesses().of({ ...ofClient({ protocol: 'cosmos' }).world(), rounds })
    expect([chain?.chainId, chain?.accounts[0]?.address]).toEqual(['mine-1', expect.stringMatching(/^mine1/)])
  })

  test.each([
    [{}, false],
    [{ evmDenom: 'aevm' }, true],
  ])('of a Cosmos chain whose nodes report %j has the URL of an EVM in its Secret: %s', async (parameters, hasUrl) => {
    const cluster = ofClient({ protocol: 'cosmos' })
    const rounds = answering({ prefix: 'mine', ...parameters })
    const chain = await new ChainAccesses().of({ ...cluster.world(), rounds })
    const { data } = applied(plan(cluster, { chain }), 'Secret', 't-m.env') as Secret
    expect('TRELLIS_EVM_RPC_URL' in data!).toBe(hasUrl)
  })

  test('cannot route an endpoint that it does not have', () => {
    const expose = { from: [{ namespaceSelector: {} }], ingress: { hosts: { grpc: 'a.example.com' } } }
    expect(provisioned(plan(new FakeCluster(specWith({ expose }))))).toBe(
      'Invalid: spec.groups[1].expose.ingress.hosts.grpc is not an endpoint of this group: choose among rpc',
    )
  })
})

test.each([
  ['a load balancer for nobody', { expose: { type: 'LoadBalancer' } }],
  ['a route whose proxy cannot connect', { expose: { ingress: { hosts: { rpc: 'a.example.com' } } } }],
  ['an empty peer', { expose: { from: [{}] } }],
  ["the runners' label", { pod: { labels: { 'app.kubernetes.io/name': 'trellis-runner' } } }],
  ["another testnet's label", { pod: { labels: { 'trellis.dev/testnet': 'other' } } }],
  ['an annotation of the operator', { pod: { annotations: { 'trellis.dev/own-image': 'other' } } }],
])('refuses %s', (_, group) => {
  expect(checkStored(new FakeCluster(specWith(group)).testnet).problems).toEqual([
    expect.stringMatching(/^spec\.groups\[1\]\.(expose|pod)/),
  ])
})

describe('pods', () => {
  const affinity = { nodeAffinity: { a: 1 }, podAntiAffinity: { b: 2 } }
  const defaults = {
    pod: { labels: { b: 'testnet' }, nodeSelector: { pool: 'a' }, affinity, serviceAccountName: 'mine' },
  }
  const cluster = new FakeCluster(
    specWith({ pod: { labels: { c: 'group' }, nodeSelector: { zone: 'b' } } }, { defaults }),
  )

  test('get the settings of the chart, the testnet and the group', () => {
    const nodes = {
      ...settings.nodes,
      pod: { labels: { a: 'chart' }, priorityClassName: 'low' },
    }
    const { template } = (applied(plan(cluster, {}, { ...settings, nodes }), 'StatefulSet') as StatefulSet).spec!
    expect(template).toMatchObject({
      metadata: { labels: { a: 'chart', b: 'testnet', c: 'group' } },
      spec: { affinity, priorityClassName: 'low', serviceAccountName: 'mine', automountServiceAccountToken: false },
    })
    expect(template.spec?.nodeSelector).toEqual({ zone: 'b' })
  })

  test('are not made with an account that the chart does not allow', () => {
    const limited = plan(cluster, {}, { ...settings, limits: { ...settings.limits, serviceAccounts: [] } })
    expect(limited.apply).toEqual([])
    expect(provisioned(limited)).toMatch(/^Invalid: spec\.defaults\.pod\.serviceAccountName .*limits\.serviceAccounts/)
  })

  test("of runners follow the nodes, without the nodes' account and their distance", () => {
    expect(runnerPodOptions(cluster.testnet.spec, { priorityClassName: 'high' })).toEqual({
      labels: { b: 'testnet' },
      annotations: {},
      nodeSelector: { pool: 'a' },
      affinity: { nodeAffinity: { a: 1 } },
      priorityClassName: 'high',
    })
  })

  test('of runners that are refused name the setting', () => {
    expect(withRunnerPlace('spec.template.spec.nodeSelector: Invalid value', cluster.testnet.spec, {})).toMatch(
      /Correct spec\.defaults\.pod\.nodeSelector$/,
    )
  })
})
