import { expect, test } from 'vitest'
import { resolvePresets } from '../client/preset.ts'
import { formatPath } from '../parsing/errors.ts'
import { checkPlain } from '../parsing/parse.ts'
import { testnetKind } from './testnet.ts'

const nodes = ['a', 'b'].map(name => ({ name, url: `https://me:secret@${name}.example.com/rpc` }))
const paying = { client: { exec: { api: 'cometbft', accounts: [{ address: 'a', privateKey: '1'.repeat(64) }] } } }

function check(group: object, spec: object = {}) {
  const groups = [{ name: 'all', role: 'validator', client: { exec: { api: 'bitcoin' } }, nodes, ...group }]
  const exec = { command: ['chaind'], api: 'bitcoin', submit: ['pay'], produce: ['mine'] }
  const preset = { chain: {}, client: { exec }, variations: {}, problem: () => expect.unreachable() }
  const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'Testnet', metadata: { name: 'net' } }
  return checkPlain(testnetKind, resolvePresets({ ...header, spec: { groups, ...spec } }, () => [preset]).plain)
}

test.each<[string, object, object?]>([
  ['', {}],
  ['', { role: 'full' }, { network: { topology: { shape: 'star' } } }],
  ['groups[0].count', { count: 3 }],
  ['groups[0].image', { image: 'chain:1' }],
  ['groups[0].nodes', { nodes: undefined, commands: {} }],
  ['groups[0].nodes[1].url', { nodes: [nodes[0], { ...nodes[0], name: 'b' }] }],
  ['groups[0].nodes[0].url', { nodes: [{ name: 'a', url: 'localhost:26657' }] }],
  ['groups[0].client.args', { client: { args: ['-v'], exec: { api: 'bitcoin' } } }],
  ['groups[0].client.exec.produce', { client: { exec: { api: 'bitcoin', produce: ['mine'] } } }],
  ['groups[0].commands.kill', { commands: { kill: ['true'] } }],
  ['groups[0].commands.start[0]', { commands: { start: ['{home}'] } }],
  ['network.links', {}, { network: { links: [{ delay: '1s' }] } }],
  ['load', {}, { load: { rate: 1 } }],
  ['load.limit.fees', paying, { load: { limit: { transactions: 5 } } }],
  ['', paying, { load: { limit: { fees: '5' } } }],
  ['', paying],
  [
    '',
    { nodes: Array.from({ length: 70 }, (_, index) => ({ name: `n${index}`, url: `http://n${index}.example.com` })) },
  ],
])('the refused field of attached nodes is "%s"', (field, group, spec) => {
  const checked = check(group, spec)
  expect('value' in checked ? '' : checked.violations.map(({ path }) => formatPath(path.slice(1))).join()).toBe(field)
})

const compose = { files: ['compose.yaml'] }
const rolling = { next: { image: 'chain:2' }, sideBySide: true }

test.each<[string, object]>([
  ['', { compose, releases: { ...rolling, downgrade: true } }],
  ['releases: remove it, or let Trellis start', { releases: rolling }],
  ['releases.previous: remove it, and write', { compose, releases: { ...rolling, previous: { image: 'chain:1' } } }],
  ['releases.next: write `next: { image', { compose, releases: { sideBySide: true } }],
  ['releases.next: write `next: { image', { compose, releases: { ...rolling, next: { image: 'a', args: ['b'] } } }],
  ['releases.sideBySide: remove `releases`', { compose, releases: { ...rolling, sideBySide: false } }],
  ['releases.halt: remove one', { compose, releases: { ...rolling, halt: { height: 30 } } }],
])('the advice on the releases of containers is "%s"', (advice, spec) => {
  const containers = { ['compose' in spec ? 'services' : 'names']: ['a', 'b'], port: 8332 }
  const checked = check({ nodes: undefined, containers }, spec)
  const given = 'value' in checked ? [] : checked.violations.map(it => `${formatPath(it.path.slice(1))}: ${it.fix}`)
  expect(given).toEqual(advice ? [expect.stringContaining(advice)] : [])
})

const command = { command: ['ask'] }
const bridge = { name: 'deposits', to: 'other', send: command, sent: command, arrived: command, issued: command }

test.each<[string, string, object]>([
  ['', 'c+', { compose, bridges: [{ ...bridge, locked: command }] }],
  ['bridges[0]: has only one of `locked` and `issued`', 'c+', { compose, bridges: [bridge] }],
  ['groups[0].client.exec.alarms.corrupt: is not a regular expression', '(', { compose }],
  ['groups[0].client.exec.alarms.corrupt: is not a regular expression', '(', {}],
])('the violation in the bridges and alarms of containers is "%s"', (violation, corrupt, spec) => {
  const containers = { ['compose' in spec ? 'services' : 'names']: ['a', 'b'], port: 8332 }
  const client = { exec: { api: 'bitcoin', alarms: { corrupt } } }
  const checked = check({ nodes: undefined, containers, client }, spec)
  const found = 'value' in checked ? [] : checked.violations.map(it => `${formatPath(it.path.slice(1))}: ${it.message}`)
  expect(found).toEqual(violation ? [expect.stringContaining(violation)] : [])
})

const mapping = { head: { get: '/tip' }, block: { get: '/blocks/{height}' } }

test.each<[string, string, object, boolean]>([
  ['http://a:1', 'http://a:2', { api: { ...mapping, url: 'http://{host}:1' } }, true],
  ['http://a:1', 'http://a:2', { api: { standard: 'bitcoin', url: 'http://me:secret@a:1' } }, true],
  ['http://a:1', 'http://a:2', { status: ['ask', '{host}'] }, true],
  ['http://a/?node=1', 'http://a/?node=2', { api: mapping }, false],
  ['http://localhost:1/rpc', 'http://127.0.0.1:1/rpc/', { api: 'bitcoin' }, true],
  ['http://a:1', 'http://b:1', { api: { ...mapping, url: 'http://{host}:2' } }, false],
  ['http://a/1', 'http://a/2', { api: mapping }, false],
  ['http://a/1', 'http://a/2', { api: { ...mapping, head: { get: "$string('/tip')" } } }, false],
  ['http://a/?node=1', 'http://a/?node=2', { api: 'ethereum' }, false],
  ['http://a:1', 'http://a:2', { api: { ...mapping, url: 'http://proxy', headers: { node: '{name}' } } }, false],
  ['http://a:1', 'http://a:2', { status: ['ask', '{name}'] }, false],
])('%s and %s with %j are refused as one node: %s', (a, b, exec, isRefused) => {
  const group = { nodes: Object.entries({ a, b }).map(([name, url]) => ({ name, url })), client: { exec } }
  const checked = check(group, { chain: { promises: { finality: 'none' } } })
  const messages = 'value' in checked ? [] : checked.violations.map(({ message }) => message)
  expect(messages).toEqual(isRefused ? [expect.stringContaining('at the same place as a')] : [])
})

test('a preset does not let Trellis write to attached nodes', () => {
  expect(check({ client: { from: './preset.yaml' } })).toHaveProperty('value.spec.groups.0.client.exec', {
    api: 'bitcoin',
  })
})
