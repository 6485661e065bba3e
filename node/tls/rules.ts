// The TLS parameters that both ends require. Nothing is negotiated, so nothing can be downgraded.
import type { X509Certificate } from 'node:crypto'
import type { SecureContextOptions } from 'node:tls'
import type { Credentials, KeyAlgorithm } from './certificate.ts'

interface Rule {
  readonly keyType: 'ed25519' | 'ec'
  readonly curve?: string
  /** OpenSSL's name for the signature algorithm of the handshake and of the certificate. */
  readonly signature: string
  /** Object identifier of the certificate's signature algorithm. */
  readonly signatureOid: string
}

const rules: Readonly<Record<KeyAlgorithm, Rule>> = {
  ed25519: { keyType: 'ed25519', signature: 'ed25519', signatureOid: '1.3.101.112' },
  p256: {
    keyType: 'ec',
    curve: 'prime256v1',
    signature: 'ecdsa_secp256r1_sha256',
    signatureOid: '1.2.840.10045.4.3.2',
  },
  p521: {
    keyType: 'ec',
    curve: 'secp521r1',
    signature: 'ecdsa_secp521r1_sha512',
    signatureOid: '1.2.840.10045.4.3.4',
  },
}

export const CIPHER_SUITE = 'TLS_AES_256_GCM_SHA384'
/** The group of the key exchange. */
const GROUP = 'X25519'

/** Returns the options of both ends: TLS 1.3 with one cipher suite, one group and one signature algorithm. */
export function tlsOptions(algorithm: KeyAlgorithm, { key, certificate }: Credentials): SecureContextOptions {
  return {
    key,
    cert: certificate,
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    ciphers: CIPHER_SUITE,
    ecdhCurve: GROUP,
    sigalgs: rules[algorithm].signature,
  }
}

/**
 * Returns why a peer's certificate is refused, or undefined if it is accepted. TLS has proved that the peer has its
 * key.
 */
export function certificateFault(algorithm: KeyAlgorithm, certificate: X509Certificate): string | undefined {
  const { keyType, curve, signature, signatureOid } = rules[algorithm]
  const { publicKey } = certificate
  if (publicKey.asymmetricKeyType !== keyType) return `its key is ${publicKey.asymmetricKeyType}, not ${keyType}`
  const named = publicKey.asymmetricKeyDetails?.namedCurve
  if (named !== curve) return `its key is on the curve ${named}, not ${curve}`
  if (certificate.signatureAlgorithmOid !== signatureOid)
    return `it is signed with ${certificate.signatureAlgorithm}, not ${signature}`
  if (!certificate.verify(publicKey)) return 'it is not signed by its own key'
  return undefined
}
