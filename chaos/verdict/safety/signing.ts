// The finding `signing`: no node has proof that an honest validator signed twice. A validator is not honest once its
// *twin* has run, which is a second node with its key.

import { listed } from '../../../foundation/text/listed.ts'
import { twinnedSince, twinRemarks } from '../../faults/twins/reactions.ts'
import type { RunHistory } from '../../history/history.ts'
import type { EventOf } from '../../history/rounds.ts'
import { moment } from '../../history/wording.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { type CheckResult, orPasses, proofsOf } from '../answer.ts'

export function checkSigning(history: RunHistory): CheckResult {
  const { nodes, events, countsFrom, record } = history
  const { reportsDoubleSigning, blocks, attackers } = record.testnet
  const honest = new Map(nodes.flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])))
  // A proof from before this run does not count, even if a node finds it again while it syncs.
  const earlier = new Set<string>()
  const isOfTwin = twinFinder(history)
  const reported = events('equivocation').filter(({ event }) => {
    const { at, producer, height } = event
    if (at < countsFrom) earlier.add(`${producer} ${height}`)
    return !earlier.has(`${producer} ${height}`) && !isOfTwin(event)
  })
  // With duties, a beacon node may name a validator that Trellis cannot match to a node. All validators of such a chain
  // belong to the testnet, so the proof counts anyway.
  const proofs = reported.filter(({ event }) => honest.has(event.producer) || blocks === 'duties')
  // Without attackers, a proof against an unknown key may be against an honest validator under another name.
  const gaps = (attackers ? [] : reported.slice(0, 1)).map(({ node, event }) => ({
    reason: `${node} has a proof against ${event.producer}, which is no validator that Trellis knows`,
    fix: 'let the client report the name or public key of a validator of the file',
  }))
  const remarks = twinRemarks(history)
  if (proofs.length === 0 && !reportsDoubleSigning) return { answers: [], remarks, gaps }
  const offences = [...Map.groupBy(proofs, ({ event }) => event.producer)].map(([producer, its]) => {
    const { at, height } = its.reduce((a, b) => (b.event.at < a.event.at ? b : a)).event
    const reporters = listed([...new Set(its.map(({ node }) => node))])
    const node = honest.get(producer)
    const evidence = [`${reporters} had the proof ${moment(history, at)}`]
    return { at, nodes: node ? [node] : [], text: `${node ?? producer} signed twice at height ${height}`, evidence }
  })
  const against = remarks.length > 0 ? ' against a validator without a twin' : ''
  return {
    answers: orPasses(proofsOf(offences), `no node reported a proof${against}`),
    limit: 'no proof against an honest validator',
    checked: { count: nodes.filter(({ weight }) => weight > 0).length, unit: 'validator' },
    passTitle: events('equivocation').length > 0 && 'No honest double signing',
    figures: { validators: offences.length },
    remarks,
    gaps: proofs.length > 0 ? [] : gaps,
  }
}

/**
 * Returns a function that says whether a twin explains a proof of double signing. A twin is a second node with a
 * validator's key, which this run or an earlier one has started.
 */
function twinFinder(history: RunHistory): (proof: EventOf<'equivocation'>) => boolean {
  const twinned = twinnedSince(history)
  const firstHeight = highestHead(history.rounds.find(({ views }) => views.length > 0))
  return ({ producer, at, height }) => {
    // If the key matches no node, any twin may explain the proof. Heights up to `firstHeight` are from before this run.
    const owner = history.nodes.find(({ validator }) => validator === producer)
    return (owner ? [owner] : history.nodes).some(
      ({ name, twin }) => twin && (height <= firstHeight || at >= (twinned.get(name) ?? Infinity)),
    )
  }
}
