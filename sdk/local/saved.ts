import { dirname, resolve } from 'node:path'
import { formatPath, InputError } from '../../api/parsing/errors.ts'
import { withReferences } from '../../api/testnet/references.ts'
import { joinTestnets } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { SavedFile, SaveManifest } from '../../local/saved/manifest.ts'
import { kindOfFile, wrongKindError } from '../file-kind.ts'
import { resolveReferences } from '../references.ts'

/**
 * Opens a file that `trellis save` or a failed run wrote, if a path is given. The code for archives is loaded only in
 * that case.
 * @throws LocalError, UsageError
 */
export async function openSavedIfNamed(path: string | undefined): Promise<SavedFile | undefined> {
  if (path === undefined) return undefined
  const kind = kindOfFile(path)
  // A damaged saved testnet may look like any of the last three.
  if (kind && !['saved', 'gzip', 'archive', 'binary'].includes(kind.id))
    throw wrongKindError(path, kind, 'a saved testnet')
  return await (await import('../../local/saved/archive.ts')).openSaved(resolve(path))
}

/** Returns the saved Testnet with the others of its file, and reads their references again. @throws InputError */
export function savedTestnet({ others = [], ...first }: SaveManifest): Testnet {
  const all = [first, ...others].map(({ testnet, file }) => {
    const { plain, violations } = resolveReferences(withReferences(testnet), dirname(file), process.env)
    if (violations.length === 0) return plain as Testnet
    const saved = `the saved Testnet ${testnet.metadata.name}`
    throw new InputError(
      violations.map(({ path, message, fix }) => ({
        file: saved,
        path: formatPath(path),
        message,
        fix: `${fix}; or name your own file of this Testnet before --from`,
      })),
    )
  })
  return joinTestnets(all)
}
