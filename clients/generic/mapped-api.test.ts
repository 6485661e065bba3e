import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { ApiSettings } from '../../api/client/client-api.ts'
import { parseAnswer } from '../observer/answer.ts'
import { ContractError } from '../observer/contract-error.ts'
import { mappedSource } from './mapped-api.ts'

const SECONDS = 1_767_225_600
/** A chain whose height 3 was skipped. */
const chain = [1, 2, 4].map((slot, index, slots) => ({
  slot: `0x${slot}`,
  id: `B${slot}`,
  below: `B${slots[index - 1] ?? 0}`,
  stamp: SECONDS + slot,
  txs: slot === 2 ? [{ id: 'T' }] : [],
}))
const at = (slot: unknown) => chain.find(block => Number(block.slot) === Number(slot))

/** Serves the chain as REST and as JSON-RPC, and returns a function that asks through the mapping. */
async function serve(api: ApiSettings, tip: object = { slot: '4', final: 2 }) {
  const server = createServer(async (request, response) => {
    const [, resource, slot] = request.url!.split('/')
    const send = (value: unknown, status = 200) => response.writeHead(status).end(JSON.stringify(value))
    if (request.headers['x-key'] !== 'secret') return send('who?', 401)
    if (resource === 'tip') return send(tip)
    if (resource === 'blocks') return at(slot) ? send(at(slot)) : send({}, 404)
    const { method, params } = JSON.parse(await text(request))
    if (method === 'id') return send(at(params[0]) ? { result: at(params[0])!.id } : { error: { code: -7 } })
    if (method === 'block') return send({ result: chain.find(({ id }) => id === params[0]) })
    if (method === 'range') return send({ result: { list: chain.slice(0, params.to).toReversed() } })
    return send({ error: { code: -32601, message: 'no such method' } })
  })
  let connections = 0
  server.on('connection', () => connections++)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const speaks = { headers: { 'x-key': 'secret' }, head: { get: '/tip', height: 'slot' }, ...api }
  const source = mappedSource({ host: '127.0.0.1', api: (server.address() as AddressInfo).port, speaks })
  const ask = async (from = 1) => parseAnswer(await source.ask(from), source.name)
  return Object.assign(ask, { connections: () => connections, source })
}

const fields = { hash: 'id', parent: 'below', time: 'stamp', transactions: 'txs.id' }
const block = { get: '/blocks/{height}', ...fields }

test.each<[string, ApiSettings]>([
  ['one GET for each height', { block }],
  [
    'a call for the hash, and one for the block',
    { block: { rpc: 'block', params: ["$rpc('id', [$height])"], absent: '$error.code = -7', ...fields } },
  ],
  [
    'a range in any order, without parents',
    {
      blocks: {
        rpc: 'range',
        params: { to: '$to' },
        each: 'list',
        height: 'slot',
        ...fields,
        parent: "$previous.id ?? 'B0'",
        time: '$string(stamp) & "000000000"',
      },
    },
  ],
])('reads a chain with a gap through %s', async (_, api) => {
  const ask = await serve({ head: { get: '/tip', height: 'slot', finalized: 'final' }, ...api })
  expect(await ask(2)).toMatchObject({
    height: 4,
    hash: 'B4',
    finalized: { height: 2, hash: 'B2' },
    now: expect.any(Number),
    blocks: [
      { height: 2, hash: 'B2', parent: 'B1', time: (SECONDS + 2) * 1_000, transactions: [{ id: 'T' }] },
      { height: 4, hash: 'B4', parent: 'B2', time: (SECONDS + 4) * 1_000, transactions: [] },
    ],
  })
})

test('converts between the notations of bytes, and keeps its connection', async () => {
  const version = `$join([$hex(26), $hex('hi'), $recode('0x6869', 'hex', 'base64'), $json('{"a":"b"}').a], ' ')`
  const head = { get: '/tip', height: 'slot', version, stateRoot: "$sha256('YWJj', 'base64')" }
  const ask = await serve({ head, block })
  await ask(5)
  expect(await ask(5)).toMatchObject({ version: '0x1a 0x6869 aGk= b', stateRoot: expect.stringMatching(/^ba7816bf/) })
  expect(ask.connections()).toBe(1)
})

test('reads a consensus round, whose list of one missing validator JSONata gives as a text', async () => {
  const consensus = "{ 'round': view, 'step': phase, 'missing': voters[$not(voted)].name }"
  const voters = [
    { name: 'a-0', voted: true },
    { name: 'a-1', voted: false },
  ]
  const tip = { slot: 4, view: '0x2', phase: 'prepare', voters }
  const ask = await serve({ head: { get: '/tip', height: 'slot', consensus }, block }, tip)
  expect((await ask()).consensus).toEqual({ round: 2, step: 'prepare', missing: ['a-1'] })
})

test('takes an answer that says "not ready" neither for height 0 nor for a mistake', async () => {
  const ask = await serve({ notReady: "status = 'BUSY'", block }, { status: 'BUSY', slot: 0 })
  const error = await ask().catch(error => error)
  expect(error).not.toBeInstanceOf(ContractError)
  expect(error.message).toBe('not ready: GET /tip answered {"status":"BUSY","slot":0}')
})

test.each([
  '2026-01-01T00:00:00',
  '2026-01-01 00:00:00.000',
  'Thu Jan 1 00:00:00 2026',
  '2026-01-01T00:00:00Z',
  '2026-01-01T02:00:00+02:00',
  '2026-01-01 02:00:00 +0200',
  'Thu, 01 Jan 2026 00:00:00 GMT',
])('reads the date %s alike in every time zone', async date => {
  vi.stubEnv('TZ', 'Asia/Tokyo')
  onTestFinished(() => void vi.unstubAllEnvs())
  const ask = await serve({ block: { ...block, time: `'${date}'` } })
  expect((await ask()).blocks[0]!.time).toBe(SECONDS * 1_000)
})

test.each([
  ['txs.id', undefined],
  ['tx.id', expect.stringContaining('`exec.api.block.transactions` has never given a value')],
])('tells whether %s has ever given transactions', async (transactions, doubt) => {
  const ask = await serve({ block: { ...block, transactions } })
  await ask()
  expect(ask.source.whyNoTransactions()).toEqual(doubt)
})

const withHeight = (height: string): ApiSettings => ({ head: { get: '/tip', height }, block })

test.each<[string, ApiSettings, string]>([
  [
    'a wrong path',
    withHeight('result.slot'),
    'exec.api.head.height: `result.slot` gave nothing, not a whole number; the client\'s answer is {"slot":"4"',
  ],
  ['a wrong path in an optional field', { block: { ...block, producer: 'maker' } }, 'add `?? null`'],
  ['objects in the place of ids', { block: { ...block, transactions: "txs.{ 'hash': id }" } }, 'not a list of ids'],
  [
    'a wrong path of the list',
    { blocks: { rpc: 'range', params: { to: 9 }, each: 'all' } },
    '`all` found no such block',
  ],
  [
    'a list in the place of weights',
    { head: { get: '/tip', height: 'slot', validators: '[$, $]' }, block },
    'LIST{address',
  ],
  ['a wrong method', { head: { rpc: 'tip' }, block }, 'exec.api.head: tip answered {"code":-32601'],
  ['wrong credentials', { headers: {}, block }, 'HTTP 401'],
  ['an unknown function', withHeight('$int(slot)'), '`$int(slot)` failed'],
  ['an endless recursion', withHeight('($f := function($n) { 1 + $f($n) }; $f(0))'), 'Stack overflow'],
  ['a huge list', withHeight('$count([1..1000000])'), 'sequence length'],
])('names the field for %s', async (_, api, message) => {
  const error = await (await serve(api))().catch(error => error)
  expect(error).toBeInstanceOf(ContractError)
  expect(error.message).toContain(message)
})
