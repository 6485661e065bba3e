// Measures the time from the command to the first block of four CometBFT validators. The engine has all images already.
import { chooseTestnet } from '../../../local/state/testnets.ts'
import { until } from '../../cluster/until.ts'
import type { TestEngine } from '../../containers/engines.ts'
import { against, type BenchOptions, median, type Row } from '../row.ts'
import { BENCH_TESTNET, type BenchChain, layOutNetwork } from './networks.ts'

/**
 * The timestamp of the second block is the time of the votes for the first. So the chain itself records the time,
 * however late it is asked.
 */
const SECOND_BLOCK = '/header?height=2'
const ASK_EVERY_MS = 1000

async function secondsToFirstBlock(own: TestEngine, chain: BenchChain, way: 'plain' | 'images' | 'compose') {
  await using network = await layOutNetwork(own, chain, way === 'plain' ? 'compose' : way)
  const { cli, compose } = network
  const began = Date.now()
  await (way === 'plain' ? compose('up', '--detach') : cli.up(cli.read('testnet.yaml')))
  const ask = async (): Promise<string> => {
    if (way === 'plain') return compose('exec', '-T', 'node0', 'wget', '-qO-', `127.0.0.1:26657${SECOND_BLOCK}`).text()
    const { host, client } = chooseTestnet(cli.home, BENCH_TESTNET).record!.nodes[0]!.address
    return (await fetch(`http://${host}:${client!.api ?? client!.rpc}${SECOND_BLOCK}`)).text()
  }
  const time = await until('the second block', { withinMs: 120_000, everyMs: ASK_EVERY_MS }, async () =>
    /"time": ?"(.+?)"/.exec(await ask().catch(() => ''))?.at(1),
  )
  return (Date.parse(time) - began) / 1000
}

export async function startTimes(own: TestEngine, chain: BenchChain, options: BenchOptions): Promise<Row[]> {
  const { only, trials = 3, say } = options
  const chosen = (['images', 'compose'] as const).filter(way => only.test(`start/${way}`))
  const times = { plain: [] as number[], images: [] as number[], compose: [] as number[] }
  for (let trial = 0; trial < trials && chosen.length > 0; trial++)
    for (const way of ['plain', ...chosen] as const) {
      times[way].push(await secondsToFirstBlock(own, chain, way))
      say(`start/${way}: ${times[way].at(-1)} s`)
    }
  const note = `median of ${trials}; the floor is \`docker compose up\``
  return chosen.map(way =>
    against(median(times.plain), {
      name: `first block, ${way}`,
      value: median(times[way]),
      unit: 's',
      aim: '<= 1.5 x',
      note,
    }),
  )
}
