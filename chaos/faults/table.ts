// The table of all kinds of faults, and the lookups that derive from it.

import type { z } from 'zod'
import type { ProcessAim } from '../model/process-names.ts'
import type { FaultTraits } from '../model/traits.ts'
import type { ActionValues } from '../model/values.ts'
import { attackFault } from './attack.ts'
import type { Variant } from './choices.ts'
import { clockFault } from './clock/clock.ts'
import { elsewhereFault, isElsewhere } from './elsewhere.ts'
import type { FaultType } from './fault-type.ts'
import { cpuFault } from './host/cpu.ts'
import { diskFault } from './host/disk.ts'
import { powerLossFault } from './host/power-loss.ts'
import { lifeKinds } from './life-events.ts'
import { bandwidthFault } from './network/bandwidth.ts'
import { corruptionFault } from './network/corruption.ts'
import { latencyFault } from './network/latency.ts'
import { linkFault } from './network/link.ts'
import { lossFault } from './network/loss.ts'
import { pairs } from './pairs.ts'
import { partitionFault } from './partition/partition.ts'
import { holdFault } from './process/hold.ts'
import { killFault } from './process/kill.ts'
import { oneProcessFault, type ProcessNaming, processAimOf } from './process/one-process.ts'
import { pauseFault } from './process/pause.ts'
import { replaceFault } from './process/replace.ts'
import { restartFault } from './process/restart.ts'
import { reorgFault } from './reorg/reorg.ts'
import { runStepFault } from './run.ts'
import { timeJumpFault } from './time-jump/time-jump.ts'
import { transactionsFault } from './transactions/transactions.ts'
import { twinsFault } from './twins/twins.ts'
import { upgradeFault } from './upgrade/upgrade.ts'
import { validatorFault } from './validator/validator.ts'

/**
 * The key is the field that the user writes. A search goes through the faults in this order, so another order changes
 * what a seed draws.
 */
const faultTypes = {
  partition: partitionFault,
  kill: killFault,
  restart: restartFault,
  pause: pauseFault,
  powerLoss: powerLossFault,
  disk: diskFault,
  clock: clockFault,
  cpu: cpuFault,
  latency: latencyFault,
  loss: lossFault,
  bandwidth: bandwidthFault,
  corruption: corruptionFault,
  reorg: reorgFault,
  twins: twinsFault,
  attack: attackFault,
  replace: replaceFault,
  upgrade: upgradeFault,
  link: linkFault,
  run: runStepFault,
  timeJump: timeJumpFault,
  validator: validatorFault,
  transactions: transactionsFault,
  hold: holdFault,
}
type FaultTypes = typeof faultTypes

export type FaultKind = keyof FaultTypes
/** The values of the field that says what a fault does. */
export type FaultAction = ReturnType<FaultTypes[FaultKind]['resolve']> & { readonly process?: ProcessAim }

export const faultKinds = Object.keys(faultTypes) as [FaultKind, ...FaultKind[]]

/** Returns the module of a fault. Throws for an unknown kind, which only a record can have. */
export function faultTypeOf(action: ActionValues): FaultType {
  if (isElsewhere(action)) return elsewhereFault(faultTypeOf(action.does)) as FaultType
  const { kind, process } = action
  if (!Object.hasOwn(faultTypes, kind))
    throw new Error(`the fault \`${kind}\` is unknown; use the version of Trellis that recorded it`)
  const type = faultTypes[kind as FaultKind]
  return (process ? { ...type, ...oneProcessFault } : type) as FaultType
}

export const allFaultTypes = faultKinds.map(kind => ({ kind, ...faultTypeOf({ kind }) }))

export const traitsOf = (action: ActionValues): FaultTraits => faultTypeOf(action).traits(action)

/** The schema of a fault gets these fields, one optional field for each kind. */
export const actionFields = Object.fromEntries(
  allFaultTypes.map(({ kind, schema, meaning }) => [kind, schema.optional().describe(meaning)]),
) as { readonly [Kind in FaultKind]: z.ZodOptional<FaultTypes[Kind]['schema']> }

type ActionFields = { readonly [Kind in FaultKind]?: unknown } & ProcessNaming

/** Returns the modules of the kinds whose field the written fault has. A valid fault has exactly one. */
export const typesIn = (fault: ActionFields) => allFaultTypes.filter(({ kind }) => fault[kind] !== undefined)

/** Returns the action of a fault that has passed `checkFaults`. */
export function resolveAction(fault: ActionFields): ActionValues {
  const [type] = typesIn(fault)
  if (!type) throw new Error('a fault has no action: checkFaults refuses it')
  return withProcessAim(type.resolve(fault[type.kind]), fault)
}

/** Adds `process` to the action if the fault names one process of its nodes, and its kind can hit a single one. */
function withProcessAim(action: ActionValues, fault: ProcessNaming): ActionValues {
  const { onOneProcess } = faultTypeOf(action)
  const process = onOneProcess && processAimOf(fault, onOneProcess)
  return process ? { ...action, process } : action
}

/** Returns the traits of a fault as it is written, with or without defaults. One that is not valid has none. */
export function writtenTraits(fault: ActionFields): FaultTraits {
  const [type] = typesIn(fault)
  const fields = type?.schema.safeParse(fault[type.kind])
  return type && fields?.success ? traitsOf(withProcessAim(type.resolve(fields.data), fault)) : {}
}

/**
 * Returns whether the fault's `duration` is only a time limit. That is not so for `twins`, whose cut lasts for the
 * whole duration.
 */
export const hasOpenLength = ({ action }: { readonly action: ActionValues }): boolean =>
  traitsOf(action).ends === 'when-done' && faultTypeOf(action).timeLimit !== undefined

/** These kinds may last until the end of the run. */
export const lastingKinds = allFaultTypes.flatMap(({ kind, mayLast }) => (mayLast ? [kind] : []))

/** These are all variants that a search can draw, besides the events in life-events.ts. */
export const allVariants: readonly Variant[] = [
  ...allFaultTypes.flatMap(({ search }) => search?.variants ?? []),
  ...pairs,
]
export const searchKinds = [...new Set(allVariants.map(({ kind }) => kind)), 'hold', ...lifeKinds, 'transactions']
