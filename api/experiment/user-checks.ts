// The user's checks: commands and requests that must succeed after a run, or throughout it (docs/guides/own-checks.md).

import { z } from 'zod'
import type { Endpoints } from '../access.ts'
import { userRequestSchema } from '../client/user-request.ts'
import { duration, milliseconds } from '../values/units.ts'
import { commandFields, MAX_OUTPUT_CHARS } from './commands.ts'

export const MAX_CHECKS = 24
/** Two for each start, each end and each outage of the 256 faults that a run may have, and some to spare. */
export const MAX_CHECK_PASSES = 1_600
/** The most tries without a result that are kept. The try that breaks a check is kept in any case. */
export const MAX_CHECK_MISSES = 4_000

const text = z.string().min(1).max(4_096)

const userRequest = userRequestSchema.extend({
  url: text.optional().describe('The http or https URL of another server. Not with `node`.'),
  endpoint: z
    .string()
    .min(1)
    .max(15)
    .optional()
    .describe('The endpoint of `node` that gets the request, such as `rest`. Default: `rpc`.'),
  expect: text
    .optional()
    .describe(
      'A JSONata expression that must be true for the answer. `$previous` is the answer before it, and in the first try the same one. Default: any answer that is no error.',
    ),
})
export type UserRequest = z.infer<typeof userRequest>

export const userCheckFields = {
  command: commandFields.command.optional().describe(commandFields.command.description!),
  image: commandFields.image.describe(
    'On Kubernetes, where a `command` requires it: the container image in which it runs. With `every` it must have `sh`, `sleep` and `tail`.',
  ),
  request: userRequest.optional().describe('An HTTP request, in the place of a `command`.'),
  node: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe(
      'The node, or on one machine the service, that gets the `request`, or to which `TRELLIS_RPC_URL` leads. While a fault keeps it down, and until it is back, a try may get no answer, time out or exit with 125. Default for a `command`: the first node.',
    ),
  every: duration({ min: '100ms', max: '1h' })
    .optional()
    .describe(
      'Repeats the check from the steady state on, also during the faults, with this time between two tries. Default: it runs once, at the end.',
    ),
  timeout: duration({ min: '100ms', max: '1h' })
    .optional()
    .describe(
      'With `every`, a try that takes longer fails the run, unless the machine was overloaded. Without it, the run is inconclusive. Default: `10s` with `every`, otherwise `60s`.',
    ),
}

/** It has either a command or a request. */
export type UserCheck = Omit<z.infer<z.ZodObject<typeof userCheckFields>>, 'every' | 'timeout'> & {
  readonly name: string
  /** Absent for a check that runs once, at the end. */
  readonly everyMs?: number
  readonly timeoutMs: number
}

export const resolveUserCheck = ({
  every,
  timeout = every ? '10s' : '60s',
  ...fields
}: z.infer<z.ZodObject<typeof userCheckFields>> & { readonly name: string }): UserCheck => ({
  ...fields,
  ...(every && { everyMs: milliseconds(every) }),
  timeoutMs: milliseconds(timeout),
})

const checkTrySchema = z.object({
  from: z.number(),
  to: z.number(),
  /** Absent when it did not end by itself. A request has 1 for a wrong answer, and 125 when its expression failed. */
  exitCode: z.int().optional(),
  /** What ended it instead. Absent together with `exitCode` when it reached its timeout. */
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
  /** The request was refused, or got an error. */
  isUnanswered: z.literal(true).optional(),
  output: z.string().max(MAX_OUTPUT_CHARS),
})
export type CheckTry = z.infer<typeof checkTrySchema>

/** What a check has done, in the record. */
export const checkRunSchema = z.object({
  name: z.string().max(253),
  node: z.string().max(253).optional(),
  tries: z.int().min(0),
  /** The longest try that succeeded. */
  slowestMs: z.number().min(0),
  /** Of the tries that succeeded, the first two after each start and each end of a fault, and after a miss. */
  passes: z.array(checkTrySchema.partial({ output: true })).max(MAX_CHECK_PASSES),
  misses: z.array(checkTrySchema).max(MAX_CHECK_MISSES + 1),
  /** Why it stopped before the end of the observation, if no try was the reason. */
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
})
export type CheckRun = z.infer<typeof checkRunSchema>

/** Returns the URL to which a request goes. `endpoints`: those of the node. @throws Error when it has no such endpoint */
export function requestUrl({ url, endpoint = 'rpc' }: UserRequest, node: string, endpoints: Endpoints = {}): string {
  const usable = Object.keys(endpoints).filter(name => /^https?:/.test(endpoints[name]!))
  if (url !== undefined || usable.includes(endpoint)) return url ?? endpoints[endpoint]!
  throw new Error(
    `${node} has no HTTP endpoint \`${endpoint}\`: set \`request.endpoint\` to one of ${usable.join(', ')}`,
  )
}
