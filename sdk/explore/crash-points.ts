// Plans the runs of `trellis explore --crash-points`. The first run learns the crash points of the clients, which are
// their writes, syncs and renames. The later runs crash a node at each point.

import { inStages, type WrittenFault } from '../../chaos/explore/candidate.ts'
import {
  crashAt,
  groupsWithoutPoints,
  learningStages,
  reservePoints,
  waitingPoints,
} from '../../chaos/explore/crash-points.ts'
import type { SearchPlan } from '../../chaos/explore/search.ts'
import type { SearchState } from '../../chaos/explore/state.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { required } from '../../foundation/required.ts'
import { UsageError } from '../errors.ts'

/** A run tries only this many points, because after a failure its other points must be tried again. */
const POINTS_IN_RUN = 12
const MAX_LEARNING_RUNS = 3

interface CrashTerms extends Pick<SearchPlan, 'finds'> {
  readonly testnet: TestnetFacts
  readonly mayLosePower: boolean
  /** Returns the run with these faults, or why it is refused. */
  runWith(faults: WrittenFault[]): Exclude<ReturnType<SearchPlan['draw']>, undefined> | string
}

/** Returns the nodes that run from the start, by their group. */
export const crashedGroupsOf = ({ nodes }: TestnetFacts) =>
  Map.groupBy(
    nodes.filter(({ joins }) => !joins),
    ({ group }) => group,
  )

/** Returns the plan that learns the crash points and then tries them. It keeps its progress in `state`. */
export function crashPointPlan(state: SearchState, { testnet, mayLosePower, runWith, finds }: CrashTerms): SearchPlan {
  const groups = crashedGroupsOf(testnet)
  const nodeOf = (group: string): string => required(groups.get(group)?.[0], 'the first node of group', group).name
  const waiting = (number?: number) => waitingPoints(state.crashPoints ?? [], state.unfinished, number)
  const unknown = (): string[] => groupsWithoutPoints([...groups.keys()], state.crashPoints)
  const isLearning = (number: number): boolean => number < MAX_LEARNING_RUNS && unknown().length > 0

  /** Returns the stages of the run with this number, or none if no point is waiting. */
  function stagesOf(number: number): WrittenFault[][] {
    if (isLearning(number)) return learningStages(unknown().map(nodeOf), testnet)
    const suspect = waiting(number).find(({ isSuspect }) => isSuspect)
    const points = suspect ? [suspect] : waiting(number).slice(0, POINTS_IN_RUN)
    const stages = points.map(point => crashAt(point, nodeOf(point.group), mayLosePower, testnet))
    // A final kill follows, because a node may start once from the data that a crash has left, and fail the second
    // time.
    const names = [...new Set(points.map(({ group }) => nodeOf(group)))]
    return points.length > 0 ? [...stages, [{ name: 'kill-1', duration: '0.5s', select: { names }, kill: {} }]] : []
  }

  return {
    finds,
    // A failed point is already the smallest possible find, so the other points need not wait for its repetitions.
    furtherShare: 0,
    /** The plan has one more run as long as there is work left. */
    get runs() {
      const hasWork = isLearning(state.next) ? state.unfinished.length === 0 : waiting().length > 0
      return state.next + Number(hasWork)
    },
    draw(number) {
      const stages = stagesOf(number)
      const run = stages.length > 0 ? runWith(inStages(stages)) : undefined
      if (typeof run === 'string')
        throw new UsageError(`the crash points cannot be tried: ${run}`, 'leave out --crash-points')
      if (run) reservePoints(state.crashPoints ?? [], run, number)
      return run
    },
  }
}
