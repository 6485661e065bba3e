// Finds out how this process can start another one with the same Node.js.
import { basename, dirname } from 'node:path'

/**
 * Returns the words that start Node.js, to which the caller adds a script. Usually that is only the path of Node.js.
 * In a client's image, Node.js needs the C library that was copied with it (clients/sidecar/install.ts), so the command
 * begins with the loader of that library.
 */
export const ownNode = (): [string, ...string[]] =>
  /^(ld-|loader$)/.test(basename(process.execPath))
    ? [process.execPath, '--library-path', `${dirname(process.argv0)}/lib`, process.argv0]
    : [process.execPath]
