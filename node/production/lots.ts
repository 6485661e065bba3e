// The order in which a producer of a DAG takes the senders of its pool. It differs by producer and parent, so that
// blocks made in parallel carry different transactions when they cannot hold all.
import { digest } from '@chainsafe/as-sha256'
import { fromHex, type Hash } from '../chain/index.ts'

const PRODUCER_BYTES = 32
const PARENT_BYTES = 32

/** Returns a function that gives each sender a number above 0 and up to 1, for `Pool.select`. */
export function lotsOf(producer: Uint8Array, parent: Hash): (sender: Uint8Array) => number {
  const bytes = new Uint8Array(PRODUCER_BYTES + PARENT_BYTES + 32)
  bytes.set(producer)
  bytes.set(fromHex(parent), PRODUCER_BYTES)
  return sender => {
    bytes.set(sender, PRODUCER_BYTES + PARENT_BYTES)
    const hash = digest(bytes)
    return (new DataView(hash.buffer, hash.byteOffset).getUint32(0) + 1) / 2 ** 32
  }
}
