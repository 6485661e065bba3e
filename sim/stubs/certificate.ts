// Replaces node/tls/certificate.ts. It makes keys that identify a node, but no certificates, which only TLS needs.
import { createPublicKey, randomBytes } from 'node:crypto'
import { privateKeyOf } from '../../foundation/secrets/ed25519.ts'
import type { Credentials } from '../../node/tls/certificate.ts'

/** The key is as long as the public key of a P-521 certificate. */
const KEY_BYTES = 158

const credentials = (publicKey: Uint8Array): Credentials => ({ key: '', certificate: '', publicKey })

export const newCredentials = async (): Promise<Credentials> => credentials(new Uint8Array(randomBytes(KEY_BYTES)))

export const credentialsOfSeed = async (seed: string): Promise<Credentials> =>
  credentials(new Uint8Array(createPublicKey(privateKeyOf(seed)).export({ format: 'der', type: 'spki' })))
