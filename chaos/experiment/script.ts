// The faults of a scripted experiment, which a program injects and lifts while the run goes on (ADR 37). The program publishes
// the whole state after each change, so a runner that misses one still does the right thing.
import { z } from 'zod'
import { experimentSpecSchema } from './schema.ts'

/** Makes an experiment in a cluster a scripted one, and holds its state as JSON. */
export const SCRIPT_ANNOTATION = 'trellis.dev/script'
/** Lets that script use privileged fields. The admission policy then checks everybody who writes either annotation (ADR 136). */
export const PRIVILEGED_SCRIPT_ANNOTATION = 'trellis.dev/privileged-script'

export const scriptStateSchema = z.object({
  /** The faults, in the order of their injection. One without a duration lasts until it is lifted. */
  faults: experimentSpecSchema.shape.faults.min(1),
  /** The limits of the run, without those that name a fault which is still to come. */
  limits: experimentSpecSchema.shape.limits,
  /** Names of the faults that are to end now. */
  lifted: z.array(z.string()),
  /** True when no further fault will come. */
  isComplete: z.boolean(),
})
export type ScriptState = z.infer<typeof scriptStateSchema>
