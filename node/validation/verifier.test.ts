import { ed25519 } from '@noble/curves/ed25519.js'
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js'
import { describe, expect, test } from 'vitest'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import type { SignatureJob } from '../chain/types.ts'
import { SignatureThread } from './signature-thread.ts'
import { Verifier } from './verifier.ts'

const key = signingKey('01'.repeat(32))
const job = (index: number): SignatureJob => {
  const message = Uint8Array.from([index & 255, index >> 8])
  return { publicKey: key.publicKey, message, signature: key.sign(message) }
}
const forged = (index: number): SignatureJob => ({ ...job(index), signature: job(index + 1).signature })
const good = (count: number): SignatureJob[] => Array.from({ length: count }, (_, index) => job(index))

const { signature } = job(0)
const unreduced = numberToBytesLE(bytesToNumberLE(signature.subarray(32)) + ed25519.Point.Fn.ORDER, 32)
const many = good(600)

const thread = new SignatureThread()
describe.each([
  ['the main thread', new Verifier([])],
  ['another thread', thread],
  ['both', new Verifier([thread])],
])('signatures verified by %s', (_, verifier) => {
  test.each([
    ['nothing', [], true],
    ['one', good(1), true],
    ['many slices', many, true],
    ['a forged one at the end', [...many, forged(1)], false],
    ['a forged one at the beginning', [forged(1), ...many], false],
    ['a short key alone', [{ ...job(0), publicKey: new Uint8Array(31) }], false],
    ['a short key among good ones', [...good(5), { ...job(0), publicKey: new Uint8Array(31) }, ...many], false],
    ['a byte after a good signature', [{ ...job(0), signature: Buffer.concat([signature, new Uint8Array(1)]) }], false],
    ['a key of small order', [{ ...job(0), publicKey: ed25519.Point.ZERO.toBytes() }], false],
    [
      'an S that is not reduced',
      [{ ...job(0), signature: Buffer.concat([signature.subarray(0, 32), unreduced]) }],
      false,
    ],
  ] satisfies [string, SignatureJob[], boolean][])('%s', async (_, jobs, expected) => {
    expect(await verifier.verify(jobs)).toBe(expected)
  })
})

test('batches at the same time keep their own results, and small batches do not wait for large ones', async () => {
  const verifier = new Verifier()
  const order: string[] = []
  const done = (name: string) => (result: boolean) => {
    order.push(name)
    return result
  }
  const results = await Promise.all([
    verifier.verify(good(2_000)).then(done('body')),
    verifier.verify([...good(10), forged(3)]).then(done('forged body')),
    verifier.verify(good(2)).then(done('header')),
  ])
  expect(results).toEqual([true, false, true])
  expect(order[0]).toBe('header')
})

test.each([
  ['the main thread', []],
  ['another thread', [thread]],
])('on %s, a forged signature fails only its own block of those that are verified together', async (_, threads) => {
  const verifier = new Verifier(threads)
  const blocks = Array.from({ length: 10 }, (_, index) => many.slice(60 * index, 60 * (index + 1)))
  blocks[1]![55] = blocks[7]![0] = forged(1)
  const results = await Promise.all(blocks.map(jobs => verifier.verify(jobs)))
  expect(results).toEqual(blocks.map((_, index) => index !== 1 && index !== 7))
})

test('a large batch does not wait for a flood of small ones', async () => {
  const verifier = new Verifier([])
  const flood = Promise.all(many.map(each => verifier.verify([each]))).then(() => 'flood')
  expect(await Promise.race([flood, verifier.verify(good(100)).then(() => 'body')])).toBe('body')
})

test('the signatures of one block go to a thread that runs, but do not start one', async () => {
  const own = new SignatureThread()
  const verifier = new Verifier([own])
  const messagesOfThread = async (): Promise<number> => {
    const verified = verifier.verify(many.slice(0, 100))
    await new Promise(setImmediate)
    const { pending } = own
    await verified
    return pending
  }
  expect(await messagesOfThread()).toBe(0)
  await own.verify(good(1))
  expect(await messagesOfThread()).toBe(1)
})

test('a vote and a block overtake all signatures for the pool, also single ones', async () => {
  const verifier = new Verifier([])
  const forPool = Promise.race(many.map(each => verifier.verify([each], { forPool: true }))).then(() => 'pool')
  const ofChain = Promise.all([verifier.verify(good(1)), verifier.verify(many)]).then(() => 'chain')
  expect(await Promise.race([forPool, ofChain])).toBe('chain')
})
