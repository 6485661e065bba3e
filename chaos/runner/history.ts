// Reads old blocks before and after the faults, so that the judge can see whether a node now tells another history.
import { createHash } from 'node:crypto'
import { commonHeight, heightBelow } from '../convergence.ts'
import { HISTORY_PAGE_BLOCKS, HISTORY_PAGES, MAX_HISTORY_NODES, type OldBlock, type RunRecord } from '../record.ts'
import type { NodeClient } from './node-client.ts'
import { reasonOf } from './reason.ts'
import type { Session } from './session.ts'

/** Blocks below the common head that are left out, because an ordinary fork may still replace them. */
const TIP_BLOCKS = 4
/** Blocks of one node whose transactions are read, each with a request of its own. */
const MAX_BODIES = 16

/** Records what one node serves before the faults, which shows a change that all nodes make alike. */
export async function readHistoryBefore(session: Session): Promise<void> {
  const [reading] = await readCommonChain(session, 1)
  if (reading) session.record.historyBefore = reading
}

/** Records what the nodes serve now. */
export async function readHistory(session: Session): Promise<void> {
  session.record.history = await readCommonChain(session, MAX_HISTORY_NODES)
}

/** Reads the first, the last and some middle blocks of the common chain from so many nodes. */
async function readCommonChain(session: Session, nodes: number): Promise<RunRecord['history']> {
  const { sampler, signal, now } = session
  const last = sampler.lastAnswered
  const top = last?.views[0] ? heightBelow(last.views[0], commonHeight(last), TIP_BLOCKS) : 0
  const chain = {
    prunes: session.testnet.prunes,
    hasGaps: session.record.samples.some(({ status }) => status?.heights),
  }
  const readings = (top < 1 ? [] : targetsFirst(session)).slice(0, nodes).map(async client => {
    const reading = { node: client.name, ...(await readOldBlocks(client, top, signal, chain)), at: now() }
    await addBodies(client, reading.blocks, signal)
    return reading
  })
  return await Promise.all(readings)
}

/** Returns the full nodes that answered last, beginning with the targets of faults. */
export function targetsFirst({ sampler, fullClients, compiled }: Session): NodeClient[] {
  const last = sampler.lastAnswered
  const targets = new Set(compiled.flatMap(fault => fault.targets))
  const answering = [...fullClients.values()].filter(({ name }) => last?.digests.has(name))
  return answering.toSorted((a, b) => Number(targets.has(b.name)) - Number(targets.has(a.name)))
}

type Reading = Pick<RunRecord['history'][number], 'blocks' | 'problem'>

/** Reads pages of blocks up to a height. A node may have pruned its oldest blocks, but none above one that it serves. */
export async function readOldBlocks(
  client: Pick<NodeClient, 'blocks'>,
  top: number,
  signal: AbortSignal,
  { prunes = true, hasGaps = false }: { readonly prunes?: boolean | undefined; readonly hasGaps?: boolean } = {},
): Promise<Reading> {
  const blocks: Reading['blocks'] = []
  let hasFailed = false
  const read = async (from: number): Promise<string | undefined> => {
    const count = Math.min(HISTORY_PAGE_BLOCKS, top - from + 1)
    try {
      const page = await client.blocks(from, count, { signal })
      blocks.push(...page.filter(({ height }) => height >= from && height < from + count))
    } catch (error) {
      hasFailed = true
      return reasonOf(error)
    }
    const steps = blocks.slice(1).map((block, index) => ({ block, below: blocks[index]! }))
    const jumps = steps.filter(({ block, below }) => block.height > below.height + 1)
    // Where heights have gaps, only a parent shows that a block is missing.
    if (hasGaps || jumps.some(({ block, below }) => block.parent === below.hash)) {
      const orphan = jumps.find(({ block, below }) => below.height >= from && block.parent !== below.hash)?.block
      return orphan && `it does not serve the parent of its block ${orphan.height}`
    }
    const served = new Set(blocks.map(({ height }) => height))
    const heights = Array.from({ length: count }, (_, index) => from + index)
    const missing = heights.find(height => height > (blocks[0]?.height ?? 0) && !served.has(height))
    return missing === undefined ? undefined : `it does not serve its block ${missing}`
  }
  for (const from of pageStarts(top)) {
    const problem = await read(from)
    // Only where a node may prune does an error for its oldest blocks mean that it has.
    if (problem !== undefined && (blocks.length > 0 || (hasFailed && !prunes))) return { blocks, problem }
  }
  const problem = blocks.length === 0 ? await read(top) : undefined
  return { blocks, ...(problem !== undefined && { problem }) }
}

/** Reads the transactions of some blocks that have any, evenly spread and newest first. It stops at a block that is gone meanwhile. */
async function addBodies(client: NodeClient, blocks: readonly OldBlock[], signal: AbortSignal): Promise<void> {
  const filled = blocks.filter(({ transactionCount }) => transactionCount)
  const step = Math.ceil(filled.length / MAX_BODIES)
  for (const block of filled.toReversed().filter((_, index) => index % step === 0)) {
    const served = await client.block(block.height, { signal }).catch(() => undefined)
    if (served?.hash !== block.hash) return
    block.transactionCount = served.transactions.length
    block.body = createHash('sha256').update(served.transactions.join()).digest('hex')
  }
}

/** Returns the first heights of pages that do not overlap: all of a short chain, else from its start to its top in even steps. */
export function pageStarts(top: number): number[] {
  const pages = Math.min(HISTORY_PAGES, Math.ceil(top / HISTORY_PAGE_BLOCKS))
  const step = Math.max(HISTORY_PAGE_BLOCKS, (top - HISTORY_PAGE_BLOCKS) / Math.max(1, pages - 1))
  return Array.from({ length: pages }, (_, page) => 1 + Math.round(page * step))
}
