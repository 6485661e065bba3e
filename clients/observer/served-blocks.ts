// Reads old blocks as a client serves them now. The judge takes a block that is not among them for lost.
import type { ChainApi, ClientBlock } from './chain-api.ts'

/** Returns the blocks that the client has in a range of heights, lowest first. @throws Error when a request fails */
export async function servedBlocks(
  api: Pick<ChainApi, 'blocks' | 'reread'>,
  from: number,
  to: number,
): Promise<ClientBlock[]> {
  const blocks: ClientBlock[] = []
  // An API may answer with only the first blocks of the range.
  for (let next = from; next <= to;) {
    const batch = (await api.blocks(next, to)).filter(({ height }) => height >= next)
    const last = batch.at(-1)
    if (!last) break
    blocks.push(...batch)
    next = last.height + 1
  }
  const served = await Promise.all(blocks.map(block => (api.reread ? api.reread(block) : block)))
  return served.filter(block => block !== undefined)
}
