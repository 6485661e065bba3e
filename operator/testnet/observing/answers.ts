// Summarizes the statuses that the nodes gave in two of the operator's poll rounds, the latest and an earlier one. A
// node counts as *silent* when it answered in neither, because a single request may be lost. Heads are compared within
// one round only.
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { headAge, maxLag, type NetworkAnswers } from '../../../testnet/state/convergence.ts'
import type { Rounds, StatusAnswer } from '../world.ts'

export interface PollAnswers extends NetworkAnswers {
  /** False until this process has finished its first round. */
  readonly asked: boolean
  /** The statuses of the nodes that answered in the latest round. */
  readonly latest: readonly NodeStatus[]
  readonly earlier: readonly NodeStatus[]
  /** The newest answer of each node that is not silent. */
  readonly present: readonly NodeStatus[]
  /** The names of the silent nodes, in the order of `names`. */
  readonly silent: readonly string[]
  /** When the first answer of the earlier round came, milliseconds since the epoch. */
  readonly earlierAt: number | undefined
  /** How many blocks the heads of one round may be apart, because the nodes are not all asked at the same moment. */
  readonly maxLag: number
  /** Milliseconds since the newest head was made, by the clocks of the nodes; infinite when that is not known. */
  readonly headAgeMs: number
}

/** Sums up the answers of the nodes `names`, which should all answer. `now` is in milliseconds since the epoch. */
export function answersOf(names: readonly string[], rounds: Rounds, blockIntervalMs: number, now: number): PollAnswers {
  const read = (round: ReadonlyMap<string, StatusAnswer>) =>
    names.flatMap(name => {
      const { status, at } = round.get(name) ?? {}
      return status && at !== undefined ? [{ status, at }] : []
    })
  const latest = read(rounds.latest)
  const earlier = read(rounds.earlier)
  const newest = (name: string) => rounds.latest.get(name)?.status ?? rounds.earlier.get(name)?.status
  return {
    asked: rounds.latest.size > 0,
    latest: latest.map(({ status }) => status),
    earlier: earlier.map(({ status }) => status),
    present: names.flatMap(name => newest(name) ?? []),
    silent: names.filter(name => !newest(name)),
    earlierAt: earlier.length === 0 ? undefined : earlier.map(({ at }) => at).reduce(min),
    maxLag: maxLag(
      latest.map(({ status, at }) => at - (status.ageMs ?? 0)),
      blockIntervalMs,
    ),
    headAgeMs: headAge(latest, now),
  }
}

const min = (a: number, b: number): number => Math.min(a, b)
