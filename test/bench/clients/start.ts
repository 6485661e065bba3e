// Measures the time until four new CometBFT validators all have a first block, with `trellis up` and as bare processes
// with the same files.

import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { ClientProcess } from '../../../clients/sidecar/client-process.ts'
import type { TestnetRecord } from '../../../local/state/record.ts'
import { nodeConfigFile, readJson } from '../../../local/state/state-folder.ts'
import { askNodes } from '../../../local/supervisor/ask-nodes.ts'
import { thisProcess } from '../../../runtime/node-process.ts'
import { localConditions } from '../../../testnet/state/convergence.ts'
import { hasClient } from '../../clients/testnet.ts'
import { until } from '../../support/network.ts'
import { against, type Bench, median } from '../row.ts'
import { BENCH_TESTNET, fourValidators, withTestnet } from './running.ts'

const WITHIN_MS = 120_000
const POLL_MS = 100

export const startRows: Bench = async ({ long, trials = long ? 15 : 7, say }) => {
  if (!(await hasClient('cometbft'))) return []
  const ours: number[] = []
  const launched: number[] = []
  const bare: number[] = []
  while (ours.length < trials) {
    const from = performance.now()
    // The testnet runs on loopback, so that the bare processes can then use the same addresses.
    await withTestnet(fourValidators('cometbft', { kernel: false }), async ({ cli, folder, record }) => {
      const configs = record.nodes.map(({ name }) => readJson(nodeConfigFile(folder, name)) as SidecarConfig)
      await until('Converged', WITHIN_MS, async () => (await haveBlock(configs)) && isConverged(record), POLL_MS)
      ours.push((performance.now() - from) / 1_000)
      launched.push((Date.now() - Math.min(...configs.map(launchedAt))) / 1_000)
      await cli.run('down', BENCH_TESTNET)
      bare.push(await bareSeconds(configs, cli.folder))
    })
    say(
      `start: ${ours.at(-1)!.toFixed(1)} s, from the first client ${launched.at(-1)!.toFixed(1)} s, bare ${bare.at(-1)!.toFixed(1)} s`,
    )
  }
  const name = 'start: four CometBFT validators Converged, p50'
  return [
    against(median(bare), { name, value: median(ours), unit: 's', aim: 'ratio <= 1.2', note: `n=${trials}` }),
    against(median(bare), {
      name: 'start: the same from the launch of the first client',
      value: median(launched),
      unit: 's',
    }),
  ]
}

/** A sidecar writes the files of its client just before it launches it. */
const launchedAt = ({ dataDir }: SidecarConfig): number => statSync(join(dataDir, 'config/genesis.json')).mtimeMs

async function isConverged({ name, nodes, chain }: TestnetRecord): Promise<boolean> {
  const now = await askNodes({ name, nodes: nodes.map(node => ({ ...node, state: 'ready' as const })) })
  return localConditions(now, chain).some(({ name, holds }) => name === 'Converged' && holds)
}

async function haveBlock(configs: readonly SidecarConfig[]): Promise<boolean> {
  for (const { client } of configs) {
    const status = await fetch(`http://${client.host}:${client.api}/status`).then(answer => answer.text(), String)
    if (!/"latest_block_height":\s*"[1-9]/.test(status)) return false
  }
  return true
}

async function bareSeconds(configs: readonly SidecarConfig[], folder: string): Promise<number> {
  const processes = configs.map(
    config =>
      new ClientProcess({
        node: { ...thisProcess, writeOutput: () => {} },
        config: withoutRelays(config, configs, join(folder, config.name)),
        onEnd: ({ reason }) => console.error(`${config.name} ${reason}`),
      }),
  )
  const from = performance.now()
  try {
    await Promise.all(processes.map(each => each.start()))
    await until('a block on all bare processes', WITHIN_MS, () => haveBlock(configs), POLL_MS)
    return (performance.now() - from) / 1_000
  } finally {
    await Promise.all(processes.map(each => each.stop()))
  }
}

/** Returns the configuration of the same node in another folder, where it dials its peers directly. */
function withoutRelays(config: SidecarConfig, all: readonly SidecarConfig[], home: string): SidecarConfig {
  let text = JSON.stringify(config).replaceAll(config.dataDir, home)
  for (const { peer, port } of config.client.dials) {
    const { host, p2p } = all.find(({ name }) => name === peer)!.client
    text = text.replace(`@${config.client.host}:${port}`, `@${host}:${p2p}`)
  }
  return JSON.parse(text) as SidecarConfig
}
