// Reads the state of each fault from the record of a running experiment. Pure.

import { required } from '../../foundation/required.ts'
import { testnetLinkOf } from '../faults/network/link.ts'
import type { FaultWindow, RunRecord } from '../journal/record.ts'
import { Reachability } from '../model/network/connectivity.ts'
import { type CompiledFault, isLasting } from '../model/network/link-rules.ts'
import type { SelectableNode } from '../model/select.ts'
import { writtenName } from '../model/values.ts'
import type { CountedFault, FaultProgress } from './progress.ts'

type FaultAim = Omit<FaultProgress, 'state' | 'until'>

/** The results are cached, because the sides of thousands of nodes take seconds to compute. */
const aims = new WeakMap<CompiledFault, FaultAim>()

/** Returns the targets and sides of a fault. `nodes` are those for which it was compiled. */
export const aimOf = (compiled: CompiledFault, nodes: readonly SelectableNode[]): FaultAim =>
  aims.getOrInsertComputed(compiled, ({ fault, traits, targets, selected, isTentative, isOnServices }) => ({
    name: writtenName(fault),
    targets: isTentative ? [] : targets,
    sides: traits.splitsNetwork && !isTentative && !isOnServices ? new Reachability(nodes, [compiled]).sides() : [],
    ...((traits.ends === 'when-done' || traits.commands === 'beside-nodes') && { mayEndEarly: true }),
    ...(fault.repetition && { repetition: fault.repetition }),
    ...(fault.select.pick && !isTentative && { picked: [...selected] }),
  }))

/**
 * Returns one entry for each fault of the file. A repeated fault shows its last repetition that has begun, or else its
 * first.
 */
export function readFaults(record: RunRecord, all: readonly CompiledFault[], isEnded: boolean): CountedFault[] {
  const windows = new Map(record.windows.map(window => [window.fault, window]))
  return [...Map.groupBy(all, ({ fault }) => writtenName(fault)).values()].map(repetitions => {
    const compiled =
      repetitions.findLast(({ fault }) => windows.has(fault.name)) ?? required(repetitions[0], 'the first repetition')
    const window = windows.get(compiled.fault.name)
    const testnet = compiled.fault.elsewhere ?? (record.others && record.testnet.name)
    const linkTo = testnetLinkOf(compiled)?.to
    // Only the record of a script has `sampleMs`, and a script may lift any of its faults.
    const scripted = record.sampleMs !== undefined && { mayEndEarly: true }
    const aim = {
      ...aimOf(compiled, record.testnet.nodes),
      ...scripted,
      ...(testnet && { testnet }),
      ...(linkTo && { linkTo }),
    }
    if (!window) return { ...aim, state: 'waiting', until: null, injected: 0, recovered: 0 }
    return { ...aim, ...readState(record, compiled, window, isEnded), ...countTargets(window, isEnded) }
  })
}

/** Returns the state of a fault that has begun, and for an active one the time at which it is due to end. */
function readState(
  { starts, commands, phases }: RunRecord,
  compiled: CompiledFault,
  window: FaultWindow,
  isEnded: boolean,
): Pick<FaultProgress, 'state' | 'until'> {
  const { fault, injectedAt, liftedAt, endedAt, plannedStart, plannedEnd, failures } = window
  const step = compiled.traits.commands === 'beside-nodes' && commands?.find(({ name }) => name === fault)
  const hasFailed =
    failures.length > 0 ||
    (step && step.endedAt !== null && step.exitCode !== 0) ||
    starts?.some(start => start.fault === fault && start.failure !== undefined)
  // A fault that went wrong is shown as failed only if it is not in force: it was never injected, or has ended.
  if (hasFailed && (injectedAt === null || endedAt !== null)) return { state: 'failed', until: null }
  if (isEnded) return { state: 'over', until: null }
  if (injectedAt === null) return { state: phases.at(-1)?.phase === 'inject' ? 'injecting' : 'over', until: null }
  if (liftedAt !== null) return { state: endedAt === null ? 'lifting' : 'over', until: null }
  // The timeout of a user's step counts from when its command really started, so a late start moves the end.
  return { state: 'active', until: isLasting(compiled) ? null : plannedEnd + (step ? injectedAt - plannedStart : 0) }
}

/**
 * Counts the targets into which the fault was injected, and those from which it was lifted. No fault outlasts its run,
 * so if the run has ended without a recorded end of the fault, all injected targets count as recovered.
 */
function countTargets({ targets, failures, injectedAt, endedAt }: FaultWindow, isEnded: boolean) {
  const stuck = new Set(failures.map(({ node }) => node))
  const withoutFailure = targets.filter(node => !stuck.has(node)).length
  let injected = targets.length
  if (injectedAt === null) injected = isEnded ? withoutFailure : 0
  if (endedAt !== null) return { injected, recovered: withoutFailure }
  return { injected, recovered: isEnded ? injected : 0 }
}
