// When the nodes of a group that joins later start: at a height of the chain or at a time.
import { z } from 'zod'
import { milliseconds } from '../values/units.ts'
import type { TestnetGroup } from './testnet.ts'

/** Exactly one of the two is present. */
export const joinTimeSchema = z.object({
  /** The height of the highest head. */
  height: z.int().min(1).optional(),
  /** Milliseconds since the epoch. */
  at: z.number().min(0).optional(),
})
export type JoinTime = z.infer<typeof joinTimeSchema>

/** `startedAt`: start of the testnet, milliseconds since the epoch. */
export const joinTimeOf = ({ height, after }: NonNullable<TestnetGroup['joins']>, startedAt: number): JoinTime =>
  after === undefined ? { height } : { at: startedAt + milliseconds(after) }

/** `highest` is the height of the highest head, undefined while no node has answered. */
export const hasCome = ({ height, at }: JoinTime, highest: number | undefined, now: number): boolean =>
  at === undefined ? highest !== undefined && highest >= (height ?? 0) : now >= at

/** `late joins at height 100, later joins at 12:05:30 UTC`, by the names of groups; empty when there are none. */
export const joinsText = (groups: ReadonlyMap<string, JoinTime>): string =>
  [...groups].map(([group, joins]) => `${group} ${joinText(joins)}`).join(', ')

/** `joins at height 100`, `joins at 12:05:30 UTC`; without a date, because every group joins within a day. */
export const joinText = ({ height, at }: JoinTime): string =>
  `joins at ${at === undefined ? `height ${height}` : `${new Date(at).toISOString().slice(11, 19)} UTC`}`

/** Estimated time from the start of the testnet until the group joins; 0 for groups that do not join later. */
export const expectedJoinMs = ({ joins }: TestnetGroup, blockIntervalMs: number): number =>
  joins ? Math.max(1, (joins.height ?? 0) * blockIntervalMs, milliseconds(joins.after ?? '0s')) : 0
