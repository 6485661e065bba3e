// The images and programs of a run, so that a verdict names the builds that it is about.

import { z } from 'zod'
import { required } from '../../foundation/required.ts'

/** The limit leaves room for the 64 groups of a testnet, with up to nine processes in each node. */
const MAX_RAN_IMAGES = 1_024
const MAX_USERS = 5_100

/** Stands for the digest of a program that may be started, but not read. */
export const UNREADABLE = 'unreadable'

const ranImageSchema = z.object({
  /** The name under which the machine knows it, or the absolute path of a program. */
  image: z.string().max(4_096),
  digest: z.string().max(600),
  /** The nodes, services and commands that used it. */
  users: z.array(z.string().max(253)).max(MAX_USERS),
})
export const ranImagesSchema = z.array(ranImageSchema).max(MAX_RAN_IMAGES)
export type RanImage = z.infer<typeof ranImageSchema>

/** Returns each name and digest once, with the users of all its entries. */
export const mergeRanImages = (all: readonly RanImage[]): RanImage[] =>
  [...Map.groupBy(all, ({ image, digest }) => `${image} ${digest}`).values()].slice(0, MAX_RAN_IMAGES).map(same => ({
    ...required(same[0], 'the first entry of an image'),
    users: [...new Set(same.flatMap(({ users }) => users))].slice(0, MAX_USERS),
  }))
