import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Lane, lanes } from '../../gossip/outbox.ts'
import { Joiner, PIECE_BYTES, PieceError, splitIntoPieces } from './pieces.ts'

const limits = { consensus: 100, block: 4 * PIECE_BYTES, answer: 4 * PIECE_BYTES, transaction: 100 }
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')

/** Splits bytes at arbitrary places, like a network. */
function* chunks(bytes: Uint8Array, sizes: readonly number[]) {
  for (let at = 0, i = 0; at < bytes.length; i++) {
    const size = sizes.length === 0 ? bytes.length : 1 + sizes[i % sizes.length]!
    yield bytes.subarray(at, at + size)
    at += size
  }
}

test('interleaved messages arrive complete and in the order of their lane', async () => {
  const message = fc.record({
    lane: fc.constantFrom<Lane>('block', 'answer'),
    bytes: fc.uint8Array({ maxLength: 3 * PIECE_BYTES, size: 'max' }),
  })
  await fc.assert(
    fc.property(
      fc.array(message, { maxLength: 6 }),
      fc.array(fc.integer({ min: 500, max: 40_000 })),
      fc.nat(),
      (messages, sizes, seed) => {
        const queues = lanes.map(lane =>
          messages.filter(message => message.lane === lane).flatMap(({ bytes }) => splitIntoPieces(lane, bytes)),
        )
        const stream: Uint8Array[] = []
        for (let turn = seed; queues.some(queue => queue.length > 0); turn++) {
          stream.push(...queues[turn % queues.length]!.splice(0, 1))
        }
        const joiner = new Joiner(limits)
        const arrived = [...chunks(Buffer.concat(stream), sizes)].flatMap(bytes => joiner.push(bytes)).map(hex)
        expect(arrived.toSorted()).toEqual(messages.map(({ bytes }) => hex(bytes)).toSorted())
        for (const lane of ['block', 'answer'] as const) {
          const sent = new Set(messages.filter(message => message.lane === lane).map(({ bytes }) => hex(bytes)))
          const inLane = (all: readonly string[]) => all.filter(text => sent.has(text))
          if (new Set(messages.map(({ bytes }) => hex(bytes))).size < messages.length) continue
          expect(inLane(arrived)).toEqual(inLane(messages.map(({ bytes }) => hex(bytes))))
        }
      },
    ),
    { numRuns: 50 },
  )
})

test.each([
  ['of an unknown lane', [9, 0, 1], 'malformed'],
  ['that is small and not the last', [0, 0, 1], 'malformed'],
  ['above the maximum length', [0x81, 0xff, 0xff], 'malformed'],
  ['of a message that is too long', [0x80, 0, 101], 'oversized'],
])('a piece %s is refused before its payload arrives', (_, header, code) => {
  const push = () => new Joiner(limits).push(Uint8Array.from(header))
  expect(push).toThrow(PieceError)
  expect(push).toThrow(expect.objectContaining({ code }))
})

test('an endless message is refused at its limit', () => {
  const joiner = new Joiner(limits)
  const endless = Uint8Array.of(1, PIECE_BYTES >> 8, PIECE_BYTES & 255, ...new Uint8Array(PIECE_BYTES))
  for (let i = 0; i < 4; i++) expect(joiner.push(endless)).toEqual([])
  expect(() => joiner.push(endless)).toThrow('at most')
})

test('the first message has a lower limit than later ones', () => {
  const long = Buffer.concat(splitIntoPieces('block', new Uint8Array(2 * PIECE_BYTES)))
  expect(() => new Joiner(limits, 50).push(long.subarray(0, 3))).toThrow('at most 50')
  const joiner = new Joiner(limits, 50)
  expect(joiner.push(Buffer.concat([...splitIntoPieces('consensus', new Uint8Array(50)), long])).length).toBe(2)
})

test('random bytes cause no other error than PieceError', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array()), parts => {
      const joiner = new Joiner(limits)
      try {
        for (const part of parts) joiner.push(part)
      } catch (error) {
        expect(error).toBeInstanceOf(PieceError)
      }
    }),
  )
})

test('a message arrives if it is within the limit of its lane, and is refused otherwise', async () => {
  const excessBytes = fc.oneof(fc.constantFrom(0, 1), fc.integer({ min: -100, max: PIECE_BYTES }))
  await fc.assert(
    fc.property(fc.constantFrom(...lanes), excessBytes, (lane, excess) => {
      const length = limits[lane] + excess
      const join = () => new Joiner(limits).push(Buffer.concat(splitIntoPieces(lane, new Uint8Array(length))))
      if (excess > 0) expect(join).toThrow(expect.objectContaining({ code: 'oversized' }))
      else expect(join().map(message => message.length)).toEqual([length])
    }),
  )
})
