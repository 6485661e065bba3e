// The moment at which the network had one head, between the two rounds of samples around it.
import { chainOf, isOneHead } from '../convergence.ts'
import { ancestry } from './block-history.ts'
import { heightAt } from './healing.ts'
import type { Observations, RunRound } from './observations.ts'

/** Blocks below a head that are compared: more than the forks and the lag that one head allows. */
const COMPARED_BLOCKS = 8

/** Returns the time from which the events show one head until `healed`; that of the round when they do not. */
export function healMoment(observations: Observations, healed: RunRound): number {
  const { rounds, faults, events, record, hasGap } = observations
  const previous = rounds.findLast(({ at }) => at < healed.at)
  const names = healed.views.map(({ name }) => name)
  if (!previous || names.some(name => !previous.digests.has(name) || hasGap(name, previous.at, healed.at)))
    return healed.at
  const views = new Map(previous.views.filter(({ name }) => names.includes(name)).map(view => [view.name, view]))
  // With instant finality a network that stands still has one head too.
  const leastHeight = record.testnet.finality === 'instant' ? heightAt(rounds, faults!.to) + 1 : 0
  const isHealed = (): boolean => {
    const now = [...views.values()].map(view => ({ ...view, seenAt: 0 }))
    return now.every(({ height }) => height >= leastHeight) && isOneHead({ ...healed, views: now })
  }
  const heads = events('head')
    .filter(
      ({ node, event }) =>
        event.at > (previous.answeredAt.get(node) ?? Infinity) && event.at <= healed.at && views.has(node),
    )
    .sort((a, b) => a.event.at - b.event.at)
  // One head in the round before counts only if that was still during the faults: otherwise it was not stable.
  let since = previous.at < faults!.to && isHealed() ? faults!.to : undefined
  for (const { node, event } of heads) {
    const chain = chainOf(node, ancestry(observations, event, event.height - COMPARED_BLOCKS))
    views.set(node, { ...chain, seenAt: event.at })
    since = isHealed() ? (since ?? event.at) : undefined
  }
  const reorgs = events('reorg').filter(
    ({ event }) => event.at > previous.at && event.at <= healed.at && event.depth > 1,
  )
  return since === undefined ? healed.at : Math.max(since, faults!.to, ...reorgs.map(({ event }) => event.at))
}
