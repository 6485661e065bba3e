// Checks for the native WebRTC library. The released package does not install it, because few users need it
// (docs/guides/watch.md).
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolder } from '../../foundation/package-folder.ts'
import { UsageError } from '../../sdk/errors.ts'

const LIBRARY = 'node-datachannel'

/**
 * Checks that nodes can load the library. Their bundles lie beside the command's, so they resolve the same packages.
 * @throws UsageError if the library is not installed
 */
export function requireWebrtc(): void {
  try {
    import.meta.resolve(LIBRARY)
  } catch {
    const folder = packageFolder()
    const { peerDependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    const range: string = peerDependencies[LIBRARY]
    const where = /\/lib\/node_modules\/[^/]+$/.test(folder) ? '--global' : '--save-dev'
    throw new UsageError(
      `--transport webrtc needs the optional package ${LIBRARY}`,
      `install it with \`npm install ${where} '${LIBRARY}@${range}'\``,
    )
  }
}
