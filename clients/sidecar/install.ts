// Copies the sidecar, Node.js and the libraries that it needs into a folder, from which they run in the image of any
// client:
// `FOLDER/loader --library-path FOLDER/lib FOLDER/node FOLDER/sidecar.js --config FILE...`
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { copyNodeJs } from '../../foundation/programs/copy-nodejs.ts'
import { NATIVE_PROGRAM } from '../../foundation/programs/native-program.ts'

/**
 * Copies Node.js and `files`, which are beside this bundle, into the folder. It replaces what an earlier run left.
 * @throws the system's error when the folder cannot be written
 */
export function installBundle(folder: string, files: readonly string[]): void {
  copyNodeJs(folder)
  for (const file of [...files, 'pod-main.js', 'throttle-child.js', 'keeper.js', NATIVE_PROGRAM])
    cpSync(join(import.meta.dirname, file), join(folder, file), { recursive: true })
}

/** Returns the files of a program beside this bundle, with the parts that it loads on demand. */
export const filesOfProgram = (name: string): string[] => [
  `${name}.js`,
  ...readdirSync(import.meta.dirname).filter(file => file.startsWith(`${name}-part-`) && file.endsWith('.js')),
]

/** Installs the sidecar as `installBundle` does. */
export function installSidecar(folder: string): void {
  installBundle(folder, filesOfProgram('sidecar'))
}
