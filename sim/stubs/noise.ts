// In the place of Noise: the same three messages of about the same sizes, without encryption.
import { publicKeyFromProtobuf, publicKeyToProtobuf } from '@libp2p/crypto/keys'
import { type ConnectionEncrypter, type PrivateKey, serviceCapabilities } from '@libp2p/interface'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { lpStream } from '@libp2p/utils'

interface Components {
  readonly privateKey: PrivateKey
  readonly upgrader: { getStreamMuxers(): Map<string, unknown> }
}

const FIRST_BYTES = 32
/** Keys and a signature. */
const HELLO_BYTES = 200

/** The upgrader of the components is set later. */
export const encryption = (components: Components): ConnectionEncrypter => {
  const identity = publicKeyToProtobuf(components.privateKey.publicKey)
  const hello = new Uint8Array(HELLO_BYTES)
  hello[0] = identity.byteLength
  hello.set(identity, 1)
  const peerOf = (message: { subarray(): Uint8Array }) => {
    const bytes = message.subarray()
    return peerIdFromPublicKey(publicKeyFromProtobuf(bytes.slice(1, 1 + bytes[0]!)))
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
