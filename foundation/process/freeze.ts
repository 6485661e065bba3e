// Pauses and resumes all processes of a node, with SIGSTOP and SIGCONT. The tracer (native/), which injects disk and
// clock faults with ptrace, is never stopped: a traced thread stops only when its tracer passes the signal on.
import { readdirSync } from 'node:fs'
import { pause } from '../async/pause.ts'
import { processTree, readProcFile } from './process-usage.ts'
import { sendSignal, sendToGroup } from './signals.ts'

/** The name that the tracer gives itself in native/main.c. */
const TRACER_NAME = 'trellis-tracer'
/**
 * A thread stops only when it is next scheduled, which can take a while. The caller of a pause waits twice this time
 * for its answer.
 */
const STOPPED_WITHIN_MS = 3_000
const POLL_EVERY_MS = 5

/**
 * Stops the process and its descendants, apart from the tracer and the caller. Resolves with the number of their
 * threads that did not stop, which is 0 without Linux's /proc. It gives up as soon as `isWanted` returns false.
 */
export function freeze(leader: number, isWanted = (): boolean => true): Promise<number> {
  function stopAll(): number[] {
    const { tracers = [], others = [] } = Object.groupBy(
      processTree([leader]).filter(pid => pid !== process.pid),
      pid => (readProcFile(pid, 'comm') === `${TRACER_NAME}\n` ? 'tracers' : 'others'),
    )
    // A tracer adopts orphans. Without one they leave the process tree, so only their process group reaches them.
    if (tracers.length === 0) sendToGroup(leader, 'SIGSTOP')
    for (const pid of others) sendSignal(pid, 'SIGSTOP')
    // An earlier round may have stopped a tracer before it had set its name.
    for (const pid of tracers) sendSignal(pid, 'SIGCONT')
    return others
  }
  return stopUntilStill(stopAll, isWanted)
}

/**
 * Repeats `stopAll`, which returns the processes that it has signalled, until none of their threads runs. Resolves with
 * the number of threads that did not stop in time, or with 0 as soon as `isWanted` returns false.
 */
export async function stopUntilStill(
  stopAll: () => readonly number[] | Promise<readonly number[]>,
  isWanted = (): boolean => true,
): Promise<number> {
  const deadline = performance.now() + STOPPED_WITHIN_MS
  // A process that has not stopped yet may start a child, and the CPU throttle may continue processes that have
  // stopped. So two rounds in a row must find no running thread.
  for (let wasStill = false; isWanted();) {
    const pids = await stopAll()
    await pause(POLL_EVERY_MS)
    const running = pids.flatMap(threadStates).filter(state => state === 'R' || state === 'S').length
    if (running === 0 ? wasStill : performance.now() > deadline) return running
    wasStill = running === 0
  }
  return 0
}

/** Continues all that `freeze` has stopped. */
export function thaw(leader: number): void {
  for (const pid of processTree([leader])) sendSignal(pid, 'SIGCONT')
  sendToGroup(leader, 'SIGCONT')
}

/**
 * Returns the state of each thread as a letter of proc_pid_stat(5): `R` runs, `S` sleeps, `D` waits for a disk, and `T`
 * and `t` are stopped.
 */
export function threadStates(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map(thread => {
      // The name before the state may contain parentheses.
      const stat = readProcFile(pid, `task/${thread}/stat`)
      return stat.charAt(stat.lastIndexOf(')') + 2)
    })
  } catch {
    // It has ended.
    return []
  }
}
