// Measures the time from `trellis up` to a growing chain of four CometBFT validators in three ways: from the genesis,
// by producing 1,000 blocks, and from a saved file that has those blocks.

import { chooseTestnet } from '../../../local/state/testnets.ts'
import { askNodes } from '../../../local/supervisor/ask-nodes.ts'
import { hasClient } from '../../clients/testnet.ts'
import { until } from '../../cluster/until.ts'
import { commandLine } from '../../local/command-line.ts'
import { against, type Bench, median } from '../row.ts'
import { BENCH_TESTNET, fourValidators } from './running.ts'

const BLOCKS = 1_000
const STARTS = 3
/** The chain counts as steady once every node has so many new blocks. */
const NEW_BLOCKS = 3

export const savedBench: Bench = async () => {
  if (!(await hasClient('cometbft'))) return []
  const cli = commandLine()
  const trellis = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli.run(...args)
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  const file = cli.file('net.yaml', fourValidators('cometbft'))
  const secondsTo = async (height: number, ...flags: string[]): Promise<number> => {
    await cli.run('down', BENCH_TESTNET)
    const began = performance.now()
    await trellis('up', file, '--detach', ...flags)
    const { record } = chooseTestnet(cli.home, BENCH_TESTNET)
    await until(`height ${height}`, { withinMs: 3_600_000, everyMs: height === BLOCKS ? 1_000 : 200 }, async () => {
      const { nodes } = await askNodes(record!, { states: ['ready'] })
      return nodes.values().every(status => status && status.head.height >= height)
    })
    return (performance.now() - began) / 1_000
  }
  try {
    const producing = await secondsTo(BLOCKS)
    const height = Number(/height (\d+)/.exec(await trellis('save', BENCH_TESTNET, 'net.tgz'))![1])
    const starts = await Array.fromAsync({ length: STARTS }, async () => ({
      empty: await secondsTo(NEW_BLOCKS),
      restored: await secondsTo(height + NEW_BLOCKS, '--from', 'net.tgz'),
    }))
    const row = { value: median(starts.map(({ restored }) => restored)), unit: 's' }
    return [
      against(producing, { ...row, name: `restoring ${BLOCKS} blocks, against producing them`, aim: '<= 0.05' }),
      against(median(starts.map(({ empty }) => empty)), {
        ...row,
        name: 'the same, against an empty start',
        aim: '<= 5 s more',
      }),
    ]
  } finally {
    await cli.remove()
  }
}
