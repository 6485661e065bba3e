// Judges whether the selected nodes were given exactly the reorg that the experiment asks for.

import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { chainContains } from '../../history/chain/chains.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { FaultEffect } from '../effect.ts'
import { partitionEffect } from '../partition/effect.ts'
import type { ReorgAction } from './roles.ts'

/**
 * Returns the effect of a reorg. The fault also counts as effective if a node stays on its shorter branch. That is a
 * failure of the node, which the rules of the heal report.
 */
export function reorgEffect(history: RunHistory, window: Window<ReorgAction>): FaultEffect {
  const { depth } = window.compiled.fault.action
  const cut = partitionEffect(history, window)
  const { fork, lost, won } = window.record.reorg ?? {}
  if (!fork || !lost || !won)
    return { ...cut, holds: false, text: 'the two branches were not complete when its `duration` was over' }
  const built = `${plural(lost.height - fork.height, 'block')} against ${won.height - fork.height}, after height ${fork.height}`
  const result = (holds: boolean | null, text: string): FaultEffect => ({
    ...cut,
    holds,
    text,
    lines: [...cut.lines, built],
  })
  if (cut.holds !== true) return result(cut.holds, cut.text)
  if (lost.height - fork.height !== depth) return result(false, `the branches had ${built}`)
  const reorgs = history.events('reorg').filter(({ event }) => event.at >= window.from)
  const stayed: string[] = []
  for (const node of window.compiled.selected) {
    // This is the node's first reorg that reverted the tip of its branch.
    const own = reorgs.find(({ node: at, event }) => at === node && event.from.height >= lost.height)?.event
    if (own && own.depth !== depth) return result(false, `${node} gave up ${plural(own.depth, 'block')}, not ${depth}`)
    if (own) continue
    const view = history.rounds.findLast(({ digests }) => digests.has(node))?.views.find(({ name }) => name === node)
    // The head may be above the lost tip, because the losing side extends its branch once Trellis lets it produce
    // again.
    if (!view || !chainContains(history, view, lost))
      return result(null, `${node} reported no reorg, and is no longer on its branch`)
    stayed.push(node)
  }
  if (stayed.length === 0) return result(true, `${listed([...window.compiled.selected])} gave up ${built}`)
  // Some losers are still on their branch. The fault has failed only if all other nodes have switched to it too.
  const last = history.rounds.at(-1)?.views ?? []
  return last.some(view => chainContains(history, view, lost) === false)
    ? result(true, `${listed(stayed)} kept a branch of ${built}`)
    : result(false, `the other nodes took over the shorter branch: ${built}`)
}
