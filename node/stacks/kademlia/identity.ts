// A node's identity in this network: an id that is the Keccak-256 of its certificate's key and new at every start, and
// the durable peer id. Source: CasperLabs' specification, "Node Discovery".
// An *endorsement* is the durable key's signature over the certificate's key, which ties the two together.

import { keccak_256 } from '@noble/hashes/sha3.js'
import { withNatMark } from '../../../api/configs/nat-address.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import type { NodeId } from '../../peers/kademlia-table.ts'
import type { PeerAddress, PeerId } from '../../port/stack.ts'
import type { Credentials } from '../../tls/certificate.ts'
import { endorse, isEndorsed } from '../../tls/endorsement.ts'
import type { NodeMessage, Sender, WithEndorsement, WithSender } from './protocol/services.ts'

/** How to reach and recognize another node. */
export interface Contact {
  readonly id: NodeId
  readonly peer: PeerId
  readonly host: string
  /** The port is 0 if the node does not listen. */
  readonly port: number
  readonly behindNat?: boolean
}

const MAX_HOST_LENGTH = 253
const MAX_PEER_ID_LENGTH = 128
const ID_BYTES = 32

/** Derives a node's id from its certificate's SubjectPublicKeyInfo (DER). */
export const nodeIdOf = (publicKey: Uint8Array): NodeId => Buffer.from(keccak_256(publicKey)).toString('hex')

export class NodeIdentity {
  readonly id: NodeId
  readonly chainId: string
  /** The sender of every call except Ping. */
  readonly sender: Sender & NodeMessage
  readonly #contact: Omit<Contact, 'port'>
  readonly #endorsement: Buffer

  /** @param seed The seed of the durable identity's key, as 64 hex digits. */
  constructor(
    credentials: Credentials,
    peer: PeerId,
    seed: string,
    genesisHash: string,
    host: string,
    behindNat = false,
  ) {
    this.id = nodeIdOf(credentials.publicKey)
    this.chainId = genesisHash
    this.#contact = { id: this.id, peer, host, behindNat }
    this.#endorsement = Buffer.from(endorse(seed, genesisHash, credentials.publicKey))
    const empty = { host: '', discoveryPort: 0, protocolPort: 0, peerId: '' }
    this.sender = { id: Buffer.from(this.id, 'hex'), chainId: genesisHash, ...empty }
  }

  /** Builds the request of a Ping. `port` is where this node listens. */
  greeting(port: number): WithSender & WithEndorsement {
    return { sender: messageOf({ ...this.#contact, port }, this.chainId), endorsement: this.#endorsement }
  }
}

export const messageOf = ({ id, peer, host, port, behindNat }: Contact, chainId: string): NodeMessage => ({
  id: Buffer.from(id, 'hex'),
  host,
  discoveryPort: port,
  protocolPort: port,
  chainId,
  peerId: peer,
  ...(behindNat && { behindNat }),
})

/** Reads the contact in a message. Returns undefined if a field is invalid. */
export function contactOf({ id, host, protocolPort, peerId, behindNat }: NodeMessage): Contact | undefined {
  if (id.length !== ID_BYTES || protocolPort > 65_535) return undefined
  if (host.length > MAX_HOST_LENGTH || /[^\w.:-]/.test(host)) return undefined
  if (peerId.length === 0 || peerId.length > MAX_PEER_ID_LENGTH) return undefined
  return { id: id.toString('hex'), peer: peerId, host, port: protocolPort, ...(behindNat && { behindNat }) }
}

export function addressOf({ peer, host, port, behindNat }: Contact): PeerAddress {
  const address = `${hostComponent(host)}/tcp/${port}`
  return { id: peer, addresses: [behindNat ? withNatMark(address) : address] }
}

/** Verifies the owner of a certificate with this key. Returns its contact, or the reason for refusing it. */
export function verifiedContact(
  node: NodeMessage | null,
  endorsement: Uint8Array,
  publicKey: Uint8Array,
  genesisHash: string,
): Contact | string {
  if (node === null) return 'it does not name itself'
  if (node.chainId !== genesisHash) return 'it belongs to another chain'
  if (node.id.toString('hex') !== nodeIdOf(publicKey)) return 'its id does not match its certificate'
  const contact = contactOf(node)
  if (contact === undefined) return 'its contact data is invalid'
  const endorsed = isEndorsed(contact.peer, genesisHash, publicKey, endorsement)
  return endorsed ? contact : 'its identity did not endorse its certificate'
}
