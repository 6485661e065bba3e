// Converts the files of a setup to the form in which a cluster keeps them: compressed, in one Secret that every pod of
// the testnet mounts.
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import { MAX_ARCHIVE_BYTES, parseArchive, type SetupArchive } from './archive.ts'
import { SetupError } from './error.ts'

/** At this route of a sidecar's administration port, the operator gets and puts the files, in base64. */
export const SETUP_ROUTE = '/v1/setup'
/** A pod mounts the Secret at this folder, and finds the files under this key. */
export const storedSetup = { folder: '/etc/trellis/setup', key: 'files.json.br' } as const
/** The API server allows 1 MiB in a Secret. */
const MAX_STORED_BYTES = 1_000_000
export const MAX_STORED_SETUP_CHARS = 4 * Math.ceil(MAX_STORED_BYTES / 3)
/** Higher levels of compression take minutes for the largest setup. */
const QUALITY = 6

/**
 * Compresses an archive.
 * @throws SetupError when the result does not fit into a Secret
 */
export function compressSetup(archive: SetupArchive): Buffer {
  const bytes = brotliCompressSync(JSON.stringify(archive), { params: { [constants.BROTLI_PARAM_QUALITY]: QUALITY } })
  if (bytes.length <= MAX_STORED_BYTES) return bytes
  throw new SetupError(
    `the files of the setup have ${bytes.length} bytes when compressed, and a cluster keeps at most ${MAX_STORED_BYTES}`,
    'let it delete what the nodes do not need, or put large files into the image and copy them in `exec.prepare`; a larger `cosmos.genesisFile` works only on one machine',
  )
}

/**
 * Reverses `compressSetup`.
 * @throws Error for any other bytes
 */
export const decompressSetup = (bytes: Buffer): SetupArchive =>
  parseArchive(brotliDecompressSync(bytes, { maxOutputLength: MAX_ARCHIVE_BYTES }).toString())
