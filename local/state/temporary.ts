// Temporary files and folders. Each is noted in the ledger first, so it also goes if this process is killed.

import { mkdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { note, randomId } from './ledger.ts'
import { removalOptions } from './state-folder.ts'

export interface Temporary extends Disposable {
  readonly path: string
  /** Removes whatever is at the path. `using` does the same. */
  remove(): void
}

/** Creates the private folder `trellis-PURPOSE-ID` in `parent`. The purpose is one word. */
export function temporaryFolder(purpose: string, parent = tmpdir()): Temporary {
  const folder = noted(resolve(parent, `trellis-${purpose}-${randomId()}`))
  try {
    mkdirSync(folder.path, { mode: 0o700 })
  } catch (error) {
    folder.forget()
    throw error
  }
  return folder
}

/**
 * Returns the free path `TARGET.trellis-ID`, for a file or folder that is renamed to `target` when it is complete. It
 * creates nothing there.
 */
export const draftOf = (target: string): Temporary => noted(`${resolve(target)}.trellis-${randomId()}`)

function noted(path: string) {
  const { forget } = note({ kind: 'path', path })
  const remove = (): void => {
    rmSync(path, removalOptions)
    forget()
  }
  return { path, forget, remove, [Symbol.dispose]: remove }
}
