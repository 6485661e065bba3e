// Turns a checked ChaosExperiment document into an `Experiment`: durations become milliseconds, defaults are filled in,
// and a repeated fault becomes one fault for each repetition.

import { resolveCommand, type UserCommand } from '../../api/experiment/commands.ts'
import { resolveUserCheck } from '../../api/experiment/user-checks.ts'
import { milliseconds, percentage } from '../../api/values/units.ts'
import { required } from '../../foundation/required.ts'
import type { ElsewhereAction } from '../faults/elsewhere.ts'
import { isStep } from '../faults/run.ts'
import { faultTypeOf, resolveAction } from '../faults/table.ts'
import { resolveLimit } from '../model/limits.ts'
import { nodeIn } from '../model/process-names.ts'
import { writtenStages } from '../model/stages.ts'
import type { Experiment, ExperimentFault, Trigger } from '../model/values.ts'
import { repetitionName, writtenName } from '../model/values.ts'
import { type ChaosExperiment, durationOf, type FaultSpec, USUAL_HEAL_MS } from './schema.ts'

/** A heal takes at least this long, because the nodes must agree in two samples, which are 500 ms apart. */
export const LEAST_HEAL_MS = 500

export const healWithinMs = ({ heal }: Pick<ChaosExperiment['spec'], 'heal'>): number =>
  heal.within === undefined ? USUAL_HEAL_MS : milliseconds(heal.within)

interface SeededDocument {
  readonly metadata: { readonly name: string }
  readonly spec: Pick<ChaosExperiment['spec'], 'seed'>
}

/** Returns the seed that chooses the targets of an experiment when `--seed` or `--seeds` gives its run another seed. */
export const seedOfTargets = ({ metadata, spec }: SeededDocument, seedOfRun: string): string =>
  `${spec.seed ?? metadata.name}/${seedOfRun}`

/**
 * Resolves a document that has passed the schema and `checkExperiment`. `finalizes` says whether its testnet finalizes
 * blocks by votes.
 */
export function resolveExperiment({ metadata, spec }: ChaosExperiment, finalizes = true): Experiment {
  const { within: steadyWithin, samples: steadySamples, finalizing = finalizes, ...unreadSteady } = spec.steadyState
  const { within: _, mayGrow: _mayGrow, samples, lostBlocks, lostTransactions, observe, ...more } = spec.heal
  const { includedWithin, validators, ...unreadHeal } = more
  // This line fails to compile if the schema gets a field in `steadyState` or `heal` that is not resolved here.
  void ([unreadSteady, unreadHeal] satisfies Record<string, never>[])
  return {
    name: metadata.name,
    testnet: spec.testnet,
    seed: spec.seed ?? metadata.name,
    steadyState: { withinMs: milliseconds(steadyWithin), samples: steadySamples, finalizing },
    faults: resolveFaults(spec.faults).map(fault => seenFrom(spec, fault)),
    ...(spec.limits && { limits: spec.limits.map(resolveLimit) }),
    ...(spec.checks?.length && { checks: spec.checks.map(resolveUserCheck) }),
    ...(spec.workload && { workload: resolveCommand(spec.workload) }),
    ...(spec.expect === 'apart' && { expect: spec.expect }),
    heal: {
      withinMs: healWithinMs(spec),
      samples,
      lostBlocks,
      ...(lostTransactions !== undefined && { lostTransactions }),
      ...(includedWithin !== undefined && { includedWithinMs: milliseconds(includedWithin) }),
      ...(validators && { validators }),
      ...(observe !== undefined && { observeMs: milliseconds(observe) }),
    },
    injector: spec.injector,
    ...(spec.soak && { soakMs: milliseconds(spec.soak.for) }),
  }
}

/**
 * Returns the fault as the experiment's own testnet sees it. If the fault hits another testnet, only its times remain.
 */
function seenFrom(spec: ChaosExperiment['spec'], fault: ExperimentFault): ExperimentFault {
  const written = spec.faults.find(({ name }) => name === writtenName(fault))
  const { testnet = spec.testnet } = required(written, 'the spec of fault', fault.name).select ?? {}
  if (testnet === spec.testnet) return fault
  const { after, delayMs = 0, height, boundary, event, withinMs } = fault.when ?? {}
  const awaits = (height ?? boundary ?? event) !== undefined && { awaits: { withinMs } }
  const action: ElsewhereAction = { kind: 'elsewhere', does: fault.action, ...awaits }
  return {
    ...fault,
    elsewhere: testnet,
    action,
    // A fault that hits all testnets, such as a jump of the time, selects all nodes here. Any other selects none.
    select: faultTypeOf(fault.action).inOtherTestnets ? {} : { names: [] },
    ...(fault.when && { when: { after, delayMs } }),
  }
}

/** Returns the commands of the steps, the checks and the workload. */
export const commandsOf = ({
  faults,
  checks = [],
  workload,
}: Pick<Experiment, 'faults' | 'checks' | 'workload'>): UserCommand[] => [
  ...(workload ? [workload] : []),
  ...faults.flatMap(({ action }) => (isStep(action) ? action : [])),
  ...checks.flatMap(({ command, image, timeoutMs }) => (command ? { command, image, timeoutMs } : [])),
]

/** Returns the faults with their repetitions in the order of the file, each stage after the end of the one before. */
function resolveFaults(all: readonly FaultSpec[]): ExperimentFault[] {
  const placed: ExperimentFault[] = []
  for (const specs of writtenStages(all)) {
    const own = withEarliestStarts(specs.flatMap(spec => repetitionsOf(spec, all)))
    // This is the earliest start of the stage. The first stage, for which nothing is placed yet, does not use it.
    const atMs = LEAST_HEAL_MS + Math.max(...placed.map(fault => fault.atMs + (fault.durationMs ?? 0)))
    const stage = placed.length > 0 && { number: required(specs[0]?.stage, 'the number of a later stage'), atMs }
    placed.push(...own.map(fault => (stage ? { ...fault, stage, atMs: atMs + fault.atMs } : fault)))
  }
  const byName = Map.groupBy(placed, writtenName)
  return all.flatMap(({ name }) => required(byName.get(name), 'fault', name))
}

/** Resolves a fault of the file into one fault for each repetition, or into a single one without `repeat`. */
function repetitionsOf(spec: FaultSpec, all: readonly FaultSpec[]): ExperimentFault[] {
  const fault = resolveFault(spec, all)
  if (!spec.repeat) return [fault]
  const { times, every = '0s', targets } = spec.repeat
  const { name, atMs, when, select } = fault
  const periodMs = milliseconds(every)
  // If only the run shows when a repetition begins, the next repetition counts its time from that one.
  const isChained = when !== undefined || select.pick === 'next-proposer'
  return Array.from({ length: times }, (_, before) => {
    const repetition = { of: name, number: before + 1, times, hasSameTargets: targets === 'same' }
    const own = { ...fault, name: repetitionName(name, before + 1), repetition }
    if (before === 0 || !isChained) return { ...own, atMs: atMs + before * periodMs }
    const after = { fault: repetitionName(name, before), periodMs }
    return { ...own, when: when && (when.event ?? when.boundary) ? { ...when, after } : { after, delayMs: 0 } }
  })
}

/**
 * Sets each fault's `atMs` to its earliest start. The recursion ends, because `checkFaults` has refused faults that
 * wait for each other.
 */
function withEarliestStarts(faults: readonly ExperimentFault[]): ExperimentFault[] {
  const byName = new Map(faults.map(fault => [fault.name, fault]))
  const startOf = ({ atMs, when }: ExperimentFault): number => {
    if (!when?.after) return when?.delayMs ?? atMs
    const before = required(byName.get(when.after.fault), 'fault', when.after.fault)
    return startOf(before) + Math.max(before.durationMs ?? 0, when.after.periodMs ?? 0) + when.delayMs
  }
  return faults.map(fault => ({ ...fault, atMs: startOf(fault) }))
}

/** Resolves a fault's `when`. If `after` names a repeated fault, the trigger waits for its last repetition. */
function resolveTrigger(spec: NonNullable<FaultSpec['when']>, all: readonly FaultSpec[]): Trigger {
  const { after, within, delay = '0s', ...awaited } = spec
  const times = all.find(({ name }) => name === after)?.repeat?.times
  return {
    ...(after !== undefined && { after: { fault: times ? repetitionName(after, times) : after } }),
    ...awaited,
    ...(within !== undefined && { withinMs: milliseconds(within) }),
    delayMs: milliseconds(delay),
  }
}

function resolveFault(spec: FaultSpec, all: readonly FaultSpec[]): ExperimentFault {
  const { percent: share, process: _, testnet: __, ...criteria } = spec.select ?? {}
  if (criteria.names) criteria.names = criteria.names.map(nodeIn)
  const duration = durationOf(spec)
  const atMs = milliseconds(spec.at ?? '0s')
  const action = resolveAction(spec)
  const written = spec.when && resolveTrigger(spec.when, all)
  // Some kinds wait for something by themselves, as an upgrade waits for the halt. Their `at` becomes a delay.
  const addedByModule = faultTypeOf(action).trigger?.adds
  const when = addedByModule ? { delayMs: atMs, ...written, ...addedByModule } : written
  return {
    name: spec.name,
    atMs,
    ...(when && { when }),
    durationMs: duration === undefined ? null : milliseconds(duration),
    select: { ...criteria, ...(share !== undefined && { share: percentage(share) }) },
    action,
  }
}
