import { resolve } from 'node:path'
import type { SavedFile } from '../../local/saved/manifest.ts'

/**
 * Opens the file of a saved testnet, if one is named. The code for archives is loaded only in that case. @throws
 * LocalError
 */
export const openSavedIfNamed = async (path: string | undefined): Promise<SavedFile | undefined> =>
  path === undefined ? undefined : (await import('../../local/saved/archive.ts')).openSaved(resolve(path))

export { savedTestnet } from '../../local/saved/manifest.ts'
