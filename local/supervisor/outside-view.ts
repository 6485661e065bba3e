// Collects the values of the metrics in api/metrics/testnet.ts for a testnet of this machine, which metrics.ts serves.
// They are the *outside view*: they describe the whole testnet and its experiments, unlike a node's own metrics. Pure.

import type { Verdict } from '../../api/results/verdict.ts'
import { followsChain } from '../../api/testnet/roles.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import type { ProgressFold } from '../../chaos/progress/fold.ts'
import { experimentPhaseOf } from '../../chaos/progress/run-phase.ts'
import { attackFiguresOf } from '../../chaos/report/attack-figures.ts'
import { figureOf } from '../../chaos/report/outcome.ts'
import { localConditions, type Observation } from '../../testnet/state/convergence.ts'
import { followers, statusBranches } from '../../testnet/state/head-groups.ts'
import type { RunOutcome } from '../../testnet/state/outside-metrics.ts'
import type { SeenExperiment, SeenTestnet } from '../../testnet/state/outside-view.ts'
import type { TestnetRecord } from '../state/record.ts'

/** Value of the label `namespace`. */
export const LOCAL_NAMESPACE = 'local'

/** Returns the values for a testnet. Pass the same `names` each time, so that branches keep their names. */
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

/** Returns the figures of the running experiment. `fold` is its progress, and is undefined until its journal begins. */
export function seenExperiment(testnet: string, experiment: string, fold: ProgressFold | undefined): SeenExperiment {
  const { phase, faults = [], traffic } = fold?.read() ?? {}
  return {
    namespace: LOCAL_NAMESPACE,
    testnet,
    experiment,
    phase: phase ? experimentPhaseOf[phase] : 'Pending',
    faults: faults.filter(({ state }) => state === 'active' || state === 'lifting').length,
    endsAt: fold?.endsBy(),
    traffic: fold?.testnet === testnet ? traffic : undefined,
  }
}

/** Returns the outcome of a run that has ended. It is inconclusive when its process died. */
export const localOutcomeOf = (testnet: string, fold?: ProgressFold, verdict?: Verdict): RunOutcome => ({
  namespace: LOCAL_NAMESPACE,
  testnet,
  verdict: fold?.read().isAborted ? 'aborted' : (verdict?.result ?? 'inconclusive'),
  healMs: verdict && figureOf(verdict, 'healed', 'tookMs'),
  attack: verdict && attackFiguresOf(verdict),
})
