// Judges whether the fault `twins` took effect. A *twin* is a second node with a validator's signing key, on the other
// side of a partition. The fault took effect if the partition did, and both copies of each validator ran and signed.

import { hasSignatureOf } from '../../../api/observing/signers.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { proposedAfter } from '../../history/chain/blocks.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { FaultEffect } from '../effect.ts'
import { partitionEffect } from '../partition/effect.ts'
/**
 * Returns the proofs that the validator signed twice, earliest first. Only proofs since this time count, and only for
 * heights that were not yet final then.
 */
export function proofsAgainst({ events, nodeOf, rounds }: RunHistory, name: string, since: number) {
  const last = rounds.findLast(({ at, digests }) => at <= since && digests.size > 0)
  const final = Math.min(...(last?.digests.values().map(({ finalized }) => finalized.height) ?? [0]))
  return events('equivocation')
    .filter(({ event }) => event.producer === nodeOf(name)?.validator && event.at >= since && event.height > final)
    .sort((a, b) => a.event.at - b.event.at)
}

/**
 * Counts the blocks that a side made while it was cut off, and those of them that the validator's key proposed
 * or signed.
 */
function countSignedBlocks(history: RunHistory, { from, to }: Window, side: readonly string[], name: string) {
  const { events, blocks, nodeOf } = history
  const made = new Set<string>()
  const signed = new Set<string>()
  for (const { node, event } of events('block')) {
    const block = required(blocks.known.get(event.hash), 'block', event.hash)
    const begunAt = proposedAfter(history, block)
    if (!side.includes(node) || begunAt < from + CLOCK_MS || event.at >= to) continue
    made.add(block.hash)
    if (block.maker === name || hasSignatureOf(event, nodeOf(name) ?? {})) signed.add(block.hash)
  }
  return { made: made.size, signed: signed.size }
}

export function twinsEffect(history: RunHistory, window: Window): FaultEffect {
  const cut = partitionEffect(history, window)
  const { twinNodes, sides: [near = [], far = []] = [] } = window.compiled
  if (cut.holds !== true) return cut
  const pairs = [...required(twinNodes, 'the list of twins')].map(([twin, name]) => {
    const own = countSignedBlocks(history, window, near, name)
    const other = countSignedBlocks(history, window, far, name)
    const hasRun = history.rounds.some(({ at, digests }) => at > window.from && at < window.to && digests.has(name))
    const text = (node: string, { made, signed }: typeof own): string =>
      made === 0
        ? `the side of ${node} made no block`
        : `${node} signed ${signed} of ${plural(made, 'block')} of its side`
    // A side without the quorum may make no block, and its signatures then appear nowhere. So only the twin, which is
    // new, must have a signature in a block.
    const haveSigned = other.signed > 0 && (own.signed > 0 || (own.made === 0 && hasRun))
    return {
      isProven: haveSigned || proofsAgainst(history, name, window.record.plannedStart).length > 0,
      text: `${text(twin, other)}, and ${hasRun ? text(name, own) : `${name} did not answer`}`,
    }
  })
  const lines = [...cut.lines, ...pairs.map(({ text }) => text)]
  const open = pairs.find(({ isProven }) => !isProven)
  if (!open) return { ...cut, lines, text: `${cut.text}; ${pairs.map(({ text }) => text).join('; ')}` }
  const text = `nothing shows that both copies signed: ${open.text}; lengthen the fault, or change \`twins.with\``
  return { ...cut, lines, holds: null, text }
}
