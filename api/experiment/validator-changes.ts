// The changes of a validator set: how a file describes them, and what the runner asks of a sidecar
// (docs/guides/validators.md).
import { z } from 'zod'
import { requestFields } from '../client/client-api.ts'
import { fill } from '../client/placeholders.ts'

export const validatorChanges = ['join', 'leave', 'weight', 'unjail'] as const
export const validatorChange = z.enum(validatorChanges)
export type ValidatorChange = z.infer<typeof validatorChange>

/**
 * Says which sidecar asks the chain to change a node's place in the validator set:
 * - `itself`: the sidecar of that node.
 * - `another`: the sidecar of any node, and if possible of another validator.
 * - `member`: only the sidecar of another validator, which repeats the request until it is accepted (see `rejoinArgs`).
 * - `all`: every node votes for the change, repeatedly, until the set shows it.
 */
const changeSender = z.enum(['itself', 'another', 'member', 'all'])
export type ChangeSender = z.infer<typeof changeSender>

/** The changes that a node can make, each with its sender. */
export const changeSendersSchema = z.partialRecord(validatorChange, changeSender)
export type ChangeSenders = z.infer<typeof changeSendersSchema>

/** Returns the changes that any of these nodes can make. Returns undefined if they can make none. */
export function possibleChanges(
  nodes: readonly { readonly changes?: ChangeSenders | undefined }[],
): ValidatorChange[] | undefined {
  const possible = validatorChanges.filter(change => nodes.some(({ changes }) => changes?.[change]))
  return possible.length > 0 ? possible : undefined
}

/** The most weight that a Testnet gives a validator. */
export const MAX_WEIGHT = 1_000_000

export const changeRequestSchema = z.object({
  change: validatorChange,
  /** The node whose place in the set changes. */
  node: z.string().regex(/^[a-z0-9][-a-z0-9.]{0,252}$/),
  /** The node's weight after the change, in the units of the Testnet. It is 0 when the node leaves. */
  weight: z.number().min(0).max(MAX_WEIGHT),
  /**
   * With this field the request only tells the node that its next wipe keeps nothing, if that wipe comes within this
   * time.
   */
  wipesAllWithinMs: z.number().optional(),
  /** With this field the request takes back a vote that is no longer needed. */
  isWithdrawn: z.literal(true).optional(),
})
export type ChangeRequest = z.infer<typeof changeRequestSchema>

/** How long a sidecar may take for a request. The command of a change may wait for its transaction. */
export const CHANGE_WITHIN_MS = 30_000

/** What the commands and requests of `exec.validators` get, as `{name}`, and in expressions as `$name`. */
export const changeVariables = ['weight', 'target'] as const

const word = z.string().min(1).max(4_096)
const changeAction = (description: string) =>
  z
    .union([z.array(word).min(1).max(64), z.strictObject(requestFields)], {
      error: 'expected a command as a list of words, or a request',
    })
    .optional()
    .describe(description)

/** The schema of `client.exec.validators`. */
export const changeSettings = z.strictObject({
  join: changeAction('The command or request that makes this node a validator with `{weight}`.'),
  leave: changeAction(
    'The command or request that takes this node out of the set. Without `rejoinArgs`, the node must keep running.',
  ),
  weight: changeAction('The command or request that gives this validator the new total `{weight}`.'),
  unjail: changeAction('The command or request that returns this validator from jail.'),
  rejoinArgs: z
    .array(word)
    .max(64)
    .optional()
    .describe(
      'For a cluster like etcd, whose removed members cannot keep running: the further arguments with which a node rejoins. The commands then run in another validator, which gets the name of the node as `{target}` and repeats them until they succeed. Trellis kills the node before `leave`, which must add it again without a vote. The node then starts without any data, and keeps these arguments.',
    ),
})
export type ChangeSettings = z.infer<typeof changeSettings>

/** Returns the changes that the settings describe, each with its command or request. */
export const describedChanges = (settings: ChangeSettings = {}) =>
  validatorChanges.flatMap(change => (settings[change] ? [{ change, action: settings[change] }] : []))

/**
 * Returns the settings with the placeholders of one node filled in. `resolve` makes the paths in a command absolute.
 */
export function changeSettingsOf(
  settings: ChangeSettings | undefined,
  values: Parameters<typeof fill>[1],
  resolve: (command: string[]) => string[],
): ChangeSettings | undefined {
  const filled = fill(settings, values, changeVariables)
  const resolved = describedChanges(filled).map(({ change, action }) => [
    change,
    Array.isArray(action) ? resolve(action) : action,
  ])
  return filled && { ...filled, ...Object.fromEntries(resolved) }
}
