import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { RequestRefused } from '../../port/stack.ts'
import {
  decodeRefusal,
  encodeRefusal,
  type Frame,
  FrameError,
  FrameParser,
  frameHeader,
  HEADER_BYTES,
  MAX_ERROR_BYTES,
} from './frames.ts'

const MAX = 1_000
const encode = (frames: readonly Frame[]) =>
  Buffer.concat(frames.flatMap(frame => [frameHeader(frame.kind, frame.payload.byteLength), frame.payload]))
function parse(bytes: Uint8Array, cuts: readonly number[]): Frame[] {
  const parser = new FrameParser(MAX)
  const frames: Frame[] = []
  let at = 0
  for (const cut of [...cuts, bytes.byteLength]) {
    parser.push(bytes.subarray(at, at + cut))
    at = Math.min(bytes.byteLength, at + cut)
    for (let frame = parser.next(); frame !== null; frame = parser.next()) frames.push(frame)
    // Less than one frame stays in the buffer.
    expect(parser.bufferedBytes).toBeLessThan(HEADER_BYTES + MAX)
  }
  return frames
}

const payload = (max: number) => fc.uint8Array({ maxLength: max })
const frame: fc.Arbitrary<Frame> = fc.oneof(
  payload(MAX).map(bytes => ({ kind: 'data' as const, payload: bytes })),
  payload(MAX_ERROR_BYTES).map(bytes => ({ kind: 'error' as const, payload: bytes })),
  fc.constant({ kind: 'end' as const, payload: new Uint8Array(0) }),
)

describe('frames', () => {
  test('after an invalid header every read throws the same error', () => {
    const parser = new FrameParser(MAX)
    parser.push(frameHeader('data', MAX + 1))
    for (const more of [new Uint8Array(0), new Uint8Array(100).fill(255), frameHeader('end', 0)]) {
      parser.push(more)
      expect(() => parser.next()).toThrow(expect.objectContaining({ name: 'FrameError', code: 'oversized' }))
    }
  })

  test('the frames do not depend on how the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.array(frame, { maxLength: 8 }), fc.array(fc.nat(300), { maxLength: 30 }), (frames, cuts) => {
        const bytes = encode(frames)
        const out = parse(bytes, cuts).map(f => [f.kind, Buffer.from(f.payload).toString('hex')])
        expect(out).toEqual(frames.map(f => [f.kind, Buffer.from(f.payload).toString('hex')]))
      }),
      { numRuns: 300 },
    )
  })

  test('random bytes result in FrameError or frames within the limits', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), bytes => {
        try {
          for (const { kind, payload } of parse(bytes, [])) {
            expect(payload.byteLength).toBeLessThanOrEqual(
              kind === 'data' ? MAX : kind === 'error' ? MAX_ERROR_BYTES : 0,
            )
          }
        } catch (error) {
          expect(error).toBeInstanceOf(FrameError)
        }
      }),
      { numRuns: 1_000 },
    )
  })

  test.each([
    ['a length above the limit', frameHeader('data', MAX + 1), 'oversized'],
    ['an end with a payload', frameHeader('end', 1), 'oversized'],
    ['an unknown kind', Uint8Array.of(9, 0, 0, 0, 0), 'malformed'],
  ])('%s is refused before the payload arrives', (_, bytes, code) => {
    const parser = new FrameParser(MAX)
    parser.push(bytes)
    expect(() => parser.next()).toThrow(expect.objectContaining({ name: 'FrameError', code }))
  })

  test('refusals keep their code, and their text is cut to the limit', () => {
    const decoded = decodeRefusal(encodeRefusal(new RequestRefused('busy', 'x'.repeat(10_000))))
    expect([decoded.code, decoded.message.length]).toEqual(['busy', MAX_ERROR_BYTES - 1])
    expect(() => decodeRefusal(Uint8Array.of(200))).toThrow(FrameError)
    expect(() => decodeRefusal(new Uint8Array(0))).toThrow(FrameError)
  })
})
