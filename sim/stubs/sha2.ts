// Replaces multiformats/hashes/sha2: the DHT hashes the ids of the same peers for every request.
import { sha256 as real } from 'multiformats/hashes/sha2'
import { keyOfBytes, sharingResults } from './shared-results.ts'

export { sha512 } from 'multiformats/hashes/sha2'

export const sha256 = { ...real, digest: sharingResults(keyOfBytes, (bytes: Uint8Array) => real.digest(bytes)) }
