// Verifies ed25519 signatures. Which signatures are valid is defined in zebra/index.ts, which checks whole batches with
// the Rust crate ed25519-zebra. libsodium is used where it is faster, as for a single signature (ADR 7).
import sodium from 'sodium-native'
import type { SignatureJob } from '../chain/types.ts'
import { isValidBatch, isWellFormed } from './zebra/index.ts'
import { loadNativeZebra } from './zebra/native.ts'

const native = loadNativeZebra()

/** From this many signatures on, a batch is as fast as libsodium, even if all keys differ. */
const MIN_BATCH_JOBS = { native: 3, webAssembly: 128 }
/**
 * Compiling WebAssembly costs as much as it would save on about this many signatures. One reorg after a partition has
 * fewer.
 */
export const JOBS_BEFORE_BATCHES = 2_000

let jobsOfLargeCalls = 0

/** True when every signature is valid. */
export function areSigned(jobs: readonly SignatureJob[]): boolean {
  if (native && jobs.length >= MIN_BATCH_JOBS.native) return isValidBatch(jobs, native)
  if (jobs.length >= MIN_BATCH_JOBS.webAssembly) {
    jobsOfLargeCalls += jobs.length
    if (jobsOfLargeCalls > JOBS_BEFORE_BATCHES) return isValidBatch(jobs)
  }
  // libsodium accepts nothing that the rule refuses, but it refuses some valid signatures that have a part of
  // small order.
  return jobs.every(job => isWellFormed(job) && (passesLibsodium(job) || isValidBatch([job], native)))
}

const passesLibsodium = ({ publicKey, message, signature }: SignatureJob): boolean =>
  // The library's types ask for buffers, but it takes any array of bytes.
  sodium.crypto_sign_verify_detached(signature as Buffer, message as Buffer, publicKey as Buffer)
