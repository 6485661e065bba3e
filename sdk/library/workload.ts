// Runs the user's workload function, which sends their own transactions during an experiment. It polls the host
// process, which says when the function must begin and end, and passes on the operations that it reports.
import { setTimeout } from 'node:timers/promises'
import type { HostProcess } from './host-process.ts'
import type { ReportedOperation, WorkloadFunction } from './types.ts'

const EXCHANGE_MS = 50
let workloads = 0

const withBigInts = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value)

/** Calls `run` with the number by which the host knows the workload, and runs `body` during that call. */
export async function withWorkload<T>(
  host: HostProcess,
  body: WorkloadFunction | undefined,
  run: (workload: number | undefined) => Promise<T>,
): Promise<T> {
  if (!body) return await run(undefined)
  const workload = workloads++
  const over = new AbortController()
  const { signal } = over
  const lines: string[] = []
  let problem: string | undefined
  const report = (operation: ReportedOperation): void => {
    if (!signal.aborted) lines.push(`${JSON.stringify({ end: Date.now(), ...operation }, withBigInts)}\n`)
  }
  const begin = async (): Promise<void> => {
    const ended = Promise.resolve({ report, signal }).then(body)
    problem = await ended.then(() => 'returned').catch(error => `threw ${error}`)
  }
  const exchange = async (): Promise<void> => {
    for (let hasBegun = false; !signal.aborted; await setTimeout(EXCHANGE_MS)) {
      const state = await host.call('exchange', { workload, lines: lines.splice(0).join(''), problem })
      if (state === 'running' && !hasBegun) void begin()
      hasBegun = state !== 'waiting'
      if (state === 'over') over.abort()
    }
  }
  // If the host has ended, the run itself reports the error.
  exchange().catch(() => over.abort())
  return await run(workload).finally(() => over.abort())
}
