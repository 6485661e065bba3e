// Measures the import of blocks and the quickstart, for this checkout or an older commit. Each runs with its own code.
import { existsSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { $ } from 'zx'
import { cacheFolder } from '../../../foundation/programs/cache-folder.ts'
import type { TestnetReport } from '../../../sdk/model/testnet-summary.ts'
import { until } from '../../cluster/until.ts'
import { temporaryRoot } from '../../local/testnet-folder.ts'
import { findByArgument } from '../../support/find-processes.ts'
import { cpuSeconds, proportionalMiB } from '../process-usage.ts'
import { median } from '../row.ts'

/** After this time, V8 has compiled most of the code that runs often. */
const WARM_UP_MS = 25_000
const STARTS = 3
const WATCH_MS = 20_000

/** Returns a checkout of that commit, which is installed and built once on each machine. */
export async function checkoutOf(commit: string): Promise<string> {
  const folder = join(cacheFolder(), `commit-${commit}`)
  if (existsSync(join(folder, 'dist/trellis.js'))) return folder
  await mkdir(folder, { recursive: true })
  await $`git archive ${commit} | tar -x -C ${folder}`
  await $({ cwd: folder, quiet: true })`node tools/setup.mjs && node tools/build.mjs`
  return folder
}

/** Processor time to import a transaction with the code of that checkout, in a process of its own. */
export async function importMicroseconds(checkout: string): Promise<number> {
  const { stdout } = await $({ cwd: checkout })`${process.execPath} ${join(import.meta.dirname, 'import-cost.ts')}`
  return Number(stdout)
}

interface Quickstart {
  readonly convergedAfterSeconds: number
  readonly nodePids: readonly number[]
}

async function withQuickstart<T>(checkout: string, use: (running: Quickstart) => Promise<T>): Promise<T> {
  const { root, remove } = temporaryRoot()
  const run = $({ cwd: checkout, env: { ...process.env, TRELLIS_HOME: join(root, 'state') }, quiet: true })
  const trellis = async (...args: string[]) => (await run({ nothrow: true })`bin/trellis ${args}`).stdout
  try {
    const began = performance.now()
    await run`bin/trellis up examples/quickstart.yaml --detach`
    await until('it converges', { withinMs: 120_000, everyMs: 250 }, async () => {
      const [{ conditions }] = JSON.parse(await trellis('status', 'quickstart', '-o', 'json')) as [TestnetReport]
      return conditions.some(({ name, holds }) => name === 'Converged' && holds)
    })
    const convergedAfterSeconds = (performance.now() - began) / 1_000
    const nodePids = findByArgument(argument => argument.startsWith(root) && argument.endsWith('config.json')).map(
      ({ pid }) => pid,
    )
    return await use({ convergedAfterSeconds, nodePids })
  } finally {
    await trellis('down', 'quickstart')
    remove()
  }
}

/** The median time from `trellis up` to Converged, and the median node's share of a core and proportional set size. */
export async function quickstartCost(checkout: string) {
  // The lottery decides when the first blocks come, and the first start of a build fills its cache of compiled code.
  const earlier: number[] = []
  while (earlier.length < STARTS - 1)
    earlier.push(await withQuickstart(checkout, async running => running.convergedAfterSeconds))
  return await withQuickstart(checkout, async ({ convergedAfterSeconds, nodePids }) => {
    await delay(WARM_UP_MS)
    const before = await Promise.all(nodePids.map(cpuSeconds))
    await delay(WATCH_MS)
    const after = await Promise.all(nodePids.map(cpuSeconds))
    return {
      convergedAfterSeconds: median([...earlier, convergedAfterSeconds]),
      cpuPercent: (100_000 * median(after.map((seconds, index) => seconds - before[index]!))) / WATCH_MS,
      memoryMiB: median(await Promise.all(nodePids.map(proportionalMiB))),
    }
  })
}
