// Messages of a gRPC call: one byte for compression, four of length, then the message.
// Source: grpc/doc/PROTOCOL-HTTP2.md, "Length-Prefixed-Message".
import { required } from '../../../../foundation/required.ts'
import { CallFailed } from './call-failed.ts'

const PREFIX_BYTES = 5

export function frame(message: Buffer): Buffer {
  const framed = Buffer.allocUnsafe(PREFIX_BYTES + message.length)
  framed[0] = 0
  framed.writeUInt32BE(message.length, 1)
  message.copy(framed, PREFIX_BYTES)
  return framed
}

/** Yields the messages in a stream of bytes. @throws CallFailed as soon as a header names more than `maxBytes`. */
export async function* messagesOf(bytes: AsyncIterable<Buffer>, maxBytes: number): AsyncGenerator<Buffer> {
  let parts: Buffer[] = []
  let buffered = 0
  for await (const part of bytes) {
    parts.push(part)
    buffered += part.length
    for (;;) {
      if (buffered < PREFIX_BYTES) break
      let first = required(parts[0], 'the first buffered part')
      if (first.length < PREFIX_BYTES) {
        first = Buffer.concat(parts)
        parts = [first]
      }
      const length = first.readUInt32BE(1)
      if (first[0] !== 0) throw new CallFailed('malformed', 'a compressed message, although no compression was offered')
      if (length > maxBytes)
        throw new CallFailed('oversized', `a message of ${length} bytes, at most ${maxBytes} allowed`)
      if (buffered < PREFIX_BYTES + length) break
      const whole = parts.length === 1 ? first : Buffer.concat(parts)
      yield whole.subarray(PREFIX_BYTES, PREFIX_BYTES + length)
      parts = [whole.subarray(PREFIX_BYTES + length)]
      buffered -= PREFIX_BYTES + length
    }
  }
  if (buffered > 0) throw new CallFailed('malformed', 'the answer ends within a message')
}

/** Throws CallFailed when the message cannot be decoded. */
export function decoded<Message>(deserialize: (bytes: Buffer) => Message, bytes: Buffer): Message {
  try {
    return deserialize(bytes)
  } catch (error) {
    throw new CallFailed('malformed', `cannot decode the message: ${(error as Error).message}`)
  }
}
