// Noise with the primitives of libsodium. Those that the library chooses need several times as long for a
// small message.
import { hash, hkdfSync, randomBytes } from 'node:crypto'
import type { ConnectionEncrypter, SecuredConnection } from '@libp2p/interface'
import { type ICryptoInterface, type KeyPair, type NoiseComponents, noise } from '@libp2p/noise'
import sodium from 'sodium-native'

const KEY_BYTES = 32
const TAG_BYTES = 16
const LENGTH_BYTES = 2

/** The published types lack this cipher. It takes the same arguments as the one with a longer nonce. */
interface WithChaCha {
  readonly crypto_aead_chacha20poly1305_ietf_encrypt: typeof sodium.crypto_aead_xchacha20poly1305_ietf_encrypt
  readonly crypto_aead_chacha20poly1305_ietf_decrypt: typeof sodium.crypto_aead_xchacha20poly1305_ietf_decrypt
}
const { crypto_aead_chacha20poly1305_ietf_encrypt: seal, crypto_aead_chacha20poly1305_ietf_decrypt: open } =
  sodium as typeof sodium & WithChaCha

/** libsodium's types ask for buffers, but it takes any array of bytes. */
const flat = (bytes: { subarray(): Uint8Array }): Buffer =>
  (bytes instanceof Uint8Array ? bytes : bytes.subarray()) as Buffer

function keyPairOf(privateKey: Uint8Array): KeyPair {
  const publicKey = Buffer.alloc(KEY_BYTES)
  sodium.crypto_scalarmult_base(publicKey, flat(privateKey))
  return { publicKey, privateKey }
}

/** Noise_XX_25519_ChaChaPoly_SHA256. Decryption throws for a wrong tag, and key agreement for a key of small order. */
export const noisePrimitives: ICryptoInterface = {
  hashSHA256: data => hash('sha256', flat(data), 'buffer'),
  getHKDF(chainingKey, material) {
    const keys = hkdfSync('sha256', material, chainingKey, '', 3 * KEY_BYTES)
    const key = (index: number) => new Uint8Array(keys, index * KEY_BYTES, KEY_BYTES)
    return [key(0), key(1), key(2)]
  },
  generateX25519KeyPair: () => keyPairOf(randomBytes(KEY_BYTES)),
  generateX25519KeyPairFromSeed: keyPairOf,
  generateX25519SharedKey(privateKey, publicKey) {
    const shared = Buffer.alloc(KEY_BYTES)
    sodium.crypto_scalarmult(shared, flat(privateKey), flat(publicKey))
    return shared
  },
  chaCha20Poly1305Encrypt(plain, nonce, associated, key) {
    const sealed = Buffer.allocUnsafe(plain.byteLength + TAG_BYTES)
    seal(sealed, flat(plain), flat(associated), null, flat(nonce), flat(key))
    return sealed
  },
  chaCha20Poly1305Decrypt(sealed, nonce, associated, key) {
    const plain = Buffer.allocUnsafe(sealed.byteLength - TAG_BYTES)
    open(plain, null, flat(sealed), flat(associated), flat(nonce), flat(key))
    return plain
  },
}

export function encryption(components: NoiseComponents): ConnectionEncrypter {
  const encrypter = noise({ crypto: noisePrimitives })(components)
  for (const side of ['secureInbound', 'secureOutbound'] as const) {
    const secure = encrypter[side].bind(encrypter)
    encrypter[side] = async (connection, options) => withoutErrorPerRead(await secure(connection, options))
  }
  return encrypter
}

/**
 * A member of the library's stream that is not in libp2p's interface. If a new version removes it, no connection opens.
 */
interface WithDecoder {
  readonly decoder: { lengthDecoder(buffered: { readonly byteLength: number }): number }
}

/**
 * Avoids an error at the end of each read. The library finds that end by throwing, and the stack trace costs more than
 * the decryption. If the decoder returns a length of 0, the library also waits for the missing bytes.
 */
function withoutErrorPerRead<Secured extends SecuredConnection>(secured: Secured): Secured {
  const { decoder } = secured.connection as unknown as WithDecoder
  const { lengthDecoder } = decoder
  decoder.lengthDecoder = buffered => (buffered.byteLength < LENGTH_BYTES ? 0 : lengthDecoder(buffered))
  return secured
}
