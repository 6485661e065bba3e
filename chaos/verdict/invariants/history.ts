// Invariant: old blocks, read again after the faults, are those of the chain, and the same on all nodes.

import { shortHash } from '../../../api/hash.ts'
import type { Finding } from '../../../api/verdict.ts'
import { plural } from '../../../foundation/format.ts'
import { HISTORY_PAGE_BLOCKS, type OldBlock, type RunRecord } from '../../record.ts'
import { recordedHeights } from '../block-history.ts'
import { chainContains } from '../main-chain.ts'
import type { Observations } from '../observations.ts'
import { finding } from '../wording.ts'

const { measured, unmeasured, unknown } = finding('history', 'History unchanged')
const limit = 'every node serves the same old blocks as before'

type Reading = RunRecord['history'][number]

export function checkHistory(observations: Observations): Finding {
  const { history } = observations.record
  const readings = history.filter(reading => wasSettled(observations, reading))
  const problems = history.flatMap(reading => {
    const { node, problem } = reading
    if (problem !== undefined) return [`${node}: ${problem}`]
    return readings.includes(reading) ? [] : [`${node}: a reorg reached the blocks that were read`]
  })
  const blocks = readings.reduce((sum, { blocks }) => sum + blocks.length, 0)
  const changes = [...readings.flatMap(changeFinder(observations)), ...lostStarts(observations.record)]
  const fields = { limit, figures: { blocks, changed: changes.length }, evidence: [...changes.slice(1), ...problems] }
  if (changes[0]) return measured(false, { value: changes[0], ...fields })
  if (problems[0]) return unmeasured(problems[0], { ...fields, evidence: problems.slice(1) })
  if (blocks === 0) return unknown('no old blocks were read', { limit })
  const value = `${plural(blocks, 'old block')} read again from ${plural(readings.length, 'node')}`
  return measured(true, { value, ...fields })
}

/** Names the nodes of a chain that does not prune which lack its first blocks. Every reading asks for the first page. */
function lostStarts({ testnet, history, historyBefore }: RunRecord): string[] {
  const starts = [historyBefore ?? [], history]
    .flat()
    .flatMap(({ node, blocks: [first] }) => (first ? { node, height: first.height } : []))
  const [oldest] = starts.toSorted((a, b) => a.height - b.height)
  if (testnet.prunes !== false || !oldest || oldest.height > HISTORY_PAGE_BLOCKS) return []
  return history.flatMap(({ node, blocks: [first], problem }) =>
    first && problem === undefined && first.height > oldest.height
      ? `${node} does not serve block ${oldest.height}, as ${oldest.node} did; the oldest that was read is ${first.height}. A chain that prunes says \`promises.prunes: true\``
      : [],
  )
}

/** What a block has for good, and the words for a difference. An empty text or 0 means that the client does not know it. */
const lasting = {
  producer: 'another producer',
  timestamp: 'another time',
  body: 'another list of transactions',
} as const
const lastingFields = Object.keys(lasting) as (keyof typeof lasting)[]

/** Returns a function that names the first block of a reading that differs from the record, or from the readings before it. */
function changeFinder({ finalChain, blocks, events, record }: Observations): (reading: Reading) => string[] {
  const known = new Map<string, { readonly value: string | number; readonly source: string }>()
  /** Remembers the first value of a fact, and returns that one when this value contradicts it. */
  function contradicted(fact: string, value: string | number | undefined, source: string) {
    if (value === undefined) return undefined
    const first = known.getOrInsert(fact, { value, source })
    return first.value === value ? undefined : first
  }

  function changeIn(node: string, block: OldBlock, below: OldBlock | undefined): string | undefined {
    const { height, hash, parent, transactionCount: count } = block
    const right = contradicted(`hash ${height}`, hash, node)
    if (right)
      return `${node} serves ${shortHash(hash)} at height ${height}, where ${right.source} has ${shortHash(`${right.value}`)}`
    if (below?.height === height - 1 && below.hash !== parent)
      return `block ${height} of ${node} is not the child of its block ${below.height}`
    const served = `${node} serves block ${height} with`
    // More than in the events is no change: a client may show a new block before it has the body.
    const had = blocks.known.get(hash)?.transactions ?? 0
    if (count !== undefined && count < had) return `${served} ${plural(count, 'transaction')}, but it had ${had}`
    const counted = contradicted(`count ${hash}`, count, node)
    if (counted) return `${served} ${plural(count!, 'transaction')}, but ${counted.source} with ${counted.value}`
    for (const field of lastingFields) {
      const other = contradicted(`${field} ${hash}`, block[field] || undefined, node)
      if (other) return `${served} ${lasting[field]} than ${other.source}`
    }
    return undefined
  }

  for (const [height, hash] of finalChain) contradicted(`hash ${height}`, hash, 'the chain')
  for (const { node, event } of events('block'))
    contradicted(`producer ${event.hash}`, event.producer || undefined, `the events of ${node}`)
  const source = `${record.historyBefore?.node} before the faults`
  for (const block of record.historyBefore?.blocks ?? []) {
    contradicted(`hash ${block.height}`, block.hash, source)
    contradicted(`count ${block.hash}`, block.transactionCount, source)
    for (const field of lastingFields) contradicted(`${field} ${block.hash}`, block[field] || undefined, source)
  }
  return ({ node, blocks }) =>
    blocks.flatMap((block, index) => changeIn(node, block, blocks[index - 1]) ?? []).slice(0, 1)
}

/** Whether no reorg reached the heights of the reading from just before it until the end. */
function wasSettled(observations: Observations, { node, at, blocks }: Reading): boolean {
  const { rounds, finalChain } = observations
  const top = blocks.at(-1)?.height ?? 0
  const before = rounds.findLastIndex(round => round.at <= at && round.digests.has(node))
  const own = rounds.slice(Math.max(0, before)).flatMap(({ views }) => views.filter(({ name }) => name === node))
  const isRecorded = recordedHeights(finalChain)
  // The sample of a node can be older than the blocks that it serves.
  return own.every(view => {
    const reached = Math.min(view.height, top)
    if (!isRecorded(reached)) return true
    const [height, hash] = finalChain.entries().find(([height]) => height <= reached)!
    return chainContains(observations, view, { hash, height }) !== false
  })
}
