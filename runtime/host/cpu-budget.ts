// Decides when processes under a CPU limit run: a token bucket of CPU time. Pure.
import { CPU_TICK_MS } from '../../foundation/process/process-usage.ts'

/**
 * Unused CPU time is saved up for this long. It is the default period of Linux's own limits (cpu.max in cgroup-v2.rst).
 */
const PERIOD_MS = 100
/** Use that would need a longer stop is forgiven, so that a slow node does not look like a paused one. */
export const MAX_STOP_MS = 2_000

/**
 * Returns the CPU time that is left after `usedMs` of it were used in `elapsedMs`. `milliCores` is the limit in
 * thousandths of a core. Below 0 the processes must stop.
 */
export function nextBudgetMs(budgetMs: number, milliCores: number, elapsedMs: number, usedMs: number): number {
  const cores = milliCores / 1_000
  // One tick is added, because use is reported in whole ticks, and that rounding alone must not stop a process.
  const most = cores * PERIOD_MS + CPU_TICK_MS
  return Math.max(-cores * MAX_STOP_MS, Math.min(most, budgetMs + cores * elapsedMs - usedMs))
}

/**
 * Returns the time until the next poll: until the debt is paid, or until all cores of the host could use up the budget.
 */
export function nextPollMs(budgetMs: number, milliCores: number, machineCores: number): number {
  const ms = budgetMs < 0 ? (-budgetMs * 1_000) / milliCores : budgetMs / machineCores
  return Math.min(PERIOD_MS, Math.max(CPU_TICK_MS, Math.ceil(ms)))
}
