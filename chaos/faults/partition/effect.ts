// Judges whether a partition took effect. It did if it blocked traffic, nothing passed it, and its sides could not hear
// each other through other nodes.

import { can } from '../../../api/abilities.ts'
import { required } from '../../../foundation/required.ts'
import { byteText, plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { type BlockFacts, proposedAfter } from '../../history/chain/blocks.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { FaultEffect } from '../effect.ts'

/** A message names at most this many nodes of a side, or of those that connect two sides. */
const MAX_NAMED = 3

export function partitionEffect(history: RunHistory, window: Window): FaultEffect {
  const { record } = window
  const links = record.counters.flatMap(({ links }) => links)
  const held = links.reduce((sum, { heldBytes }) => sum + heldBytes, 0)
  const leaked = links.reduce((sum, { leakedBytes }) => sum + leakedBytes, 0)
  const crossed = crossings(history, window)
  const connection = findLastingConnection(history, window)
  // The kernel drops the traffic, whereas relays hold it back.
  const isDropped = history.record.injector === 'kernel'
  const stopped = `${byteText(held)} of traffic ${isDropped ? 'dropped' : 'held back'}`
  const lines = [
    `in force for ${span(window.to - window.from)} at ${listed(record.targets)}`,
    isDropped ? stopped : `${stopped}, ${byteText(leaked)} leaked`,
    ...crossed.map(
      ({ node, block }) =>
        `block ${block.height} of ${block.maker || 'an unknown producer'} reached ${node} across the cut`,
    ),
    ...(connection ? [connection] : []),
  ]
  const figures = { heldBytes: held, leakedBytes: leaked, blocksAcross: crossed.length }
  const result = (holds: boolean | null, text: string): FaultEffect => ({ holds, text, lines, figures })
  if (connection) return result(false, connection)
  if (record.counters.length === 0) return result(null, 'no node reported its link counters')
  if (leaked > 0) return result(false, `${byteText(leaked)} leaked through`)
  const fix = can(history.record.testnet, 'members') ? '' : '; the Testnet must name every node that relays blocks'
  if (crossed.length > 0)
    return result(
      false,
      `${plural(new Set(crossed.map(({ block }) => block.hash)).size, 'block')} crossed the cut${fix}`,
    )
  if (held === 0) return { ...result(false, 'it blocked no traffic'), isIdle: true }
  return result(true, `${stopped}, and nothing crossed the cut`)
}

/** Returns the blocks that were made during the partition and reached a node to which their makers had no path. */
function crossings(history: RunHistory, window: Window): { node: string; block: BlockFacts }[] {
  const { blocks, rounds, full, record } = history
  const { from, to } = window
  // A block has crossed only if it had no path under all faults together, and none under this fault alone. Otherwise it
  // may have leaked through the cut of another fault, which says nothing about this one.
  const networks = [history.connectivity, history.connectivity.only(window.compiled)]
  const last = rounds.findLast(({ at }) => at > from && at < to - CLOCK_MS)
  // A network that Trellis has not started may have nodes that it does not know, and that no link rule cuts. They may
  // have made a block, so a block without a known maker counts there too.
  const isOpen = !can(record.testnet, 'members')
  const made = [...blocks.known.values()].filter(
    block =>
      (block.maker || isOpen) &&
      proposedAfter({ blocks, record }, block) >= from + CLOCK_MS &&
      block.madeAt < to - CLOCK_MS,
  )
  return made.flatMap(block =>
    full.flatMap(node => {
      // The node had the block when it reported its arrival, or at the latest when the last sample of the cut listed
      // it.
      const isListed = last?.views.find(({ name }) => name === node)?.recent.includes(block.hash)
      const listedAt = isListed ? required(last?.answeredAt.get(node), 'the time of the answer of', node) : to
      const at = Math.min(block.arrivals.get(node) ?? to, listedAt)
      const hasPath = () =>
        networks.some(it => {
          const sourcesOf = (name: string) => it.reaching(name, Math.min(block.notBefore, at), at)
          if (block.maker) return sourcesOf(node).has(block.maker)
          // If the maker is unknown, the block may have come from any node. So for each node that already had it, some
          // node must be able to reach both that one and this one.
          return block.arrivals
            .entries()
            .every(([other, since]) => since > at || !sourcesOf(node).isDisjointFrom(sourcesOf(other)))
        })
      return at >= to - CLOCK_MS || hasPath() ? [] : [{ node, block }]
    }),
  )
}

/**
 * Describes the nodes through which the sides could hear each other for most of the fault's time. Returns undefined if
 * they could not.
 */
function findLastingConnection({ connectivity }: RunHistory, { compiled, from, to }: Window): string | undefined {
  const { sides } = compiled
  if (!sides) return undefined
  const meet = connectivity
    .between({ from, to })
    .map(span => ({ way: describeConnection(sides, node => span.network.heardBy(node)), ms: span.to - span.from }))
  const apartMs = meet.reduce((sum, { way, ms }) => sum + (way === undefined ? ms : 0), 0)
  return apartMs * 2 < to - from ? meet.find(({ way }) => way !== undefined)?.way : undefined
}

/**
 * Describes the first two sides that can still reach each other through nodes that are on no side. Returns undefined if
 * all sides are apart.
 */
export function describeConnection(
  sides: readonly (readonly string[])[],
  heardBy: (node: string) => ReadonlySet<string>,
): string | undefined {
  for (const [index, side] of sides.entries()) {
    for (const other of sides.slice(index + 1)) {
      const a = side.find(name => other.some(across => heardBy(name).has(across) && heardBy(across).has(name)))
      if (a === undefined) continue
      const onSides = new Set(sides.flat())
      const over = [...heardBy(a)].filter(name => !onSides.has(name) && heardBy(name).has(a))
      const way = over.length > 0 ? ` through ${listed(over, MAX_NAMED)}` : ''
      return `${listed(side, MAX_NAMED)} and ${listed(other, MAX_NAMED)} can still reach each other${way}`
    }
  }
  return undefined
}
