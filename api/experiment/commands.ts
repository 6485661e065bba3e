// The schemas of the user's own commands in an experiment (docs/guides/own-checks.md). A *step* is a command that runs
// at a set time, like a fault. A *check* is one that must succeed after the run or throughout it.
import { z } from 'zod'
import type { Rule } from '../check/cluster/rules.ts'
import { image } from '../cluster/pod-settings.ts'
import { duration, milliseconds } from '../values/units.ts'

export const MAX_OUTPUT_CHARS = 4_096

export const commandFields = {
  command: z
    .array(z.string().max(16_384))
    .min(1)
    .max(64)
    .meta({ examples: [['./deploy.sh']] })
    .describe(
      'The program and its arguments, without a shell. The program gets the variables of `trellis env`. On one machine, words that begin with `./` or `../` are relative to this file.',
    ),
  image: image.optional().describe('The container image in which the command runs. It is required on Kubernetes.'),
  timeout: duration({ min: '100ms', max: '1h' })
    .default('60s')
    .describe('After this time the command and all its processes are killed, and the run is inconclusive.'),
}

/** Returns the rule by which an API server refuses a command at this path that has no image. */
export const needsImage = (path: string): Rule => ({
  path,
  rule: 'has(self.image)',
  message: 'is missing: in a cluster, name the image in which the command runs',
  fieldPath: '.image',
})

export interface UserCommand {
  readonly command: readonly string[]
  readonly image?: string | undefined
  readonly timeoutMs: number
}

export const resolveCommand = ({
  command,
  image,
  timeout,
}: z.infer<z.ZodObject<typeof commandFields>>): UserCommand => ({
  command,
  ...(image !== undefined && { image }),
  timeoutMs: milliseconds(timeout),
})

/** The record of one run of a step. It is stored before the command starts. */
export const commandRunSchema = z.object({
  name: z.string().max(253),
  /** The node behind TRELLIS_RPC_URL. */
  node: z.string().max(253),
  /** This is null if the command has not started. */
  startedAt: z.number().nullable(),
  /** This is null while the command runs. */
  endedAt: z.number().nullable(),
  /** The exit code is present if the command ended by itself. */
  exitCode: z.int().optional(),
  /** What happened to a command that has no exit code, such as `was killed after its timeout of 5 s`. */
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
  /** The end of its standard output and error, without keys. */
  output: z.string().max(MAX_OUTPUT_CHARS),
})
export type CommandRun = z.infer<typeof commandRunSchema>

/**
 * As in `git bisect run`, the exit code 125 of a check means "cannot tell". A shell gives 126 and 127 for a program
 * that it cannot start, and higher codes for signals.
 */
export const CANNOT_TELL = 125
