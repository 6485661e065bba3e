// Finding: whether the protocol noticed that validators had twins.
import type { Finding } from '../../api/verdict.ts'
import { percentText } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { highestHead } from '../convergence.ts'
import { proofsAgainst } from '../faults/twins/effect.ts'
import { isSafeWith, votingPower } from '../quorum.ts'
import type { Observations } from './observations.ts'
import type { EventOf } from './rounds.ts'
import { finding, moment } from './wording.ts'

const { measured, unknown } = finding('twins', 'Twins noticed')

/** Returns, by validator, when its twin was first asked to start. That includes faults which then failed. */
export function twinnedSince({ record, compiled }: Observations): Map<string, number> {
  const since = new Map<string, number>()
  for (const { fault, plannedStart } of record.windows)
    for (const name of compiled.get(fault)?.twinNodes?.values() ?? []) since.getOrInsert(name, plannedStart)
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
  const unsafe = windows.flatMap(({ compiled: { twinNodes, selected } }) =>
    twinNodes && !isSafeWith(selected, record.testnet)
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
