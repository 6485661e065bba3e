// Reads what can still be shown of a run whose files are damaged, missing or from a newer release.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { resultFormat } from '../../api/results/format.ts'
import { recordFormat } from '../../chaos/journal/formats.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { NewerFormatError } from '../../foundation/stored-format.ts'
import { isOfNewerRelease } from '../stored-header.ts'
import {
  type RunEvidence,
  readRunFolder,
  readRunLogs,
  readRunScene,
  readRunVerdict,
  recordFiles,
  runFiles,
} from './files.ts'

/** Returns what the folder has. `recordError` is the error of a record that is there and cannot be read. */
export function readWhatOpens(folder: string): Partial<RunEvidence> & { readonly recordError?: unknown } {
  try {
    return readRunFolder(folder)
  } catch (recordError) {
    const verdict = readRunVerdict(folder)
    return { ...(verdict && { verdict }), logs: readRunLogs(folder), ...readRunScene(folder), recordError }
  }
}

/** Returns the text of one of `runFiles`, or undefined if the folder lacks it. */
export function readRunFile(folder: string | undefined, name: string): string | undefined {
  const file = folder && join(folder, name)
  return file && existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

/** Every release has these fields in a verdict. */
const headlineSchema = z.object({ experiment: z.string(), testnet: z.string(), result: z.string(), reason: z.string() })

/** What is known of a verdict.json that `readRunVerdict` does not return. */
export interface UnreadVerdict {
  readonly problem: string
  readonly isNewer: boolean
  readonly headline: z.infer<typeof headlineSchema> | undefined
}

/** Call this for a folder that has no readable verdict. Returns undefined if it has no verdict.json either. */
export function describeUnreadVerdict(folder: string): UnreadVerdict | undefined {
  const text = readRunFile(folder, runFiles.verdict)
  if (text === undefined) return undefined
  const file = join(folder, runFiles.verdict)
  const stored = tryParseJson(text)
  const headline = headlineSchema.safeParse(stored).data
  try {
    resultFormat.versionOf(stored, file)
    return { problem: `${file} is damaged`, isNewer: false, headline }
  } catch (error) {
    if (!(error instanceof NewerFormatError)) throw error
    return { problem: error.message, isNewer: true, headline }
  }
}

export const hasNewerRecord = (folder: string): boolean =>
  recordFiles.some(name => isOfNewerRelease(join(folder, name), recordFormat))
