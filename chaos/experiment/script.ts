// The faults of a scripted experiment, which a program injects and lifts while the run goes on (ADR 2). The program
// publishes the whole state after each change, so a runner that misses one still does the right thing.
import { z } from 'zod'
import { experimentSpecSchema } from './schema.ts'

/** This annotation marks an experiment in a cluster as scripted, and holds its state as JSON. */
export const SCRIPT_ANNOTATION = 'trellis.dev/script'
/**
 * This annotation lets the script use privileged fields, such as a command (privileges.ts). Once it is set, the
 * cluster's admission policy demands the permissions for those fields of everybody who writes either annotation (ADR
 * 31).
 */
export const PRIVILEGED_SCRIPT_ANNOTATION = 'trellis.dev/privileged-script'

export const scriptStateSchema = z.object({
  /** The faults are in the order of their injection. A fault without a duration lasts until the script lifts it. */
  faults: experimentSpecSchema.shape.faults.min(1),
  /** These are the limits of the run, except those that name a fault which is still to come. */
  limits: experimentSpecSchema.shape.limits,
  /** The faults with these names must end now. */
  lifted: z.array(z.string()),
  /** True when no further fault will come. */
  isComplete: z.boolean(),
})
export type ScriptState = z.infer<typeof scriptStateSchema>
