// Identifies the peer. TLS has proved the key of its certificate, which is new at every start. In the handshake the
// peer names its chain and its address, and proves which durable identity the certificate belongs to.
import { createHash } from 'node:crypto'
import { fromHex, toHex } from '../../chain/index.ts'
import type { PeerId } from '../../port/stack.ts'
import type { Credentials } from '../../tls/certificate.ts'
import { endorse, isEndorsed } from '../../tls/endorsement.ts'
import { HandshakeError } from '../../tls/handshake.ts'
import type { StackOptions } from '../options.ts'
import type { Channel } from './channel.ts'
import type { MessageOf } from './messages.ts'

const PROTOCOL_VERSION = 1

/** SHA-512 of a certificate's public key, 128 hex digits; casper-node's node id. New at every start of a node. */
export type CertificateId = string
const certificateIdOf = (publicKey: Uint8Array): CertificateId => createHash('sha512').update(publicKey).digest('hex')

export interface Introduction {
  readonly peer: PeerId
  readonly certificateId: CertificateId
  /** The address at which the peer claims to listen. */
  readonly address: string
}

/** Builds the Handshake that this node sends on every connection. */
export function introduce(
  { config, genesisHash }: Pick<StackOptions<'casper'>, 'config' | 'genesisHash'>,
  credentials: Credentials,
  { peer, address }: Pick<Introduction, 'peer' | 'address'>,
): MessageOf<'Handshake'> {
  return {
    kind: 'Handshake',
    protocolVersion: PROTOCOL_VERSION,
    network: Buffer.from(config.genesis.chainId),
    genesis: fromHex(genesisHash),
    address: Buffer.from(address),
    peer: Buffer.from(peer),
    endorsement: endorse(config.keys.network, genesisHash, credentials.publicKey),
  }
}

/**
 * Exchanges handshakes. Throws HandshakeError when the peer belongs to another network or cannot prove its identity.
 */
export async function greet(
  channel: Channel,
  own: MessageOf<'Handshake'>,
  publicKey: Uint8Array,
): Promise<Introduction> {
  channel.send('consensus', own)
  const theirs = await channel.first()
  if (theirs.kind !== 'Handshake') throw new HandshakeError(`the peer's first message is ${theirs.kind}, not Handshake`)
  const { protocolVersion, network, genesis, endorsement } = theirs
  if (protocolVersion !== own.protocolVersion)
    throw new HandshakeError(`the peer has protocol version ${protocolVersion}, not ${own.protocolVersion}`)
  const genesisHash = toHex(own.genesis)
  if (!Buffer.from(network).equals(own.network) || toHex(genesis) !== genesisHash)
    throw new HandshakeError(`the peer belongs to another network, ${JSON.stringify(text(network))}`)
  const peer = text(theirs.peer)
  if (!isEndorsed(peer, genesisHash, publicKey, endorsement))
    throw new HandshakeError(`the peer cannot prove that it is ${JSON.stringify(peer)}`)
  return { peer, certificateId: certificateIdOf(publicKey), address: text(theirs.address) }
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
