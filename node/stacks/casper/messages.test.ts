import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { anyMessage } from '../../../test/fixtures/node/casper-messages.ts'
import { decodeMessage, encodeMessage, type Message, MessageError } from './messages.ts'

const byte = fc.integer({ min: 0, max: 255 })

/** Converts Buffers to plain Uint8Arrays. */
const plain = (message: Message) =>
  Object.fromEntries(
    Object.entries(message).map(([name, value]) => [
      name,
      value instanceof Uint8Array ? Uint8Array.from(value) : value,
    ]),
  )

test('decoding returns the encoded message', async () => {
  await fc.assert(
    fc.property(anyMessage, sent => {
      expect(plain(decodeMessage(encodeMessage(sent)))).toEqual(sent)
    }),
  )
})

test('altered bytes decode to another valid message or throw MessageError', async () => {
  await fc.assert(
    fc.property(anyMessage, fc.nat(), byte, fc.uint8Array(), (sent, at, value, more) => {
      const bytes = Buffer.concat([encodeMessage(sent), more])
      bytes[at % bytes.length] = value
      for (const altered of [bytes, bytes.subarray(0, at % bytes.length)]) {
        try {
          // Each message has only one encoding.
          expect(Buffer.from(encodeMessage(decodeMessage(altered)))).toEqual(Buffer.from(altered))
        } catch (error) {
          if (!(error instanceof MessageError)) throw error
        }
      }
    }),
  )
})
