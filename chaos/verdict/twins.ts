// The fault `twins`: it took effect when both copies of each validator ran and signed. The finding says whether the protocol noticed.
import type { Finding } from '../../api/verdict.ts'
import { percentText, plural } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { highestHead } from '../convergence.ts'
import { isSafeWith, votingPower } from '../quorum.ts'
import { belowMadeAt, CLOCK_MS } from './block-history.ts'
import { partitionEffect } from './effect-partition.ts'
import type { FaultEffect } from './effect-seen.ts'
import type { Observations, Window } from './observations.ts'
import type { EventOf } from './rounds.ts'
import { finding, moment } from './wording.ts'

const { measured, unknown } = finding('twins', 'Twins noticed')

/** Returns, by validator, when its twin was first asked to start. That includes faults which then failed. */
export function twinnedSince({ record, compiled }: Observations): Map<string, number> {
  const since = new Map<string, number>()
  for (const { fault, plannedStart } of record.windows)
    for (const name of compiled.get(fault)?.twins?.values() ?? []) since.getOrInsert(name, plannedStart)
  return since
}

/** Returns a function that says whether a twin explains a proof of double signing: one of this run, or of an earlier one. */
export function isOfTwin(observations: Observations): (proof: EventOf<'equivocation'>) => boolean {
  const twinned = twinnedSince(observations)
  const firstHeight = highestHead(observations.rounds.find(({ views }) => views.length > 0))
  return ({ producer, at, height }) => {
    const owner = observations.nodes.find(({ validator }) => validator === producer)
    // A beacon node may not know which node has a validator.
    return (owner ? [owner] : observations.nodes).some(
      ({ name, twin }) => twin && (height <= firstHeight || at >= (twinned.get(name) ?? Number.POSITIVE_INFINITY)),
    )
  }
}

/** The proofs that the validator signed twice at a height that the chain had not passed before that time, earliest first. */
function proofsAgainst({ events, nodeOf, rounds }: Observations, name: string, since: number) {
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

/** The effect of a partition, and of its twins if it has any. */
export function cutEffect(observations: Observations, window: Window): FaultEffect {
  const cut = partitionEffect(observations, window)
  const { twins, sides: [near = [], far = []] = [] } = window.compiled
  if (!twins || cut.seen !== true) return cut
  const pairs = [...twins].map(([twin, name]) => {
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

/** It never fails: no protocol promises to notice every double signature, because no node may see both. */
export function checkTwinsNoticed(observations: Observations): Finding | undefined {
  const { record, eras, windows } = observations
  const twinned = twinnedSince(observations)
  if (twinned.size === 0) return undefined
  const reactions = [...twinned].map(([name, since]) => {
    const proofs = proofsAgainst(observations, name, since)
    const [first] = proofs
    const witnesses = listed([...new Set(proofs.map(({ node }) => node))])
    const before = eras.findLast(({ at }) => at <= since)?.weights.get(name) ?? 0
    const after = eras.at(-1)?.weights.get(name) ?? 0
    const parts = [
      first &&
        `signed twice at height ${first.event.height}; ${witnesses} had a proof, the first ${moment(observations, first.event.at)}`,
      after < before && (after === 0 ? 'left the validator set' : `lost weight, from ${before} to ${after}`),
    ].filter(Boolean)
    const unseen = record.testnet.reportsDoubleSigning
      ? `no node reported a proof against ${name}`
      : `${name} kept its weight, and this chain does not promise to report proofs`
    return { isNoticed: parts.length > 0, text: parts.length > 0 ? `${name} ${parts.join('; it ')}` : unseen }
  })
  const unsafe = windows.flatMap(({ compiled: { twins, selected } }) =>
    twins && !isSafeWith(selected, record.testnet)
      ? [
          `${percentText(votingPower(selected, record.testnet).weight)} of the weight had twins, and with so much no chain is safe`,
        ]
      : [],
  )
  const noticed = reactions.filter(({ isNoticed }) => isNoticed).length
  const value = [...new Set(unsafe), ...reactions.map(({ text }) => text)].join('; ')
  const fields = { limit: 'none', figures: { twinned: twinned.size, noticed } }
  return noticed > 0 ? measured(true, { value, ...fields }) : unknown(value, fields)
}
