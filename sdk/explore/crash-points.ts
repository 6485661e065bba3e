// `trellis explore --crash-points`: one run learns the crash points of the clients, and the others crash a node at each.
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
import { UsageError } from '../errors.ts'

/** A failure costs the other points of its run another try. */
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

export function crashPointPlan(state: SearchState, { testnet, mayLosePower, runWith, finds }: CrashTerms): SearchPlan {
  const groups = crashedGroupsOf(testnet)
  const nodeOf = (group: string): string => groups.get(group)![0]!.name
  const waiting = (number?: number) => waitingPoints(state.crashPoints ?? [], state.unfinished, number)
  const unknown = (): string[] => groupsWithoutPoints([...groups.keys()], state.crashPoints)
  const isLearning = (number: number): boolean => number < MAX_LEARNING_RUNS && unknown().length > 0

  function stagesOf(number: number): WrittenFault[][] {
    if (isLearning(number)) return learningStages(unknown().map(nodeOf), testnet)
    const suspect = waiting(number).find(({ isSuspect }) => isSuspect)
    const points = suspect ? [suspect] : waiting(number).slice(0, POINTS_IN_RUN)
    const stages = points.map(point => crashAt(point, nodeOf(point.group), mayLosePower, testnet))
    // A node may start once from what a crash has left, and not a second time.
    const names = [...new Set(points.map(({ group }) => nodeOf(group)))]
    return points.length > 0 ? [...stages, [{ name: 'kill-1', duration: '0.5s', select: { names }, kill: {} }]] : []
  }

  return {
    finds,
    // A point that has failed is as small as a find can be, so the others need not wait for its repetitions.
    furtherShare: 0,
    /** There is one more run for as long as there is something for it to do. */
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
