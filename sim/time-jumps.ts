// Simulates time jumps, with which an experiment moves the clocks of all nodes ahead (ADR 19). Each host stores its
// jumps, so that they outlast a restart, and tells its node's process when one takes effect.
import { aheadMsAt, type ChainTime, mergeJumps, type TimeJump, type TimeJumps } from '../api/control/time-jumps.ts'
import { currentProcess, type SimulatedProcess, schedule } from './clock.ts'
import { runMap } from './run-map.ts'

const jumpsByHost = runMap<number, readonly TimeJump[]>()
const timesByProcess = runMap<number, ChainTime>()

/** Stores jumps on the running host. `process` is that of its node, if it has one. */
export function storeSimulatedJumps(jumps: TimeJumps, process: SimulatedProcess | undefined): void {
  const { host } = currentProcess()
  const all = mergeJumps(jumpsByHost.get(host), jumps)
  const last = all.at(-1)
  jumpsByHost.set(host, all)
  if (process && last)
    schedule(process, Math.max(0, last.at - Date.now()), () => timesByProcess.get(process.id)?.onJump())
}

/** Returns the time of the running process. */
export function simulatedTime(): ChainTime {
  const { id, host } = currentProcess()
  return timesByProcess.getOrInsert(id, {
    get jumps() {
      return jumpsByHost.get(host) ?? []
    },
    get confirmedMs() {
      return aheadMsAt(this.jumps, Date.now())
    },
    onJump() {},
    async start() {},
    stop() {},
  })
}
