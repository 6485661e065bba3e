// The blocks of a prepared chain as peers would send them.
import { Chain } from '../../node/chain/index.ts'
import { Store } from '../../node/store/store.ts'
import { MAX_IMPORTING, MIN_IMPORT_ROOM } from '../../node/sync/bounds.ts'
import type { PreparedChain } from '../support/prepared-chain.ts'

export interface EncodedBlock {
  readonly header: Uint8Array
  readonly body: Uint8Array
}

/** All blocks above genesis, lowest first. */
export async function storedBlocks({ dataDir, expanded, head }: PreparedChain): Promise<EncodedBlock[]> {
  const store = await Store.open(dataDir, new Chain(expanded.genesis).genesisHash)
  const blocks: EncodedBlock[] = []
  for (const hash of await store.mainRange(1, head.height)) {
    const [header, body] = await Promise.all([store.header(hash), store.body(hash)])
    blocks.push({ header: header!, body: body! })
  }
  await store.close()
  return blocks
}

/** The wall time of some work, and the CPU time that this process used for it, in seconds. */
export interface Cost {
  readonly seconds: number
  readonly cpuSeconds: number
}

export async function timed(work: () => Promise<unknown>): Promise<Cost> {
  const start = performance.now()
  const before = process.cpuUsage()
  await work()
  const { user, system } = process.cpuUsage(before)
  return { seconds: (performance.now() - start) / 1_000, cpuSeconds: (user + system) / 1e6 }
}

/**
 * Starts the work on the items in the way that sync hands blocks to the importer: whenever there is room for enough of
 * them.
 */
export async function inFlight<T>(items: readonly T[], work: (item: T) => Promise<unknown>): Promise<void> {
  const running: Promise<unknown>[] = []
  for (const item of items) {
    if (running.length === MAX_IMPORTING) await Promise.all(running.splice(0, MIN_IMPORT_ROOM))
    running.push(work(item))
  }
  await Promise.all(running)
}
