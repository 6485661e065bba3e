// Real validators of CometBFT in pods on two kubelets of this machine, with a partition.
import { loadavg } from 'node:os'
import { clients } from '../../../clients/families/presets.ts'
import { cacheFolder } from '../../../foundation/programs/cache-folder.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { down, up } from '../../cluster/cluster.ts'
import { asEnvironment } from '../../cluster/given.ts'
import { prepared } from '../../cluster/preparation.ts'
import type { BenchOptions, Row } from '../row.ts'

const IMAGE = 'trellis.test/cometbft:built'
const READY_WITHIN_MS = 300_000

export async function realPodRows(count: number, say: BenchOptions['say']): Promise<Row[]> {
  const { program, module } = clients.cometbft
  const found = await goProgram(program, module, say)
  if ('missing' in found) throw new Error(found.missing)
  const state = process.env.TRELLIS_CLUSTER_STATE ?? `${cacheFolder()}/cluster-bench`
  try {
    // The code in test/cluster reads the cluster's address from the environment when it is loaded.
    Object.assign(process.env, asEnvironment(await prepared(await up({ state, nodes: 2, log: say }), say)))
    const { installed } = await import('../../cluster/chart.ts')
    const { loadClient } = await import('../../cluster/client-image.ts')
    const { TestNamespace } = await import('../../cluster/testnets.ts')
    const { Experiments } = await import('../../cluster/experiments.ts')
    await Promise.all([installed(), loadClient(found, program, IMAGE)])
    say(`${count} pods start`)
    const began = performance.now()
    const testnet = await (await TestNamespace.create('size')).testnet(
      'net',
      [{ name: 'v', role: 'validator', count }],
      {
        chain: { protocol: 'cometbft', blockInterval: '3s' },
        network: { topology: { shape: 'random', degree: 4 } },
        // All pods share the cores of one machine.
        defaults: { resources: { requests: { cpu: '10m', memory: '64Mi' } } },
        image: IMAGE,
      },
    )
    await testnet.untilReady(READY_WITHIN_MS)
    const seconds = (performance.now() - began) / 1_000
    say(`ready after ${seconds.toFixed(0)} s, at a load of ${loadavg()[0]}`)
    const chaos = new Experiments(testnet)
    await chaos.apply('cut', { faults: [{ name: 'cut', duration: '12s', partition: { shape: 'halves' } }] })
    const status = await testnet.until('the run is over', 300_000, async () => {
      const now = await chaos.status('cut')
      return ['Passed', 'Failed', 'Inconclusive'].includes(now.phase ?? '') && now
    })
    say(`${JSON.stringify(status)}, at a load of ${loadavg()[0]}`)
    return [
      {
        name: `${count} real validators of CometBFT on two kubelets: until Ready`,
        column: 'now',
        value: seconds,
        unit: 's',
      },
      { name: '… their partition', column: 'now', value: Number.NaN, unit: '', text: status.phase! },
    ]
  } finally {
    await down(state)
  }
}
