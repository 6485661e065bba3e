// Encodes and decodes the two kinds of fields that the messages of the Cosmos SDK need here: whole numbers, and those with a length.

const NOTHING = Buffer.alloc(0)
const [VARINT, DELIMITED] = [0, 2]

function varint(value: number | bigint): number[] {
  if (value < 128) return [Number(value)]
  const rest = BigInt(value)
  return [Number(rest & 127n) | 128, ...varint(rest >> 7n)]
}

export function nestedField(field: number, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0)
  return Buffer.concat([Buffer.from([field * 8 + DELIMITED, ...varint(length)]), ...parts])
}

/** A signature covers the encoding without zeros and empty texts. */
export const wholeField = (field: number, value: number | bigint): Buffer =>
  value ? Buffer.from([field * 8 + VARINT, ...varint(value)]) : NOTHING
export const textField = (field: number, value: string): Buffer =>
  value ? nestedField(field, Buffer.from(value)) : NOTHING

export type ProtobufFields = ReturnType<typeof decodeFields>

/** Returns the last value of each field by its number. `repeated` has all values of the nested fields, in order. */
export function decodeFields(bytes: Uint8Array) {
  const whole = new Map<number, bigint>()
  const repeated: [number, Uint8Array][] = []
  let at = 0
  const next = (): bigint => {
    const byte = bytes[at++] ?? 0
    return byte < 128 ? BigInt(byte) : BigInt(byte & 127) | (next() << 7n)
  }
  while (at < bytes.length) {
    const [tag, value] = [Number(next()), next()]
    if (tag % 8 === VARINT) whole.set(tag >> 3, value)
    else {
      repeated.push([tag >> 3, bytes.subarray(at, at + Number(value))])
      at += Number(value)
    }
  }
  return { whole, nested: new Map(repeated), repeated }
}
