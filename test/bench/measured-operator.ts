// An operator in a process of its own, on a real control plane with simulated kubelets, and what it has used so far.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '../cluster/until.ts'
import { FaultProxy, type Seen } from '../support/fault-proxy.ts'
import { scrape } from '../support/metrics.ts'
import { type SimulatedCluster, simulatedCluster } from '../support/simulated-cluster.ts'
import { spawnOperator, testConfig } from '../support/test-operator.ts'
import { cpuSeconds, memory } from './process-usage.ts'
import type { Row } from './row.ts'

/** Also the `blockInterval` of the testnets. */
export const BLOCK_INTERVAL_MS = 2_000

export interface MeasuredOperator {
  readonly cluster: SimulatedCluster
  readonly namespace: string
  readonly pid: number | undefined
  readonly metricsUrl: string
  /** Its writes so far, without those of its lease. */
  writes(): Seen[]
  /** @throws Error with the end of its log when the process has ended */
  assertRunning(): void
}

export async function withOperator(measure: (operator: MeasuredOperator) => Promise<Row[]>): Promise<Row[]> {
  const cluster = await simulatedCluster()
  const folder = await mkdtemp(join(tmpdir(), 'trellis-bench-'))
  const proxy = await FaultProxy.start(cluster.tier)
  const namespace = await cluster.namespace()
  cluster.kubelet.blockIntervalMs = BLOCK_INTERVAL_MS
  const config = testConfig(namespace, { logLevel: 'info' })
  const { child, lines, kill, ended } = spawnOperator('main', proxy.kubeconfig, config, folder)
  const tail = () => lines.slice(-10).join('\n')
  const logged = (message: string) =>
    until(`the operator logs ${message}`, { withinMs: 60_000, describe: tail }, () =>
      lines.find(line => line.includes(`"${message}"`)),
    )
  try {
    const { health } = JSON.parse(await logged('started')) as { health: number }
    await logged('leading')
    return await measure({
      cluster,
      namespace,
      pid: child.pid,
      metricsUrl: `http://127.0.0.1:${health}`,
      writes: () =>
        proxy.requests.filter(
          ({ method, path, status }) => method !== 'GET' && status !== undefined && !path.includes('/leases'),
        ),
      assertRunning() {
        if (child.exitCode !== null || child.signalCode !== null) throw new Error(`the operator has ended:\n${tail()}`)
      },
    })
  } finally {
    kill('SIGKILL')
    await ended()
    await proxy.close()
    await cluster.down()
    await rm(folder, { recursive: true })
  }
}

/** What the operator uses while only the chains grow. `size` ends the names of the rows. */
export async function steadyState(operator: MeasuredOperator, size: string, forMs: number): Promise<Row[]> {
  const before = await usage(operator)
  await delay(forMs)
  operator.assertRunning()
  const after = await usage(operator)
  const used = (field: keyof typeof before) => after[field] - before[field]
  return [
    {
      name: `wall time of a reconciliation, ${size}`,
      value: (1_000 * used('reconcileSeconds')) / used('reconciles'),
      unit: 'ms',
      note: `mean of ${used('reconciles')}, writes included`,
    },
    { name: `writes while Ready, ${size}`, value: (60 * used('writes')) / used('seconds'), unit: 'writes/min' },
    {
      name: `CPU while Ready, ${size}`,
      value: (100 * used('cpuSeconds')) / used('seconds'),
      unit: '% of a core',
      note: 'polling included',
    },
    { name: `resident memory, ${size}`, value: (await memory(operator.pid)).resident, unit: 'MiB' },
  ]
}

async function usage({ pid, metricsUrl, writes }: MeasuredOperator) {
  const metric = await scrape(metricsUrl)
  return {
    seconds: performance.now() / 1_000,
    cpuSeconds: await cpuSeconds(pid),
    writes: writes().length,
    reconciles: metric('controller_runtime_reconcile_time_seconds_count'),
    reconcileSeconds: metric('controller_runtime_reconcile_time_seconds_sum'),
  }
}
