// Batches a connection's writes into one for each turn of the event loop. Encryption, libp2p's layers and the system
// call cost about the same for ten small frames as for one, at both ends. And the busier a node is, the more frames a
// turn has.
import type { MessageStream } from '@libp2p/interface'

/**
 * A batch of this size is sent immediately. It gains nothing by waiting, and its sender must learn when the connection
 * is full.
 */
const MAX_BATCH_BYTES = 16_384

/** Makes the connection collect what is sent until the turn ends. Returns the function that sends it sooner. */
export function batchWrites(connection: MessageStream): () => void {
  const send = connection.send.bind(connection)
  const frames: Uint8Array[] = []
  let bytes = 0
  const flush = (): boolean => {
    const batch = frames.splice(0)
    bytes = 0
    try {
      const only = batch.length === 1 ? batch[0] : undefined
      return batch.length === 0 || send(only ?? Buffer.concat(batch))
    } catch (error) {
      // Yamux also sends on a closed connection, where an error would end the process. (Similar:
      // libp2p/js-libp2p#3415, #3512.)
      if ((error as Error).name !== 'StreamStateError') connection.abort(error as Error)
      return false
    }
  }
  connection.send = frame => {
    frames.push(frame.subarray())
    bytes += frame.byteLength
    if (bytes >= MAX_BATCH_BYTES || connection.writableNeedsDrain) return flush()
    if (frames.length === 1) setImmediate(flush)
    return true
  }
  return flush
}
