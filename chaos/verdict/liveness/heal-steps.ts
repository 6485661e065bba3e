// Finds the milestones between the end of the faults and one common head: when the last broken connection was closed,
// when nodes first reached each other across the cut, and when all had caught up. The finding `healed` shows them to
// explain a slow heal. They do not change the result.

import type { RunHistory } from '../../history/history.ts'
import { heightAt } from '../../history/rounds.ts'
import { cutUnder } from '../../model/network/connectivity.ts'
import { partitionsOf } from '../effects.ts'

export interface HealStep {
  /** The name of the step's figure. */
  readonly figure: 'noticedMs' | 'reconnectedMs' | 'caughtUpMs'
  /** The time since the last fault. */
  readonly ms: number
  readonly what: string
}

/** Returns the steps that the record shows, in order. */
export function healSteps(history: RunHistory): HealStep[] {
  const { faults, events, nodeOf, after, rounds } = history
  if (!faults) return []
  const cuts = partitionsOf(history).map(({ compiled }) => compiled)
  const contact = (at: number, node: string, peer: string, verb: string) => {
    const other = nodeOf(peer)?.name
    const isAcross = other !== undefined && (cutUnder(cuts, other, node) || cutUnder(cuts, node, other))
    return isAcross ? [{ at, what: `${node} ${verb} ${other} across the cut` }] : []
  }
  const firstOf = (contacts: ReturnType<typeof contact>) =>
    contacts.filter(({ at }) => at >= faults.to).sort((a, b) => a.at - b.at)[0]
  const changes = (change: 'connected' | 'disconnected') =>
    events('peer').flatMap(({ node, event }) =>
      event.change === change ? contact(event.at, node, event.peer, `${change} to`) : [],
    )
  const reconnected = firstOf([
    ...changes('connected'),
    ...events('block').flatMap(({ node, event: { receivedAt, at, from, height } }) =>
      contact(receivedAt ?? at, node, from, `received block ${height} from`),
    ),
  ])
  const closed = changes('disconnected').flatMap(({ at }) => (reconnected && at <= reconnected.at ? at : []))
  const height = heightAt(rounds, faults.to)
  const caughtUp = after.find(({ views, silent }) => silent.length === 0 && views.every(view => view.height >= height))
  const steps = {
    noticedMs: reconnected && { at: Math.max(faults.to, ...closed), what: 'no broken connection was left' },
    reconnectedMs: reconnected,
    caughtUpMs: caughtUp && { at: caughtUp.at, what: `every node had reached height ${height}` },
  }
  return Object.entries(steps)
    .flatMap(([figure, step]) =>
      step ? { figure: figure as HealStep['figure'], ms: step.at - faults.to, what: step.what } : [],
    )
    .sort((a, b) => a.ms - b.ms)
}
