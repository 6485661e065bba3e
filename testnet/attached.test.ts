import { expect, test } from 'vitest'
import { accessVariables } from '../api/access.ts'
import { checkAttached } from '../api/check/attached.ts'
import { maySend } from '../api/testnet/attached.ts'
import { testnetSchema } from '../api/testnet/testnet.ts'
import { planErrors } from '../test/fixtures/sites.ts'
import { expand } from './expand.ts'
import { lacksOfCommands } from './experiments/abilities.ts'
import { chainAccess } from './network/endpoints.ts'

const header = { apiVersion: 'trellis.dev/v1alpha1', metadata: { name: 'net' } }
const nodes = ['a', 'b', 'c', 'd'].map(name => ({ name, url: `http://${name}` }))
const commands = { kill: ['true'], start: ['true'], cut: ['true'], heal: ['true'] }

function attached(exec: object) {
  const groups = [{ name: 'all', role: 'validator', count: nodes.length, nodes, commands, client: { exec } }]
  const chain = { protocol: 'exec', promises: { survivesCrash: 'nothing' } }
  return testnetSchema.parse({ ...header, kind: 'Testnet', spec: { chain, groups } })
}

test.each([
  [{ api: 'bitcoin' }, false],
  [{ api: 'cometbft' }, false],
  [{ api: 'ethereum' }, false],
  [{ api: 'bitcoin', accounts: [{ address: 'a', privateKey: 'b' }] }, false],
  [{ api: 'ethereum', accounts: [{ address: 'a', privateKey: 'b' }] }, true],
  [{ api: 'bitcoin', submit: ['pay'] }, true],
])('attached nodes with %j can get transactions, once the file asks for them: %s', (exec, sends) => {
  const { nodes, load } = expand(attached(exec))
  expect(maySend(nodes[0]!.client!.settings.exec)).toBe(sends)
  expect(load).toMatchObject({
    whyNoSending: expect.stringContaining('write spec.load'),
    limit: { transactions: 10_000 },
  })
})

test.each([
  [{ kill: {} }, /^$/],
  [{ partition: { shape: 'isolate' } }, /^$/],
  [{ pause: {} }, /the group all has no command for that; write `commands.pause` and `commands.resume`/],
  [{ restart: {} }, /write `commands.stop` and `commands.start`/],
  [{ partition: { shape: 'halves' } }, /can only isolate single nodes/],
  [{ partition: { shape: 'groups', groups: [['a'], ['b']] } }, /can only isolate single nodes/],
  [{ partition: { shape: 'isolate', direction: 'in' } }, /only through your `commands`/],
  [{ kill: { wipe: true } }, /did not start these nodes/],
  [{ latency: { delay: '1s' } }, /only through your `commands`/],
])('the objection to %j on attached nodes is %s', (action, reason) => {
  const testnet = attached({ api: 'bitcoin' })
  const faults = [{ name: 'hit', duration: '10s', ...action }]
  expect(planErrors({ testnet, world: 'local' }, { faults }).join()).toMatch(reason)
})

test('the error for a group without commands names all that a split needs', () =>
  expect(lacksOfCommands('all', {}).split?.fix).toMatch(/`commands.cut` and `commands.heal`.*`{other.name}`/))

test.each(['bitcoin', 'cometbft', 'ethereum'])('no id or account is made up for an attached %s chain', async api => {
  const variables = async (reported = {}) => accessVariables(await chainAccess(attached({ api }), reported), {})
  expect(await variables()).toEqual({ TRELLIS_TESTNET: 'net' })
  expect(await variables({ chainId: '7' })).toEqual({ TRELLIS_TESTNET: 'net', TRELLIS_CHAIN_ID: '7' })
})

test('the error on a load that nobody can send names each API that pays from accounts', () => {
  const testnet = attached({ api: 'cometbft' })
  const [violation] = checkAttached(testnetSchema.parse({ ...testnet, spec: { ...testnet.spec, load: { rate: 1 } } }))
  expect(violation!.fix).toMatch(/(?=.*`api: cometbft`)(?=.*`api: ethereum`)/)
})
