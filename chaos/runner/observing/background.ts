// The tasks that the runner performs during the whole run, besides sampling statuses. Each function resolves when its
// signal aborts.

import { can } from '../../../api/abilities.ts'
import type { MetricsQuery } from '../../../api/observing/usage.ts'
import { MAX_LIVE_INTERVALS } from '../../../api/results/traffic.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { readOwnSchedule } from '../../../foundation/process/process-usage.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import { MIN_LEAK_REPETITIONS } from '../../history/nodes/leaks.ts'
import { trafficSeriesOf } from '../../history/workload/traffic.ts'
import { MAX_RUNNER_STALLS, MAX_USAGE_SAMPLES } from '../../journal/record.ts'
import { namedMetrics } from '../../model/limits.ts'
import { runLength } from '../../model/run-length.ts'
import type { NodeClient } from '../../target/node-client.ts'
import type { Session } from '../session.ts'

const USAGE_EVERY_MS = 2_000
/**
 * The timeout is long, because a node that gets little CPU time answers late, and only that answer shows how long it
 * has waited for a CPU.
 */
const USAGE_TIMEOUT_MS = 10_000
/**
 * A sample of a node's usage can include all gauges among its metrics, in which the judge looks for leaks. The record
 * keeps at most this many such samples, because each has some kilobytes.
 */
const MAX_GAUGE_SAMPLES = 1_000
const LOAD_LEASE = { lastsMs: 10_000, renewalMs: 2_000 }
/**
 * A timer of this length detects stalls. A stall counts from when the timer was due, so its recorded start is at most
 * this much too late.
 */
const STALL_TICK_MS = 100

/** Computing the workload's figures takes longer as the run goes on, so a long run publishes them less often. */
const TRAFFIC_EVERY_MS = { least: 3_000, most: 30_000 }

/** Publishes the figures of the workload for `trellis watch` and Grafana. */
export async function publishTraffic(session: Session, signal: AbortSignal): Promise<void> {
  const { least, most } = TRAFFIC_EVERY_MS
  for (let everyMs = least; !signal.aborted;) {
    await pause(everyMs, signal)
    try {
      const traffic = session.record.operations && trafficSeriesOf(session.history(), MAX_LIVE_INTERVALS)
      if (!traffic) continue
      session.recorder.append({ kind: 'traffic', traffic })
      everyMs = Math.min(most, Math.max(least, traffic.intervalMs))
    } catch (error) {
      // A chart must not end a run whose faults are in force.
      return session.recorder.note(`the figures of the workload are no longer shown: ${error}`)
    }
  }
}

/** Returns the time between two samples with which the record has room for this many series until the run ends. */
function sampleIntervalMs({ experiment, compiled, testnet }: Session, series: number): number {
  const { steadyMs, restMs } = runLength(experiment, compiled, testnet)
  return Math.max(USAGE_EVERY_MS, ((steadyMs + restMs) * series) / MAX_USAGE_SAMPLES)
}

/** Records the usage of each node that reports it, also while it has no status. A silent node does not delay the others. */
export async function sampleUsage(
  session: Session,
  signal: AbortSignal,
  { clients, recorder }: Pick<Session, 'clients' | 'recorder'> = session,
): Promise<void> {
  const { now } = session
  if (!can(session.testnet, 'usage')) return
  const everyMs = sampleIntervalMs(session, clients.size)
  const pending = new Map<string, Promise<void>>()
  const selectors = namedMetrics(session.experiment)
  const sample = async (client: NodeClient, query: MetricsQuery): Promise<void> => {
    const usage = await client.usage(query, { signal, timeoutMs: USAGE_TIMEOUT_MS }).catch(() => undefined)
    if (usage) recorder.usage({ at: now(), node: client.name, ...usage })
    pending.delete(client.name)
  }
  const occasions = new Set<string>()
  while (!signal.aborted) {
    const occasion = gaugeOccasion(session, everyMs)
    const withGauges = !!occasion && !occasions.has(occasion) && occasions.size * clients.size < MAX_GAUGE_SAMPLES
    if (withGauges) occasions.add(occasion)
    for (const client of clients.values())
      if (!pending.has(client.name)) pending.set(client.name, sample(client, { selectors, withGauges }))
    await pause(everyMs, signal)
  }
  await Promise.all(pending.values())
}

/**
 * Records the share of its time for which the runner waits for a CPU, which shows how busy the machine is. The judge
 * uses it for nodes that do not report their own wait. A run that can be repeated exactly does not depend on the
 * machine, so nothing is recorded for it.
 */
export async function recordContention(session: Session, signal: AbortSignal): Promise<void> {
  const { recorder, now } = session
  if (can(session.testnet, 'determinism')) return
  const everyMs = sampleIntervalMs(session, 1)
  let before = readOwnSchedule()
  while (!signal.aborted) {
    await pause(everyMs, signal)
    const own = readOwnSchedule()
    const ranNs = own.ranNs - before.ranNs
    const waitedNs = own.waitedNs - before.waitedNs
    if (waitedNs > 0 && (recorder.record.contention?.length ?? 0) < MAX_USAGE_SAMPLES)
      recorder.append({ kind: 'contention', at: now(), share: Number((waitedNs / (ranNs + waitedNs)).toFixed(2)) })
    before = own
  }
}

/**
 * Returns a text that changes whenever all gauges should be read. That is late in each repetition of a fault, when the
 * nodes have settled, and at growing intervals before and after the faults. Returns undefined if the run has too few
 * repetitions to find a leak.
 */
function gaugeOccasion({ experiment: { faults }, record, now }: Session, everyMs: number): string | undefined {
  const repeated = faults.filter(({ repetition }) => (repetition?.times ?? 0) >= MIN_LEAK_REPETITIONS)
  const latest = record.phases.at(-1)
  if (repeated.length === 0 || !latest) return undefined
  // The number in the text grows after 1, 3, 7, 15 and so on intervals of the phase.
  if (latest.phase !== 'inject') return `${latest.phase} ${Math.floor(Math.log2(1 + (now() - latest.at) / everyMs))}`
  // These are the repetitions whose successor is due before the next sample. Their number grows by one with the last
  // sample of each repetition.
  const ending = repeated.filter(({ name, atMs, repetition }, index) => {
    const window = record.windows.find(({ fault }) => fault === name)
    const next = repeated[index + 1]
    if (!window || !next || next.repetition?.of !== repetition?.of) return false
    return now() + everyMs >= window.plannedStart + next.atMs - atMs
  })
  return `repetition ${ending.length}`
}

/**
 * Records when this process has stood still, as it does while it judges another run of its suite (ADR 33).
 * In the simulator the runner's timers are never late, so it records nothing there.
 */
export async function recordStalls(
  { recorder, now }: Pick<Session, 'recorder' | 'now'>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const dueAt = performance.now() + STALL_TICK_MS
    await pause(STALL_TICK_MS, signal)
    const stalledMs = Math.round(performance.now() - dueAt)
    if (stalledMs < CLOCK_MS || (recorder.record.runnerStalls?.length ?? 0) >= MAX_RUNNER_STALLS) continue
    const to = now()
    recorder.append({ kind: 'runner-stall', from: to - stalledMs, to })
  }
}

/** Keeps the nodes from sending `spec.load` themselves, because the workload of the run sends it. */
export async function holdStandingLoad({ testnet, clients }: Session, signal: AbortSignal): Promise<void> {
  const senders = testnet.load.senders?.flatMap(name => clients.get(name) ?? []) ?? []
  const options = { signal: new AbortController().signal, timeoutMs: LOAD_LEASE.renewalMs / 2 }
  const hold = (ms: number) => Promise.allSettled(senders.map(client => client.yieldLoad(ms, options)))
  for (; senders.length > 0 && !signal.aborted; await pause(LOAD_LEASE.renewalMs, signal))
    await hold(LOAD_LEASE.lastsMs)
  await hold(0)
}
