// Recognises what is wrong with a node's data directory from the errors of LevelDB and of the system. Pure.
import { CannotRunError } from '../../foundation/cannot-run-error.ts'

export type StoreErrorCode = 'in-use' | 'wrong-chain' | 'damaged' | 'unreadable' | 'full' | 'unwritable'

/** The data directory cannot be used; the message says why and what to do. */
export class StoreError extends CannotRunError {
  readonly code: StoreErrorCode
  constructor(code: StoreErrorCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'StoreError'
    this.code = code
  }
}

/**
 * Makes the error for files that have changed or are lost, which neither waiting nor more space repairs. The node then
 * deletes its chain, so use it only with proof.
 */
export const damagedStore = (directory: string, detail: string, cause?: unknown): StoreError =>
  new StoreError(
    'damaged',
    `data directory ${directory} is damaged (${detail}): the node must start without its data`,
    { cause },
  )

const isFull = /no space|quota|file too large|\b(ENOSPC|EDQUOT|EFBIG)\b/i
/**
 * LevelDB reports a read past the end of a table as an invalid argument. Of the I/O errors about a missing file, only
 * that of the manifest counts, because other files are also missing while the whole directory is unavailable.
 */
const isDamaged = /LEVEL_CORRUPTION|LEVEL_IO_ERROR .*(MANIFEST-\d+: no such file|\.ldb: invalid argument)/i
const isUnwritable = /LEVEL_IO_ERROR|\b(EACCES|EPERM|EROFS|EIO|EMFILE|ENFILE|ENOENT|ENOTDIR|EEXIST|EISDIR)\b/

/** Converts an error into a StoreError. Returns undefined if the data directory is not at fault. */
export function storeErrorOf(directory: string, error: unknown): StoreError | undefined {
  if (error instanceof StoreError) return error
  const causes: (Error & { readonly code?: unknown })[] = []
  for (let at = error; at instanceof Error; at = at.cause) causes.push(at)
  const text = causes.map(({ code = '', message }) => `${code} ${message}`).join('\n')
  const detail = causes.at(-1)?.message ?? ''
  const because = (code: StoreErrorCode, message: string) => new StoreError(code, message, { cause: error })
  if (text.includes('LEVEL_LOCKED'))
    return because(
      'in-use',
      `data directory ${directory} is in use by another process: stop that node or give this one its own directory`,
    )
  if (isFull.test(text)) return because('full', `the disk of data directory ${directory} is full: free some space`)
  if (isDamaged.test(text)) return damagedStore(directory, detail, error)
  if (isUnwritable.test(text))
    return because(
      'unwritable',
      `data directory ${directory} cannot be written (${detail}): check its disk and its permissions`,
    )
  return undefined
}
