// Self-signed certificates: the only authority of a peer-to-peer network is the key itself.
import { required } from '../../foundation/required.ts'
import 'reflect-metadata'
import { createPrivateKey, randomBytes, webcrypto } from 'node:crypto'
import { BasicConstraintsExtension, X509CertificateGenerator } from '@peculiar/x509'
import { privateKeyOf } from '../../foundation/secrets/ed25519.ts'

/**
 * Each stack uses one algorithm for everything in a connection: the one of its specification, or one that its
 * protocol's clients in other languages support (of these, gRPC's take only p256).
 */
export type KeyAlgorithm = 'ed25519' | 'p256' | 'p521'

export interface Credentials {
  /** The private key in PEM format. */
  readonly key: string
  /** The certificate in PEM format. */
  readonly certificate: string
  /** The SubjectPublicKeyInfo in DER format. A node's identity in its network is a hash of it. */
  readonly publicKey: Uint8Array
}

/** Certificates are always valid: testnets have nodes with wrong clocks, and identities end with the process. */
const VALID_FROM = new Date('2020-01-01T00:00:00Z')
const VALID_TO = new Date('2120-01-01T00:00:00Z')

const algorithms = {
  ed25519: { name: 'Ed25519' },
  p256: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  p521: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
} as const

/** Creates a certificate for a new key. */
export async function newCredentials(algorithm: KeyAlgorithm): Promise<Credentials> {
  const keys = await webcrypto.subtle.generateKey(algorithms[algorithm], true, ['sign', 'verify'])
  return selfSigned(algorithm, keys as webcrypto.CryptoKeyPair)
}

/** Creates a certificate for the ed25519 key of a seed (64 hex digits), so the identity is the same at every start. */
export async function credentialsOfSeed(seed: string): Promise<Credentials> {
  const { ed25519 } = algorithms
  const der = privateKeyOf(seed).export({ format: 'der', type: 'pkcs8' })
  const privateKey = await webcrypto.subtle.importKey('pkcs8', der, ed25519, true, ['sign'])
  const { x, kty, crv } = await webcrypto.subtle.exportKey('jwk', privateKey)
  const jwk = {
    x: required(x, 'the x of a key'),
    kty: required(kty, 'the type of a key'),
    crv: required(crv, 'the curve of a key'),
  }
  const publicKey = await webcrypto.subtle.importKey('jwk', jwk, ed25519, true, ['verify'])
  return selfSigned('ed25519', { privateKey, publicKey })
}

async function selfSigned(algorithm: KeyAlgorithm, keys: webcrypto.CryptoKeyPair): Promise<Credentials> {
  const certificate = await X509CertificateGenerator.createSelfSigned({
    // The first bit is zero, because serial numbers must be positive.
    serialNumber: `01${randomBytes(15).toString('hex')}`,
    name: 'CN=trellis',
    notBefore: VALID_FROM,
    notAfter: VALID_TO,
    keys,
    signingAlgorithm: algorithms[algorithm],
    // Programs that trust it as an authority, such as gRPC's clients, require this.
    extensions: [new BasicConstraintsExtension(true)],
  })
  const pkcs8 = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey))
  return {
    key: createPrivateKey({ key: pkcs8, format: 'der', type: 'pkcs8' })
      .export({ format: 'pem', type: 'pkcs8' })
      .toString(),
    certificate: certificate.toString('pem'),
    publicKey: new Uint8Array(await webcrypto.subtle.exportKey('spki', keys.publicKey)),
  }
}
