// Collects the values of the metrics in api/metrics/testnet.ts for a testnet of this machine. Pure.
import { followsChain } from '../api/roles.ts'
import { BranchNames } from '../chaos/model/branches.ts'
import { experimentPhaseOf } from '../chaos/runner/run-phase.ts'
import { localConditions, type Observation } from '../testnet/convergence.ts'
import { followers, statusBranches } from '../testnet/head-groups.ts'
import type { RunOutcome } from '../testnet/outside-metrics.ts'
import type { SeenExperiment, SeenTestnet } from '../testnet/outside-view.ts'
import type { ExperimentClaim } from './experiment-claim.ts'
import type { StoredProgress, StoredRun } from './experiment-progress.ts'
import type { TestnetRecord } from './record.ts'

/** Value of the label `namespace`. */
export const LOCAL_NAMESPACE = 'local'

/** `names`: of the rounds before. */
export function seenTestnet(
  { name, nodes, chain }: Pick<TestnetRecord, 'name' | 'nodes' | 'chain'>,
  now: Observation,
  names = new BranchNames(),
): SeenTestnet {
  const joined = nodes.filter(node => !node.joins && followsChain(node))
  const answered = [...now.nodes.values()].flatMap(status => status ?? [])
  return {
    namespace: LOCAL_NAMESPACE,
    testnet: name,
    nodes: joined,
    desired: joined.length,
    ready: joined.filter(({ state }) => state === 'ready').length,
    conditions: localConditions(now, chain).map(({ name, holds }) => ({ type: name, holds })),
    heads: statusBranches(names, answered),
    heights: followers(answered).map(({ head, finalized }) => ({ head: head.height, finalized: finalized.height })),
  }
}

/** The running experiment; undefined when there is none, or it has reported its end. */
export function seenExperiment(
  testnet: string,
  running: Pick<ExperimentClaim, 'experiment' | 'pid'> | undefined,
  progress: StoredProgress | undefined,
): SeenExperiment | undefined {
  if (!running) return undefined
  const own = progress?.pid === running.pid && progress.experiment === running.experiment ? progress : undefined
  if (own?.verdict) return undefined
  const phase =
    own && own.phase in experimentPhaseOf ? experimentPhaseOf[own.phase as keyof typeof experimentPhaseOf] : 'Pending'
  return {
    namespace: LOCAL_NAMESPACE,
    testnet,
    experiment: running.experiment,
    phase,
    faults: (own?.faults ?? []).filter(({ state }) => state === 'active' || state === 'lifting').length,
    endsAt: own?.endsBy,
  }
}

/** Identifies a run. */
export const runKey = ({ experiment, pid, startedAt }: StoredRun): string => `${experiment} ${pid} ${startedAt}`

/** The outcome of the run; undefined while it is running. It is inconclusive when its process died. */
export function localOutcomeOf(
  testnet: string,
  progress: StoredRun,
  running: Pick<ExperimentClaim, 'pid'> | undefined,
): RunOutcome | undefined {
  const of = { namespace: LOCAL_NAMESPACE, testnet }
  if (progress.outcome) return { ...of, ...progress.outcome, healMs: progress.outcome.healMs ?? undefined }
  return running?.pid === progress.pid ? undefined : { ...of, verdict: 'inconclusive', healMs: undefined }
}
