// Describes for the verdict when twins ran, and how the chain reacted to them. A *twin* is a second node with a
// validator's signing key, which makes that validator sign twice.

import { percentText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { validatorsAt } from '../../history/chain/validator-sets.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import { isSafeWith, votingPower } from '../../model/chain/quorum.ts'
import { proofsAgainst } from './effect.ts'

/** Returns, by validator, when its twin was first asked to start. That includes faults which then failed. */
export function twinnedSince({ record, compiled }: RunHistory): Map<string, number> {
  const since = new Map<string, number>()
  for (const { fault, plannedStart } of record.windows)
    for (const name of compiled.get(fault)?.twinNodes?.values() ?? []) since.getOrInsert(name, plannedStart)
  return since
}

/**
 * Returns remarks on whether the protocol noticed the twins. They are no findings: no protocol promises to notice,
 * because it may be that no node sees both signatures.
 */
export function twinRemarks(history: RunHistory): string[] {
  const { record, windows } = history
  const reactions = [...twinnedSince(history)].map(([name, since]) => {
    const proofs = proofsAgainst(history, name, since)
    const witnesses = listed([...new Set(proofs.map(({ node }) => node))])
    const [first] = proofs.map(({ event }) => event)
    const [before = 0, after = 0] = [since, Infinity].map(at => validatorsAt(history, at).get(name))
    const parts = [
      first &&
        `signed twice at height ${first.height}; ${witnesses} had a proof, the first ${moment(history, first.at)}`,
      after < before && (after === 0 ? 'left the validator set' : `lost weight, from ${before} to ${after}`),
    ].filter(Boolean)
    return parts.length > 0
      ? `${name} ${parts.join('; it ')}`
      : `no node reported a proof against ${name}, whose twin ran`
  })
  const unsafe = windows.flatMap(({ compiled: { twinNodes, selected }, from }) =>
    twinNodes && !isSafeWith(selected, record.testnet, validatorsAt(history, from))
      ? `${percentText(votingPower(selected, record.testnet, validatorsAt(history, from)).weight)} of the weight had twins, and with so much no chain is safe`
      : [],
  )
  return [...new Set(unsafe), ...reactions]
}
