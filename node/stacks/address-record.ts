// Signed address records in libp2p's format: a peer cannot spread false addresses of another.
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { PeerRecord, RecordEnvelope } from '@libp2p/peer-record'
import { multiaddr } from '@multiformats/multiaddr'
import { acceptable } from '../peers/exchange.ts'
import type { PeerAddress, PeerId, StackEvents } from '../port/stack.ts'
import { MAX_ADDRESSES_PER_PEER, MAX_RECORD_BYTES, MAX_RECORDS_PER_ANSWER } from './limits.ts'

/** Signs a record of the key owner's addresses, which is newer than every earlier one. */
export async function sealRecord(key: PrivateKey, addresses: readonly string[]): Promise<Uint8Array> {
  const record = new PeerRecord({
    peerId: peerIdFromPrivateKey(key),
    multiaddrs: addresses.map(text => multiaddr(text)),
  })
  return (await RecordEnvelope.seal(record, key)).marshal()
}

/** Returns the addresses in a signed record, or null if its size, signature or signer is wrong. */
export async function openRecord(bytes: Uint8Array): Promise<PeerAddress | null> {
  if (bytes.byteLength > MAX_RECORD_BYTES) return null
  try {
    const envelope = await RecordEnvelope.openAndCertify(bytes, PeerRecord.DOMAIN)
    const record = PeerRecord.createFromProtobuf(envelope.payload)
    if (!record.peerId.publicKey?.equals(envelope.publicKey)) return null
    const addresses = record.multiaddrs.slice(0, MAX_ADDRESSES_PER_PEER).map(address => address.toString())
    return addresses.length === 0 ? null : { id: record.peerId.toString(), addresses }
  } catch {
    return null
  }
}

/**
 * Reads a peer's answer to method `peers` and reports the addresses to the node, also when the answer breaks off.
 * Reports the peer when a record is invalid.
 */
export async function receiveRecords(
  answer: AsyncIterable<Uint8Array>,
  from: PeerId,
  self: PeerId,
  events: Pick<StackEvents, 'onDiscovered' | 'onMisbehaviour'>,
): Promise<void> {
  const received: PeerAddress[] = []
  try {
    for await (const bytes of answer) {
      const address = await openRecord(bytes)
      if (address === null) {
        events.onMisbehaviour(from, 'invalid-record')
        break
      }
      received.push(address)
      if (received.length === MAX_RECORDS_PER_ANSWER) break
    }
  } finally {
    const valid = acceptable(received, self)
    if (valid.length > 0) events.onDiscovered(valid, 'exchange', from)
  }
}
