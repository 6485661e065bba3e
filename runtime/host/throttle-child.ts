// Limits the CPU time of a node with SIGSTOP and SIGCONT. It is a separate child process, because a stopped process
// cannot continue itself. A pause of the node stops it too, so it cannot undo the pause. It ends with the node.
import { availableParallelism } from 'node:os'
import { createInterface } from 'node:readline'
import { processTree, readCpuTime, THROTTLE_NAME } from '../../foundation/process/process-usage.ts'
import { sendSignal } from '../../foundation/process/signals.ts'
import { nextBudgetMs, nextPollMs } from './cpu-budget.ts'
import type { ThrottleCounters, ThrottleOrder } from './throttle.ts'

/** New descendants are found within this time. Listing them costs more than all else. */
const LIST_EVERY_MS = 500
/**
 * A node that limits itself is not stopped during this first time, so that it can confirm the fault. The time is
 * charged later.
 */
const CONFIRM_MS = 300

const machineCores = availableParallelism()
let order: ThrottleOrder = { faults: [], standing: null, own: null, programs: [] }
const counters = { stoppedMs: 0, cpuMs: 0 }
let descendants = { pids: [] as number[], at: 0 }
/** The CPU time of all limited processes together. It is undefined just after their list has changed. */
let cpuMs: number | undefined
let budgetMs = 0
let stopsFrom = 0
const stopped = new Set<number>()
let last = { at: 0, waitMs: 0, isFault: false }
let timer: NodeJS.Timeout | undefined

function continueAll(): void {
  for (const pid of stopped) sendSignal(pid, 'SIGCONT')
  stopped.clear()
}

/** Returns the CPU time since the last call. That of a descendant which has ended is then part of its parent's. */
function measure(now: number): number {
  if (now - descendants.at >= LIST_EVERY_MS || cpuMs === undefined)
    descendants = { pids: processTree(order.programs), at: now }
  let total = order.own === null ? 0 : (readCpuTime(order.own)?.ownMs ?? 0)
  // A process that has ended is forgotten immediately, because another one may get its pid.
  descendants.pids = descendants.pids.filter(pid => {
    const time = readCpuTime(pid)
    if (time) total += time.ownMs + time.childrenMs
    return time
  })
  const usedMs = Math.max(0, total - (cpuMs ?? total))
  cpuMs = total
  return usedMs
}

/** Charges the CPU time since the last poll, stops or continues the processes, and schedules the next poll. */
function poll(): void {
  clearTimeout(timer)
  const now = performance.now()
  const elapsedMs = now - last.at
  const usedMs = measure(now)
  if (last.isFault) {
    counters.cpuMs += usedMs
    // A wait that took longer than planned was a pause of the node, which does not count.
    if (stopped.size > 0) counters.stoppedMs += Math.min(elapsedMs, last.waitMs)
  }
  const ofFaults = Math.min(
    ...order.faults.flatMap(({ milliCores, endsAt }) => (endsAt > Date.now() ? milliCores : [])),
  )
  const milliCores = Math.min(ofFaults, order.standing ?? ofFaults)
  if (!Number.isFinite(milliCores)) {
    last = { at: now, waitMs: 0, isFault: false }
    continueAll()
    return
  }
  budgetMs = nextBudgetMs(budgetMs, milliCores, elapsedMs, usedMs)
  if (budgetMs < 0 && now >= stopsFrom) {
    // The signal is sent at every poll, because the end of a pause continues the processes.
    for (const pid of [order.own ?? [], descendants.pids].flat()) if (sendSignal(pid, 'SIGSTOP')) stopped.add(pid)
  } else continueAll()
  const waitMs = nextPollMs(budgetMs, milliCores, machineCores)
  last = { at: now, waitMs, isFault: milliCores === ofFaults }
  timer = setTimeout(poll, waitMs)
}

process.title = THROTTLE_NAME
const orders = createInterface(process.stdin)
orders.on('line', line => {
  const next: ThrottleOrder = JSON.parse(line)
  if (last.waitMs === 0 || String(next.programs) !== String(order.programs)) {
    continueAll()
    cpuMs = undefined
  }
  if (next.own !== null && next.faults.length > order.faults.length) stopsFrom = performance.now() + CONFIRM_MS
  order = next
  poll()
  console.log(JSON.stringify(counters satisfies ThrottleCounters))
})
orders.on('close', () => process.exit(0))
process.on('exit', continueAll)
for (const end of ['SIGTERM', 'SIGINT']) process.on(end, () => process.exit(0))
