// Splits messages into pieces, so that a vote does not have to wait for the block before it. Each message belongs to a
// *lane*, which is a queue with its own priority, and the pieces of different lanes may alternate. A piece consists of
// its lane and whether it is the message's last (1 byte), its length (2 bytes, big endian) and the payload. All but the
// last are full, so that a peer cannot split one message into many small pieces.
import { required } from '../../../foundation/required.ts'
import { DecodeError } from '../../chain/index.ts'
import { type Lane, type Load, lanes } from '../../gossip/outbox.ts'

const HEADER_BYTES = 3
/** With its header a piece fills one TLS record. */
export const PIECE_BYTES = 16_384 - HEADER_BYTES
const LAST = 0x80

export class PieceError extends DecodeError {
  override readonly name = 'PieceError'
}

/** Returns the number of pieces of a message with this many bytes, and their total length. */
export function loadOf(length: number): Load {
  const items = Math.max(1, Math.ceil(length / PIECE_BYTES))
  return { items, bytes: length + items * HEADER_BYTES }
}

/** Splits a message into pieces that are ready to be written. */
export function splitIntoPieces(lane: Lane, message: Uint8Array): Uint8Array[] {
  const pieces: Uint8Array[] = []
  for (let from = 0; from === 0 || from < message.length; from += PIECE_BYTES) {
    const payload = message.subarray(from, from + PIECE_BYTES)
    const piece = Buffer.allocUnsafe(HEADER_BYTES + payload.length)
    piece[0] = lanes.indexOf(lane) | (from + PIECE_BYTES >= message.length ? LAST : 0)
    piece[1] = payload.length >> 8
    piece[2] = payload.length
    piece.set(payload, HEADER_BYTES)
    pieces.push(piece)
  }
  return pieces
}

/** Reads a byte of a piece's header, once the whole header has arrived. */
const headerByte = (bytes: Uint8Array, at: number): number => required(bytes[at], 'header byte', at)

interface Assembly {
  readonly pieces: Uint8Array[]
  bytes: number
}

/** Joins the pieces of a byte stream. Stores at most one unfinished message per lane. */
export class Joiner {
  readonly #maxBytes: Readonly<Record<Lane, number>>
  readonly #assemblies: Readonly<Record<Lane, Assembly>> = {
    consensus: { pieces: [], bytes: 0 },
    block: { pieces: [], bytes: 0 },
    answer: { pieces: [], bytes: 0 },
    transaction: { pieces: [], bytes: 0 },
  }
  #rest: Uint8Array = new Uint8Array(0)
  /** Limit for every lane until the first message is complete, because the peer is still unknown. */
  #maxFirstBytes: number

  /**
   * @param maxBytes The size of the largest message in each lane.
   * @param maxFirstBytes The size of the largest first message.
   */
  constructor(maxBytes: Readonly<Record<Lane, number>>, maxFirstBytes = Number.POSITIVE_INFINITY) {
    this.#maxBytes = maxBytes
    this.#maxFirstBytes = maxFirstBytes
  }

  /** Returns the messages that these bytes complete. @throws PieceError as soon as a header breaks the rules. */
  push(bytes: Uint8Array): Uint8Array[] {
    const messages: Uint8Array[] = []
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes])
    let at = 0
    while (all.length - at >= HEADER_BYTES) {
      const flags = headerByte(all, at)
      const length = (headerByte(all, at + 1) << 8) | headerByte(all, at + 2)
      const lane = lanes[flags & ~LAST]
      const last = (flags & LAST) !== 0
      const assembly = this.#admit(lane, length, last)
      const end = at + HEADER_BYTES + length
      if (all.length < end) break
      assembly.pieces.push(all.subarray(at + HEADER_BYTES, end))
      assembly.bytes += length
      at = end
      if (!last) continue
      const only = assembly.pieces.length === 1 ? assembly.pieces[0] : undefined
      messages.push(only ?? Buffer.concat(assembly.pieces))
      assembly.pieces.length = 0
      assembly.bytes = 0
      this.#maxFirstBytes = Number.POSITIVE_INFINITY
    }
    this.#rest = all.subarray(at)
    return messages
  }

  /** Checks a piece's header, and returns the unfinished message of its lane. @throws PieceError */
  #admit(lane: Lane | undefined, length: number, last: boolean): Assembly {
    if (lane === undefined) throw new PieceError('malformed', 'a piece with an unknown lane')
    if (length > PIECE_BYTES || (!last && length < PIECE_BYTES))
      throw new PieceError('malformed', `a piece of ${length} bytes that is ${last ? '' : 'not '}the last`)
    const assembly = this.#assemblies[lane]
    const bytes = assembly.bytes + length
    const allowed = Math.min(this.#maxBytes[lane], this.#maxFirstBytes)
    if (bytes > allowed)
      throw new PieceError('oversized', `a message of at least ${bytes} bytes, at most ${allowed} allowed`)
    return assembly
  }
}
