// Twins took effect when their partition did, and both copies of each validator ran and signed.

import { plural } from '../../../foundation/format.ts'
import { belowMadeAt, CLOCK_MS } from '../../verdict/block-history.ts'
import type { Observations, Window } from '../../verdict/observations.ts'
import type { FaultEffect } from '../effect.ts'
import { partitionEffect } from '../partition/effect.ts'
/** The proofs that the validator signed twice at a height that the chain had not passed before that time, earliest first. */
export function proofsAgainst({ events, nodeOf, rounds }: Observations, name: string, since: number) {
  const last = rounds.findLast(({ at, digests }) => at <= since && digests.size > 0)
  const final = Math.min(...(last?.digests.values().map(({ finalized }) => finalized.height) ?? [0]))
  return events('equivocation')
    .filter(({ event }) => event.producer === nodeOf(name)?.validator && event.at >= since && event.height > final)
    .sort((a, b) => a.event.at - b.event.at)
}

/** Counts the blocks that a side made while it was cut off, and those of them that the validator's key proposed or signed. */
function workOn(observations: Observations, { from, to }: Window, side: readonly string[], name: string) {
  const { events, blocks, record, nodeOf } = observations
  const key = nodeOf(name)?.validator ?? ''
  const [made, signed] = [new Set<string>(), new Set<string>()]
  for (const { node, event } of events('block')) {
    const block = blocks.known.get(event.hash)!
    const begunAt = record.testnet.finality === 'instant' ? belowMadeAt(blocks, block) : block.madeAt
    if (!side.includes(node) || begunAt < from + CLOCK_MS || event.at >= to) continue
    made.add(block.hash)
    if (block.maker === name || event.unsigned?.includes(key) === false) signed.add(block.hash)
  }
  return { made: made.size, signed: signed.size }
}

export function twinsEffect(observations: Observations, window: Window): FaultEffect {
  const cut = partitionEffect(observations, window)
  const { twinNodes, sides: [near = [], far = []] = [] } = window.compiled
  if (cut.seen !== true) return cut
  const pairs = [...twinNodes!].map(([twin, name]) => {
    const [own, other] = [workOn(observations, window, near, name), workOn(observations, window, far, name)]
    const hasRun = observations.rounds.some(
      ({ at, digests }) => at > window.from && at < window.to && digests.has(name),
    )
    const text = (node: string, { made, signed }: typeof own): string =>
      made === 0
        ? `the side of ${node} made no block`
        : `${node} signed ${signed} of ${plural(made, 'block')} of its side`
    // A side without the quorum may make no block, and its signatures then appear nowhere. Only the twin is new, and needs one.
    const haveSigned = other.signed > 0 && (own.signed > 0 || (own.made === 0 && hasRun))
    return {
      isProven: haveSigned || proofsAgainst(observations, name, window.record.plannedStart).length > 0,
      text: `${text(twin, other)}, and ${hasRun ? text(name, own) : `${name} did not answer`}`,
    }
  })
  const lines = [...cut.lines, ...pairs.map(({ text }) => text)]
  const open = pairs.find(({ isProven }) => !isProven)
  if (!open) return { ...cut, lines, why: `${cut.why}; ${pairs.map(({ text }) => text).join('; ')}` }
  const why = `nothing shows that both copies signed: ${open.text}; lengthen the fault, or change \`twins.with\``
  return { ...cut, lines, seen: null, why }
}
