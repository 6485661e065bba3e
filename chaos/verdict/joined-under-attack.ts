// Finding: nodes that were joining during an attack caught up with the chain in time. An attack on others can keep them out.

import { span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { disturbsNodes } from '../faults/traits.ts'
import { underAttack } from './attack.ts'
import { finding } from './wording.ts'

const { measured, unmeasured } = finding('attacked-join', 'Joining under attack')

export const checkJoinedUnderAttack = underAttack(({ newcomers, windows }, { from, to, action }) => {
  const disturbed = windows.flatMap(({ compiled }) => (disturbsNodes(compiled.traits) ? compiled.targets : []))
  const joined = [...newcomers].flatMap(([name, { answeredAt, followsAt = Number.POSITIVE_INFINITY }]) =>
    answeredAt !== undefined && followsAt > from && answeredAt < to && !disturbed.includes(name)
      ? [{ name, waitedMs: Math.min(followsAt, to) - Math.max(answeredAt, from), follows: followsAt <= to }]
      : [],
  )
  if (joined.length === 0) return undefined
  const { name, waitedMs, follows } = joined.reduce((a, b) => (b.waitedMs > a.waitedMs ? b : a))
  const fields = { limit: `within ${span(action.recoverWithinMs)}`, figures: { waitedMs } }
  const value = `${name} ${follows ? 'caught up' : 'had not caught up'} after ${span(waitedMs)}`
  if (waitedMs > action.recoverWithinMs) return measured(false, { value, ...fields })
  const behind = joined.filter(node => !node.follows).map(node => node.name)
  if (behind.length > 0)
    return unmeasured(`the attack ended before ${listed(behind)} caught up: make it longer`, fields)
  return measured(true, { value, ...fields })
})
