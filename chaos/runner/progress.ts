// The state of a running experiment, for display.

import type { Branch } from '../../api/branch.ts'
import type { FaultWindow, PhaseName, RunRecord } from '../journal/record.ts'
import type { NodeChain } from '../model/convergence.ts'
import { type CompiledFault, isLasting } from '../model/link-rules.ts'
import type { Repetition } from '../model/values.ts'

export interface FaultProgress {
  /** The name, as in the file. */
  readonly name: string
  /** The repetition that the other fields describe, if the fault has `repeat`. */
  readonly repetition?: Pick<Repetition, 'number' | 'times'>
  /** The nodes of `select.pick`. Until they are picked, the fault has no targets. */
  readonly picked?: readonly string[]
  readonly state: 'waiting' | 'injecting' | 'active' | 'lifting' | 'over' | 'failed'
  /** When the state is due to end, milliseconds since the epoch; null when unknown. */
  readonly until: number | null
  readonly targets: readonly string[]
  /** The groups of nodes that a partition leaves connected. */
  readonly sides: readonly (readonly string[])[]
}

export interface RunProgress {
  readonly phase: PhaseName
  /** What the run is waiting for. */
  readonly message: string
  /** When the phase ends or times out, milliseconds since the epoch; null when unknown. */
  readonly until: number | null
  /** The branches that the nodes followed in the last round. */
  readonly heads: readonly Branch[]
  /** The views of the nodes that answered in the last round. */
  readonly views: readonly Pick<NodeChain, 'name' | 'height'>[]
  /** Nodes that did not answer in the last round. */
  readonly silent: readonly string[]
  readonly faults: readonly FaultProgress[]
  readonly canaries: { readonly sent: number; readonly refused: number }
  /** Notes so far, the oldest first. */
  readonly notes: readonly string[]
}

/** Returns the state of a fault by what the journal says about it. */
export function readFaultState(
  { starts, commands, phases }: RunRecord,
  compiled: CompiledFault,
  window: FaultWindow | undefined,
): Pick<FaultProgress, 'state' | 'until'> {
  if (!window) return { state: 'waiting', until: null }
  const { fault, injectedAt, liftedAt, endedAt, plannedStart, plannedEnd, failures } = window
  const step = compiled.traits.commands === 'beside-nodes' && commands?.find(({ name }) => name === fault)
  const hasFailed =
    failures.length > 0 ||
    (step && step.endedAt !== null && step.exitCode !== 0) ||
    starts?.some(start => start.fault === fault && start.failure !== undefined)
  if (hasFailed && (injectedAt === null || endedAt !== null)) return { state: 'failed', until: null }
  if (injectedAt === null) return { state: phases.at(-1)?.phase === 'inject' ? 'injecting' : 'over', until: null }
  if (liftedAt !== null) return { state: endedAt === null ? 'lifting' : 'over', until: null }
  // The timeout of a step counts from its start.
  return { state: 'active', until: isLasting(compiled) ? null : plannedEnd + (step ? injectedAt - plannedStart : 0) }
}

/** Returns the progress with its times converted. The display has another clock than a simulator or a time lapse. */
export function onOtherClock(progress: RunProgress, convert: (time: number) => number): RunProgress {
  const converted = (until: number | null): number | null => (until === null ? null : convert(until))
  const faults = progress.faults.map(fault => ({ ...fault, until: converted(fault.until) }))
  return { ...progress, until: converted(progress.until), faults }
}
