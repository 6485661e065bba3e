// Copies a node with its native packages into a folder, from which it runs in the image of its execution client.
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { filesOfProgram, installBundle } from '../../sidecar/install.ts'

/** Installs the bundle of the node, as `installBundle` does. */
export function installNode(folder: string): void {
  installBundle(folder, [...filesOfProgram('execution'), 'signature-worker.js', 'node_modules'])
  // On Alpine, sodium-native looks only for a musl build, although Node.js runs with our own C library there.
  const build = join(folder, 'node_modules/sodium-native/prebuilds', `linux-${process.arch}`)
  cpSync(build, `${build}-musl`, { recursive: true })
}
