// The finding `history`: when old blocks are read again after the faults, they are all there, belong to the chain, and
// are the same on all nodes.

import { shortHash } from '../../../api/values/hash.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { keptBlocks, recordedHeights } from '../../history/chain/blocks.ts'
import { chainContains } from '../../history/chain/chains.ts'
import { DEEP_BLOCKS, REPEATS } from '../../history/constants.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment, timePhrasesOf } from '../../history/wording.ts'
import { HISTORY_PAGE_BLOCKS, type OldBlock, pageStarts, type RunRecord } from '../../journal/record.ts'
import { MAX_LAG_BLOCKS } from '../../model/chain/convergence.ts'
import { type Answer, type CheckResult, doubts, fails, orPasses, passes, proofsOf, type Violation } from '../answer.ts'

/** The old blocks that one node served at the end of the run. They are requested in a few pages of heights. */
type Reading = RunRecord['history'][number]

export function checkOldBlocks(history: RunHistory): CheckResult {
  const all = history.record.history
  // A reading is settled if no reorg has reached its heights, so that its blocks can be compared.
  const settled = all.filter(reading => wasSettled(history, reading))
  const blocks = settled.reduce((sum, { blocks }) => sum + blocks.length, 0)
  const changes = proofsOf(settled.flatMap(changeFinder(history)))
  const answers = [
    ...changes,
    ...all.flatMap(reading =>
      settled.includes(reading)
        ? missingBlocks(history, reading, settled).map(it => ({ ...it, at: reading.at, nodes: [reading.node] }))
        : doubts('missing-data', `a reorg reached the blocks that were read from ${reading.node}`, true),
    ),
  ]
  const isYoung = history.finalChain.size <= DEEP_BLOCKS + MAX_LAG_BLOCKS
  const unread = { reason: 'no old blocks were read', fix: 'lengthen `heal.observe`, so that the chain has some' }
  if (answers.length + blocks === 0)
    // Nothing was read. If the chain is still too short for that, the answer is open, so that the runner waits for more
    // blocks.
    return healOf(history) ? { answers: [passes(unread.reason, isYoung)], gaps: [unread] } : { answers }
  return {
    answers: orPasses(answers, `${plural(blocks, 'old block')} read again from ${plural(settled.length, 'node')}`),
    limit: 'every node serves the same old blocks as before',
    checked: { count: blocks, unit: 'block' },
    figures: { blocks, changed: changes.length },
  }
}

/**
 * Returns the answers on blocks that a node lacks. It may lack its oldest blocks if the chain says that it prunes, but
 * never a block above one that it serves.
 */
function missingBlocks(history: RunHistory, reading: Reading, all: readonly Reading[]): Answer[] {
  const { node, at, blocks, upTo, problem, refusals = 0 } = reading
  const { testnet, historyBefore } = history.record
  const top = upTo ?? Math.max(...all.map(reading => reading.blocks.at(-1)?.height ?? 0))
  const starts = pageStarts(top)
  const wasAsked = (height: number): boolean =>
    height <= top && starts.some(start => height >= start && height < start + HISTORY_PAGE_BLOCKS)
  const served = new Set(blocks.map(({ height }) => height))
  const oldestServed = Math.min(...served)
  const newest = Math.max(...served)
  // The node was asked for these heights and did not serve them, although they have a block: another reading has it, or
  // the node's own events have shown it. `by` names the node that had the block.
  const lacking = [historyBefore ?? [], all]
    .flat()
    .flatMap(reading => reading.blocks.map(({ height }) => ({ by: reading.node, height })))
    .concat(keptBlocks(history).flatMap(({ height, arrivals }) => (arrivals.has(node) ? { by: node, height } : [])))
    .filter(({ height }) => wasAsked(height) && !served.has(height))
    .sort((a, b) => a.height - b.height)
  // On a chain that skips heights, as with empty slots, a missing height alone proves nothing. But a block whose parent
  // is not the served block below it shows that one is missing. That holds only if all heights between the two were
  // requested: they are in one page, or in pages that touch.
  const orphan = blocks.slice(1).find(({ height, parent }, index) => {
    const below = required(blocks[index], 'old block', index)
    const isOneRange = starts.every(start => start <= below.height || start > height || wasAsked(start - 1))
    return height > below.height + 1 && parent !== below.hash && isOneRange
  })
  const hole = lacking.find(({ height }) => height > oldestServed)?.height
  const missing = hole ? `block ${hole}` : orphan && `the parent of block ${orphan.height}`
  // A request that fails takes its whole page with it, so an error may explain the missing blocks. It does not explain
  // a hole in a page that was served in part. And it is harmless if the chain prunes, and the node serves everything
  // from some height up to the top.
  const pageOf = (height: number) => starts.findLast(start => start <= height)
  const isInPage = hole !== undefined && blocks.some(({ height }) => pageOf(height) === pageOf(hole))
  if (problem !== undefined && !isInPage && !(testnet.prunes && newest === top && !missing)) {
    const text = `${node} did not serve its old blocks ${moment(history, at)}: ${problem}`
    // Repeated refusals fail the run only if such a reading can work: it did before the faults, or, if none was made
    // then, it does at another node.
    const isLasting = refusals >= REPEATS && (historyBefore ? [historyBefore] : all).some(it => !it.problem)
    if (isLasting) return [fails('promise', text, history.lastRoundAt < history.deadline)]
    return [{ ...doubts('missing-data', text, true), delaysStage: refusals > 0 && !historyBefore?.problem }]
  }
  // The node may have pruned between two requests, or still be storing its newest blocks. The next reading shows that.
  const isOpen = testnet.prunes === true || (hole ?? 0) > newest
  if (missing)
    return [fails('proof', `${node} has lost history: it lacks ${missing}, but serves block ${oldestServed}`, isOpen)]
  const [oldest] = lacking
  if (testnet.prunes || !oldest) return []
  const serves = blocks[0] ? `its oldest block is ${oldestServed}` : 'it serves no old block'
  const text = `${node} has lost history: ${serves}, but ${oldest.by === node ? 'earlier it' : oldest.by} served block ${oldest.height}`
  return [fails('promise', { text, limit: 'a chain that prunes says `promises.prunes: true`' })]
}

/**
 * The fields of a block that must never change, with the words for a difference. An empty text or 0 means that the
 * client does not know the value.
 */
const lasting = {
  producer: 'another producer',
  timestamp: 'another time',
  body: 'another list of transactions',
} as const
const lastingFields = Object.keys(lasting) as (keyof typeof lasting)[]

/**
 * Returns a function that names the first block of a reading that differs from the record, or from the readings
 * before it.
 */
function changeFinder({ finalChain, blocks, events, record }: RunHistory): (reading: Reading) => Violation[] {
  const known = new Map<string, { readonly value: string | number; readonly source: string }>()
  /** Remembers the first value of a fact, and returns that first value if the new one contradicts it. */
  function contradicted(fact: string, value: string | number | undefined, source: string) {
    if (value === undefined) return undefined
    const first = known.getOrInsert(fact, { value, source })
    return first.value === value ? undefined : first
  }

  /** Says how a served block contradicts what is known of it, or of the block `below` it; undefined if it does not. */
  function changeIn(node: string, block: OldBlock, below: OldBlock | undefined): string | undefined {
    const { height, hash, parent, transactionCount: count } = block
    const right = contradicted(`hash ${height}`, hash, node)
    if (right)
      return `${node} serves ${shortHash(hash)} at height ${height}, where ${right.source} has ${shortHash(`${right.value}`)}`
    if (below?.height === height - 1 && below.hash !== parent)
      return `block ${height} of ${node} is not the child of its block ${below.height}`
    const served = `${node} serves block ${height} with`
    // More transactions than the events showed are not a change, because a client may show a new block before it has
    // the body.
    const had = blocks.known.get(hash)?.transactions ?? 0
    if (count !== undefined && count < had) return `${served} ${plural(count, 'transaction')}, but it had ${had}`
    const counted = contradicted(`count ${hash}`, count, node)
    if (counted && count !== undefined)
      return `${served} ${plural(count, 'transaction')}, but ${counted.source} with ${counted.value}`
    for (const field of lastingFields) {
      const other = contradicted(`${field} ${hash}`, block[field] || undefined, node)
      if (other) return `${served} ${lasting[field]} than ${other.source}`
    }
    return undefined
  }

  for (const [height, hash] of finalChain) contradicted(`hash ${height}`, hash, 'the chain')
  for (const { node, event } of events('block'))
    contradicted(`producer ${event.hash}`, event.producer || undefined, `the events of ${node}`)
  const source = `${record.historyBefore?.node} ${timePhrasesOf({ record }).before}`
  for (const block of record.historyBefore?.blocks ?? []) {
    contradicted(`hash ${block.height}`, block.hash, source)
    contradicted(`count ${block.hash}`, block.transactionCount, source)
    for (const field of lastingFields) contradicted(`${field} ${block.hash}`, block[field] || undefined, source)
  }
  return ({ node, at, blocks }) => {
    const [text] = blocks.flatMap((block, index) => changeIn(node, block, blocks[index - 1]) ?? [])
    return text ? [{ text: `an old block has changed: ${text}`, at, nodes: [node], premises: ['disk', 'chain'] }] : []
  }
}

/** Returns whether no reorg reached the heights of a reading, from just before the reading until the end of the run. */
function wasSettled(history: RunHistory, { node, at, blocks }: Reading): boolean {
  const { rounds, finalChain } = history
  const top = blocks.at(-1)?.height ?? 0
  const before = rounds.findLastIndex(round => round.at <= at && round.digests.has(node))
  const chains = rounds.slice(Math.max(0, before)).flatMap(({ views }) => views.filter(({ name }) => name === node))
  const isRecorded = recordedHeights(finalChain)
  // Each sample of the node since then must be on the final chain at the height `top`. A sample may be older than the
  // blocks that were served, and so end below `top`. It is then compared at its own head.
  return chains.every(view => {
    const reached = Math.min(view.height, top)
    if (!isRecorded(reached)) return true
    const highest = finalChain.entries().find(([height]) => height <= reached)
    const [height, hash] = required(highest, 'the block at or below height', reached)
    return chainContains(history, view, { hash, height }) !== false
  })
}
