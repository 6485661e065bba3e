// Rebuilds the progress of an experiment in a cluster, in the same form as a runner on this machine reports it. The
// sources are the experiment's status, and the nodes and heads from the operator's read API.

import type { NodeView } from '../../../api/cluster/read-api.ts'
import type { ExperimentStatus } from '../../../api/cluster/status.ts'
import type { Branch } from '../../../api/observing/branch.ts'
import { isService } from '../../../api/testnet/roles.ts'
import { resolveExperiment } from '../../../chaos/experiment/resolve.ts'
import type { ChaosExperiment } from '../../../chaos/experiment/schema.ts'
import { compile } from '../../../chaos/faults/compile.ts'
import type { SelectableNode } from '../../../chaos/model/select.ts'
import { type ExperimentFault, writtenName } from '../../../chaos/model/values.ts'
import { aimOf } from '../../../chaos/progress/faults.ts'
import type { FaultProgress, RunProgress } from '../../../chaos/progress/progress.ts'

/** Holds the latest nodes and heads from the operator. */
export interface NetworkView {
  readonly nodes: readonly NodeView[]
  readonly heads: readonly Branch[]
}

export type TargetsByFault = ReadonlyMap<
  string,
  Pick<FaultProgress, 'targets' | 'sides' | 'repetition' | 'mayEndEarly'>
>

/** Holds the choices that the runner has reported for each fault. */
type Choices = readonly Pick<NonNullable<ExperimentStatus['faults']>[number], 'name' | 'repetition' | 'picked'>[]

/**
 * Computes the targets of each fault and the sides of partitions. It uses the runner's seed, so it gets the same result
 * as the runner.
 */
export function targetsOf(
  experiment: ChaosExperiment,
  seed: string,
  nodes: readonly SelectableNode[],
  choices: Choices = [],
): TargetsByFault {
  const choiceOf = (fault: ExperimentFault) => choices.find(({ name }) => name === writtenName(fault))
  const faults = resolveExperiment(experiment).faults.filter(
    fault => (fault.repetition?.number ?? 1) === (choiceOf(fault)?.repetition ?? 1),
  )
  const starts = faults.map(fault => {
    const picked = choiceOf(fault)?.picked
    return { fault: fault.name, picked: picked && { nodes: picked } }
  })
  return new Map(compile({ seed, faults }, nodes, starts).map(each => [writtenName(each.fault), aimOf(each, nodes)]))
}

/** Returns the progress that the runner has put into the status; undefined until a runner reports. */
export function progressOf(
  status: ExperimentStatus,
  targetsByFault: TargetsByFault,
  network: NetworkView | undefined,
): RunProgress | undefined {
  const phase = phaseOf(status)
  if (phase === undefined) return undefined
  return {
    phase,
    message: (status.message ?? '').replace(/^waiting for /, ''),
    until: timeOf(status.dueAt),
    heads: network?.heads ?? [],
    views: network?.nodes.flatMap(({ name, height }) => (height === null ? [] : { name, height })) ?? [],
    silent: network?.nodes.filter(node => node.height === null && !isService(node)).map(({ name }) => name) ?? [],
    faults: (status.faults ?? []).map(({ name, state = 'waiting', dueAt, testnet, linkTo }) => ({
      ...(targetsByFault.get(name) ?? { targets: [], sides: [] }),
      name,
      state,
      until: timeOf(dueAt),
      ...(testnet && { testnet, linkTo }),
    })),
    notes: [],
  }
}

function phaseOf({ phase, reason }: ExperimentStatus): RunProgress['phase'] | undefined {
  switch (phase) {
    case 'SteadyState':
      return reason === 'Preflight' ? 'preflight' : 'steady-state'
    case 'Injecting':
      return 'inject'
    case 'Healing':
      if (reason === 'WaitingForEvidence') return 'observe'
      return reason === 'Judging' ? 'done' : 'heal'
    case undefined:
    case 'Pending':
    case 'Running':
    case 'Passed':
    case 'Failed':
    case 'Inconclusive':
    case 'Aborted':
      return undefined
  }
  phase satisfies never
}

const timeOf = (stamp: string | undefined): number | null => (stamp === undefined ? null : Date.parse(stamp))
