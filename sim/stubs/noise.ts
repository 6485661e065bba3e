// Replaces Noise: the same three messages of about the same sizes, without encryption.

import { publicKeyFromProtobuf, publicKeyToProtobuf } from '@libp2p/crypto/keys'
import { type ConnectionEncrypter, type PrivateKey, serviceCapabilities } from '@libp2p/interface'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { lpStream } from '@libp2p/utils'
import { required } from '../../foundation/required.ts'

interface Components {
  readonly privateKey: PrivateKey
  readonly upgrader: { getStreamMuxers(): Map<string, unknown> }
}

const FIRST_BYTES = 32
/** A hello is about as long as the keys and the signature of the real one. */
const HELLO_BYTES = 200

/** Creates the encrypter. It reads the upgrader of the components only later, because that is not set yet. */
export const encryption = (components: Components): ConnectionEncrypter => {
  const identity = publicKeyToProtobuf(components.privateKey.publicKey)
  const hello = new Uint8Array(HELLO_BYTES)
  hello[0] = identity.byteLength
  hello.set(identity, 1)
  const peerOf = (message: { subarray(): Uint8Array }) => {
    const bytes = message.subarray()
    const length = required(bytes[0], 'the length of a public key')
    return peerIdFromPublicKey(publicKeyFromProtobuf(bytes.slice(1, 1 + length)))
  }
  const muxerOf = (options: { skipStreamMuxerNegotiation?: boolean } | undefined) =>
    options?.skipStreamMuxerNegotiation === true
      ? undefined
      : components.upgrader.getStreamMuxers().values().next().value
  return {
    protocol: '/noise',
    [Symbol.toStringTag]: '@libp2p/noise',
    [serviceCapabilities]: ['@libp2p/connection-encryption', '@libp2p/noise'],
    secureOutbound: async (connection: never, options: never) => {
      const stream = lpStream(connection)
      await stream.write(new Uint8Array(FIRST_BYTES), options)
      const remotePeer = peerOf(await stream.read(options))
      await stream.write(hello, options)
      return { connection: stream.unwrap(), remotePeer, streamMuxer: muxerOf(options) }
    },
    secureInbound: async (connection: never, options: never) => {
      const stream = lpStream(connection)
      await stream.read(options)
      await stream.write(hello, options)
      const remotePeer = peerOf(await stream.read(options))
      return { connection: stream.unwrap(), remotePeer, streamMuxer: muxerOf(options) }
    },
  } as unknown as ConnectionEncrypter
}
