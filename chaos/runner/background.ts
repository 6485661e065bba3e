// What the runner does during the whole run, beside its samples. Each function resolves when the signal aborts.

import { CANARY_ACCOUNTS } from '../../api/testnet.ts'
import type { MetricsQuery } from '../../api/usage.ts'
import { pause } from '../../foundation/pause.ts'
import { readOwnSchedule } from '../../foundation/process-usage.ts'
import { MIN_LEAK_REPETITIONS } from '../history/leaks.ts'
import { MAX_USAGE_SAMPLES } from '../journal/record.ts'
import { namedMetrics } from '../model/limits.ts'
import { runLength } from '../model/run-length.ts'
import type { NodeClient } from '../target/node-client.ts'
import type { Session } from './session.ts'
import { elapse } from './time.ts'

const USAGE_EVERY_MS = 2_000
/** A node that gets little CPU time answers late, and its answer is the one that shows why. */
const USAGE_TIMEOUT_MS = 10_000
/** A sample with all gauges has some kilobytes. */
const MAX_GAUGE_SAMPLES = 1_000
/** Nodes that get a transaction in each block interval. The next interval goes on with the next ones. */
const FED_NODES = 8

/** Records the usage of each node that reports it, also while it has no status, and how busy the machine is. A silent node does not delay the others. */
export async function sampleUsage(
  session: Session,
  signal: AbortSignal,
  { clients, recorder }: Pick<Session, 'clients' | 'recorder'> = session,
): Promise<void> {
  const { now } = session
  if (!session.target.reportsUsage) return
  const { steadyMs, restMs } = runLength(session.experiment, session.compiled, session.testnet)
  const everyMs = Math.max(USAGE_EVERY_MS, ((steadyMs + restMs) * clients.size) / MAX_USAGE_SAMPLES)
  const pending = new Map<string, Promise<void>>()
  const selectors = namedMetrics(session.experiment)
  const sample = async (client: NodeClient, query: MetricsQuery): Promise<void> => {
    const usage = await client.usage(query, { signal, timeoutMs: USAGE_TIMEOUT_MS }).catch(() => undefined)
    if (usage) recorder.usage({ at: now(), node: client.name, ...usage })
    pending.delete(client.name)
  }
  let before = readOwnSchedule()
  const occasions = new Set<string>()
  while (!signal.aborted) {
    const occasion = gaugeOccasion(session, everyMs)
    const withGauges = !!occasion && !occasions.has(occasion) && occasions.size * clients.size < MAX_GAUGE_SAMPLES
    if (withGauges) occasions.add(occasion)
    for (const client of clients.values())
      if (!pending.has(client.name)) pending.set(client.name, sample(client, { selectors, withGauges }))
    await pause(everyMs, signal)
    const own = readOwnSchedule()
    const [ranNs, waitedNs] = [own.ranNs - before.ranNs, own.waitedNs - before.waitedNs]
    if (waitedNs > 0 && recorder === session.recorder && (recorder.record.contention?.length ?? 0) < MAX_USAGE_SAMPLES)
      recorder.append({ kind: 'contention', at: now(), share: Number((waitedNs / (ranNs + waitedNs)).toFixed(2)) })
    before = own
  }
  await Promise.all(pending.values())
}

/**
 * Returns a text that changes whenever all gauges are to be read: late in each repetition of a fault, when the nodes
 * have settled, and ever more rarely before and after the faults. Undefined while no leak could be found.
 */
function gaugeOccasion({ experiment: { faults }, record, now }: Session, everyMs: number): string | undefined {
  const repeated = faults.filter(({ repetition }) => (repetition?.times ?? 0) >= MIN_LEAK_REPETITIONS)
  const latest = record.phases.at(-1)
  if (repeated.length === 0 || !latest) return undefined
  if (latest.phase !== 'inject') return `${latest.phase} ${Math.floor(Math.log2(1 + (now() - latest.at) / everyMs))}`
  const ending = repeated.filter(({ name, atMs, repetition }, index) => {
    const [window, next] = [record.windows.find(({ fault }) => fault === name), repeated[index + 1]]
    if (!window || next?.repetition?.of !== repetition!.of) return false
    return now() + everyMs >= window.plannedStart + next.atMs - atMs
  })
  return `repetition ${ending.length}`
}

/** Sends transactions to a chain that makes no empty blocks, so that it grows as others do. They are no canaries. */
export async function feedChain(session: Session, signal: AbortSignal): Promise<void> {
  const { testnet, target } = session
  if (testnet.emptyBlocks || !target.canaries) return
  let sent = 0
  while (!signal.aborted) {
    const clients = [...session.fullClients.values()]
    const sending = clients.slice(0, FED_NODES).map(async () => {
      const index = sent++
      const transaction = await target.canaries!.sign(CANARY_ACCOUNTS + index, 0)
      await clients[index % clients.length]!.submit(transaction, { signal, timeoutMs: testnet.blockIntervalMs })
    })
    // A node that is down or cut off takes none.
    await Promise.allSettled([...sending, elapse(testnet.blockIntervalMs / 2, signal)])
  }
}
