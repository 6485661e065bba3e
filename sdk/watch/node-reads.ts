// Data that only some views need from a node: its peers and latest blocks.
import { z } from 'zod'
import type { PeerStatus } from '../../api/observation.ts'
import type { NodeAddress } from '../../local/record.ts'
import { fetchPeers, NODE_DEADLINE_MS } from '../../operator/read-api/node-http.ts'
import { MAX_WATCHED_BLOCKS, type WatchedBlock } from './picture.ts'

type HttpAddress = Pick<NodeAddress, 'host' | 'http'>

/** Chains that are read. */
const MAX_CHAINS = 4
const MAX_BODY_CHARS = 256 * 1024

const urlOf = ({ host, http }: HttpAddress): string => `http://${host}:${http}`

/** Never throws: `error` is shown instead of peers. */
export async function peersOf(
  address: HttpAddress,
  signal: AbortSignal,
): Promise<{ readonly peers: readonly PeerStatus[]; readonly error: string }> {
  try {
    return { peers: await fetchPeers(urlOf(address), signal), error: '' }
  } catch (error) {
    const { message, cause } = error as Error
    return { peers: [], error: `its peers are unknown: ${cause instanceof Error ? cause.message : message}` }
  }
}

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

/** The latest blocks of each head's chain, the highest first. Chains of silent nodes are left out. */
export async function watchedBlocks(
  heads: readonly { readonly hash: string; readonly address: HttpAddress }[],
  count: number,
  signal: AbortSignal,
): Promise<WatchedBlock[]> {
  const found = new Map<string, WatchedBlock>()
  const chains = await Promise.all(heads.slice(0, MAX_CHAINS).map(head => chainOf(head.address, count, signal)))
  for (const [index, chain] of chains.entries()) {
    const head = heads[index]!.hash
    for (const { parents, transactionCount, ...rest } of chain) {
      const known = found.get(rest.hash)
      const onChains = known ? [...known.heads, head] : [head]
      const transactions = transactionCount ?? known?.transactions ?? null
      found.set(rest.hash, { ...rest, parent: parents[0] ?? '', transactions, heads: onChains })
    }
  }
  return [...found.values()].sort((a, b) => b.height - a.height || (a.hash < b.hash ? -1 : 1))
}

async function chainOf(address: HttpAddress, count: number, signal: AbortSignal): Promise<z.infer<typeof block>[]> {
  try {
    const limit = AbortSignal.any([signal, AbortSignal.timeout(NODE_DEADLINE_MS)])
    const response = await fetch(`${urlOf(address)}/v1/blocks?limit=${count}`, { signal: limit, redirect: 'error' })
    const text = await response.text()
    if (!response.ok || text.length > MAX_BODY_CHARS) return []
    return answer.parse(JSON.parse(text)).blocks
  } catch {
    return []
  }
}
