import { expect, test } from 'vitest'
import type { CountedFault } from '../../../chaos/progress/progress.ts'
import type { FaultStore } from '../../../chaos/target/target.ts'
import { RunnerMeters } from './metrics.ts'

interface Item {
  readonly id: string
  readonly endsAt: number
}
const options = { signal: new AbortController().signal }
const labels = 'namespace="team",experiment="cut",testnet="net"'

function metered(silent: ReadonlySet<string>) {
  let now = 0
  const meters = new RunnerMeters({ namespace: 'team', experiment: 'cut' }, () => now)
  meters.testnet = 'net'
  const inner: FaultStore<Item> = {
    put: async node => {
      now += 250
      if (silent.has(node)) throw new Error('no answer')
    },
    end: async () => undefined,
    inForce: async () => ['row'],
  }
  return { meters, holder: meters.metered(inner, new Map([['row', 'halves']])) }
}

test('counts renewals, and measures how far apart nodes got a fault', async () => {
  const silent = new Set<string>()
  const { meters, holder } = metered(silent)
  const put = (node: string) => holder.put(node, { id: 'row', endsAt: 1 }, options)
  for (const node of ['a', 'b', 'c']) await put(node)
  expect(await meters.scrape()).toContain(`trellis_runner_injection_skew_seconds{fault="halves",${labels}} 0.5`)
  for (const node of ['a', 'b']) await put(node)
  silent.add('a').add('d')
  await expect(put('a')).rejects.toThrow('no answer')
  // This node never had the fault, so this is not a renewal.
  await expect(put('d')).rejects.toThrow('no answer')
  const text = await meters.scrape()
  expect(text).toContain(`trellis_runner_lease_renewals_total{outcome="renewed",${labels}} 2`)
  expect(text).toContain(`trellis_runner_lease_renewals_total{outcome="failed",${labels}} 1`)
  expect(text).toContain(`trellis_runner_injection_skew_seconds{fault="halves",${labels}} 0.5`)
  expect(await holder.inForce('a', options)).toEqual(['row'])
})

test('passes on the counters with which a node answers, also those of a renewal', async () => {
  const inner = { put: async () => 'counters', end: async () => undefined, inForce: async () => [] }
  const holder = metered(new Set()).meters.metered<Item, string>(inner, new Map())
  const put = () => holder.put('a', { id: 'row', endsAt: 1 }, options)
  expect([await put(), await put()]).toEqual(['counters', 'counters'])
})

test('shows faults with their kind and their targets', async () => {
  const { meters } = metered(new Set())
  const fault = (name: string, state: CountedFault['state']): CountedFault => ({
    name,
    state,
    until: null,
    targets: ['a', 'b'],
    sides: [],
    injected: 2,
    recovered: 0,
  })
  meters.show([fault('halves', 'active'), fault('later', 'waiting')], new Map([['halves', 'partition']]))
  const text = await meters.scrape()
  expect(text).toContain(`trellis_runner_faults_active{fault="halves",kind="partition",${labels}} 1`)
  expect(text).toContain(`trellis_runner_faults_active{fault="later",kind="",${labels}} 0`)
  expect(text).toContain(`trellis_runner_targets{fault="halves",state="injected",${labels}} 2`)
  expect(text).toContain(`trellis_runner_targets{fault="halves",state="recovered",${labels}} 0`)
})
