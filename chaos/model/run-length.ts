// The maximum length of an experiment's run. Pure.

import type { TransferLimit } from '../../api/testnet/bridge.ts'
import { hasRotation } from '../../api/testnet/promises.ts'
import { isAwaited } from './calendar/calendar.ts'
import { blocksToFinalize, checkpointBlocks } from './chain/convergence.ts'
import { type CompiledFault, endOf, untilHealOf } from './network/link-rules.ts'
import { stagesOf, timeInStage } from './stages.ts'
import type { Pace, TestnetFacts } from './testnet-facts.ts'
import type { Experiment, Trigger } from './values.ts'

/** Longest fault: nodes refuse link rows that end later. */
export const MAX_FAULT_MS = 24 * 3_600_000
/** The record of a run holds so many samples. */
export const MAX_SAMPLES = 200_000

/** The block interval for which the times of a portable experiment are written. */
export const WRITTEN_INTERVAL_MS = 1_000

/** Block intervals that show the pace of a chain: few where blocks come regularly, and more where they come by chance. */
const BASELINE_BLOCKS = { regular: 4, byChance: 8 }
const MIN_OBSERVE_MS = 5_000
const MIN_WAIT_MS = 60_000
/** A height that a fault waits for may come later than the nominal block rate predicts, by this factor. */
export const LATE_HEIGHT_FACTOR = 2
/** Checkpoint intervals in which a healthy chain almost certainly finalizes a new block, despite forks. */
const CERTAIN_CHECKPOINTS = 8

/** The default time limit for an event, in block intervals. */
const EVENT_BLOCKS = 64
/** The longest observation, in block intervals. So many show that one of eight equal miners has stopped. */
const DOUBTFUL_BLOCKS = 128
/** The greatest `heal.observe`. */
export const LONGEST_OBSERVE_MS = 3_600_000
/** A run waits for a boundary that is this near, however fast its blocks come. */
const NEAR_BOUNDARY_MS = 120_000
/** A fault may outlive its planned end by this much: time to inject the last target and to lift the fault in order. */
export const ALLOWANCE_MS = 4_000

/** Leases expire this long after their last renewal: the longest that a fault outlives a runner that was killed. */
export const LEASE_MS = 10_000
export const RENEW_MS = 3_000

/** A step or a check may take this long to start, because a cluster has to pull its image. Its timeout counts from then. */
export const COMMAND_START_MS = 120_000

/** Milliseconds between rounds of samples; longer when the record could not hold so many. */
export const SAMPLE_MS = 500

/** Returns the least number of block intervals for which a chain is observed before the faults, and after the heal. */
export const baselineBlocks = ({ blocks = 'unknown' }: Pick<Pace, 'blocks'>): number =>
  BASELINE_BLOCKS[hasRotation({ blocks }) || blocks === 'leader' ? 'regular' : 'byChance']

/** Returns the default of `heal.observe` in milliseconds, which is enough for the pace and for finality. */
export function usualObserveMs(isFinalizing: boolean, pace: Pace): number {
  const blocks = isFinalizing ? blocksToFinalize(checkpointBlocks(pace)) : 0
  return Math.max(MIN_OBSERVE_MS, Math.max(baselineBlocks(pace), blocks) * pace.blockIntervalMs)
}

/** Returns the time in which a healthy chain almost certainly reaches its steady state, in milliseconds. */
export const usualSteadyMs = (pace: Pace): number => (20 + 6 * checkpointBlocks(pace)) * pace.blockIntervalMs

/** Returns the time limit of the heal at this pace, in milliseconds. `lastedMs` is as for `limitAfterFaultsMs`. */
export const healLimitMs = ({ heal }: Pick<Experiment, 'heal'>, pace: Pace, lastedMs?: number): number =>
  Math.max(limitAfterFaultsMs(heal, lastedMs), Math.round((heal.withinBlocks ?? 0) * pace.blockIntervalMs))

/** Returns the limit of the heal if the faults that end when they are done have lasted so long. By default that is the longest limit. */
export function limitAfterFaultsMs({ withinMs, steps = [] }: Experiment['heal'], lastedMs = Infinity): number {
  const step = steps.find(({ lastsMs }) => lastedMs <= lastsMs) ?? steps.at(-1)
  return Math.max(withinMs, step?.withinMs ?? 0)
}

/** Minimum observation of a healed network, milliseconds. */
export const observeMs = ({ heal, steadyState }: Pick<Experiment, 'heal' | 'steadyState'>, pace: Pace): number =>
  heal.observeMs ?? usualObserveMs(steadyState.finalizing, pace)

/** Maximum observation of a healed network while something has not settled, milliseconds. */
export function settleMs(experiment: Pick<Experiment, 'heal' | 'steadyState'>, pace: Pace): number {
  const finality =
    experiment.steadyState.finalizing || pace.finalityDistance !== undefined
      ? CERTAIN_CHECKPOINTS * checkpointBlocks(pace) * pace.blockIntervalMs
      : 0
  return Math.max(
    observeMs(experiment, pace),
    finality,
    DOUBTFUL_BLOCKS * pace.blockIntervalMs,
    experiment.heal.includedWithinMs ?? 0,
  )
}

/** Returns how far after the last fault a boundary of the calendar may lie for the run to go on beyond it, in milliseconds. */
export const boundaryReachMs = (
  { heal }: { readonly heal: Pick<Experiment['heal'], 'observeMs'> },
  pace: Pace,
): number => Math.max(NEAR_BOUNDARY_MS, DOUBTFUL_BLOCKS * pace.blockIntervalMs, heal.observeMs ?? 0)

/** Returns the longest time that the wait for boundaries adds to a run, in milliseconds. */
const boundariesMs = (experiment: Pick<Experiment, 'heal'>, pace: Pace): number =>
  pace.calendar?.some(isAwaited) ? LATE_HEIGHT_FACTOR * boundaryReachMs(experiment, pace) : 0

/** Returns the default time limit for an event, and that for the turn of a proposer, in milliseconds. */
export const usualWaitMs = (pace: Pace): number =>
  Math.max(MIN_WAIT_MS, Math.max(EVENT_BLOCKS, CERTAIN_CHECKPOINTS * checkpointBlocks(pace)) * pace.blockIntervalMs)

/** Returns the default time limit for a boundary, in milliseconds. One in time that is far away needs a jump of the clocks. */
function boundaryWithinMs({ boundary, blocks = 0 }: Trigger, pace: Pace): number {
  const { unit, every = 0, at = 0 } = pace.calendar?.find(({ name }) => name === boundary) ?? {}
  const offsetMs = Math.max(0, blocks) * pace.blockIntervalMs
  const untilMs =
    unit === 'blocks'
      ? LATE_HEIGHT_FACTOR * (Math.max(every, at) * pace.blockIntervalMs + offsetMs)
      : Math.min(every || Infinity, LONGEST_OBSERVE_MS) + offsetMs
  return Math.min(MAX_FAULT_MS, usualWaitMs(pace) + untilMs)
}

const extraMsOf = ({ traits: { extraMs = 0 } }: CompiledFault, all: readonly CompiledFault[], pace: Pace): number =>
  typeof extraMs === 'number' ? extraMs : extraMs(pace, endOf(all))

/** Returns how long a fault waits for its height, its boundary or its event, in milliseconds. */
export function longestWaitMs({ fault }: CompiledFault, all: readonly CompiledFault[], pace: Pace): number {
  const { after, height, event, withinMs } = fault.when ?? {}
  if (height !== undefined)
    return withinMs ?? Math.min(MAX_FAULT_MS, height * pace.blockIntervalMs * LATE_HEIGHT_FACTOR)
  if (fault.when?.boundary !== undefined) return withinMs ?? boundaryWithinMs(fault.when, pace)
  if (event === undefined) return 0
  // Other faults may have to cause the event.
  const timed = after ? [] : all.filter(other => !other.fault.when && other.fault.stage?.number === fault.stage?.number)
  // A chain may show a requested change only after its epochs.
  const changes = all.filter(({ traits }) => event === 'validators-changed' && traits.changesValidators)
  const usualMs = Math.max(usualWaitMs(pace), ...changes.map(each => extraMsOf(each, all, pace)))
  return withinMs ?? usualMs + Math.max(0, endOf(timed) - (fault.stage?.atMs ?? 0))
}

/** Returns when each fault begins at the latest, by its name: milliseconds after the start of the injection phase. */
export function latestStarts(
  experiment: Pick<Experiment, 'heal' | 'steadyState' | 'othersMs'>,
  all: readonly CompiledFault[],
  pace: Pace,
): ReadonlyMap<string, number> {
  const starts = new Map<string, number>()
  let stageAtMs = 0
  const endMs = (compiled: CompiledFault): number => startOf(compiled) + untilHealOf(compiled) + ALLOWANCE_MS
  const startOf = (compiled: CompiledFault): number => {
    const { name, when, select } = compiled.fault
    if (starts.has(name)) return starts.get(name)!
    const before = all.find(({ fault }) => fault.name === when?.after?.fault)
    const since = before ? Math.max(endMs(before), startOf(before) + (when?.after?.periodMs ?? 0)) : stageAtMs
    const awaited = since + (when ? longestWaitMs(compiled, all, pace) + when.delayMs : timeInStage(compiled.fault))
    const due = awaited + extraMsOf(compiled, all, pace)
    starts.set(name, Math.min(MAX_FAULT_MS, due + (select.pick === 'next-proposer' ? usualWaitMs(pace) : 0)))
    return starts.get(name)!
  }
  for (const stage of stagesOf(all))
    stageAtMs =
      Math.max(...stage.map(endMs)) +
      healLimitMs(experiment, pace) +
      settleMs(experiment, pace) +
      (experiment.othersMs ?? 0)
  return starts
}

/** Milliseconds of the wait for a steady state and of everything after it, without the verdict. */
export interface RunLength {
  readonly steadyMs: number
  readonly restMs: number
}

export function runLength(
  experiment: Pick<Experiment, 'steadyState' | 'heal' | 'checks' | 'workload' | 'othersMs'>,
  compiled: readonly CompiledFault[],
  pace: Pace,
): RunLength {
  const latest = latestStarts(experiment, compiled, pace)
  const waits = Math.max(0, ...compiled.map(({ fault }) => latest.get(fault.name)! - fault.atMs))
  return {
    steadyMs: experiment.steadyState.withinMs,
    restMs:
      endOf(compiled) +
      waits +
      healLimitMs(experiment, pace) +
      boundariesMs(experiment, pace) +
      settleMs(experiment, pace) +
      checksMs(experiment) +
      (experiment.othersMs ?? 0),
  }
}

/** Returns the longest time that the user's checks and workload add to a run. Repeated checks add two tries. */
export const checksMs = ({ checks = [], workload }: Pick<Experiment, 'checks' | 'workload'>): number =>
  (workload ? COMMAND_START_MS + 2 * workload.timeoutMs : 0) +
  checks.reduce((sum, { everyMs, timeoutMs }) => sum + (everyMs ? 0 : COMMAND_START_MS + timeoutMs), 0) +
  Math.max(0, ...checks.filter(({ everyMs }) => everyMs).map(({ timeoutMs }) => COMMAND_START_MS + 2 * timeoutMs))

/** Shortest interval between rounds of samples with which the record can hold the whole run, milliseconds. */
export function sampleIntervalMs(
  experiment: Pick<Experiment, 'steadyState' | 'heal'>,
  compiled: readonly CompiledFault[],
  testnet: Pace & Pick<TestnetFacts, 'nodes'>,
): number {
  const { steadyMs, restMs } = runLength(experiment, compiled, testnet)
  return Math.ceil(((steadyMs + restMs) * testnet.nodes.length * 2) / MAX_SAMPLES)
}

/**
 * Returns the experiments of a run's chains with `othersMs`. Each may heal only after the one before it, all wait for the boundaries
 * of each, and a transfer that is sent then has its own time.
 */
export function withWaitForOthers(
  parts: readonly Experiment[],
  bridges: readonly TransferLimit[],
  paces: readonly Pace[],
): readonly Experiment[] {
  const [first, second] = parts
  if (!first || !second) return parts
  const healsMs = parts.reduce((sum, { heal }) => sum + limitAfterFaultsMs(heal), 0)
  const transferMs = Math.max(0, ...bridges.map(({ withinMs, afterCut }) => Math.max(withinMs, afterCut?.mostMs ?? 0)))
  const calendarsMs = Math.max(0, ...paces.map(pace => boundariesMs(first, pace)))
  const othersMs = healsMs + calendarsMs + 2 * transferMs + (first.heal.observeMs ?? 0)
  return parts.map(part => ({ ...part, othersMs }))
}
