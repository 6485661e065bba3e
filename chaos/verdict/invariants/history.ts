// Invariant: old blocks, read again after the faults, are those of the chain, and the same on all nodes.
import type { OldBlock, RunRecord } from '../../../api/run.ts'
import type { Finding } from '../../../api/verdict.ts'
import { chainContains } from '../main-chain.ts'
import type { Observations } from '../observations.ts'
import { finding, plural, shortHash } from '../wording.ts'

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
  const changes = readings.flatMap(changeFinder(observations))
  const fields = { limit, figures: { blocks, changed: changes.length }, evidence: [...changes.slice(1), ...problems] }
  if (changes[0]) return measured(false, { value: changes[0], ...fields })
  if (problems[0]) return unmeasured(problems[0], { ...fields, evidence: problems.slice(1) })
  if (blocks === 0) return unknown('no old blocks were read', { limit })
  const value = `${plural(blocks, 'old block')} read again from ${plural(readings.length, 'node')}`
  return measured(true, { value, ...fields })
}

/** Returns a function that names the first block of a reading that differs from the record, or from the readings before it. */
function changeFinder({ finalChain, blocks, events, record }: Observations): (reading: Reading) => string[] {
  const hashes = new Map([...finalChain].map(([height, hash]) => [height, { hash, source: 'the chain' }]))
  const counts = new Map<string, { count: number; source: string }>()
  const bodies = new Map<string, { body: string; source: string }>()
  const producers = new Map(
    events('block').flatMap(({ event }) => (event.producer ? [[event.hash, event.producer]] : [])),
  )
  const source = `${record.historyBefore?.node} before the faults`
  for (const { hash, height, transactionCount: count, body, producer } of record.historyBefore?.blocks ?? []) {
    hashes.getOrInsert(height, { hash, source })
    if (count !== undefined) counts.set(hash, { count, source })
    if (body) bodies.set(hash, { body, source })
    if (producer) producers.getOrInsert(hash, producer)
  }

  function changeIn(node: string, block: OldBlock, below: OldBlock | undefined): string | undefined {
    const { height, hash, parent, transactionCount: count, body, producer } = block
    const right = hashes.getOrInsert(height, { hash, source: node })
    if (right.hash !== hash)
      return `${node} serves ${shortHash(hash)} at height ${height}, where ${right.source} has ${shortHash(right.hash)}`
    if (below?.height === height - 1 && below.hash !== parent)
      return `block ${height} of ${node} is not the child of its block ${below.height}`
    if (producer && producers.getOrInsert(hash, producer) !== producer)
      return `${node} serves block ${height} with another producer`
    if (count === undefined) return undefined
    const served = `${node} serves block ${height} with ${plural(count, 'transaction')}`
    // More than in the events is no change: a client may show a new block before it has the body.
    const had = blocks.known.get(hash)?.transactions ?? 0
    if (count < had) return `${served}, but it had ${had}`
    const counted = counts.getOrInsert(hash, { count, source: node })
    if (counted.count !== count) return `${served}, but ${counted.source} with ${counted.count}`
    const read = body && bodies.getOrInsert(hash, { body, source: node })
    return read && read.body !== body
      ? `${node} and ${read.source} serve block ${height} with different transactions`
      : undefined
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
  // The sample of a node can be older than the blocks that it serves.
  return own.every(view => {
    const height = Math.min(view.height, top)
    const hash = finalChain.get(height)
    return hash === undefined || chainContains(observations, view, { hash, height }) !== false
  })
}
