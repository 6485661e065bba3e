// Reads the latest blocks from nodes on this machine, for the views of the dashboard and the page that list blocks.

import { z } from 'zod'
import { readForDisplay } from '../../chaos/target/node-client.ts'
import { MAX_WATCHED_BLOCKS, type WatchedBlock } from './picture.ts'

/** The blocks of at most this many chains are read. */
const MAX_CHAINS = 4

const block = z.object({
  hash: z.string().max(128),
  height: z.number(),
  parents: z.array(z.string().max(128)).max(16),
  timestamp: z.number(),
  producer: z.string().max(256),
  transactionCount: z.number().optional(),
  finalized: z.boolean(),
})
const answer = z.object({ blocks: z.array(block).max(MAX_WATCHED_BLOCKS) })

/** Returns the latest blocks of each head's chain, the highest first. The chains of silent nodes are left out. */
export async function watchedBlocks(
  heads: readonly { readonly hash: string; readonly url: string }[],
  count: number,
  signal: AbortSignal,
): Promise<WatchedBlock[]> {
  const found = new Map<string, WatchedBlock>()
  const chains = await Promise.all(
    heads.slice(0, MAX_CHAINS).map(async ({ hash, url }) => ({ head: hash, chain: await chainOf(url, count, signal) })),
  )
  for (const { head, chain } of chains) {
    for (const { parents, transactionCount, ...rest } of chain) {
      const known = found.get(rest.hash)
      const onChains = known ? [...known.heads, head] : [head]
      const transactions = transactionCount ?? known?.transactions ?? null
      found.set(rest.hash, { ...rest, parent: parents[0] ?? '', transactions, heads: onChains })
    }
  }
  return [...found.values()].sort((a, b) => b.height - a.height || (a.hash < b.hash ? -1 : 1))
}

async function chainOf(url: string, count: number, signal: AbortSignal): Promise<z.infer<typeof block>[]> {
  try {
    return answer.parse(JSON.parse(await readForDisplay(url, `/v1/blocks?limit=${count}`, signal))).blocks
  } catch {
    return []
  }
}
