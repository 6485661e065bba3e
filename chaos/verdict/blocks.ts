// Finding: blocks that never reached a node, blocks that a node imported twice, and nodes that stopped reporting.

import { shortHash } from '../../api/hash.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { sameChain } from '../convergence.ts'
import { type Observations, replacementsOf } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured, unknown } = finding('blocks', 'Blocks delivered')

/** The last blocks may still be in flight when the record ends. */
const IN_FLIGHT_BLOCKS = 2
const IN_FLIGHT_MS = 1_000
/** A block that a node on another chain still lacks after this time is lost. */
const LOST_MS = 10_000
/** A node without events for this many blocks has stopped reporting; events of fewer may still be in flight. */
const SILENT_BLOCKS = 3

interface Answer {
  readonly at: number
  readonly recent: readonly string[]
  readonly isOnMain: boolean
}

export function checkBlocks(observations: Observations): Finding {
  const { record, full, expected, faults, ended, blocks, newcomers } = observations
  const { lostBlocks } = record.experiment.heal
  const limit = `at most ${lostBlocks} lost, none twice`
  if (!faults) return unknown('no fault was injected', { limit })
  const made = [...blocks.known.values()].filter(({ madeAt }) => madeAt >= faults.from)
  if (made.length === 0) return unmeasured('no block was recorded', { limit })

  const main = mainChain(observations)
  const replaced = replacementsOf(observations)
  const lost: string[] = []
  const unreported: string[] = []
  let deliveries = 0
  for (const node of full.filter(name => expected.includes(name))) {
    // A node that joined later synchronises earlier blocks, and one that takes a snapshot skips them.
    const since = newcomers.get(node)?.followsAt ?? 0
    const snapshots = observations.events('snapshot').filter(entry => entry.node === node)
    const skippedTo = Math.max(0, ...snapshots.map(({ event }) => event.height))
    const last = lastAnswer(observations, node)
    const due = main
      .map(hash => blocks.known.get(hash)!)
      .filter(({ height }) => height > skippedTo)
      .filter(({ madeAt }) => madeAt >= since && madeAt <= (last?.at ?? ended) - IN_FLIGHT_MS)
    deliveries += due.length
    const missing = due.filter(({ arrivals }) => !arrivals.has(node))
    if (missing.length === 0) continue
    // A node on the main chain has all of its blocks, even if their events were not recorded.
    if (!last?.isOnMain) {
      const own = last?.recent ?? []
      // In a record that is too short for a heal, no block counts as lost.
      const isOver = ended - faults.to >= record.experiment.heal.withinMs
      const old = missing.filter(({ hash, madeAt }) => isOver && madeAt < ended - LOST_MS && !own.includes(hash))
      lost.push(...old.map(({ hash }) => `${shortHash(hash)} never reached ${node}`))
    } else if (missing.length >= SILENT_BLOCKS && !replaced.has(node) && !observations.hasGap(node, faults.from, ended))
      unreported.push(`${node} reported no event for ${plural(missing.length, 'block')} of its chain`)
  }
  const twice = made.flatMap(({ hash, arrivals }) =>
    [...arrivals.values()]
      .filter(({ node, times }) => times > 1 && !replaced.has(node) && !observations.hasGap(node, faults.from, ended))
      .map(({ node, times }) => `${node} imported ${shortHash(hash)} ${times} times`),
  )
  const others = Math.max(0, made.length - main.length - IN_FLIGHT_BLOCKS)
  const figures = {
    deliveries,
    lost: lost.length,
    duplicated: twice.length,
    mainChainBlocks: main.length,
    otherBlocks: others,
  }
  const gaps = record.gaps
    .filter(({ node, to }) => to >= faults.from && observations.hasGap(node, faults.from, ended))
    .map(({ node, from, to }) => `${node}: events of ${span(to - from)} may be missing`)
  const fields = { limit, figures, evidence: [...lost, ...twice, ...unreported, ...gaps] }
  const value = `${lost.length} of ${deliveries} deliveries lost, ${twice.length} duplicated; ${plural(others, 'block')} off the main chain`
  if (lost.length > lostBlocks || twice.length > 0) return measured(false, { value, ...fields })
  if (main.length === 0) return unmeasured('the main chain is not recorded', fields)
  if (unreported.length > 0) return unmeasured(`events are missing: ${listed(unreported, 3)}`, fields)
  return measured(true, { value, ...fields })
}

/** The chain of a node when it last answered after the faults; undefined when it never did. */
function lastAnswer({ after }: Observations, node: string): Answer | undefined {
  const round = after.findLast(({ views }) => views.some(({ name }) => name === node))
  const view = round?.views.find(({ name }) => name === node)
  if (!round || !view) return undefined
  const lead = round.views.reduce((a, b) => (a.height >= b.height ? a : b))
  return { at: round.answeredAt.get(node)!, recent: view.recent, isOnMain: sameChain(view, lead) }
}

/** Blocks of the highest head's chain at the end, back to the first fault, without those still in flight. */
function mainChain({ blocks, after, faults }: Observations): string[] {
  const last = after.findLast(({ views }) => views.length > 0)
  if (!last) return []
  const lead = last.views.reduce((a, b) => (a.height >= b.height ? a : b))
  const main: string[] = []
  for (let hash = lead.recent[IN_FLIGHT_BLOCKS]; hash !== undefined; hash = blocks.parents.get(hash)) {
    const block = blocks.known.get(hash)
    if (!block || block.madeAt < faults!.from) break
    if (block.madeAt <= last.at - IN_FLIGHT_MS) main.push(hash)
  }
  return main
}
