// Measures how fast Trellis starts a Cosmos SDK chain, compared with a plain script, and how much CPU time its workload
// costs.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { exampled, testnetYaml } from '../../clients/cosmos.ts'
import { countLoad } from '../../clients/testnet.ts'
import { until } from '../../support/network.ts'
import { cpuSeconds } from '../process-usage.ts'
import { against, type Bench, median } from '../row.ts'
import { BENCH_TESTNET, fourValidators, sidecarPid, withTestnet } from './running.ts'

const WITHIN_MS = 120_000
const POLL_MS = 100
const RPC_PORT = 26_657
const SCRIPT_NETWORK = '127.77.0'
const RATE = 500
const WARM_UP_MS = 15_000

export const cosmosRows: Bench = async options => {
  const parts = Object.entries({ 'cosmos start': startRows, 'cosmos load': loadRows })
  const chosen = parts.filter(([name]) => options.only.test(name))
  if (chosen.length === 0 || !(await exampled())) return []
  const rows = []
  for (const [, measure] of chosen) rows.push(...(await measure(options)))
  return rows
}

const startRows: Bench = async ({ long, trials = long ? 15 : 7, say }) => {
  const ours: number[] = []
  const plain: number[] = []
  while (ours.length < trials) {
    const from = performance.now()
    await withTestnet(fourValidators('cosmos'), async ({ record }) => {
      await untilThirdBlock(record.nodes.map(({ address: { host, client } }) => `${host}:${client!.api}`))
      ours.push((performance.now() - from) / 1_000)
    })
    plain.push(await scriptSeconds((await exampled())!))
    say(`cosmos start: ${ours.at(-1)!.toFixed(1)} s, the script ${plain.at(-1)!.toFixed(1)} s`)
  }
  const name = 'cosmos start: third block on four validators, beside a plain script, p50'
  return [against(median(plain), { name, value: median(ours), unit: 's', aim: 'ratio <= 1.2', note: `n=${trials}` })]
}

async function scriptSeconds(program: string): Promise<number> {
  const folder = await mkdtemp(join(tmpdir(), 'trellis-cosmos-'))
  const from = performance.now()
  const script = spawn(join(import.meta.dirname, 'cosmos.sh'), [program, folder, SCRIPT_NETWORK], { stdio: 'ignore' })
  const ended = once(script, 'exit')
  try {
    await untilThirdBlock([1, 2, 3, 4].map(index => `${SCRIPT_NETWORK}.${index}:${RPC_PORT}`))
    return (performance.now() - from) / 1_000
  } finally {
    script.kill()
    await ended
    await rm(folder, { recursive: true, force: true })
  }
}

async function untilThirdBlock(addresses: readonly string[]): Promise<void> {
  for (const address of addresses) {
    const hasIt = async (): Promise<boolean> => {
      const status = await fetch(`http://${address}/status`).then(answer => answer.text(), String)
      return Number(/"latest_block_height":\s*"(\d+)/.exec(status)?.[1]) >= 3
    }
    await until(`the third block on ${address}`, WITHIN_MS, hasIt, POLL_MS)
  }
}

/**
 * One node sends all transactions. Its sidecar process also follows the chain, and does so for both nodes if they share
 * that process.
 */
const loadRows: Bench = ({ long }) => {
  const groups = [
    { name: 'validator', role: 'validator' },
    { name: 'load', role: 'load' },
  ]
  return withTestnet(testnetYaml(BENCH_TESTNET, { groups, load: { rate: RATE } }), async ({ record }) => {
    const [, sender] = record.nodes
    const read = async () => ({
      at: performance.now() / 1_000,
      succeeded: await countLoad(`http://${sender!.address.host}:${sender!.address.http}`),
      sender: await cpuSeconds(sidecarPid(record, sender!)),
    })
    // The first scrape starts the count.
    await read()
    await delay(WARM_UP_MS)
    const before = await read()
    await delay(long ? 120_000 : 30_000)
    const after = await read()
    const perSecond = (figure: keyof typeof after): number => (after[figure] - before[figure]) / (after.at - before.at)
    const unit = '% of a core'
    return [
      against(RATE, { name: 'cosmos load: transfers that succeeded', value: perSecond('succeeded'), unit: '/s' }),
      { name: 'cosmos load: the process that sends them', value: 100 * perSecond('sender'), unit, aim: '<= 10 %' },
    ]
  })
}
