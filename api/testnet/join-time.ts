// Says when the nodes of a group with `joins` start: at a height of the chain, or at a time.
import { z } from 'zod'
import { milliseconds } from '../values/units.ts'
import type { TestnetGroup } from './testnet.ts'

/** Exactly one of `height` and `at` is present. */
export const joinTimeSchema = z.object({
  /** The height of the highest head. */
  height: z.int().min(1).optional(),
  /** The time to join, in milliseconds since the epoch. */
  at: z.number().min(0).optional(),
})
export type JoinTime = z.infer<typeof joinTimeSchema>

/** Converts the `joins` of a group. `startedAt` is the start of the testnet, in milliseconds since the epoch. */
export const joinTimeOf = ({ height, after }: NonNullable<TestnetGroup['joins']>, startedAt: number): JoinTime =>
  after === undefined ? { height } : { at: startedAt + milliseconds(after) }

/**
 * Returns whether it is time to join. `highest` is the height of the highest head, or undefined while no node has
 * answered.
 */
export const hasCome = ({ height, at }: JoinTime, highest: number | undefined, now: number): boolean =>
  at === undefined ? highest !== undefined && highest >= (height ?? 0) : now >= at

/**
 * Returns a text such as `late joins at height 100, later joins at 12:05:30 UTC` for groups by their names. It is empty
 * without groups.
 */
export const joinsText = (groups: ReadonlyMap<string, JoinTime>): string =>
  [...groups].map(([group, joins]) => `${group} ${joinText(joins)}`).join(', ')

/**
 * Returns `joins at height 100` or `joins at 12:05:30 UTC`. The text has no date, because every group joins within a
 * day.
 */
export const joinText = ({ height, at }: JoinTime): string =>
  `joins at ${at === undefined ? `height ${height}` : `${new Date(at).toISOString().slice(11, 19)} UTC`}`

/**
 * Returns the estimated time from the start of the testnet until the group joins, or 0 for a group that does not join
 * later.
 */
export const expectedJoinMs = ({ joins }: TestnetGroup, blockIntervalMs: number): number =>
  joins ? Math.max(1, (joins.height ?? 0) * blockIntervalMs, milliseconds(joins.after ?? '0s')) : 0
