// Our kinds as a person with kubectl meets them.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { $ } from 'zx'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import { MAX_GROUPS } from '../../api/testnet/testnet.ts'
import { readTestnet } from '../../sdk/documents.ts'
import { askApi } from '../cluster/api-request.ts'
import { installDefinitions, installFieldPolicies } from '../cluster/definitions.ts'
import { testnetText } from '../fixtures/api/testnet-cases.ts'

const tier = inject('apiTier')
const examples = join(import.meta.dirname, '../../examples')
const base = '/apis/trellis.dev/v1alpha1/namespaces/default'
const plural: Readonly<Record<string, string>> = { Testnet: 'testnets', ChaosExperiment: 'chaosexperiments' }

interface Resource {
  readonly kind: string
  readonly metadata: { readonly name: string }
  readonly spec: { readonly chain?: { readonly protocol?: string }; readonly services?: readonly object[] }
}
const create = (resource: unknown, kind: string) =>
  askApi(tier.address!, `${base}/${plural[kind]}?dryRun=All&fieldValidation=Strict`, { method: 'POST', body: resource })

const documents = readdirSync(examples, { recursive: true, encoding: 'utf8' })
  .filter(
    file => file.endsWith('.yaml') && !file.includes('node_modules') && !/\/(compose|trellis-preset)\.yaml$/.test(file),
  )
  .flatMap(file =>
    [...parseAllDocuments(readFileSync(join(examples, file), 'utf8'))].map(
      document => [file, document.toJS() as Resource] as const,
    ),
  )

/** The examples that name a preset file, which kubectl cannot resolve. */
const withPresetFile = ['clients/bitcoind.yaml', 'clients/etcd.yaml', 'clients/monero.yaml']

const experiment = (fault: object, spec: object = {}) => ({
  apiVersion: 'trellis.dev/v1alpha1',
  kind: 'ChaosExperiment',
  metadata: { name: 'demo' },
  spec: { testnet: 'demo', faults: [{ name: 'a', duration: '10s', ...fault }], ...spec },
})
const limited = (limit: object) => experiment({ kill: {} }, { limits: [{ during: 'a', ...limit }] })
const halves = { partition: { shape: 'halves' } }

const kubectl = (args: readonly string[], input = '') => {
  const { kubeconfig, binaries } = tier.address!
  return $({ input, quiet: true, nothrow: true })`${binaries}/kubectl --kubeconfig ${kubeconfig} ${args}`
}

const withClient = (client: unknown, spec: object = {}): string =>
  testnetText({ chain: { protocol: 'cometbft' }, groups: [{ name: 'a', role: 'validator', client }], ...spec })

describe.skipIf(tier.missing !== undefined)('the kinds', () => {
  beforeAll(async () => {
    await installDefinitions(tier.address!)
    await installFieldPolicies(tier.address!)
  })

  test('the server takes an experiment without faults', async () => {
    const { status, body } = await create(experiment({}, { faults: [] }), 'ChaosExperiment')
    expect(status, body.message).toBe(201)
  })

  test.each([[5], [true], [['cometbft']]])('the server refuses `client: %j`', async client => {
    const [document] = parseAllDocuments(withClient(client))
    const { body } = await create(document!.toJS(), 'Testnet')
    expect(body.message).toMatch(/client must be the name of a preset or an object/)
  })

  test.each(withPresetFile)('%s is refused with the way to resolve it, and taken once it is resolved', async file => {
    const [, written] = documents.find(([name]) => name === file)!
    expect((await create(written, 'Testnet')).body.message).toMatch(
      /denied request: the preset \w+ must be resolved first: .*trellis plan FILE --resolved/,
    )
    const testnet = readTestnet(join(examples, file), undefined)
    const spec = { ...testnet.spec, image: 'registry.example.com/client:1' }
    const { status, body } = await create({ ...testnet, spec }, 'Testnet')
    expect(status, body.message).toBe(201)
  })

  test.each(documents.filter(([file]) => !withPresetFile.includes(file)))(
    '%s holds what the server takes, or lacks the image of its client',
    async (file, document) => {
      const { status, body } = await create(document, document.kind)
      if (file.startsWith('attach/pods/')) return expect(status, body.message).toBe(201)
      if (/^(attach|compose)\//.test(file) && document.kind === 'Testnet')
        return expect(body.message).toContain('do not work in a cluster')
      if (file === 'attach/fork.yaml') return expect(body.message).toContain('name the image')
      const lacksImage = ['bitcoin', 'cosmos', 'exec'].includes(document.spec.chain?.protocol ?? '')
      const spec = { ...document.spec, ...(lacksImage && { image: 'registry.example.com/client:1' }) }
      if (document.spec.services) {
        expect(body.message).toContain('name the image in which the service runs')
        const services = document.spec.services.map(each => ({ ...each, image: 'registry.example.com/service:1' }))
        const named = await create({ ...document, spec: { ...spec, services } }, document.kind)
        return expect(named.status, named.body.message).toBe(201)
      }
      expect(status, body.message).toBe(lacksImage ? 422 : 201)
      if (!lacksImage) return
      expect(body.message).toContain('needs an image with the client')
      expect((await create({ ...document, spec }, document.kind)).status).toBe(201)
    },
  )

  test.each([
    ['previous', undefined, 201],
    ['next', undefined, 422],
    ['next', 'next', 201],
    ['previous', 'next', 422],
  ])('an image of the %s release alone, for a group with the release %s, gets %i', async (name, release, status) => {
    const spec = {
      chain: { protocol: 'cosmos' },
      releases: { [name]: { image: 'mychain:1' }, sideBySide: true },
      groups: [{ name: 'a', role: 'validator', release }],
    }
    const testnet = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'demo' }, spec }
    const answer = await create(testnet, 'Testnet')
    expect(answer.status, answer.body.message).toBe(status)
  })

  const service = { name: 'indexer', image: 'indexer:1', command: ['index'], uses: 'a-0' }
  test.each([
    ['client.arg', withClient({ arg: ['-v'] })],
    ['client.exec.apy', withClient({ exec: { apy: 'cometbft' } })],
    ['client.exec.api.standart', withClient({ exec: { api: { standart: 'cometbft' } } })],
    ['client.exec.api.head.heigth', withClient({ exec: { api: { head: { heigth: 'a' } } } })],
    ['client.exec.submit.psot', withClient({ exec: { submit: { psot: '/' } } })],
    ['client.exec.produce.wen', withClient({ exec: { produce: { wen: 'a' } } })],
    ['client.exec.alarms.own.mach', withClient({ exec: { alarms: { race: false, own: { mach: 'a' } } } })],
    ['processes[b].listen', withClient({ exec: { processes: [{ name: 'b', command: ['b'], listen: 'api' }] } })],
    [
      'services[indexer].alarms.own.mach',
      withClient({}, { services: [{ ...service, alarms: { own: { mach: 'a' } } }] }),
    ],
    ['variations.own.shar', withClient({}, { variations: { size: true, own: { oneOf: {}, shar: '5%' } } })],
  ])('kubectl apply refuses the unknown field %s, also on the server side', async (path, text) => {
    for (const side of ['--server-side=false', '--server-side']) {
      const { stderr } = await kubectl(['apply', side, '--dry-run=server', '-f', '-'], text)
      expect(stderr, side).toMatch(new RegExp(`unknown field "spec[^"]*${RegExp.escape(path)}"`))
    }
  })

  test('kubectl explain describes the fields of a client', async () => {
    const explain = async (path: string) => (await kubectl(['explain', `tn.spec.groups.${path}`])).stdout
    await expect.poll(() => explain('client'), { timeout: 20_000 }).toMatch(/^ +dataPaths\s+<\[\]string>/m)
    expect(await explain('client.exec.api.head.height')).toContain('The height of the head.')
  })

  test('a client is stored as it is written, and can change between its forms', async () => {
    const path = `${base}/testnets/forms`
    onTestFinished(async () => void (await askApi(tier.address!, path, { method: 'DELETE' })))
    for (const client of [
      'cometbft',
      { exec: { api: 'cometbft', submit: ['send'], alarms: { race: false, own: 'a' } }, files: { a: 'text' } },
      {
        exec: {
          api: { standard: 'cometbft' },
          submit: { rpc: 'a', params: [{ b: null }] },
          alarms: { own: { match: 'a' } },
        },
        files: { a: { b: { c: null } } },
      },
      { exec: { api: 'cometbft', submit: ['send'] } },
      'cometbft',
    ]) {
      const { body } = await askApi(tier.address!, `${path}?fieldManager=tests&fieldValidation=Strict`, {
        method: 'PATCH',
        contentType: 'application/apply-patch+yaml',
        body: { ...JSON.parse(withClient(client)), metadata: { name: 'forms' } },
      })
      expect(body.spec, body.message).toHaveProperty('groups.0.client', client)
    }
  })

  test('the policy can afford the most groups with the most alarms', async () => {
    const alarms = Object.fromEntries(
      Array.from({ length: 16 }, (_, index) => [`a${index}`, { match: 'a', except: 'b' }]),
    )
    const group = { role: 'validator', client: { exec: { alarms } } }
    const groups = Array.from({ length: MAX_GROUPS }, (_, index) => ({ ...group, name: `g${index}` }))
    const { status, body } = await create(withClient({}, { groups }), 'Testnet')
    expect(status, body.message).toBe(201)
  })

  test.each([
    ['./exported.json', 422],
    ['/exported.json', 201],
  ])('a Testnet with the genesisFile %s, which is read in a pod, gets %i', async (genesisFile, expected) => {
    const [, document] = documents.find(([file]) => file === 'clients/cosmos.yaml')!
    const chain = { protocol: 'cosmos', cosmos: { genesisFile } }
    const spec = { ...document.spec, chain, image: 'registry.example.com/client:1' }
    const { status, body } = await create({ ...document, spec }, 'Testnet')
    expect(status, body.message).toBe(expected)
    if (status === 422) expect(body.message).toContain('copy the file into the image')
  })

  test.each([
    ['no action', experiment({}), 'exactly one thing'],
    ['two actions', experiment({ ...halves, kill: {} }), 'exactly one thing'],
    ['a share and a number', experiment({ kill: {}, select: { percent: '30%', count: 1 } }), 'keep one of the two'],
    ['sides of another shape', experiment({ partition: { shape: 'halves', groups: [['a'], ['b']] } }), 'shape groups'],
    [
      'a group on two sides',
      experiment({ partition: { shape: 'groups', groups: [['a'], ['b', 'a']] } }),
      'name each group once',
    ],
    [
      'a group twice on one side',
      experiment({ partition: { shape: 'groups', groups: [['a', 'a'], ['b']] } }),
      'Duplicate value',
    ],
    ['an hour that no day has', experiment(halves, { schedule: { cron: '0 24 * * *' } }), 'write minute, hour'],
    ['one way over a bridge', experiment({ partition: { shape: 'bridge', direction: 'in' } }), 'exactly two sides'],
    ['an end after the run', experiment({ ...halves, at: '1m' }, { duration: '65s' }), 'ends after the run'],
    [
      'a wait for nothing',
      experiment({ ...halves, when: { delay: '1s' } }),
      'waits for a height, a boundary or an event',
    ],
    ['overlapping repetitions', experiment({ ...halves, repeat: { every: '1s', times: 2 } }), 'a longer period'],
    ['the node of no event', experiment({ ...halves, select: { pick: 'event-node' } }), 'add when.event'],
    ['a height beside a time', experiment({ ...halves, at: '1m', when: { height: 5 } }), 'keep one of the two'],
    ['a partition without an end', experiment({ ...halves, duration: undefined }), 'add a duration'],
    ['a share above all', experiment({ loss: { percent: '101%' } }), 'at most 100%'],
    ['an upgrade that ends', experiment({ duration: '9s', upgrade: { height: 9, image: 'node:2' } }), 'is not undone'],
    ['a tactic of another strategy', experiment({ attack: { strategy: 'lie', tactic: 'degrade' } }), 'strategy sybil'],
    ['a clock that is right', experiment({ clock: {} }), 'either ahead or behind'],
    ['a clock wrong both ways', experiment({ clock: { ahead: '1s', behind: '1s' } }), 'either ahead or behind'],
    ['a disk that works', experiment({ disk: { full: false } }), 'give either damage'],
    [
      'damage to a full disk',
      experiment({ disk: { full: true, damage: { file: 'a', how: 'flip' } } }),
      'give either damage',
    ],
    ['a clock wrong by too much', experiment({ clock: { ahead: '25h' } }), 'at most 24h'],
    ['turns too far apart', experiment({ kill: { stagger: '61m' } }), 'at most 1h'],
    ['a limit without a bound', limited({ figure: 'lag' }), 'a limit needs a bound'],
    ['a lower limit on memory', limited({ figure: 'memory', atLeast: '1GiB' }), 'atLeast: Invalid value'],
    ['nodes for a figure of the chain', limited({ figure: 'producers', select: {}, atLeast: 1 }), 'only to lag'],
    ['an unknown value of whenBusy', experiment(halves, { whenBusy: 'fight' }), 'Unsupported value'],
    ['no runs at all', experiment(halves, { repeat: 0 }), 'greater than or equal to 1'],
    ['a schedule without its times', experiment(halves, { schedule: {} }), 'Required value'],
    [
      'a matrix that varies the testnet',
      experiment(halves, { variations: { 'testnet.network.stack': ['casper'] } }),
      'every run needs its own testnet',
    ],
    ['an unknown way to kill', experiment({ kill: { how: 'machine' } }), 'Unsupported value'],
    [
      'runs whose names would be too long',
      { ...experiment(halves, { repeat: 2 }), metadata: { name: 'a'.repeat(45) } },
      'at most 44 characters',
    ],
    [
      'a name that is too long',
      { ...experiment(halves), metadata: { name: 'a'.repeat(51) } },
      'may not be more than 50',
    ],
    ['a rate below the least', experiment({ bandwidth: { rate: '1bit/s' } }), 'at least 8bit/s'],
    ['a rate above the most', experiment({ bandwidth: { rate: '13GB/s' } }), 'at most 100Gbit/s'],
  ])('an experiment with %s is refused', async (_name, document, message) => {
    const { status, body } = await create(document, 'ChaosExperiment')
    expect(status, body.message).toBe(422)
    expect(body.message).toContain(message)
  })

  test('of an existing experiment only abort can be set, and never unset', async () => {
    const name = 'to-abort'
    const path = `${base}/chaosexperiments`
    const made = await askApi(tier.address!, path, {
      method: 'POST',
      body: { ...experiment({ kill: { stagger: '1s' } }, { seed: 's' }), metadata: { name } },
    })
    expect(made.status, made.body.message).toBe(201)
    const patch = (spec: object) =>
      askApi(tier.address!, `${path}/${name}`, {
        method: 'PATCH',
        contentType: 'application/merge-patch+json',
        body: { spec },
      })
    try {
      for (const change of [
        { seed: 'other' },
        { seed: null },
        { testnet: 'other' },
        { duration: '1h' },
        { repeat: 2 },
        { keep: 3 },
      ]) {
        const { status, body } = await patch(change)
        expect(status, JSON.stringify(change)).toBe(422)
        expect(body.message).toContain('is immutable except for `abort`')
      }
      expect((await patch({ abort: true })).status).toBe(200)
      const back = await patch({ abort: false })
      expect(back.status).toBe(422)
      expect(back.body.message).toContain('cannot be undone')
    } finally {
      await askApi(tier.address!, `${path}/${name}`, { method: 'DELETE' })
    }
  })

  test('a schedule can be changed and suspended until it has ended, but keeps its testnet', async () => {
    const path = `${base}/chaosexperiments`
    const create = (spec: object) =>
      askApi(tier.address!, path, {
        method: 'POST',
        body: { ...experiment({ kill: {} }, spec), metadata: { name: 'to-edit' } },
      })
    const patch = async (body: object, part = '') => {
      const options = { method: 'PATCH', contentType: 'application/merge-patch+json', body } as const
      const answer = await askApi(tier.address!, `${path}/to-edit${part}`, options)
      return answer.status === 200 ? 'changed' : answer.body.message
    }
    expect((await create({ suspend: true })).body.message).toContain('applies only to a schedule')
    const made = await create({ schedule: { cron: '30 3 * * *' } })
    expect(made.status, made.body.message).toBe(201)
    try {
      const faults = [{ name: 'other', duration: '5s', pause: {} }]
      for (const spec of [
        { schedule: { cron: '0 4 * * *' } },
        { faults, keep: 30 },
        { suspend: true },
        { suspend: null },
      ])
        expect(await patch({ spec })).toBe('changed')
      expect(await patch({ spec: { testnet: 'other' } })).toContain('a schedule stays with its testnet')
      expect(await patch({ spec: { schedule: null } })).toContain('is immutable except for `abort`')
      expect(await patch({ status: { phase: 'Passed', endedAt: new Date().toISOString() } }, '/status')).toBe('changed')
      expect(await patch({ spec: { keep: 5 } })).toContain('this schedule has ended')
      expect(await patch({ metadata: { labels: { team: 'a' } }, spec: { abort: true } })).toBe('changed')
    } finally {
      await askApi(tier.address!, `${path}/to-edit`, { method: 'DELETE' })
    }
  })

  test('kubectl get tn shows the state in one line', async () => {
    const name = 'in-one-line'
    const made = await askApi(tier.address!, `${base}/testnets`, {
      method: 'POST',
      body: testnetText({}, { metadata: { name } }),
    })
    expect(made.status, made.body.message).toBe(201)
    try {
      const now = new Date().toISOString()
      const status: TestnetStatus = {
        observedGeneration: 1,
        conditions: [
          { type: 'Ready', status: 'False', reason: 'HeadsDiffer', message: 'two heads', lastTransitionTime: now },
        ],
        nodes: { desired: 4, ready: 3, summary: '3/4' },
        height: { min: 40, max: 42 },
        headCount: 2,
      }
      const document = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name }, status }
      const path = `${base}/testnets/${name}/status?fieldManager=tests&fieldValidation=Strict`
      const contentType = 'application/apply-patch+yaml'
      const put = await askApi(tier.address!, path, { method: 'PATCH', contentType, body: document })
      expect(put.status, put.body.message).toBe(200)
      const lines = async (...args: string[]) =>
        (await kubectl(['get', ...args])).stdout
          .trimEnd()
          .split('\n')
          .map(line => line.split(/ {2,}/).map(cell => cell.trim()))
      const [header, row] = await lines('tn', name)
      expect(header).toEqual(['NAME', 'READY', 'NODES', 'HEIGHT', 'HEADS', 'AGE'])
      expect(row?.slice(0, 5)).toEqual([name, 'False', '3/4', '42', '2'])
      const [wide] = await lines('tn', name, '-o', 'wide')
      expect(wide?.slice(6)).toEqual(['LOWEST', 'FINALIZED', 'SUSPENDED', 'STACK', 'REASON', 'MESSAGE'])
    } finally {
      await askApi(tier.address!, `${base}/testnets/${name}`, { method: 'DELETE' })
    }
  })
})
