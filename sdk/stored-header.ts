// Tells from the first bytes of a stored file whether a newer release has written it. Code that deletes or replaces a
// file asks this, and so need not read all of it.

import { HEAD_BYTES } from '../api/parsing/file-kind.ts'
import { tryParseJson } from '../foundation/json/json.ts'
import { NewerFormatError, type StoredFormat } from '../foundation/stored-format.ts'
import { readAt } from '../local/state/log-file.ts'
import { unpackedHead } from './file-kind.ts'

/** `stamp` puts the header first. In a journal and in an archive, only a few bytes come before that object. */
const HEADER = /\{\s*"version":\s*\d+(,\s*"writtenBy":\s*\{[^{}]*\})?/

/** @throws NewerFormatError, or the system's error */
export function assertNotNewer(file: string, format: StoredFormat): void {
  const [header] = HEADER.exec(new TextDecoder().decode(unpackedHead(readAt(file, 0, HEAD_BYTES)))) ?? []
  format.versionOf(tryParseJson(`${header}}`), file)
}

/** Returns false for a file that is missing. */
export function isOfNewerRelease(file: string, format: StoredFormat): boolean {
  try {
    assertNotNewer(file, format)
    return false
  } catch (error) {
    return error instanceof NewerFormatError
  }
}
