// Copies the sidecar, Node.js and the libraries that it needs into a folder, from which they run in the image of any client:
//
//   FOLDER/loader --library-path FOLDER/lib FOLDER/node FOLDER/sidecar.js --config FILE...
import { copyFileSync, cpSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { NATIVE_PROGRAM } from '../../foundation/native-program.ts'
import { isLoader } from '../../foundation/program-files.ts'

/** `files`: beside this bundle. Replaces what an earlier run left. @throws the system's error when the folder cannot be written */
export function installBundle(folder: string, files: readonly string[]): void {
  const lib = join(folder, 'lib')
  const loader = join(folder, 'loader')
  rmSync(loader, { force: true })
  mkdirSync(lib, { recursive: true })
  const { sharedObjects } = process.report.getReport() as unknown as { readonly sharedObjects: readonly string[] }
  // An object without a path belongs to the kernel; addons are copied with their packages.
  for (const library of sharedObjects.filter(path => path.startsWith('/') && !path.endsWith('.node'))) {
    copyFileSync(library, join(lib, basename(library)))
    if (isLoader(library)) symlinkSync(`lib/${basename(library)}`, loader)
  }
  copyFileSync(process.execPath, join(folder, 'node'))
  for (const file of [...files, 'pod-main.js', 'throttle-child.js', 'keeper.js', NATIVE_PROGRAM])
    cpSync(join(import.meta.dirname, file), join(folder, file), { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n')
}

/** Installs the sidecar as `installBundle` does, with the parts that this bundle loads on demand. */
export function installSidecar(folder: string): void {
  const parts = readdirSync(import.meta.dirname).filter(file => /^sidecar-part-.*\.js$/.test(file))
  installBundle(folder, ['sidecar.js', ...parts])
}
