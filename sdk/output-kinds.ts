// Recognizes by its content whether a file is an earlier output of Trellis, of any release.

import { parseDocument, stringify } from 'yaml'
import { type FileKind, HEAD_BYTES } from '../api/parsing/file-kind.ts'
import { resultFormat } from '../api/results/format.ts'
import { recordFormat } from '../chaos/journal/formats.ts'
import type { StoredFormat } from '../foundation/stored-format.ts'
import { readAt } from '../local/state/log-file.ts'
import { kindOfBytes, unpackedHead } from './file-kind.ts'
import { assertNotNewer } from './stored-header.ts'

interface OutputTraits {
  /** What such an output is, with its article. */
  readonly name: string
  /** An output with a version is never replaced by one of an older release. */
  readonly format?: StoredFormat
  /** Tells this from the kind of the file and its first bytes. */
  isOne(kind: FileKind['id'] | undefined, head: string): boolean
}

export const outputKinds = {
  record: {
    name: 'a record',
    format: recordFormat,
    isOne: (kind, head) => (kind === 'record' || kind === 'journal') && /"steadyState":/.test(head),
  },
  report: { name: 'an HTML report', isOne: kind => kind === 'report' },
  result: {
    name: 'a result as JSON',
    format: resultFormat,
    isOne: (kind, head) => head.startsWith('{') && /^(verdict|suite-result|search-result)$/.test(kind ?? ''),
  },
  junit: {
    name: 'a JUnit report',
    isOne: (kind, head) =>
      kind === 'junit' && /<testcase classname="[^"]*" name="verdict"|tests="0".*\n<\/testsuites>/.test(head),
  },
  summary: { name: 'a summary', isOne: (_kind, head) => isSummary(head) },
  coverage: { name: 'a coverage report', isOne: (_kind, head) => head.startsWith('TN:before_faults\nSF:') },
  experiment: { name: 'an experiment', isOne: (kind, head) => kind === 'experiment' && isAsSaved(head) },
} as const satisfies Record<string, OutputTraits>

export type OutputKind = keyof typeof outputKinds

/**
 * Returns whether Trellis has written the regular file as such an output, and what the file is, if that is known.
 * @throws NewerFormatError
 */
export function recognizeOutput(file: string, wanted: OutputKind): { isOne: boolean; kind: FileKind | undefined } {
  const head = readAt(file, 0, HEAD_BYTES)
  const kind = kindOfBytes(head)
  const { format, isOne: isOfKind }: OutputTraits = outputKinds[wanted]
  const isOne = isOfKind(kind?.id, new TextDecoder().decode(unpackedHead(head)))
  if (isOne && format) assertNotNewer(file, format)
  return { isOne, kind }
}

const isSummary = (text: string): boolean => /^### Trellis: .*\n\n\*\*.*\n\n\| run \|/.test(text)

/** People write experiments too. One that the library has saved has no comments, and the layout of `stringify`. */
function isAsSaved(text: string): boolean {
  const document = parseDocument(text)
  return document.errors.length === 0 && stringify(document.toJS()) === text
}
