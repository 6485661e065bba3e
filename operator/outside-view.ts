// Collects the *outside view* of a cluster: what the operator knows about its testnets and experiments, as opposed to
// what each node exports about itself. The metrics in api/metrics/testnet.ts are computed from it. Pure.

import { isProgressCondition, SAME_BUILD } from '../api/cluster/conditions.ts'
import type { ExperimentStatus } from '../api/cluster/status.ts'
import { readTraffic } from '../api/cluster/status-texts.ts'
import { followsChain } from '../api/testnet/roles.ts'
import { type ChaosExperiment, isSeries } from '../chaos/experiment/schema.ts'
import type { OutsideView, RunOutcome } from '../testnet/state/outside-metrics.ts'
import type { SeenExperiment, SeenTestnet } from '../testnet/state/outside-view.ts'
import { latestEnd } from './chaos/deadlines.ts'
import { isOver } from './chaos/run.ts'
import { type StoredExperiment, testnetOf, testnetsOfRun } from './chaos/stored-experiment.ts'
import type { ReadSource } from './read-api/source.ts'

type Source = Pick<ReadSource, 'testnets' | 'nodes' | 'heads'>

/** Returns the testnets and the experiments in progress, as the metrics show them. */
export const outsideView = (source: Source, experiments: readonly StoredExperiment[]): OutsideView => ({
  testnets: seenTestnets(source),
  experiments: experiments.flatMap(seenExperiments),
})

function seenTestnets(source: Source): SeenTestnet[] {
  return source.testnets().map(({ namespace, name, status, observedAt }) => {
    const nodes = (source.nodes({ namespace, name }) ?? []).filter(
      node => node.state !== 'not-joined' && followsChain(node),
    )
    const heads = source.heads({ namespace, name }) ?? []
    // Heights count only for the nodes that answered the latest poll, because those of the others may be out of date.
    const answered = new Set(heads.flatMap(({ members }) => members))
    return {
      namespace,
      testnet: name,
      nodes,
      desired: status.nodes?.desired ?? 0,
      ready: status.nodes?.ready ?? 0,
      conditions: (status.conditions ?? [])
        .filter(condition => !isProgressCondition(condition) && condition.type !== SAME_BUILD)
        .map(({ type, status }) => ({ type, holds: status === 'True' })),
      // `heads` is undefined until a newly elected operator has polled once. An empty list means that no node answers.
      heads: observedAt === null ? undefined : heads,
      heights: nodes.flatMap(({ name, height, finalized }) =>
        answered.has(name) && height !== null && finalized !== null ? [{ head: height, finalized }] : [],
      ),
    }
  })
}

/**
 * Returns one entry for each testnet of the experiment, or none if the experiment is over. A series gets none
 * either, because each of its runs is an experiment with its own entries.
 */
function seenExperiments(stored: StoredExperiment): SeenExperiment[] {
  const { metadata, status = {} } = stored
  if (isOver(stored) || hasRuns(stored)) return []
  return testnetsOfRun(stored).map((testnet, index) => ({
    namespace: metadata.namespace ?? '',
    testnet,
    experiment: metadata.name,
    phase: status.phase ?? 'Pending',
    faults: (status.faults ?? []).filter(({ injected, recovered }) => injected > recovered).length,
    endsAt: latestEnd(stored),
    traffic: index === 0 ? readTraffic(status) : undefined,
  }))
}

const verdicts = { Passed: 'passed', Failed: 'failed', Inconclusive: 'inconclusive', Aborted: 'aborted' } as const

/**
 * Returns the outcome of a run if the status write from `stored.status` to `after` has completed it, and otherwise
 * undefined. The operator that made this write counts the run in its metrics. A status write succeeds only for the
 * current resource version, so each run is counted exactly once.
 */
export function outcomeOf(stored: StoredExperiment, after: ExperimentStatus | undefined): RunOutcome | undefined {
  const testnet = testnetOf(stored)
  if (!after || testnet === undefined || hasRuns(stored) || isComplete(stored.status) || !isComplete(after))
    return undefined
  const verdict = verdicts[after.phase as keyof typeof verdicts]
  const [, healSeconds] = /^(\d+(?:\.\d+)?)s$/.exec(stored.status?.healTime ?? '') ?? []
  const healMs = healSeconds === undefined ? undefined : Number(healSeconds) * 1_000
  return (
    verdict && { namespace: stored.metadata.namespace ?? '', testnet, verdict, healMs, attack: stored.status?.attack }
  )
}

const isComplete = (status: ExperimentStatus | undefined): boolean =>
  status?.conditions?.some(({ type, status }) => type === 'Complete' && status === 'True') ?? false

/** Returns whether the experiment is a series. Its spec may be invalid, because only the presence of fields counts. */
const hasRuns = ({ spec }: StoredExperiment): boolean => isSeries({ spec: (spec ?? {}) as ChaosExperiment['spec'] })
