import { expect, test } from 'vitest'
import { testnetMetrics } from '../../api/metrics/testnet.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import { trunk } from '../../test/fixtures/api/branch.ts'
import { OutsideMetrics } from './outside-metrics.ts'
import type { SeenTestnet } from './outside-view.ts'

const seen = (testnet: string): SeenTestnet => ({
  namespace: 'team',
  testnet,
  nodes: [{ name: 'full-0', group: 'full' }],
  desired: 1,
  ready: 1,
  conditions: [],
  heads: [trunk('h', 1, ['full-0'])],
  heights: [],
})

test('the series of a testnet exist as long as it does, with counters from 0', async () => {
  const registered = registerMetrics(testnetMetrics)
  const outside = new OutsideMetrics(registered)
  const series = async () =>
    (await registered.scrape()).split('\n').filter(line => line !== '' && !line.startsWith('#'))
  const count = (testnet: string) =>
    outside.count({
      namespace: 'team',
      testnet,
      verdict: 'passed',
      healMs: 1_500,
      attack: { offChainMs: 500, dropped: 0 },
    })
  const total = 'trellis_experiments_total{namespace="team",testnet="a",verdict="passed"}'

  outside.show({ testnets: [seen('a'), seen('b')], experiments: [] })
  expect(await series()).toContain(`${total} 0`)
  expect(await series()).toContain('trellis_experiment_heal_seconds_count{namespace="team",testnet="b"} 0')
  count('a')
  outside.show({ testnets: [seen('a'), seen('b')], experiments: [] })
  expect(await series()).toContain(`${total} 1`)
  expect(await series()).toContain('trellis_experiment_heal_seconds_sum{namespace="team",testnet="a"} 1.5')
  expect((await series()).filter(line => line.startsWith('trellis_attack_'))).toEqual([
    'trellis_attack_off_chain_seconds{namespace="team",testnet="a"} 0.5',
    'trellis_attack_peers{namespace="team",testnet="a",state="dropped"} 0',
  ])

  count('gone')
  outside.show({ testnets: [seen('b')], experiments: [] })
  expect((await series()).filter(line => !line.includes('testnet="b"'))).toEqual([])
  outside.show({ testnets: [], experiments: [] })
  expect(await series()).toEqual([])
  // The counters of a new testnet of the same name start at 0.
  outside.show({ testnets: [seen('a')], experiments: [] })
  expect(await series()).toContain(`${total} 0`)
})
