// Edits of a recorded run that add a reason for doubt, such as a busy machine, which has nothing to do with the planted
// bug. A run that fails must still fail after each edit.
import { shutdownOf } from '../../api/observing/node-exit.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { changeAt } from '../../chaos/history/nodes/interruptions.ts'
import type { FaultWindow, Interruption, RunRecord } from '../../chaos/journal/record.ts'

const LATE_MS = 260
const IDLE_FAULT_MS = 1_000

/** Returns the run with late timers on all nodes in the first eighth of its rounds, which is mostly before the faults. */
export function withLateMachine(record: RunRecord): RunRecord {
  const lastLate = record.samples.at(-1)!.round / 8 + 1
  const samples = record.samples.map(sample =>
    sample.status && sample.round <= lastLate ? { ...sample, status: { ...sample.status, lagMs: LATE_MS } } : sample,
  )
  return { ...record, samples }
}

/** Returns the run with a short bandwidth limit on its last node, which begins with the first fault and is too high to matter. */
export function withIdleFault(record: RunRecord): RunRecord {
  const { experiment, testnet, windows } = record
  const start = windows[0]!.injectedAt!
  const end = start + IDLE_FAULT_MS
  const targets = [testnet.nodes.at(-1)!.name]
  const fault: (typeof experiment.faults)[number] = {
    name: 'idle',
    atMs: 0,
    durationMs: IDLE_FAULT_MS,
    select: { names: targets },
    action: { kind: 'bandwidth', rate: 1e9 },
  }
  const window: FaultWindow = {
    fault: fault.name,
    plannedStart: start,
    plannedEnd: end,
    injectedAt: start,
    liftedAt: end,
    endedAt: end,
    targets,
    sides: [],
    failures: [],
    counters: [],
  }
  const faults = [...experiment.faults, fault]
  return { ...record, experiment: { ...experiment, faults }, windows: [...windows, window] }
}

/** Returns the run as if a person had made the kills and restarts of its faults, which themselves did nothing. */
export function withRestartsByHand(record: RunRecord): RunRecord {
  const interruptions = historyOf(record).stops.map(({ node, from, to, data }): Interruption => {
    const exit = record.exits?.findLast(each => each.node === node && each.at <= from)
    const since = exit && from - exit.at < IDLE_FAULT_MS ? shutdownOf(exit).from : from
    return { ...changeAt(since, node, 'restarted'), to, data: data === 'lost' ? 'lost' : 'kept' }
  })
  const { experiment, windows } = withIdleFault(record)
  return {
    ...record,
    interruptions,
    experiment: { ...experiment, faults: experiment.faults.slice(-1) },
    windows: windows.slice(-1),
    exits: record.exits?.map(exit => ({ ...exit, askedBy: 'user' })),
  }
}
