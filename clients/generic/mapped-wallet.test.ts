// The wallet of a file, through its observer and its route, against a server that answers as each case says.
import type { RequestListener } from 'node:http'
import { tmpdir } from 'node:os'
import { expect, onTestFinished, test, vi } from 'vitest'
import { remoteWallet } from '../../chaos/target/remote-wallet.ts'
import { listen } from '../../foundation/net/http-listener.ts'
import { startAdminServer } from '../../runtime/http/admin.ts'
import { thisProcess } from '../../runtime/node-process.ts'
import { loadApi } from '../families/readers.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import type { ObservedClient } from '../observer/observed-node.ts'
import { lastingWallet } from '../observer/workload/lasting-wallet.ts'
import { walletRoutes } from '../observer/workload/wallet-routes.ts'

const place = { host: '127.0.0.1', port: 0 }
const transactions = [{ id: 'a', key: 'k', value: 'v' }, { id: 'b', failure: 'no funds' }, 'c']
const block = { height: 1, hash: 'B1', parent: 'B0', transactions }
const speaks = { head: { get: '/block' }, block: { get: '/block', transactions: 'transactions' } }
const order = { run: 'r', orders: [{ serial: 1 }], payloadBytes: 0 }

const says =
  (body: unknown, status = 200): RequestListener =>
  (_, response) =>
    response.writeHead(status).end(JSON.stringify(body))
const breaks: RequestListener = request => request.socket.destroy()

async function serve(exec: Partial<ObservedClient>, answer: RequestListener, adminToken = 'secret') {
  const node = await listen(
    (request, response) => (request.url === '/block' ? says(block) : answer)(request, response),
    place,
  )
  const config = {
    client: { host: place.host, api: node.port, speaks, ...exec },
    name: 'n',
    nodes: [],
    dataDir: tmpdir(),
  }
  const parts = { config, node: thisProcess } as unknown as ChainApiParts
  const api = (await loadApi(parts.config.client))(parts)
  const routes = walletRoutes(
    lastingWallet(
      () => api,
      each => each.wallet!(),
      exec.isReadOnly,
    ),
  )
  const admin = await startAdminServer({ ...place, token: 'secret', routes, onDefect: () => {} })
  onTestFinished(async () => void (await Promise.all([node.close(), admin.close()])))
  return {
    api,
    ...remoteWallet({ name: 'n', statusUrl: '', adminUrl: `http://${place.host}:${admin.port}`, adminToken }),
  }
}

const post = { post: '/send' }
test.each<[string, ObservedClient['submit'], RequestListener, object]>([
  [
    'an executed write',
    { ...post, id: 'id', height: 'at' },
    says({ id: 'a', at: '7' }),
    { outcome: 'ok', id: 'a', height: 7 },
  ],
  ['a broken connection', { ...post, id: '$transaction' }, breaks, { outcome: 'unknown', id: 'trellis-r-1' }],
  ['an id that needs the answer', { ...post, id: "'0x' & hash" }, breaks, { outcome: 'unknown' }],
  ['an error of the server', post, says('no leader', 503), { outcome: 'unknown' }],
  ['a refusal', post, says('mempool is full', 429), { outcome: 'failed', isPoolFull: true }],
  ['a timeout with the status 400', post, says('timed out', 400), { outcome: 'unknown' }],
  ['an error of a call', { rpc: 'send' }, says({ error: { code: 4 } }), { outcome: 'unknown' }],
  [
    'a mapped refusal',
    { rpc: 'send', refused: '$error.code = 4' },
    says({ error: { code: 4 } }),
    { outcome: 'failed' },
  ],
  ['a mapped full pool', { ...post, full: 'code = 20' }, says({ code: 20 }), { outcome: 'unknown', isPoolFull: true }],
  ['a wrong path', { ...post, id: 'hash' }, says({ id: 'a' }), { outcome: 'unknown', isMistake: true }],
  ['a command', ['echo', '{transaction}'], breaks, { outcome: 'ok', id: 'trellis-r-1' }],
  ['a command that fails', ['false'], breaks, { outcome: 'unknown' }],
])('gives the outcome of %s', async (_, submit, answer, expected) => {
  const [sent] = await (await serve({ submit }, answer)).send(order)
  expect({ ...sent, reason: undefined }).toEqual({ kind: 'send', changes: [], ...expected })
})

test.each<[unknown, number, object, object]>([
  [{ height: 3, code: 1, value: 'v' }, 200, { found: 'block', height: 3, succeeded: false }, { value: 'v' }],
  [{ height: null, value: null }, 200, { found: 'pool' }, { value: null }],
  [{}, 404, { found: 'nowhere' }, { value: null }],
  [{}, 503, { outcome: 'unknown' }, { outcome: 'unknown' }],
  [{}, 200, { outcome: 'unknown' }, { outcome: 'unknown', reason: expect.stringContaining('exec.read.value') }],
])('takes %j with the status %i as a lookup and as a read', async (body, status, ...expected) => {
  const exec = { submit: post, lookup: { get: '/{id}', failed: 'code != 0' }, read: { get: '/{key}', value: 'value' } }
  const { query } = await serve(exec, says(body, status))
  expect(
    await query([
      { kind: 'lookup', id: 'a' },
      { kind: 'read', key: 'k' },
    ]),
  ).toMatchObject(expected)
})

test('lets every other value last, so that the sync of a node cannot repair all of a lost state', async () => {
  const { send, terms } = await serve({ submit: post, read: { get: '/{key}' } }, says('a'))
  const sent = await send({ ...order, orders: Array.from({ length: 40 }, (_, serial) => ({ serial })) })
  const keys = sent.flatMap(it => (it.kind === 'send' ? it.changes!.map(({ key }) => key) : []))
  const lasting = new Set(keys.slice(0, 20)).difference(new Set(keys.slice(20)))
  expect(lasting.size).toBe(10)
  expect((await terms()).keys.filter(key => lasting.has(key))).toEqual([keys[0]])
  const [later] = await send({ ...order, orders: [{ serial: 8_194 }] })
  expect(later, 'the state has a bound').toMatchObject({ changes: [{ key: keys[2] }] })
})

test('reads what the transactions of a block did, and does not answer for another block of its height', async () => {
  const { results } = await serve({}, breaks)
  expect(await results({ height: 1, hash: 'other' })).toBeNull()
  expect((await results(block))?.transactions).toEqual([
    { id: 'a', changes: [{ key: 'k', set: 'v' }] },
    { id: 'b', failure: 'no funds', changes: [] },
    { id: 'c' },
  ])
})

test.each([
  ['without the token', {}, 'wrong'],
  ['to a node that is only read', { isReadOnly: true }, 'secret'],
])('sends nothing %s', async (_, more, token) => {
  const { send } = await serve({ submit: post, ...more }, says('a'), token)
  expect(await send(order)).toMatchObject([{ kind: 'unsent' }])
})

test('reads the head while transactions hang on all connections of the wallet', async () => {
  const arrived = Promise.withResolvers<void>()
  const released = Promise.withResolvers<void>()
  const { api, send } = await serve({ submit: post }, async (request, response) => {
    arrived.resolve()
    await released.promise
    says('a')(request, response)
  })
  const sending = send({ ...order, orders: Array.from({ length: 30 }, (_, serial) => ({ serial })) })
  await arrived.promise
  expect(await api.head()).toMatchObject({ height: 1 })
  released.resolve()
  expect(await sending).toMatchObject(Array(30).fill({ outcome: 'ok' }))
})

test('sends that wait do not keep a read waiting, and their timeouts are marked', async () => {
  let waiting = 0
  const wallet = await serve({ submit: post, read: { get: '/key' } }, (request, response) => {
    if (request.url === '/key') says('v')(request, response)
    else waiting++
  })
  const orders = Array.from({ length: 16 }, (_, serial) => ({ serial }))
  const sent = wallet.send({ run: 'r', orders, payloadBytes: 0 })
  await vi.waitFor(() => expect(waiting).toBe(8), { timeout: 2_000 })
  expect(await wallet.query([{ kind: 'read', key: 'k' }])).toMatchObject([{ value: 'v' }])
  expect(waiting).toBe(8)
  expect((await sent)[0]).toMatchObject({ outcome: 'unknown', hasTimedOut: true })
})
