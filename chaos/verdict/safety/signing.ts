// Finding: no node has proof that an honest validator signed twice.

import { isFinalByVotes } from '../../../api/promises.ts'
import { percentText } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { highestHead } from '../../convergence.ts'
import { proofsAgainst } from '../../faults/twins/effect.ts'
import { isSafeWith, votingPower } from '../../quorum.ts'
import { type CheckResult, orPasses, proofsOf } from '../answer.ts'
import type { RunHistory } from '../history/history.ts'
import type { EventOf } from '../history/rounds.ts'
import { moment } from '../wording.ts'

export function checkSigning(history: RunHistory): CheckResult {
  const { nodes, events, began, record } = history
  const { finality, reportsDoubleSigning, blocks } = record.testnet
  const honest = new Map(nodes.flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])))
  // Nodes also report what they found before this run, and find it again when they sync.
  const earlier = new Set<string>()
  const isOfTwin = twinFinder(history)
  const proofs = events('equivocation').filter(({ event }) => {
    const { at, producer, height } = event
    if (at < began) earlier.add(`${producer} ${height}`)
    // A beacon node may not know which node has a validator, but all of them belong to the testnet.
    return (honest.has(producer) || blocks === 'duties') && !earlier.has(`${producer} ${height}`) && !isOfTwin(event)
  })
  const remarks = twinRemarks(history)
  if (proofs.length === 0 && !reportsDoubleSigning)
    return {
      answers: [],
      remarks,
      unmeasured: isFinalByVotes(finality) ? ['this chain does not promise to report double signing'] : [],
    }
  const offences = [...Map.groupBy(proofs, ({ event }) => event.producer)].map(([producer, its]) => {
    const { at, height } = its.reduce((a, b) => (b.event.at < a.event.at ? b : a)).event
    const witnesses = listed([...new Set(its.map(({ node }) => node))])
    return {
      at,
      text: `${honest.get(producer) ?? producer} signed twice at height ${height}; ${witnesses} had the proof ${moment(history, at)}`,
    }
  })
  return {
    answers: orPasses(
      proofsOf(offences),
      `no node reported a proof${remarks.length > 0 ? ' against a validator without a twin' : ''}`,
    ),
    limit: 'no proof against an honest validator',
    figures: { validators: offences.length },
    remarks,
  }
}

/** Returns, by validator, when its twin was first asked to start. That includes faults which then failed. */
export function twinnedSince({ record, compiled }: RunHistory): Map<string, number> {
  const since = new Map<string, number>()
  for (const { fault, plannedStart } of record.windows)
    for (const name of compiled.get(fault)?.twinNodes?.values() ?? []) since.getOrInsert(name, plannedStart)
  return since
}

/** Returns a function that says whether a twin explains a proof of double signing: one of this run, or of an earlier one. */
function twinFinder(history: RunHistory): (proof: EventOf<'equivocation'>) => boolean {
  const twinned = twinnedSince(history)
  const firstHeight = highestHead(history.rounds.find(({ views }) => views.length > 0))
  return ({ producer, at, height }) => {
    const owner = history.nodes.find(({ validator }) => validator === producer)
    return (owner ? [owner] : history.nodes).some(
      ({ name, twin }) => twin && (height <= firstHeight || at >= (twinned.get(name) ?? Infinity)),
    )
  }
}

/** Says whether the protocol noticed the twins. None promises that, because no node may see both signatures. */
function twinRemarks(history: RunHistory): string[] {
  const { record, eras, windows } = history
  const reactions = [...twinnedSince(history)].map(([name, since]) => {
    const proofs = proofsAgainst(history, name, since)
    const witnesses = listed([...new Set(proofs.map(({ node }) => node))])
    const [first] = proofs.map(({ event }) => event)
    const [before = 0, after = 0] = [eras.findLast(({ at }) => at <= since), eras.at(-1)].map(era =>
      era?.weights.get(name),
    )
    const parts = [
      first &&
        `signed twice at height ${first.height}; ${witnesses} had a proof, the first ${moment(history, first.at)}`,
      after < before && (after === 0 ? 'left the validator set' : `lost weight, from ${before} to ${after}`),
    ].filter(Boolean)
    return parts.length > 0
      ? `${name} ${parts.join('; it ')}`
      : `no node reported a proof against ${name}, whose twin ran`
  })
  const unsafe = windows.flatMap(({ compiled: { twinNodes, selected } }) =>
    twinNodes && !isSafeWith(selected, record.testnet)
      ? `${percentText(votingPower(selected, record.testnet).weight)} of the weight had twins, and with so much no chain is safe`
      : [],
  )
  return [...new Set(unsafe), ...reactions]
}
