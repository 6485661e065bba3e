// Computes how long a run and each of its phases may take, and holds the time constants that the runner and the plan
// share. Pure.

import type { TransferLimit } from '../../api/testnet/bridge.ts'
import { hasRotation } from '../../api/testnet/promises.ts'
import { required } from '../../foundation/required.ts'
import { isAwaited } from './calendar/calendar.ts'
import { blocksToFinalize, checkpointBlocks } from './chain/convergence.ts'
import { type CompiledFault, endOf, untilHealOf } from './network/link-rules.ts'
import { stagesOf, timeInStage } from './stages.ts'
import type { Pace, TestnetFacts } from './testnet-facts.ts'
import type { Experiment, Trigger } from './values.ts'

/** No fault may last longer, because nodes refuse link rules that end later. */
export const MAX_FAULT_MS = 24 * 3_600_000
/** The record of a run holds at most this many samples. */
export const MAX_SAMPLES = 200_000

/** The block interval for which the times of a portable experiment are written. */
export const WRITTEN_INTERVAL_MS = 1_000

/**
 * The number of block intervals that shows the pace of a chain. Blocks that come by chance need more than regular ones.
 */
const BASELINE_BLOCKS = { regular: 4, byChance: 8 }
const MIN_OBSERVE_MS = 5_000
const MIN_WAIT_MS = 60_000
/** A height that a fault waits for may come later than the nominal block rate predicts, by this factor. */
export const LATE_HEIGHT_FACTOR = 2
/** A healthy chain almost certainly finalizes a new block within this many checkpoint intervals, despite forks. */
const CERTAIN_CHECKPOINTS = 8

/** The default time limit for an event, in block intervals. */
const EVENT_BLOCKS = 64
/**
 * A run observes for this many block intervals while a check is undecided. This many blocks show that one of eight
 * equal miners has stopped.
 */
const DOUBTFUL_BLOCKS = 128
/** The largest value that `heal.observe` may have. */
export const LONGEST_OBSERVE_MS = 3_600_000
/** A run waits for a boundary of the calendar that is this near, however fast its blocks come. */
const NEAR_BOUNDARY_MS = 120_000
/**
 * A fault may outlast its planned end by this much, which is the time to inject the last target and to lift the fault
 * cleanly.
 */
export const ALLOWANCE_MS = 4_000

/**
 * A fault's lease expires this long after its last renewal. So a fault outlasts a killed runner by at most this time.
 */
export const LEASE_MS = 10_000
/** The runner renews the leases of its faults this often. */
export const RENEW_MS = 3_000

/**
 * A step or a check may take this long to start, because a cluster has to pull its image. Its timeout counts from then.
 */
export const COMMAND_START_MS = 120_000

/** The time between rounds of samples. A run uses a longer one if its record could not hold all the samples. */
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

/** Returns the time limit of the heal at this pace, in milliseconds. See `limitAfterFaultsMs` for `lastedMs`. */
export const healLimitMs = ({ heal }: Pick<Experiment, 'heal'>, pace: Pace, lastedMs?: number): number =>
  Math.max(limitAfterFaultsMs(heal, lastedMs), Math.round((heal.withinBlocks ?? 0) * pace.blockIntervalMs))

/**
 * Returns the time limit of the heal in milliseconds. Some faults have no fixed duration and end when they are done,
 * and the limit grows with the time `lastedMs` that they took. Without `lastedMs`, it returns the longest limit.
 */
export function limitAfterFaultsMs({ withinMs, steps = [] }: Experiment['heal'], lastedMs = Infinity): number {
  const step = steps.find(({ lastsMs }) => lastedMs <= lastsMs) ?? steps.at(-1)
  return Math.max(withinMs, step?.withinMs ?? 0)
}

/** Returns the shortest time for which a healed network is observed, in milliseconds. */
export const observeMs = ({ heal, steadyState }: Pick<Experiment, 'heal' | 'steadyState'>, pace: Pace): number =>
  heal.observeMs ?? usualObserveMs(steadyState.finalizing, pace)

/**
 * Returns the longest time for which a healed network is observed while a check is still undecided, in milliseconds.
 */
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

/**
 * Returns how many milliseconds after the last fault a boundary of the calendar, such as the end of an epoch, may lie
 * for the run to wait for it.
 */
export const boundaryReachMs = (
  { heal }: { readonly heal: Pick<Experiment['heal'], 'observeMs'> },
  pace: Pace,
): number => Math.max(NEAR_BOUNDARY_MS, DOUBTFUL_BLOCKS * pace.blockIntervalMs, heal.observeMs ?? 0)

/** Returns the longest time that the wait for boundaries adds to a run, in milliseconds. */
const boundariesMs = (experiment: Pick<Experiment, 'heal'>, pace: Pace): number =>
  pace.calendar?.some(isAwaited) ? LATE_HEIGHT_FACTOR * boundaryReachMs(experiment, pace) : 0

/** Returns how long a fault waits by default for an event or for the turn of a proposer, in milliseconds. */
export const usualWaitMs = (pace: Pace): number =>
  Math.max(MIN_WAIT_MS, Math.max(EVENT_BLOCKS, CERTAIN_CHECKPOINTS * checkpointBlocks(pace)) * pace.blockIntervalMs)

/**
 * Returns how long a fault waits by default for a boundary, in milliseconds. A boundary at a distant time is reached
 * only by a jump of the clocks, so the wait for it is capped.
 */
function boundaryWithinMs({ boundary, blocks = 0 }: Trigger, pace: Pace): number {
  const { unit, every = 0, at = 0 } = pace.calendar?.find(({ name }) => name === boundary) ?? {}
  const offsetMs = Math.max(0, blocks) * pace.blockIntervalMs
  const untilMs =
    unit === 'blocks'
      ? LATE_HEIGHT_FACTOR * (Math.max(every, at) * pace.blockIntervalMs + offsetMs)
      : Math.min(every || Infinity, LONGEST_OBSERVE_MS) + offsetMs
  return Math.min(MAX_FAULT_MS, usualWaitMs(pace) + untilMs)
}

/** Returns the milliseconds that a fault may need besides its duration, as its trait `extraMs` states them. */
const extraMsOf = ({ traits: { extraMs = 0 } }: CompiledFault, all: readonly CompiledFault[], pace: Pace): number =>
  typeof extraMs === 'number' ? extraMs : extraMs(pace, endOf(all))

/** Returns how long a fault waits for its height, its boundary or its event, in milliseconds. */
export function longestWaitMs({ fault }: CompiledFault, all: readonly CompiledFault[], pace: Pace): number {
  const { after, height, event, withinMs } = fault.when ?? {}
  if (height !== undefined)
    return withinMs ?? Math.min(MAX_FAULT_MS, height * pace.blockIntervalMs * LATE_HEIGHT_FACTOR)
  if (fault.when?.boundary !== undefined) return withinMs ?? boundaryWithinMs(fault.when, pace)
  if (event === undefined) return 0
  // The event may be caused by another fault of the stage, as a reorg is by the end of a partition. So the wait is
  // extended until the faults with fixed times are over, unless this fault already waits for another one to end.
  const timed = after ? [] : all.filter(other => !other.fault.when && other.fault.stage?.number === fault.stage?.number)
  // A chain may apply a requested change of its validators only after some epochs, so the wait for it is longer.
  const changes = all.filter(({ traits }) => event === 'validators-changed' && traits.changesValidators)
  const usualMs = Math.max(usualWaitMs(pace), ...changes.map(each => extraMsOf(each, all, pace)))
  return withinMs ?? usualMs + Math.max(0, endOf(timed) - (fault.stage?.atMs ?? 0))
}

/** Returns the latest start of each fault by its name, in milliseconds after the start of the injection phase. */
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
    const known = starts.get(name)
    if (known !== undefined) return known
    const before = all.find(({ fault }) => fault.name === when?.after?.fault)
    // The wait begins with the stage, or when the fault in `when.after` has ended and any `periodMs` has passed.
    const since = before ? Math.max(endMs(before), startOf(before) + (when?.after?.periodMs ?? 0)) : stageAtMs
    const awaited = since + (when ? longestWaitMs(compiled, all, pace) + when.delayMs : timeInStage(compiled.fault))
    const due = awaited + extraMsOf(compiled, all, pace)
    const startMs = Math.min(MAX_FAULT_MS, due + (select.pick === 'next-proposer' ? usualWaitMs(pace) : 0))
    starts.set(name, startMs)
    return startMs
  }
  // `endMs` stores the starts of a stage's faults. The next stage begins after the longest heal and observation.
  for (const stage of stagesOf(all))
    stageAtMs =
      Math.max(...stage.map(endMs)) +
      healLimitMs(experiment, pace) +
      settleMs(experiment, pace) +
      (experiment.othersMs ?? 0)
  return starts
}

/**
 * The longest time of the wait for a steady state, and of everything after it. The time to compute the verdict is not
 * included.
 */
export interface RunLength {
  readonly steadyMs: number
  readonly restMs: number
}

/** Returns the longest time that a run can take, if every wait uses up its limit. */
export function runLength(
  experiment: Pick<Experiment, 'steadyState' | 'heal' | 'checks' | 'workload' | 'othersMs'>,
  compiled: readonly CompiledFault[],
  pace: Pace,
): RunLength {
  const latest = latestStarts(experiment, compiled, pace)
  const waits = Math.max(
    0,
    ...compiled.map(({ fault }) => required(latest.get(fault.name), 'the start of fault', fault.name) - fault.atMs),
  )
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

/**
 * Returns the shortest interval between rounds of samples, in milliseconds, at which the longest possible run fills
 * only half of the record's room for samples.
 */
export function sampleIntervalMs(
  experiment: Pick<Experiment, 'steadyState' | 'heal'>,
  compiled: readonly CompiledFault[],
  testnet: Pace & Pick<TestnetFacts, 'nodes'>,
): number {
  const { steadyMs, restMs } = runLength(experiment, compiled, testnet)
  return Math.ceil(((steadyMs + restMs) * testnet.nodes.length * 2) / MAX_SAMPLES)
}

/**
 * Returns the experiments of a run's chains with `othersMs`, the time that each may have to wait for the others. In the
 * worst case the chains heal one after another, all wait for the boundaries of each, and a transfer that is sent after
 * that needs its own time.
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
