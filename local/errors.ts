// Errors of testnets on this machine, with a code for each case that a caller can act on.

export type LocalErrorCode =
  | 'name-in-use'
  | 'other-spec'
  | 'suspended'
  | 'not-found'
  | 'not-running'
  | 'experiment-running'
  | 'refused'
  | 'ambiguous'
  | 'unreadable-state'
  | 'no-addresses'
  | 'no-network'
  | 'no-engine'
  | 'no-image'
  | 'disk-full'
  | 'too-large'
  | 'no-permission'
  // A node has crashed or cannot be started.
  | 'node-failed'
  // The time for a start is over, and no node has crashed.
  | 'not-ready'
  | 'supervisor-gone'
  | 'interrupted'

/** `message` says what was wrong and where, `fix` what to do about it. */
export class LocalError extends Error {
  readonly code: LocalErrorCode
  readonly fix: string
  /** Lines of evidence, such as the end of a log. */
  readonly detail: readonly string[]
  constructor(code: LocalErrorCode, message: string, fix: string, detail: readonly string[] = []) {
    super(message)
    this.name = 'LocalError'
    this.code = code
    this.fix = fix
    this.detail = detail
  }
}

/** Turns a file system error into a LocalError; returns other errors unchanged. */
export function fromSystemError(error: unknown, path: string): unknown {
  const code = (error as NodeJS.ErrnoException | null)?.code
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    return new LocalError(
      'disk-full',
      `the disk of ${path} is full`,
      'free some space, or put the state elsewhere with TRELLIS_HOME=DIR',
    )
  }
  if (code === 'EACCES' || code === 'EPERM' || code === 'EROFS') {
    return new LocalError(
      'no-permission',
      `${path} cannot be written (${code})`,
      'make it writable, or put the state elsewhere with TRELLIS_HOME=DIR',
    )
  }
  if (code === 'ENOTDIR' || code === 'EEXIST' || code === 'ENAMETOOLONG') {
    return new LocalError(
      'no-permission',
      `${path} cannot be a folder (${code})`,
      'put the state elsewhere with TRELLIS_HOME=DIR',
    )
  }
  return error
}
