import { describe, expect, test } from 'vitest'
import { type Site, sites } from '../api/sites.ts'
import { planErrors, planWarnings, testnetAt } from '../test/fixtures/sites.ts'
import { siteOf } from '../testnet/experiments/abilities.ts'
import { assertAble } from './refusals.ts'

const attached: Site[] = ['attachedContainer', 'url', 'attachedPod']
const builtIn: Site[] = ['builtIn', 'simulator']
const one = { names: ['all-0'] }
const fault = (fields: object, name = 'hit') => ({ name, duration: '10s', ...fields })
const only = (fields: object) => ({ faults: [fault(fields)] })
const nap = only({ pause: {} })

test.each(sites)('finds the site %s from the file and the world', site => {
  const { testnet, world } = testnetAt(site)
  expect(siteOf(testnet.spec, world)).toBe(site)
})

test.each<[object, Site[]]>([
  [only({ kill: {} }), []],
  [only({ partition: { shape: 'halves' } }), []],
  [only({ partition: { shape: 'bridge' } }), ['url']],
  [only({ latency: { delay: '1s' } }), ['url']],
  [only({ corruption: { percent: '1%' } }), [...builtIn, 'url']],
  [only({ kill: { wipe: true }, select: one }), attached],
  [only({ kill: { how: 'pod' }, select: one }), sites.filter(site => !['pod', 'attachedPod'].includes(site))],
  [only({ cpu: { limit: '50m' } }), attached],
  [only({ restart: { run: [['true']] } }), [...builtIn, ...attached]],
  [only({ replace: { image: 'node:2' } }), [...builtIn, 'process', ...attached]],
  [only({ replace: { image: 'node:2', command: 'node' } }), ['simulator', ...attached]],
  [{ ...nap, injector: 'kernel' }, [...builtIn, 'url']],
  [{ ...nap, injector: 'userspace' }, ['image', 'compose', ...attached]],
  [{ ...nap, checks: [{ name: 'own', command: ['true'], image: 'sh:1' }] }, ['simulator']],
  [{ ...nap, limits: [{ figure: 'memory', during: 'faults', atMost: '1GiB' }] }, ['simulator', ...attached]],
])('the plan refuses %j at exactly %j', (spec, refusing) => {
  const refused = sites.filter(site => planErrors(testnetAt(site), spec).length > 0)
  expect(refused.toSorted()).toEqual(refusing.toSorted())
})

test('refuses by a prerequisite that the file rules out', () => {
  const errors = planErrors(testnetAt('pod', { chaos: { kernel: false } }), only({ corruption: { percent: '1%' } }))
  expect(errors).toEqual([
    expect.stringMatching(/`chaos.kernel: false`.*corruption needs the kernel.*remove that line/),
  ])
})

describe('with a liveness probe that allows freezes of 20 s, 10 s apart', () => {
  const place = testnetAt('attachedPod', {}, { freezeLimit: { maxSeconds: 20, gapSeconds: 10 } })
  const freeze = (name: string, fields: object) => fault({ pause: {}, select: one, ...fields }, name)
  const first = freeze('first', { duration: '15s' })
  test.each<[string, object[], number]>([
    ['the longest freeze', [freeze('first', { duration: '20s' })], 0],
    ['a longer one', [freeze('first', { duration: '21s' })], 1],
    ['a second one immediately after the first', [first, freeze('second', { when: { after: 'first' } })], 1],
    ['a second one 9 s later', [first, freeze('second', { at: '24s' })], 1],
    ['a second one 10 s later', [first, freeze('second', { at: '25s' })], 0],
    ['a second one on another node', [first, freeze('second', { at: '15s', select: { names: ['all-1'] } })], 0],
    ['a second one in the next stage', [first, freeze('second', { stage: 2 })], 1],
    ['a second one 10 s into the next stage', [first, freeze('second', { stage: 2, at: '10s' })], 0],
    [
      'a second one that may pick the same node',
      [
        freeze('first', { duration: '15s', select: { names: ['all-1'] } }),
        freeze('second', { at: '16s', select: { pick: 'next-proposer' } }),
      ],
      1,
    ],
    ['three repetitions', [freeze('often', { duration: '4s', repeat: { times: 3, every: '8s' } })], 0],
    ['four repetitions', [freeze('often', { duration: '4s', repeat: { times: 4, every: '8s' } })], 1],
  ])('the plan of %s', (_, faults, refusals) => {
    const errors = planErrors(place, { faults })
    expect(errors).toEqual(Array(refusals).fill(expect.stringMatching(/freezes all-\d.*leave 10 s between/)))
  })
})

test.each([
  [{ kill: {} }, 'write `commands.kill`'],
  [{ kill: { wipe: true } }, 'let Trellis start them'],
  [{ powerLoss: {} }, 'let Trellis start them'],
  [{ restart: { run: [['true']] } }, 'let Trellis start them'],
])('the only advice for %j on nodes without commands is: %s', (action, fix) => {
  const nodes = ['all-0', 'all-1'].map(name => ({ name, url: `http://${name}` }))
  const groups = [{ name: 'all', role: 'validator', client: { exec: { api: 'cometbft' } }, nodes }]
  expect(planErrors(testnetAt('url', { groups }), only(action))).toEqual([expect.stringContaining(fix)])
})

test('refuses a command by the same table', () => {
  expect(() => assertAble('search', testnetAt('url').testnet, 'local')).toThrow('it did not start these nodes')
})

test('reports the refusals of a site together with the mistakes in a file', () => {
  const faults = [fault({ pause: {}, select: { names: ['al-0'] } }), fault({ cpu: { limit: '50m' } }, 'slow')]
  expect(() => planErrors(testnetAt('url'), { faults, repeat: 2 })).toThrow(
    /(?=.*no name `al-0`)(?=.*faults\[1\].cpu.*cannot limit the CPU)(?=.*has no operator)/s,
  )
})

test('reports a field that the site refuses together with the obstacles of the run', () => {
  const faults = [fault({ kill: {}, select: one }), fault({ cpu: { limit: '50m' } }, 'slow')]
  expect(() => planErrors(testnetAt('attachedContainer'), { faults, repeat: 2 })).toThrow(
    /(?=.*cannot limit the CPU)(?=.*`durability` is not tested)(?=.*has no operator)/s,
  )
})

test.each<[object, number]>([
  [{ at: '3s', pause: {} }, 1],
  [{ at: '3s', kill: {} }, 1],
  [{ at: '3s', restart: {} }, 1],
  [{ at: '10s', pause: {} }, 0],
  [{ when: { height: 20 }, pause: {} }, 0],
  [{ at: '3s', duration: '2s', repeat: { times: 4, every: '10s' }, pause: {} }, 0],
])('a fault %j on a node that is killed for the first 10 s has %i errors', (fields, count) => {
  const faults = [fault({ kill: {}, select: one }), fault({ select: one, ...fields }, 'second')]
  const refusal = 'fault hit already keeps all-0 down: choose another node or time'
  expect(planErrors(testnetAt('builtIn'), { faults })).toEqual(Array(count).fill(refusal))
})

test('names all reasons for which a run cannot pass at once', () => {
  const faults = [fault({ kill: {}, select: one }), fault({ clock: { ahead: '1h' } }, 'skew')]
  const limits = [
    { figure: 'memory', during: 'faults', atMost: '1GiB' },
    { figure: 'medianInclusion', during: 'faults', atMost: '5s' },
  ]
  expect(planErrors(testnetAt('attachedPod'), { faults, limits })).toEqual(
    ['change the clock', 'limit on `memory`', 'limit on `medianInclusion`', '`durability` is not tested'].map(part =>
      expect.stringContaining(part),
    ),
  )
})

describe.each(attached)('restarts at the site %s', site => {
  const rest = { names: ['all-1', 'all-2', 'all-3'] }
  const killOne = fault({ kill: {}, select: one })

  test.each([
    [[killOne]],
    [[fault({ restart: {}, select: rest })]],
    [[fault({ kill: { stagger: '20s' } })]],
    [[fault({ kill: {}, select: { pick: 'most-weight' } })]],
    [[killOne, fault({ at: '1m', kill: {} }, 'all')]],
    [[killOne, fault({ when: { after: 'hit', delay: '1m' }, kill: {} }, 'all')]],
    [[killOne, fault({ pause: {}, select: rest }, 'rest')]],
  ])('cannot test durability in %j, and the advised setting accepts that', faults => {
    expect(planErrors(testnetAt(site), { faults })).toEqual([expect.stringContaining('acceptGaps: [durability]')])
    expect(planErrors(testnetAt(site, { chain: { promises: { acceptGaps: ['durability'] } } }), { faults })).toEqual([])
  })

  test.each([
    [[fault({ kill: { stagger: '1s' } })]],
    [[{ ...killOne, duration: undefined }]],
    [[killOne, fault({ at: '5s', kill: {}, select: rest }, 'rest')]],
    [[killOne, fault({ when: { after: 'hit' }, kill: {}, select: rest }, 'rest')]],
    [[killOne, fault({ when: { height: 20 }, kill: {}, select: rest }, 'rest')]],
  ])('may pass in %j', faults => expect(planErrors(testnetAt(site), { faults })).toEqual([]))
})

test('refuses a reorg that cannot reach a service', () => {
  const progress = { get: '/', height: 'height' }
  const place = testnetAt('builtIn', {
    services: [{ name: 'index', uses: 'all-1', command: ['true'], ports: { api: 8000 }, progress }],
  })
  const errorsWith = (node: string) =>
    planErrors(place, { faults: [{ name: 'fork', select: { names: [node] }, reorg: { depth: 2 } }] })
  expect(errorsWith('all-0')).toEqual([expect.stringMatching(/`service-index` is not tested.*select all-1/)])
  expect(errorsWith('all-1')).toEqual([])
})

test('refuses a kill of the main process alone, which cannot test durability', () => {
  const errors = planErrors(testnetAt('process'), only({ kill: {}, select: { ...one, process: 'main' } }))
  expect(errors).toEqual([expect.stringContaining('select the whole node')])
})

test.each(['builtIn', 'process', 'image', 'compose', 'pod'] as const)(
  'a power loss at the site %s needs a watch from the first start',
  site => {
    const faults = [{ name: 'power', duration: '5s', powerLoss: {} }]
    const refusal = [expect.stringContaining('`spec.chaos.watchWrites: true`')]
    const running = (more = {}) => ({ ...testnetAt(site, more), running: {} })
    const { protocol } = testnetAt(site).testnet.spec.chain
    expect(planErrors(testnetAt(site), { faults })).toEqual([])
    expect(planErrors(testnetAt(site, { chaos: { watchWrites: false } }), { faults })).toEqual(refusal)
    expect(planErrors(running(), { faults })).toEqual(refusal)
    expect(planErrors(running({ chaos: { watchWrites: true } }), { faults })).toEqual([])
    expect(planErrors(running({ chain: { protocol, promises: { acceptGaps: ['durability'] } } }), { faults })).toEqual(
      [],
    )
  },
)

test.each([
  [{ twins: {} }, 'twin'],
  [{ attack: { strategy: 'flood' }, select: { count: 1 } }, 'attacker'],
])('the fault %j is refused on a running testnet that was started without the role %s', (action, role) => {
  const faults = [{ name: 'hit', duration: '10s', ...action }]
  expect(() => planErrors({ ...testnetAt('builtIn'), running: {} }, { faults })).toThrow(role)
})

test('a gap refuses a portable experiment, and does not let a folder pass without it', () => {
  const errors = planErrors(testnetAt('attachedPod'), { ...only({ kill: {}, select: one }), portable: true })
  expect(errors).toEqual([expect.stringContaining('acceptGaps: [durability]')])
})

describe('a file that says too little', () => {
  const reading = (api: unknown, promises: object = {}) =>
    testnetAt('process', {
      chain: { protocol: 'exec', promises },
      groups: [{ name: 'all', role: 'validator', count: 4, client: { exec: { command: ['chaind'], api } } }],
    })
  const killAll = { ...only({ kill: {} }), portable: true }

  test.each(['ethereum', 'bitcoin', 'beacon'])('about crashes gets the line to write with `api: %s`', api => {
    expect(planErrors(reading(api), killAll)).toEqual([expect.stringContaining('promises.survivesCrash: blocks`')])
    expect(planErrors(reading(api), nap)).toEqual([])
    expect(planErrors(reading(api, { survivesCrash: 'blocks' }), killAll)).toEqual([])
    for (const promises of [{ survivesCrash: 'nothing' }, { acceptGaps: ['durability'] }])
      expect(() => planErrors(reading(api, promises), killAll)).toThrow('does not fit')
  })

  test('about final blocks gets the line to write for its mapping', () => {
    const api = { head: { get: '/head' }, block: { get: '/{height}' } }
    expect(planErrors(reading(api), nap)).toEqual([expect.stringMatching(/`fork` .* add `api.head.finalized`/)])
    expect(planErrors(reading(api, { finality: 'none' }), nap)).toEqual([])
    expect(planErrors(reading({ ...api, head: { get: '/head', finalized: 'height' } }), nap)).toEqual([])
  })
})

test('a wipe gets a warning if the part of a shared volume that belongs to its node is unknown', () => {
  const warningsOf = (found: object, action: object) =>
    planWarnings(testnetAt('compose', {}, found), only({ ...action, select: one })).map(({ text }) => text)
  const shared = { sharedPath: '/data' }
  expect(warningsOf(shared, { kill: { wipe: true } })).toEqual([expect.stringContaining('dataPaths: { all-0: [/data/')])
  expect(warningsOf(shared, { kill: {} })).toEqual([])
  expect(warningsOf({}, { kill: { wipe: true } })).toEqual([])
})

test('a portable experiment names all reasons why it does not fit', () => {
  const plan = (faults: object[]) => () => planErrors(testnetAt('url'), { faults, portable: true })
  const slow = fault({ cpu: { limit: '50m' } }, 'slow')
  expect(plan([slow, fault({ clock: { ahead: '1h' } })])).toThrow(/does not fit.*limit the CPU.*; .*change the clock/)
  expect(plan([fault({ pause: {}, select: { names: ['al-0'] } }), slow])).toThrow(/does not fit.*al-0.*limit the CPU/)
})
