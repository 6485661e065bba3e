// The user's checks: commands and requests that must succeed after a run, or throughout it (docs/guides/own-checks.md).
// A *try* is one execution of a check. A *pass* is a try that succeeded, and a *miss* is one that did not.

import { z } from 'zod'
import { required } from '../../foundation/required.ts'
import type { Endpoints } from '../access.ts'
import { userRequestSchema } from '../client/user-request.ts'
import { duration, milliseconds } from '../values/units.ts'
import { commandFields, MAX_OUTPUT_CHARS } from './commands.ts'

export const MAX_CHECKS = 24
/**
 * The record keeps two successful tries for each start, end and outage of the 256 faults that a run may have, and has
 * room to spare.
 */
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
  command: commandFields.command
    .optional()
    .describe(required(commandFields.command.description, 'the description of `command`')),
  image: commandFields.image.describe(
    'The container image in which the `command` runs. On Kubernetes, a `command` requires it.',
  ),
  request: userRequest.optional().describe('An HTTP request, in the place of a `command`.'),
  node: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe(
      'The node that gets the `request`, or to which `TRELLIS_RPC_URL` leads. On one machine it may be a service. While a fault keeps the node down, and until the node is back, a try may get no answer, time out or exit with 125. Default for a `command`: the first node.',
    ),
  every: duration({ min: '100ms', max: '1h' })
    .optional()
    .describe(
      'The time between two tries. The check then repeats from the steady state on, also during the faults. Default: it runs once, at the end.',
    ),
  timeout: duration({ min: '100ms', max: '1h' })
    .optional()
    .describe(
      'The time limit of a try. With `every`, a try that takes longer fails the run, unless the machine was overloaded. Without `every`, such a try makes the run inconclusive. Default: `10s` with `every`, otherwise `60s`.',
    ),
}

/** A check with its defaults and with durations in milliseconds. It has either a command or a request. */
export type UserCheck = Omit<z.infer<z.ZodObject<typeof userCheckFields>>, 'every' | 'timeout'> & {
  readonly name: string
  /** This field is absent for a check that runs once, at the end. */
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
  /**
   * The exit code is absent if the try did not end by itself. A request has 1 for a wrong answer, and 125 if its
   * expression failed.
   */
  exitCode: z.int().optional(),
  /** What ended a try that has no exit code. Both fields are absent if the try reached its timeout. */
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
  /** The successful tries that are kept: the first two after each start and each end of a fault, and after a miss. */
  passes: z.array(checkTrySchema.partial({ output: true })).max(MAX_CHECK_PASSES),
  misses: z.array(checkTrySchema).max(MAX_CHECK_MISSES + 1),
  /** Why the check stopped before the end of the observation, if no try was the reason. */
  problem: z.string().max(MAX_OUTPUT_CHARS).optional(),
})
export type CheckRun = z.infer<typeof checkRunSchema>

/**
 * Returns the URL to which a request goes.
 * @param endpoints The endpoints of the node.
 * @throws Error if the node has no HTTP endpoint of that name.
 */
export function requestUrl({ url, endpoint = 'rpc' }: UserRequest, node: string, endpoints: Endpoints = {}): string {
  if (url !== undefined) return url
  const httpEndpoints = new Map(Object.entries(endpoints).filter(([, address]) => /^https?:/.test(address)))
  const found = httpEndpoints.get(endpoint)
  if (found !== undefined) return found
  const usable = [...httpEndpoints.keys()]
  throw new Error(
    `${node} has no HTTP endpoint \`${endpoint}\`: set \`request.endpoint\` to one of ${usable.join(', ')}`,
  )
}
