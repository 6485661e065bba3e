// Changes of a recorded run that add a doubt which has nothing to do with its bug. A run that fails must also fail after them.
import type { FaultWindow, RunRecord } from '../../chaos/journal/record.ts'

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
