// Finding: no node banned an honest peer. The network may heal around a ban, so no other finding has to show it.
import type { Finding } from '../../api/verdict.ts'
import type { Observations } from './observations.ts'
import { twinnedSince } from './twins.ts'
import { finding, moment } from './wording.ts'

const { measured } = finding('bans', 'No honest peer banned')

/** Returns undefined without such a ban: most clients do not report theirs, so a tick would prove nothing. */
export function checkBans(observations: Observations): Finding | undefined {
  const { events, began, nodeOf } = observations
  const twinned = twinnedSince(observations)
  const bans = events('peer').flatMap(({ node, event: { at, peer, reason } }) => {
    const name = nodeOf(peer)?.name
    // A validator whose twin has run did sign twice.
    if (at < began || name === undefined || twinned.has(name) || !reason.startsWith('banned')) return []
    return { at, text: `${node} dropped ${name} ${moment(observations, at)} (${reason})` }
  })
  const [first, ...later] = bans.sort((a, b) => a.at - b.at).map(({ text }) => text)
  if (first === undefined) return undefined
  return measured(false, { value: first, limit: 'no ban', figures: { bans: bans.length }, evidence: later })
}
