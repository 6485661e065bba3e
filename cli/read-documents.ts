// Reads the file of a command, and tells the user which of its documents were skipped.
import type { ParsedDocument } from '../api/parsing/parse.ts'
import type { Resource } from '../chaos/experiment/resources.ts'
import { listed } from '../foundation/text/listed.ts'
import { readDocuments } from '../sdk/documents.ts'
import type { Terminal } from './terminal.ts'

/** @throws InputError, UsageError */
export function readAndNoteSkipped(file: string, terminal: Terminal): ParsedDocument<Resource>[] {
  const documents = readDocuments(file)
  const skipped = documents[0]?.skipped ?? []
  if (skipped.length > 0) {
    const count = skipped.length === 1 ? '1 document that is' : `${skipped.length} documents that are`
    terminal.err(`skipped ${count} not for Trellis: ${listed([...new Set(skipped)])}`)
  }
  return documents
}
