// Finding: victims dropped the identities that attacked them. It decides a verdict only when the attack has `dropWithin`.
import { underAttack } from './attack.ts'
import { finding, listed, plural, span } from './wording.ts'

const { measured, unmeasured, unknown } = finding('recognised', 'Attackers recognised')

/** Reasons of disconnections that node/peers/score.ts gives. */
export const FOR_MISBEHAVIOUR = /^(banned|score too low)/

export const attackersRecognised = underAttack(({ events, hasGap }, { from, to, action, tallies, record }) => {
  const drops = events('peer').filter(
    ({ event }) => FOR_MISBEHAVIOUR.test(event.reason) && event.at >= record.plannedStart && event.at <= to,
  )
  const pairs = tallies.flatMap(({ peerId, reached }) =>
    reached.map(victim => {
      const drop = drops.find(({ node, event }) => node === victim && event.peer === peerId)?.event
      return {
        victim,
        peerId,
        reason: drop?.reason,
        afterMs: drop ? Math.max(0, drop.at - from) : Number.POSITIVE_INFINITY,
      }
    }),
  )
  const times = pairs.map(({ afterMs }) => afterMs).filter(Number.isFinite)
  const lastDropMs = times.reduce((a, b) => Math.max(a, b), 0)
  const last = times.length > 0 ? `, the last after ${span(lastDropMs)}` : ''
  const value = `victims dropped ${times.length} of ${plural(pairs.length, 'attacking peer')}${last}`
  const figures = { attacking: pairs.length, dropped: times.length, ...(times.length > 0 && { lastDropMs }) }
  const shown = action.dropWithinMs === undefined ? pairs.filter(({ reason }) => reason) : pairs
  const evidence = shown.map(({ victim, peerId, reason }) => `${victim}, ${peerId}: ${reason ?? 'not dropped'}`)
  const { dropWithinMs } = action
  if (dropWithinMs === undefined) return unknown(value, { figures, evidence })
  const fields = { limit: `all within ${span(dropWithinMs)}`, figures, evidence }
  if (pairs.length === 0) return unmeasured('no attacker acted', fields)
  const late = [...new Set(pairs.filter(({ afterMs }) => afterMs > dropWithinMs).map(({ victim }) => victim))]
  if (late.length === 0) return measured(true, { value, ...fields })
  if (late.every(victim => hasGap(victim, from, to)))
    return unmeasured(`events of ${listed(late)} may be missing`, fields)
  if (to - from < dropWithinMs) return unmeasured('the attack was shorter than `dropWithin`', fields)
  return measured(false, { value, ...fields })
})
