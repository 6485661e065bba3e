// Reads a record that is stored as one JSON document.

import { recordFormat } from './formats.ts'
import type { RunRecord } from './record.ts'
import { digestSchema, MAX_RUN_BYTES, runRecordSchema } from './record.ts'
import { sharedSamplesSchema } from './shared-lists.ts'

/** Returns the schema of a large run's file, whose samples refer to their long lists by number (shared-lists.ts). */
const largeRecordSchema = () =>
  runRecordSchema
    .omit({ samples: true })
    .extend({ shared: sharedSamplesSchema(runRecordSchema.shape.samples, digestSchema.shape.recent.unwrap()) })
    .transform(({ shared, ...rest }): RunRecord => ({ ...rest, samples: shared }))

/**
 * Parses a record as one JSON document, as `--record` exports it.
 * @throws NewerFormatError, or Error with the first problems and their paths
 */
export function parseRunRecord(json: string, where?: string): RunRecord {
  if (json.length > MAX_RUN_BYTES)
    throw new Error(`the run file has ${json.length} characters, more than ${MAX_RUN_BYTES}`)
  let plain: unknown
  try {
    plain = JSON.parse(json)
  } catch (error) {
    throw new Error(`the run file is not JSON: ${(error as Error).message}`)
  }
  plain = recordFormat.openWithHeader(plain, where)
  const isLarge = typeof plain === 'object' && plain !== null && 'shared' in plain
  const result = (isLarge ? largeRecordSchema() : runRecordSchema).safeParse(plain)
  if (result.success) return result.data
  const problems = result.error.issues
    .slice(0, 5)
    .map(({ path, message }) => `${path.join('.') || 'the document'}: ${message}`)
  throw new Error(`the file is not a recorded run: ${problems.join('; ')}`)
}
