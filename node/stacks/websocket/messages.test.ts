import { randomBytes } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { poolFilterOf } from '../../gossip/pool-filter.ts'
import { type Method, methods, topics } from '../../port/stack.ts'
import { announcementOf, headOf, isAnnouncement, messageId } from './announcements.ts'
import { bytesOf, decodeMessage, encodeMessage, type Message, textLength, textOf } from './messages.ts'
import { answerIn, answerTo, type Question, questionOf, requestOf } from './methods.ts'

const id = 'ab'.repeat(20)
const hash = 'cd'.repeat(32)
const examples: readonly Message[] = [
  { type: 'VERSION', version: 1, oldest: 1, chain: hash, node: 'full', capabilities: ['block', 'status'] },
  { type: 'PING', nonce: 7 },
  { type: 'PONG', nonce: 7 },
  { type: 'NEW_BLOCK', id, data: 'AAAA' },
  { type: 'NEW_TRANSACTION', id, data: 'AAAA' },
  { type: 'NEW_VOTE', id, data: 'AAAA' },
  { type: 'BLOCK_REQUEST', request: 1, hashes: [hash] },
  { type: 'BLOCK_RESPONSE', request: 1, frames: ['AQ=='], end: 'complete' },
  { type: 'TRANSACTION_REQUEST', request: 2, hashes: [hash, hash] },
  { type: 'TRANSACTION_RESPONSE', request: 2, frames: [], end: 'rate-limited', reason: 'later' },
  { type: 'MEMPOOL_SYNC', request: 3 },
  { type: 'COMPACT_RELAY', data: 'AAAA' },
  { type: 'PEER_DISCOVERY', request: 4 },
  { type: 'PEER_DISCOVERY', request: 4, frames: ['AAAA'] },
  { type: 'SYNC_REQUEST', request: 5, method: 'headers', data: '' },
  { type: 'SYNC_RESPONSE', request: 5, method: 'headers', frames: ['AAAA'] },
  { type: 'SYNC_CREDIT', request: 5, bytes: 0 },
]

test('MEMPOOL_SYNC carries a filter of the pool', () => {
  const bytes = poolFilterOf([], Math.random)
  const question = questionOf(1, 'pool', bytes)
  expect(decodeMessage(encodeMessage(question)).type).toBe('MEMPOOL_SYNC')
  expect(requestOf(question, () => bytes.length)).toEqual({ method: 'pool', bytes })
})

test.each(examples)('$type is the same after encoding and decoding', message => {
  expect(decodeMessage(encodeMessage(message))).toEqual(message)
})

test.each([
  ['text that is not JSON', '{"type":"PING"', /not JSON/],
  ['an array', '[]', /./],
  ['an unknown type', '{"type":"EXIT"}', /type/],
  ['a missing field', '{"type":"PING"}', /nonce/],
  ['an unknown field', '{"type":"PING","nonce":1,"more":2}', /more/],
  ['a field of the wrong type', '{"type":"PING","nonce":"1"}', /nonce/],
  ['a number beyond its range', '{"type":"PING","nonce":4294967296}', /nonce/],
  ['an id of another length', '{"type":"NEW_BLOCK","id":"ab","data":""}', /id/],
  ['a hash with an odd digit', '{"type":"BLOCK_REQUEST","request":1,"hashes":["abc"]}', /hashes/],
  ['a hundred thousand brackets', '['.repeat(100_000), /./],
])('%s is refused', (_what, text, reason) => {
  expect(() => decodeMessage(Buffer.from(text))).toThrow(
    expect.objectContaining({ code: 'malformed', message: expect.stringMatching(reason) }),
  )
})

test('an object is not decoded when its text is too long', () => {
  const text = textOf(new Uint8Array(100))
  expect(bytesOf(text, 100)).toEqual(new Uint8Array(100))
  expect(text).toHaveLength(textLength(100))
  expect(() => bytesOf(text, 99)).toThrow(expect.objectContaining({ code: 'oversized' }))
  expect(() => bytesOf('AAA$', 100)).toThrow(expect.objectContaining({ code: 'malformed' }))
})

describe('announcements', () => {
  test.each(topics)('topic and id of a %s can be read without the rest', topic => {
    const bytes = randomBytes(300)
    const message = announcementOf(topic, messageId(topic, bytes), bytes)
    expect(isAnnouncement(message)).toBe(true)
    expect(headOf(encodeMessage(message))).toEqual({ topic, id: message.id })
  })

  test('other messages have no such head', () => {
    for (const message of examples.filter(message => !isAnnouncement(message)))
      expect(headOf(encodeMessage(message))).toBeNull()
    expect(headOf(Buffer.from(`{ "type":"NEW_BLOCK","id":"${id}","data":""}`))).toBeNull()
    expect(headOf(Buffer.from(`{"type":"NEW_THING","id":"${id}","data":""}`))).toBeNull()
    expect(headOf(Buffer.alloc(0))).toBeNull()
  })
})

describe('methods of the port', () => {
  const types: Readonly<Record<Method, Message['type']>> = {
    status: 'SYNC_REQUEST',
    headers: 'SYNC_REQUEST',
    bodies: 'BLOCK_REQUEST',
    finality: 'SYNC_REQUEST',
    pool: 'TRANSACTION_REQUEST',
    proofs: 'SYNC_REQUEST',
    snapshot: 'SYNC_REQUEST',
    peers: 'SYNC_REQUEST',
  }

  test('a request for addresses, which has no content, is PEER_DISCOVERY', () => {
    const question = questionOf(3, 'peers', new Uint8Array(0))
    expect(question).toEqual({ type: 'PEER_DISCOVERY', request: 3 })
    expect(requestOf(question, () => 0)).toEqual({ method: 'peers', bytes: new Uint8Array(0) })
  })

  test('each has its message, which carries any request unchanged', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...methods), fc.uint8Array({ minLength: 1, maxLength: 300 }), (method, bytes) => {
        const question = questionOf(3, method, bytes)
        expect(question.type).toBe(types[method])
        const read = decodeMessage(encodeMessage(question)) as Question
        expect(requestOf(read, () => 300)).toEqual({ method, bytes })
        expect(() => requestOf(read, () => bytes.length - 1)).toThrow(expect.objectContaining({ code: 'oversized' }))
        const part = { frames: ['AAAA'], end: 'complete' as const }
        expect(answerIn(answerTo(read, part))).toMatchObject({ request: 3, ...part })
      }),
    )
  })

  test('a pool request without ids is MEMPOOL_SYNC', () => {
    const question = questionOf(1, 'pool', new Uint8Array(0))
    expect(question).toEqual({ type: 'MEMPOOL_SYNC', request: 1 })
    expect(requestOf(question, () => 0)).toEqual({ method: 'pool', bytes: new Uint8Array(0) })
  })

  test('a request is not an answer, and an unknown method is refused', () => {
    expect(answerIn({ type: 'PEER_DISCOVERY', request: 1 })).toBeNull()
    const unknown = { type: 'SYNC_REQUEST', request: 1, method: 'money', data: '' } as const
    expect(() => requestOf(unknown, () => 10)).toThrow(/money/)
  })
})
