// A failpoint is a call to the disk, a line of the log or a function at which a client is held, so that a fault hits it
// exactly there (ADR 20).
// To *hold* a client means to suspend it at that point. This file has the fields with which an experiment names one.
import { z } from 'zod'
import { MAX_FUNCTION_NAME_CHARS } from '../observing/coverage.ts'
import { lifePhases } from '../observing/life-phases.ts'

/** The calls are in the same order as in native/faults/failpoints.c. */
export const diskCalls = ['write', 'sync', 'rename'] as const

/**
 * A client continues by itself when it has been held this much longer than planned. A fault that is injected later has
 * missed its point.
 */
export const MAX_HOLD_MS = 5_000
const MAX_COUNTED_CALLS = 256
const MAX_FILE_CHARS = 255

export const failpointFields = {
  call: z.enum(diskCalls).optional().describe('For the event `disk`: the call. A `rename` matches by its new name.'),
  file: z
    .string()
    .max(MAX_FILE_CHARS)
    .regex(/^[^/\n][^\n]*$/, "expected a path below the node's data folder")
    .meta({ examples: ['*.wal'] })
    .optional()
    .describe(
      "For the event `disk`: a path below the node's data folder or a volume. `*` matches any text, also with slashes. Default: `*`.",
    ),
  hold: z
    .enum(['before', 'after'])
    .optional()
    .describe('For the event `disk`: the side of the call at which the node is held. Default: `before`.'),
  occurrence: z
    .int()
    .min(1)
    .max(1_000_000)
    .optional()
    .describe(
      'For the events `disk` and `log`: the number of the matching call or line at which the node is held. They are counted from the time at which the fault begins to wait. Default: `1`.',
    ),
  during: z
    .enum(lifePhases)
    .optional()
    .describe(
      'For the events `disk` and `function`: the phase in which the node is held. `start`: after a restart, until the node gets its peers back. `catch-up`: from then until a new block. `run`: afterwards. `stop`: in a shutdown, which Trellis begins for this. Default: at any time.',
    ),
  line: z.string().min(1).max(256).optional().describe("For the event `log`: a text in a line of the client's output."),
  name: z
    .string()
    .min(1)
    .max(MAX_FUNCTION_NAME_CHARS)
    .meta({ examples: ['BlockStore.SaveBlock'] })
    .optional()
    .describe(
      'For the event `function`: a function of the client. The end of its name is enough if no other function ends like that, as in `BlockStore.SaveBlock` or `store::commit`.',
    ),
}
export type FailpointTerms = Readonly<z.infer<z.ZodObject<typeof failpointFields>>>

/**
 * Counts how often a client has made one call to files of one pattern during one phase. `visits` is the number of times
 * that the phase had such a call. Each block begins a new `run` phase.
 */
const countedCallSchema = z.object({
  during: z.enum(lifePhases),
  call: z.enum(diskCalls),
  file: z.string().max(MAX_FILE_CHARS),
  count: z.int().min(1),
  visits: z.int().min(0),
})
export type CountedCall = z.infer<typeof countedCallSchema>
export const countedCallsSchema = z.array(countedCallSchema).max(MAX_COUNTED_CALLS)

/** Returns a text such as `before sync number 2 of data/wal during its start`. */
export function failpointText({
  call,
  file = '*',
  hold = 'before',
  occurrence = 1,
  during,
  line,
  name,
}: FailpointTerms): string {
  const which = occurrence > 1 ? ` number ${occurrence}` : ''
  const phase = during && during !== 'run' ? ` during its ${during}` : ''
  if (name) return `in one thread at ${name}${phase}`
  if (!call) return `at ${which ? `line${which}` : 'a line'} with "${line}" in its log`
  return `${hold} ${call}${which} of ${file}${phase}`
}
