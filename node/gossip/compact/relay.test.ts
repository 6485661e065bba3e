import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { blockOn, distinctTransactions } from '../../../test/fixtures/node/stack-chain.ts'
import { encodeBlock, encodeBody, fromHex, type SignedTransaction } from '../../chain/index.ts'
import { HASH_KEY_BYTES, keyedHash } from '../keyed-hash.ts'
import { type CompactBlock, decodeRelayMessage, encodeRelayMessage } from './messages.ts'
import { CompactRelay } from './relay.ts'
import { shortIdsOf } from './short-ids.ts'

const idOf = (bytes: Uint8Array) => hash('sha256', bytes).slice(0, 40)
const encoded = (body: readonly SignedTransaction[], salt = 0) => encodeBlock(blockOn(['00'.repeat(32)], 1, body, salt))
const all = distinctTransactions(350, 128)
const block = encoded(all)
const id = idOf(block)

/** Relays with these pools. A message arrives at once, unless it is for `silent`. */
function connected(pools: Readonly<Record<string, readonly SignedTransaction[]>>) {
  const log: string[] = []
  const timers: (() => void)[] = []
  const restored = new Map<string, Uint8Array>()
  const create = (name: string): CompactRelay =>
    new CompactRelay({
      maxBlockBytes: 131_072,
      idOf,
      pooled: () => pools[name]!,
      repeats: other => restored.has(name) && idOf(restored.get(name)!) === other,
      deliver: (_id, bytes) => restored.set(name, bytes),
      send: (to, bytes) => {
        const message = decodeRelayMessage(bytes)
        log.push(
          message.kind === 'request'
            ? `${name} asks ${to} for ${message.wanted.filter(Boolean).length}`
            : `${name} answers`,
        )
        if (to !== 'silent') relays[to]!.receive(bytes, name)
      },
      onMisbehaviour: (peer, offence) => log.push(`${peer}: ${offence}`),
      now: () => 0,
      after: (_delayMs, run) => timers.push(run),
    })
  const relays = Object.fromEntries(Object.keys(pools).map(name => [name, create(name)]))
  const pass = (from: string, to: string, bytes = restored.get(from) ?? block) =>
    relays[to]!.receive(relays[from]!.compact(bytes, to)!, from)
  const idAt = (name: string) => restored.has(name) && idOf(restored.get(name)!)
  return { relays, log, timers, pass, idAt }
}

const compactBytes = connected({ a: all }).relays.a!.compact(block, 'b')!
const compact = decodeRelayMessage(compactBytes) as CompactBlock

test('a block of known transactions takes under 2 % of its bytes and no request', () => {
  const { pass, log, idAt } = connected({ a: [], b: all })
  pass('a', 'b')
  expect([idAt('b'), log]).toEqual([id, []])
  expect(compactBytes.length).toBeLessThan(block.length / 50)
})

test.each([
  ['a small block', encoded(all.slice(0, 40))],
  [
    'the payload of an execution client',
    encoded(
      all.map(signed => ({ ...signed, message: { ...signed.message, sender: compact.header.message.producer } })),
    ),
  ],
  ['what is no block', new Uint8Array(20_000)],
])('%s is sent whole', (_name, bytes) => {
  expect(connected({ a: [] }).relays.a!.compact(bytes, 'b')).toBeUndefined()
})

test('one round trip brings exactly the missing transactions', async () => {
  const property = fc.property(fc.shuffledSubarray(all, { maxLength: all.length - 1 }), pool => {
    const { pass, log, idAt } = connected({ a: [], b: pool })
    pass('a', 'b')
    expect([idAt('b'), log]).toEqual([id, [`b asks a for ${all.length - pool.length}`, 'a answers']])
  })
  await fc.assert(property, { numRuns: 10 })
})

test('a node prefills what it lacked itself', () => {
  const { pass, log, idAt } = connected({ a: [], b: all.slice(5), c: all.slice(5), d: all.slice(5) })
  pass('a', 'b')
  pass('b', 'c')
  pass('c', 'd')
  expect([idAt('d'), log]).toEqual([id, ['b asks a for 5', 'a answers']])
})

test('a competing block is restored from the previous one', () => {
  const { pass, log, idAt, relays } = connected({ a: [], b: all.slice(300) })
  relays.b!.compact(encoded(all.slice(0, 300), 1), 'a')
  pass('a', 'b')
  expect([idAt('b'), log]).toEqual([id, []])
})

/** A transaction of the block, and another with the same short id. */
function collision(): [SignedTransaction, SignedTransaction] {
  const key = fromHex(id).subarray(0, HASH_KEY_BYTES)
  const byShortId = new Map(all.map(signed => [keyedHash(signed, key, compact.width), signed]))
  const twin = { ...all[0]!, signature: Buffer.alloc(64) }
  for (let attempt = 0; ; attempt++) {
    twin.signature.writeUInt32LE(attempt)
    const original = byShortId.get(keyedHash(twin, key, compact.width))
    if (original) return [original, twin]
  }
}

test('a collision costs a request, and no reputation', () => {
  const [original, twin] = collision()
  const replaced = [...all.filter(signed => signed !== original), twin]
  const { pass, log, idAt } = connected({ a: [], b: [...all, twin], c: replaced, d: replaced.slice(2) })
  for (const name of ['b', 'c', 'd']) {
    pass('a', name)
    expect(idAt(name)).toBe(id)
  }
  expect(log.filter(line => line !== 'a answers')).toEqual([
    'b asks a for 1',
    'c asks a for 350',
    'd asks a for 2',
    'd asks a for 350',
  ])
})

test('short ids grow with the pool', () => {
  const widths = [500, 50_000].map(count => shortIdsOf({ header: compact.header, transactions: all }, id, count).width)
  expect(widths).toEqual([3, 4])
})

test('after a silent peer the next one is asked, and no further one', () => {
  const { pass, log, idAt, timers } = connected({ silent: [], a: [], b: [], c: [] })
  for (const from of ['silent', 'a', 'c']) pass(from, 'b')
  expect(log.splice(0)).toEqual(['b asks silent for 350'])
  for (const run of timers) run()
  expect([idAt('b'), log]).toEqual([id, ['b asks a for 350', 'a answers']])
})

test('a false compact block is blamed on its sender, and does not hide the true one', () => {
  const { pass, log, idAt, relays } = connected({ a: [], b: all })
  relays.b!.receive(encodeRelayMessage({ ...compact, shortIds: compact.shortIds.subarray(compact.width) }), 'silent')
  relays.b!.receive(encodeRelayMessage({ kind: 'answer', id, body: encodeBody(all.slice(1)) }), 'silent')
  expect([idAt('b'), log]).toEqual([false, ['b asks silent for 349', 'silent: false-item']])
  pass('a', 'b')
  expect(idAt('b')).toBe(id)
})

test('a block above the size limit is not restored', () => {
  const { pass, log, idAt } = connected({ a: [], b: all })
  pass('a', 'b', encoded([...all, ...all]))
  expect([idAt('b'), log.at(-1)]).toEqual([false, 'a: false-item'])
})

test('a peer gets two answers for a block that it was sent, and none for another', () => {
  const { relays, log } = connected({ a: [], b: [], c: [] })
  relays.a!.compact(block, 'b')
  for (const from of ['b', 'b', 'b', 'c'])
    relays.a!.receive(encodeRelayMessage({ kind: 'request', id, wanted: [true] }), from)
  expect(log).toEqual(['a answers', 'a answers'])
})

test('the pool is no longer searched for a peer that causes too much work, but still for others', () => {
  const { relays, log, pass, idAt } = connected({
    a: [],
    b: [...all, ...Array(50_000).fill(distinctTransactions(351, 0)[350])],
  })
  for (let sent = 0; sent < 8; sent++)
    relays.b!.receive(encodeRelayMessage({ ...compact, id: `${sent}`.repeat(40) }), 'silent')
  relays.b!.receive(compactBytes, 'silent')
  expect(idAt('b')).toBe(false)
  pass('a', 'b')
  expect([idAt('b'), log.length]).toEqual([id, 9])
})

test.each([
  ['no bytes', new Uint8Array(0)],
  ['an unknown kind', Uint8Array.of(3, 0)],
  ['a width of 0', encodeRelayMessage({ ...compact, width: 0 })],
  ['a width of 7', encodeRelayMessage({ ...compact, width: 7 })],
  ['a part of a short id', encodeRelayMessage({ ...compact, shortIds: new Uint8Array(4) })],
])('a message with %s is malformed', (_name, bytes) => {
  const { relays, log } = connected({ b: all })
  relays.b!.receive(bytes, 'a')
  expect(log).toEqual(['a: malformed-frame'])
})
