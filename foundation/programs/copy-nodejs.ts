// Copies this Node.js and its libraries into a folder, from which it runs in any image:
//
//   FOLDER/loader --library-path FOLDER/lib FOLDER/node SCRIPT
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isLoader } from './program-files.ts'

/** Replaces what an earlier run left. @throws the system's error when the folder cannot be written */
export function copyNodeJs(folder: string): void {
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
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n')
}
