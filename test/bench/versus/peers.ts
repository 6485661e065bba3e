// Measures CometBFT and go-libp2p-pubsub with the programs in ../peers. They need root, Go and Python 3.
import { copyFile, mkdir } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { z } from 'zod'
import { $ } from 'zx'
import { cometbft } from '../../../clients/cometbft/preset/cometbft.ts'
import { cacheFolder } from '../../../foundation/programs/cache-folder.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { LOAD_MS, type LoadedBlock } from '../load-rule.ts'

const sources = join(import.meta.dirname, '../peers')
const programs = join(cacheFolder(), 'peers')

export async function buildPeers(say: (line: string) => void): Promise<void> {
  const found = await goProgram(cometbft.program, cometbft.module, say)
  if ('missing' in found) throw new Error(found.missing)
  await mkdir(programs, { recursive: true })
  await copyFile(found.program, join(programs, 'cometbft'))
  for (const name of ['comet-driver', 'pubsub']) {
    say(`building ${name}`)
    const go = $({ cwd: join(sources, name), env: { ...process.env, CGO_ENABLED: '0' }, quiet: true })
    await go`go build -trimpath -buildvcs=false -o ${join(programs, name)} .`
  }
}

async function measureCometbft(...args: (string | number)[]): Promise<unknown> {
  const env = { ...process.env, PATH: programs + delimiter + process.env.PATH }
  const { stdout } = await $({ env, quiet: true })`python3 -B ${join(sources, 'cometbft.py')} ${args}`
  return JSON.parse(stdout)
}

/** Returns how many blocks of 100 transactions a second a node syncs from one peer. */
export const cometbftSync = async (blocks: number): Promise<number> =>
  z.number().parse(await measureCometbft('sync', blocks))

const loadedChain = z.array(z.object({ atMs: z.number(), committed: z.number() }))

/** Returns the blocks that four validators commit during LOAD_MS of this load. */
export const cometbftLoad = async (rate: number): Promise<LoadedBlock[]> =>
  loadedChain.parse(await measureCometbft('load', rate, LOAD_MS / 1_000))

const delays = z.object({ p50Ms: z.number(), p99Ms: z.number() })

/** Returns the delays of messages of 1 KiB and 100 KiB among hosts of one process, over a simulated network. */
export async function pubsubDelivery(nodes: number, linkMs: number) {
  const { stdout } = await $({ quiet: true })`${join(programs, 'pubsub')} -hosts ${nodes} -delay ${linkMs}ms`
  return z.object({ small: delays, large: delays }).parse(JSON.parse(stdout))
}
