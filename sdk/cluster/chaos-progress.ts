// Derives a runner's progress from the status of an experiment in a cluster and from the operator's view. Pure.
import type { Branch } from '../../api/branch.ts'
import type { NodeView } from '../../api/read-api.ts'
import type { ExperimentStatus } from '../../api/status.ts'
import { milliseconds } from '../../api/units.ts'
import { resolveExperiment } from '../../chaos/experiment/resolve.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { Reachability } from '../../chaos/model/connectivity.ts'
import type { SelectableNode } from '../../chaos/model/select.ts'
import { type ExperimentFault, writtenName } from '../../chaos/model/values.ts'
import type { FaultProgress, RunProgress } from '../../chaos/runner/progress.ts'

/** The latest nodes and heads from the operator. */
export interface NetworkView {
  readonly nodes: readonly NodeView[]
  readonly heads: readonly Branch[]
}

export type TargetsByFault = ReadonlyMap<string, Pick<FaultProgress, 'targets' | 'sides' | 'repetition'>>

/** What the runner has reported of its choices for each fault. */
type Choices = readonly Pick<NonNullable<ExperimentStatus['faults']>[number], 'name' | 'repetition' | 'picked'>[]

/** The targets of each fault and the sides of partitions, chosen with the runner's seed as the runner does. */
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
  return new Map(
    compile({ seed, faults }, nodes, starts).map(compiled => {
      const { fault, targets, isTentative } = compiled
      const sides =
        compiled.traits.splitsNetwork && !compiled.isOnServices ? new Reachability(nodes, [compiled]).sides() : []
      const aim = isTentative ? { targets: [], sides: [] } : { targets, sides }
      return [writtenName(fault), { ...aim, ...(fault.repetition && { repetition: fault.repetition }) }]
    }),
  )
}

/** Undefined until a runner reports. `healWithinMs`: from the experiment; `now`: milliseconds since the epoch. */
export function progressOf(
  status: ExperimentStatus,
  targetsByFault: TargetsByFault,
  network: NetworkView | undefined,
  healWithinMs: number,
  now: number,
): RunProgress | undefined {
  const phase = phaseOf(status)
  if (phase === undefined) return undefined
  const startedAt = status.startedAt === undefined ? undefined : Date.parse(status.startedAt)
  const ends = (status.plan?.faults ?? []).map(({ until }) => milliseconds(until))
  const lastEnd = startedAt === undefined ? null : startedAt + Math.max(0, ...ends)
  return {
    phase,
    message: (status.message ?? '').replace(/^waiting for /, ''),
    until: phase === 'inject' ? lastEnd : phase === 'heal' && lastEnd !== null ? lastEnd + healWithinMs : null,
    heads: network?.heads ?? [],
    views: network?.nodes.flatMap(({ name, height }) => (height === null ? [] : { name, height })) ?? [],
    silent: network?.nodes.filter(({ height }) => height === null).map(({ name }) => name) ?? [],
    faults: faultsOf(status, targetsByFault, startedAt, phase, now),
    canaries: { sent: 0, refused: 0 },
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
      return reason === 'WaitingForEvidence' ? 'observe' : reason === 'Judging' ? 'done' : 'heal'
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

function faultsOf(
  { plan, faults = [] }: ExperimentStatus,
  targetsByFault: TargetsByFault,
  startedAt: number | undefined,
  phase: RunProgress['phase'],
  now: number,
): FaultProgress[] {
  return (plan?.faults ?? []).map(({ name, at, until }) => {
    const { targets = 0, injected = 0, recovered = 0 } = faults.find(fault => fault.name === name) ?? {}
    const begins = startedAt === undefined ? null : startedAt + milliseconds(at)
    const ends = startedAt === undefined ? null : startedAt + milliseconds(until)
    const aim = targetsByFault.get(name) ?? { targets: [], sides: [] }
    const of = (state: FaultProgress['state'], due: number | null): FaultProgress => ({
      name,
      state,
      until: due,
      ...aim,
    })
    if (targets > 0 && recovered >= targets) return of('over', null)
    if (injected > 0)
      return ends !== null && now >= ends ? of('lifting', null) : of('active', aim.repetition ? null : ends)
    if (phase === 'heal' || phase === 'observe' || phase === 'done') return of('failed', null)
    if (targets === 0 && aim.targets.length === 0 && targetsByFault.has(name)) return of('waiting', null)
    return begins !== null && now >= begins ? of('injecting', null) : of('waiting', begins)
  })
}
