// Finds the groups that join later (`spec.groups[].joins`) and have not joined yet. A group has joined when its
// StatefulSet is stored, and nothing else records that. Pure.
import { hasCome, type JoinTime, joinTimeOf } from '../../../api/testnet/join-time.ts'
import { greatestOf } from '../../../testnet/state/convergence.ts'
import { groupObject } from '../../build/names.ts'
import { madeAt } from '../observing/pods.ts'
import type { TestnetWorld } from '../world.ts'

/** Returns the join time of each group that still waits, by its name. `now` is in milliseconds since the epoch. */
export function awaitedGroups(
  { testnet, statefulSets, rounds }: TestnetWorld,
  now: number,
): ReadonlyMap<string, JoinTime> {
  const { metadata, spec } = testnet
  const stored = new Set(statefulSets.map(set => set.metadata.name))
  const answered = [...rounds.latest.values()].flatMap(({ status }) => status ?? [])
  const height = greatestOf(answered, ({ head }) => head.height)
  return new Map(
    spec.groups.flatMap(({ name, joins }) => {
      if (!joins || stored.has(groupObject(metadata.name, name))) return []
      const time = joinTimeOf(joins, madeAt(testnet))
      return hasCome(time, height, now) ? [] : [[name, time] as const]
    }),
  )
}

/** Returns the milliseconds until the next group joins by the clock, or undefined if none does. */
export function nextJoinMs(awaited: ReadonlyMap<string, JoinTime>, now: number): number | undefined {
  const times = [...awaited.values()].flatMap(({ at }) => at ?? [])
  return times.length === 0 ? undefined : Math.max(0, Math.min(...times) - now)
}
