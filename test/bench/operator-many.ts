// Many testnets of three nodes under one operator: how soon the status of one of them follows a change.
import { testnets } from '../../operator/testnet/stored-testnet.ts'
import { until } from '../cluster/until.ts'
import { smallSpec, TestnetHandle } from '../support/testnet-handle.ts'
import { BLOCK_INTERVAL_MS, type MeasuredOperator, steadyState, withOperator } from './measured-operator.ts'
import { type BenchOptions, median, type Row } from './row.ts'

const spec = { ...smallSpec, chain: { blockInterval: `${BLOCK_INTERVAL_MS}ms` } }
const READY_WITHIN_MS = 300_000
const STEADY_MS = 30_000
/** Testnets that get each kind of change. */
const SAMPLES = 5

/** Each makes a change, and resolves when the status shows it. */
const changes = {
  'a new spec': async (testnet: TestnetHandle) => {
    await testnet.patch({ groups: [...spec.groups, { name: 'added', role: 'full' }] })
    await waitFor(`${testnet.name} wants four nodes`, async () => (await testnet.status()).nodes?.desired === 4)
  },
  'a fork': async (testnet: TestnetHandle) => {
    testnet.cluster.kubelet.forks.set(`${testnet.namespace}/${testnet.name}-miners-0`, { name: 'fork', since: 1 })
    await waitFor(`${testnet.name} has two heads`, async () => (await testnet.status()).headCount === 2)
  },
}

const waitFor = (what: string, condition: () => Promise<boolean>) =>
  until(what, { withinMs: READY_WITHIN_MS, everyMs: 200 }, condition)

/** `count`: more than twice SAMPLES. */
export function manyTestnets(count: number, { say }: BenchOptions): Promise<Row[]> {
  const size = `${count} testnets`
  return withOperator(async operator => {
    const { cluster, namespace } = operator
    const first = new TestnetHandle(cluster, namespace, 'first')
    const others = Array.from({ length: count - 1 }, (_, index) => new TestnetHandle(cluster, namespace, `t${index}`))
    await first.apply(spec)
    await first.ready()

    const began = performance.now()
    for (const testnet of others) await testnet.apply(spec)
    const early = await secondsOf(() => changes['a new spec'](first))
    await allReady(operator, count, say)
    const rows: Row[] = [
      { name: `creation until all are Ready, ${size}`, value: (performance.now() - began) / 1_000, unit: 's' },
      {
        name: `status after a new spec while the others are created, ${size}`,
        value: early,
        unit: 's',
        aim: '<= 10 s',
      },
      ...(await steadyState(operator, size, STEADY_MS)),
    ]
    for (const [name, change] of Object.entries(changes)) {
      const times = await Promise.all(others.splice(0, SAMPLES).map(testnet => secondsOf(() => change(testnet))))
      rows.push({
        name: `status after ${name}, ${size}`,
        value: Math.max(...times),
        unit: 's',
        aim: '<= 10 s',
        note: `slowest of ${times.length}; median ${median(times).toFixed(1)} s`,
      })
    }
    return rows
  })
}

async function allReady(operator: MeasuredOperator, count: number, say: BenchOptions['say']): Promise<void> {
  const ready = new Set<string>()
  await until('every testnet has been Ready', { withinMs: READY_WITHIN_MS, everyMs: 5_000 }, async () => {
    operator.assertRunning()
    for (const { metadata, status } of await operator.cluster.list(testnets, operator.namespace))
      if (status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'))
        ready.add(metadata.name)
    say(`${ready.size} of ${count} testnets are Ready`)
    return ready.size === count
  })
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const began = performance.now()
  await work()
  return (performance.now() - began) / 1_000
}
