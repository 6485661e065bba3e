// The program of other Node.js processes that a process starts.
import { basename, dirname } from 'node:path'

/**
 * Program and first arguments. In the image of another program, Node.js runs by the C library that was brought along
 * (clients/sidecar/install.ts): the process is then the library's loader.
 */
export const ownNode = (): [string, ...string[]] =>
  /^(ld-|loader$)/.test(basename(process.execPath))
    ? [process.execPath, '--library-path', `${dirname(process.argv0)}/lib`, process.argv0]
    : [process.execPath]
