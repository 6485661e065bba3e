// The schemas for the user's own workload, which is a program that prints one line for each operation that it performs
// (docs/guides/workload.md).
import { z } from 'zod'
import { commandFields, MAX_OUTPUT_CHARS } from '../experiment/commands.ts'
import { duration } from '../values/units.ts'

export const ownWorkloadFields = z.strictObject({
  ...commandFields,
  timeout: duration({ min: '100ms', max: '1h' })
    .default('60s')
    .describe('How long the run waits for the first operation of the program, and for its first one after the faults.'),
})

/** What the record keeps about the run of the user's own workload. */
export const ownWorkloadRunSchema = z.object({
  /** The number of operations that the program has reported. It is absent until the program has ended. */
  operations: z.int().min(0).optional(),
  /** When the program ended, in milliseconds on the clock of the run's record. */
  endedAt: z.number().optional(),
  /** Why the run cannot pass, such as `ended with exit code 1 before the end of the run`. */
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
  /** The last part of the program's other output, with secrets redacted. It is present only with a `problem`. */
  output: z.string().max(MAX_OUTPUT_CHARS).optional(),
})
