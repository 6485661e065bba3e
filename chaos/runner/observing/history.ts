// Reads old blocks before and after the faults, so that the judge can see whether a node now serves other blocks than
// before. A *reading* is what one node has served: a few *pages* of consecutive blocks.

import { createHash } from 'node:crypto'
import { pause } from '../../../foundation/async/pause.ts'
import {
  HISTORY_PAGE_BLOCKS,
  MAX_HISTORY_NODES,
  type OldBlock,
  pageStarts,
  type RunRecord,
} from '../../journal/record.ts'
import { commonHeight, heightBelow } from '../../model/chain/convergence.ts'
import { type NodeClient, NodeRefused } from '../../target/node-client.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Session } from '../session.ts'

/** This many blocks below the common head are left out, because an ordinary fork may still replace them. */
const TIP_BLOCKS = 4
/** The transactions of at most this many blocks are read from one node, because each block takes a request. */
const MAX_BODIES = 16
/**
 * A page of blocks is read in parts, each with its own time limit, so that a slow node passes as long as it makes
 * progress. A sidecar asks its client for all blocks of a part together, and larger parts would delay its polls.
 */
const PART = { blocks: 8, timeoutMs: 10_000 }
/**
 * Only an error that comes within this time counts as a refusal. A later one may be the sidecar's own timeout, which
 * says nothing about the blocks.
 */
const PROMPT_MS = 2_500
const LAST_READING_MS = 60_000

/**
 * Runs a reading of the chain with a signal that aborts a minute after `limitAt`, the time limit of the phase. If that
 * has passed, the minute counts from now. What has not been read by then is unknown.
 */
export async function withinPhase<T>(
  { signal, now }: Session,
  limitAt: number,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const over = new AbortController()
  const leftMs = Math.max(0, limitAt - now()) + LAST_READING_MS
  void pause(leftMs, over.signal).then(() => over.abort(new Error('the time for reading the chain was over')))
  return await read(AbortSignal.any([signal, over.signal])).finally(() => over.abort())
}

/**
 * Records the blocks that one node serves before the faults. They reveal a later change even if all nodes make it
 * alike.
 */
export async function readHistoryBefore(session: Session, signal: AbortSignal): Promise<void> {
  // With instant finality no fork replaces a block, so only the newest is left out. That matters here, because the
  // chain may still have very few blocks.
  const tipBlocks = session.testnet.finality === 'instant' ? 1 : TIP_BLOCKS
  const [reading] = await readCommonChain(session, targetsFirst(session).slice(0, 1), signal, tipBlocks)
  if (reading) session.recorder.set({ historyBefore: reading })
}

/**
 * Records the old blocks that the nodes serve now, or only the nodes in `only`. If the previous call had errors, its
 * good readings are kept and those nodes are not read again, because a reading is much work for a client.
 */
export async function readHistory(session: Session, signal: AbortSignal, only?: readonly string[]): Promise<void> {
  const { record } = session
  const { good = [], bad = [] } = Object.groupBy(record.history, ({ problem }) =>
    problem === undefined ? 'good' : 'bad',
  )
  const kept = bad.length > 0 ? good : []
  const clients = targetsFirst(session).filter(
    ({ name }) => (only?.includes(name) ?? true) && kept.every(({ node }) => node !== name),
  )
  const readings = await readCommonChain(session, clients.slice(0, MAX_HISTORY_NODES - kept.length), signal)
  session.recorder.set({ history: [...kept, ...countRefusals(readings, bad)] })
}

/** Adds to each refused reading the count of refusals from the same node's previous reading. */
export const countRefusals = (readings: RunRecord['history'], previous: RunRecord['history']): RunRecord['history'] =>
  readings.map(reading => {
    const before = previous.find(({ node }) => node === reading.node)?.refusals ?? 0
    return reading.refusals ? { ...reading, refusals: before + reading.refusals } : reading
  })

/** Reads the first, the last and some middle blocks of the common chain from these nodes. */
async function readCommonChain(
  session: Session,
  clients: readonly NodeClient[],
  signal: AbortSignal,
  tipBlocks = TIP_BLOCKS,
): Promise<RunRecord['history']> {
  const { sampler, now } = session
  const last = sampler.lastAnswered
  // `top` is the highest height to read: `tipBlocks` below the highest block that all nodes have in common.
  const top = last?.views[0] ? heightBelow(last.views[0], commonHeight(last), tipBlocks) : 0
  const readings = (top < 1 ? [] : clients).map(async client => {
    const reading = { node: client.name, ...(await readOldBlocks(client, top, signal)), upTo: top, at: now() }
    await addBodies(client, reading.blocks, signal)
    return reading
  })
  return await Promise.all(readings)
}

/** Returns the full nodes that answered in the last round, with the targets of faults first. */
export function targetsFirst({ sampler, fullClients, compiled }: Session): NodeClient[] {
  const last = sampler.lastAnswered
  const targets = new Set(compiled.flatMap(fault => fault.targets))
  const answering = [...fullClients.values()].filter(({ name }) => last?.digests.has(name))
  return answering.toSorted((a, b) => Number(targets.has(b.name)) - Number(targets.has(a.name)))
}

type Reading = Pick<RunRecord['history'][number], 'blocks' | 'problem' | 'refusals'>

/** Reads all pages of blocks up to the height `top`, even if earlier pages fail. The judge decides what is missing. */
export async function readOldBlocks(
  client: Pick<NodeClient, 'blocks'>,
  top: number,
  signal: AbortSignal,
): Promise<Reading> {
  const blocks: Reading['blocks'] = []
  let problem: string | undefined
  let isRefused = false
  const read = async (from: number): Promise<void> => {
    const end = Math.min(from + HISTORY_PAGE_BLOCKS, top + 1)
    const page: OldBlock[] = []
    let askedAt = 0
    try {
      for (let next = from; next < end; next += PART.blocks) {
        askedAt = performance.now()
        page.push(
          ...(await client.blocks(next, Math.min(PART.blocks, end - next), { signal, timeoutMs: PART.timeoutMs })),
        )
      }
      // The judge expects that a page which fails is missing as a whole.
      blocks.push(...page)
    } catch (error) {
      problem ??= reasonOf(error)
      isRefused ||= error instanceof NodeRefused && performance.now() - askedAt < PROMPT_MS
    }
  }
  for (const from of pageStarts(top)) await read(from)
  // A node that prunes may keep fewer blocks than a page has, and so refuse every page. It is then asked for the block
  // at `top` alone.
  if (blocks.length === 0) await read(top)
  return { blocks, ...(problem !== undefined && { problem }), ...(isRefused ? { refusals: 1 } : {}) }
}

/**
 * Reads the transactions of some blocks that have any, evenly spread and newest first. It stops at a block that is
 * gone meanwhile.
 */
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
