// Conditions in Kubernetes' format (metav1.Condition), and the condition types of a Testnet.
import { z } from 'zod'

/** These are the bounds of metav1.Condition, except that it allows a message of 32,768 characters. */
const MAX_REASON_CHARS = 1_024
export const MAX_CONDITION_MESSAGE_CHARS = 2_048
const MAX_CONDITIONS = 16

/** Returns the text cut to the length of a condition's message, without half a character at its end. */
export const conditionMessage = (text: string): string => text.slice(0, MAX_CONDITION_MESSAGE_CHARS).toWellFormed()

const conditionSchema = z.strictObject({
  type: z.string().min(1).max(316).describe('What the condition is about.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether the condition holds.'),
  observedGeneration: z.int().min(0).optional().describe('The `metadata.generation` that the condition describes.'),
  lastTransitionTime: z.iso.datetime().max(64).describe('When `status` last changed.'),
  reason: z
    .string()
    .min(1)
    .max(MAX_REASON_CHARS)
    .regex(/^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/, 'expected a word in camel case')
    .describe('The cause of the status as one word in camel case, for programs.'),
  message: z.string().max(MAX_CONDITION_MESSAGE_CHARS).describe('The cause of the status, for people.'),
})
export type Condition = z.infer<typeof conditionSchema>

export const conditionsSchema = z.array(conditionSchema).max(MAX_CONDITIONS).optional()

/** The conditions in the order in which a network starts; `Ready` summarises them. */
export const testnetConditions = ['Provisioned', 'Connected', 'Converged', 'Finalizing', 'Ready'] as const
export type TestnetCondition = (typeof testnetConditions)[number]

/**
 * Returns whether the condition is `Reconciling` or `Stalled`. These two tell deployment tools why `Ready` is false, so
 * `True` is their bad state.
 */
export const isProgressCondition = ({ type }: Pick<Condition, 'type'>): boolean =>
  type === 'Reconciling' || type === 'Stalled'

/** A Testnet has this condition only while nodes run another build of Trellis than the operator. It is then false. */
export const SAME_BUILD = 'SameBuild'
