// A real Prometheus on a real testnet: what is scraped, what is on the dashboards, and when the alert of a partition fires.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { panelsWithoutData, type Watched } from './dashboards.ts'
import { prometheusPrograms } from './debian-prometheus.ts'
import { firing, type ObservedRun, observeRun, TESTNET } from './observed-run.ts'

const found = await prometheusPrograms()

describe.skipIf('missing' in found)('Prometheus on a testnet of this machine', () => {
  let run: ObservedRun
  beforeAll(async () => {
    run = await observeRun('prometheus' in found ? found.prometheus : '')
  })
  afterAll(() => run?.stop())

  /** What was pending or firing between two moments. */
  const alerted = async ([from, to]: readonly [number, number]): Promise<string[]> => {
    const seconds = Math.max(1, Math.ceil((to - from) / 1_000))
    const samples = await run.prometheus.query(
      `count by (alertname, alertstate) (last_over_time(ALERTS[${seconds}s]))`,
      to,
    )
    return samples.map(({ metric }) => `${metric.alertname} ${metric.alertstate}`).sort()
  }

  test('finds every node and the view from outside, with the same labels', async () => {
    const down = async () => (await run.prometheus.targets()).filter(({ health }) => health !== 'up')
    await expect.poll(down, { timeout: 60_000 }).toEqual([])
    const nodes = await run.prometheus.query('trellis_node_head_height', run.healthy[1])
    expect(nodes.map(({ metric }) => metric.node).sort()).toEqual([...run.nodes].sort())
    for (const { metric } of nodes) {
      expect(metric).toMatchObject({ namespace: 'local', testnet: TESTNET, group: metric.node!.split('-')[0] })
      expect(Object.keys(metric).filter(label => label.startsWith('exported_'))).toEqual([])
    }
    const joined = 'trellis_node_head_height * on (namespace, testnet, group, node) trellis_testnet_node_branch'
    expect(await run.prometheus.query(joined, run.healthy[1])).toHaveLength(run.nodes.length)
  })

  test('is silent about a healthy testnet', async () => {
    const [from, to] = run.healthy
    const seen = await alerted(run.healthy)
    expect(seen.filter(alert => alert.endsWith('firing'))).toEqual([])
    // A fork or a slow answer leaves an alert pending for a moment. One that stays pending would fire after this short time.
    const seconds = Array.from({ length: Math.floor((to - from) / 1_000) }, (_, index) => to - index * 1_000)
    const pending = await Promise.all(seconds.map(at => run.prometheus.query('ALERTS', at)))
    const names = pending.map(samples => new Set(samples.map(({ metric }) => metric.alertname)))
    expect([...names.reduce((lasting, now) => lasting.intersection(now))]).toEqual([])
  })

  test('raises no alert for the partition of an experiment', async () => {
    const chains = await run.prometheus.query('max(trellis_testnet_head_groups)', run.announced[1])
    expect(chains[0]?.value).toBeGreaterThan(1)
    expect(await alerted(run.announced)).toEqual([])
  })

  test('raises an alert for a partition without an experiment, and clears it', async () => {
    expect(await alerted(run.unannounced)).toContain('TestnetPartitioned firing')
    const [, healed] = run.unannounced
    const [alert] = await run.prometheus.query('ALERTS{alertname="TestnetPartitioned",alertstate="firing"}', healed)
    expect(alert?.metric).toMatchObject({ namespace: 'local', testnet: TESTNET, severity: 'critical' })
    expect(await firing(run.prometheus)).not.toContain('TestnetPartitioned')
  })

  describe('the dashboards', () => {
    const missing = (testnet: string): Promise<string[]> => {
      const watched: Watched = {
        healthy: run.healthy,
        faults: [run.experiment[0], run.unannounced[1]],
      }
      return panelsWithoutData(run.prometheus, { namespace: 'local', testnet, rateInterval: '10s' }, watched)
    }

    test('show data in every panel: on a healthy testnet, or where they are about faults while there are some', async () => {
      expect(await missing(TESTNET)).toEqual([])
    })

    test('show no data of a testnet that does not exist', async () => {
      const panels = await missing('another')
      expect(panels.length).toBeGreaterThan(80)
    })
  })
})
