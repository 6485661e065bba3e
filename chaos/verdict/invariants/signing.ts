// Invariant: no node has proof that an honest validator signed twice.
import { isFinalByVotes } from '../../../api/promises.ts'
import type { Finding } from '../../../api/verdict.ts'
import { listed } from '../../../foundation/listed.ts'
import type { Observations } from '../observations.ts'
import { isOfTwin } from '../twins.ts'
import { finding, moment } from '../wording.ts'
import { earliestFirst } from './violation.ts'

const { measured, unknown } = finding('signing', 'No double signing')
const limit = 'no proof against an honest validator'

/** Returns undefined for a chain without votes, unless its clients report proofs anyway. */
export function checkSigning(observations: Observations): Finding | undefined {
  const { nodes, events, began, record } = observations
  const honest = new Map(nodes.flatMap(({ name, validator }) => (validator ? [[validator, name]] : [])))
  // Nodes also report what they found before this run, and find it again when they sync.
  const earlier = new Set<string>()
  const isExcused = isOfTwin(observations)
  const proofs = events('equivocation').filter(({ event }) => {
    const { at, producer, height } = event
    if (isExcused(event)) return false
    if (at < began) earlier.add(`${producer} ${height}`)
    // A beacon node may not know which node has a validator, but all of them belong to the testnet.
    return (honest.has(producer) || record.testnet.blocks === 'duties') && !earlier.has(`${producer} ${height}`)
  })
  const { finality, reportsDoubleSigning } = record.testnet
  if (proofs.length === 0 && !reportsDoubleSigning)
    return isFinalByVotes(finality) ? unknown('this chain does not promise to report proofs', { limit }) : undefined
  const offences = [...Map.groupBy(proofs, ({ event }) => event.producer)].map(([producer, its]) => {
    const { at, height } = its.reduce((a, b) => (b.event.at < a.event.at ? b : a)).event
    const witnesses = listed([...new Set(its.map(({ node }) => node))])
    return {
      at,
      text: `${honest.get(producer) ?? producer} signed twice at height ${height}; ${witnesses} had the proof ${moment(observations, at)}`,
    }
  })
  const [first, ...later] = earliestFirst(offences).map(({ text }) => text)
  const fields = { limit, figures: { validators: offences.length }, evidence: later }
  return measured(first === undefined, {
    value:
      first ??
      `no node reported a proof${events('equivocation').some(({ event }) => isExcused(event)) ? ' against a validator without a twin' : ''}`,
    ...fields,
  })
}
