import { resolve } from 'node:path'
import type { SavedFile } from '../../local/saved/manifest.ts'

/**
 * Opens a file that `trellis save` or a failed run wrote, if a path is given. The code for archives is loaded only in
 * that case.
 * @throws LocalError
 */
export const openSavedIfNamed = async (path: string | undefined): Promise<SavedFile | undefined> =>
  path === undefined ? undefined : (await import('../../local/saved/archive.ts')).openSaved(resolve(path))

export { savedTestnet } from '../../local/saved/manifest.ts'
