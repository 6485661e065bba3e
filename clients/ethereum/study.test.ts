import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { configAt } from '../observer/listed/configs.ts'
import { ethereumStudy } from './study.ts'

type Header = Record<string, string>
const recorded: Record<string, { validator: string; genesis: Header; first: Header }> = JSON.parse(
  readFileSync(new URL('../../test/fixtures/sealed-headers.json', import.meta.url), 'utf8'),
)

/** Returns what `init` sees of a node that has these blocks, by their tags. */
async function signsOf(blockAt: (tag: string) => Header | undefined) {
  const server = createServer(async (request, response) => {
    const { id, method, params } = (await json(request)) as { id: number; method: string; params: [string] }
    const block = method === 'eth_getBlockByNumber' && blockAt(params[0])
    const result = block ? { logsBloom: `0x${'00'.repeat(256)}`, ...block } : null
    response.setHeader('connection', 'close').end(JSON.stringify({ jsonrpc: '2.0', id, result }))
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return await ethereumStudy.consensus!(configAt('a', { standard: 'ethereum', url }), 10)
}

const unsealed = (fields: Header) => (tag: string) =>
  tag === 'finalized' ? undefined : { hash: '0x1', number: '0x1', ...fields }

function sealed(name: string, hasFinalBlock = false) {
  const { genesis, first } = recorded[name]!
  return (tag: string) => (tag === '0x0' ? genesis : tag !== 'finalized' || hasFinalBlock ? first : undefined)
}

test.each([
  ['its seal', sealed('Polygon Edge with BLS keys'), recorded['Polygon Edge with BLS keys']!.validator],
  ['its miner', unsealed({ miner: '0xAB' }), '0xab'],
  ['nothing, if the miner is zero', unsealed({ miner: '0x0000' }), undefined],
])('takes the producer of a block from %s', async (_, blockAt, producer) => {
  expect((await signsOf(blockAt)).producers).toEqual([producer])
})

test.each<[string, Header, string]>([
  ['a difficulty and a nonce', { difficulty: '0x20000', nonce: '0x3fa9c2d41b770e15' }, 'work'],
  ['their height as the difficulty', { difficulty: '0x200', nonce: '0x0000000000000000' }, 'bft'],
  ['a difficulty, but no nonce', { difficulty: `0x${'f'.repeat(32)}` }, 'bft'],
])('guesses that no block is final only for real work: blocks with %s', async (_, fields, kind) => {
  expect(await signsOf(unsealed(fields))).toMatchObject({ kind, isCertain: false })
})

test('takes Clique for a chain without finality only if its API names no final block', async () => {
  expect(await signsOf(sealed('GoQuorum with Clique'))).toMatchObject({ kind: 'authority', isCertain: true })
  expect(await signsOf(sealed('GoQuorum with Clique', true))).toMatchObject({ kind: 'bft', isCertain: false })
})

test('does not take a fast chain for one whose head is final', async () => {
  let height = 20
  const blockAt = (tag: string) => {
    height += tag.startsWith('0x') ? 1 : 0
    return { hash: '0x1', number: String({ latest: height, finalized: height - 2 }[tag] ?? tag) }
  }
  expect((await signsOf(blockAt)).kind).toBe('later')
})

test.each([
  ['GoQuorum with QBFT', true],
  ['Polygon Edge with BLS keys', false],
])('knows whether two thirds of the votes are enough for %s', async (name, acceptsTwoThirds) => {
  expect(await signsOf(sealed(name))).toMatchObject({ kind: 'bft', isCertain: true, acceptsTwoThirds })
})
