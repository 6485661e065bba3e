// Writes the files that the user has asked for.
import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { fromSystemError } from '../local/errors.ts'
import { UsageError } from './errors.ts'

/**
 * Checks that the file can be written, so that the error comes now and not after a long run. It leaves the file as it
 * was.
 */
export function assertWritable(file: string): void {
  const known = existsSync(file)
  attempt(file, () => closeSync(openSync(file, 'a')))
  if (!known) rmSync(file, { force: true })
}

/** Writes the file, and explains a failure with a fix. @throws LocalError, UsageError */
export const writeReport = (file: string, text: string): void => attempt(file, () => writeFileSync(file, text))

function attempt(file: string, write: () => unknown): void {
  try {
    write()
  } catch (error) {
    const known = fromSystemError(error, file)
    if (known !== error) throw known
    throw new UsageError(
      `${file} cannot be written: ${(error as Error).message}`,
      'name a file in a folder that exists',
    )
  }
}
