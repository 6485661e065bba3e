// A `replace` took effect when the other build of each target was started. Whether that build works is for other findings: a
// release that does not start fails them.

import { span } from '../../foundation/format.ts'
import { highestHead } from '../convergence.ts'
import { isLasting, staggerOf } from '../link-rules.ts'
import { haltsOf, highestSoFar, hitsAllValidators, whySilent } from './exits.ts'
import type { Observations, Window } from './observations.ts'

/** Decides for a target whose other build never answered, and says why. */
export function withoutAnswer(observations: Observations, window: Window, node: string, at: number): [boolean, string] {
  const { rounds, stopped, record } = observations
  const until = window.record.hits?.find(hit => hit.node === node)?.until ?? window.to
  if (record.exits?.some(exit => exit.node === node && exit.at > at && exit.at <= until))
    return [true, 'the other build was started and ended']
  // It had all of `heal.within`, and the node is judged at the end. A fault with a duration may just have been too short.
  const isJudged = isLasting(window.compiled) && !stopped.has(node) && rounds.at(-1)!.silent.includes(node)
  const why = whySilent(observations, node, at)
  return [isJudged, `and the other build never answered${why ? `: ${why}` : ''}`]
}

/** Says where the chain stopped and went on, for an upgrade of all validators at one height; empty for any other. */
export function haltText(observations: Observations, window: Window): string {
  const { rounds, nodes } = observations
  const { compiled, from } = window
  const height = compiled.fault.when?.height
  if (height === undefined || !hitsAllValidators(compiled, nodes)) return ''
  if (staggerOf(compiled) > 0 && haltsOf(observations, window).length === 0) return ''
  const after = rounds.filter(({ at, views }) => at > from && views.length > 0)
  // The old release may have ended before a sample showed its last block.
  const stoppedAt = Math.max(highestSoFar(rounds)(from), Math.min(height, highestHead(after[0])))
  const next = after.find(round => highestHead(round) > stoppedAt)
  const then = next ? `went on at ${stoppedAt + 1}, ${span(next.at - from)} after the swap` : 'did not go on'
  return `; the chain stopped at height ${stoppedAt} and ${then}`
}
