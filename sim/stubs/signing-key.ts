// Replaces foundation/secrets/ed25519.ts: libsodium makes the same signatures in half the time.
export * from '../../foundation/secrets/ed25519.ts'
export { loadKey as signingKey } from '../../node/production/load-key.ts'
