// Computes when a chain may stand still because of other chains on which it depends, as a rollup depends on its base
// chain. Those chains are *upstream* of it. The chain has to work only while the upstream nodes that it uses have to.

import { dependencyOrder } from '../../../foundation/dependency-order.ts'
import { required } from '../../../foundation/required.ts'
import { historyOf } from '../../faults/history-of.ts'
import { testnetLinkOf } from '../../faults/network/link.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { heightAt } from '../../history/rounds.ts'
import { partsInside, partsOutside, unionOf } from '../../history/spans.ts'
import type { RunRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { servicesOf } from '../../model/select.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { coresOf } from '../liveness/halt.ts'

/** Returns the used nodes and services by the testnets on which the chain depends. */
export const dependenciesOf = ({ uses = [] }: TestnetFacts) =>
  Map.groupBy(
    uses.filter(({ by }) => !by),
    ({ testnet }) => testnet,
  )

/** Returns the chains so that each comes after those on which it depends. */
export function upstreamFirst<Chain extends Pick<RunRecord, 'testnet'>>(chains: readonly Chain[]): Chain[] {
  const { order } = dependencyOrder(
    new Map(chains.map(({ testnet }) => [testnet.name, [...dependenciesOf(testnet).keys()]])),
  )
  return order.map(name => {
    const chain = chains.find(({ testnet }) => testnet.name === name)
    return required(chain, 'testnet', name)
  })
}

/**
 * Returns the history of each testnet of a run, in the order of `upstreamFirst`. It derives `upstream` again, because
 * the value that the runner recorded lags behind.
 */
export function chainHistories(first: RunRecord): Map<string, RunHistory> {
  const chains = new Map<string, RunHistory>()
  for (const record of upstreamFirst([first, ...(first.others ?? [])])) {
    const history = historyOf(record)
    const upstream = upstreamOf(history, chains)
    chains.set(
      record.testnet.name,
      upstream ? historyOf({ ...record, upstream }, undefined, history.observations) : history,
    )
  }
  return chains
}

/**
 * Returns `upstream` for the record of a chain, or undefined if it depends on no other chain. `others` has the
 * histories of the chains that it depends on.
 */
export function upstreamOf(dependent: RunHistory, others: ReadonlyMap<string, RunHistory>): RunRecord['upstream'] {
  const dependencies = [...dependenciesOf(dependent.record.testnet)].filter(([testnet]) => others.has(testnet))
  if (dependencies.length === 0) return undefined
  const run = { from: dependent.injecting, to: dependent.lastRoundAt }
  const used = dependencies.map(([testnet, uses]) => {
    const history = required(others.get(testnet), 'the history of testnet', testnet)
    const names = uses.map(({ name }) => name)
    // A service, such as a load balancer, shows the chain of its nodes.
    const behind = servicesOf(history.nodes).flatMap(service => (names.includes(service.name) ? service.uses : []))
    return { testnet, history, names: [...names, ...behind] }
  })
  // The chain may wait while a fault hits its link to an upstream chain, and while that chain need not serve it.
  const waits = used.flatMap(({ testnet, history, names }) => [
    ...faultTimesOf(dependent, ({ fault }) => testnetLinkOf(dependent.compiled.get(fault))?.to === testnet),
    ...unservedTimes(history, names),
  ])
  const reverted = used.flatMap(({ history, names }) => revertedTimes(history, names))
  const revertedSince = Math.min(...reverted)
  return { waits: unionOf(partsInside(waits, run)), ...(reverted.length > 0 && { revertedSince }) }
}

/**
 * For each reorg of these nodes that reverted blocks from before the faults, returns the last time at which the node
 * had none of those blocks.
 */
function revertedTimes(history: RunHistory, used: readonly string[]): number[] {
  const { events, rounds, faults } = history
  if (!faults) return []
  const height = heightAt(rounds, faults.from)
  return events('reorg').flatMap(({ node, event: { at, ancestor } }) => {
    if (!used.includes(node) || at < faults.from || ancestor.height >= height) return []
    const { answers } = timelineOf(history, node)
    // This is the node's last answer before its chain first grew beyond the reorg's common ancestor.
    return answers[answers.findIndex(({ chain }) => chain.height > ancestor.height) - 1]?.at ?? 0
  })
}

const faultTimesOf = ({ record }: RunHistory, matches: (window: RunRecord['windows'][number]) => boolean): TimeSpan[] =>
  record.windows.filter(matches).map(({ plannedStart: from, endedAt }) => ({ from, to: endedAt ?? Infinity }))

/**
 * Returns when the used nodes of an upstream chain were not required to follow a growing chain, and when a fault or the
 * platform hit its used services.
 */
function unservedTimes(history: RunHistory, used: readonly string[]): TimeSpan[] {
  const { faults, injecting: from, lastRoundAt: to, names, record } = history
  // `faults` is null until the first fault has ended. Until then, the time of every fault that has begun counts.
  if (!faults) return faultTimesOf(history, () => true)
  const nodes = new Set(used).intersection(new Set(names))
  // In these times the upstream chain had to make blocks, and all used nodes were healthy.
  const served = coresOf(history).filter(({ healthy }) => nodes.isSubsetOf(healthy))
  const isHealed = healOf(history) !== undefined || record.experiment.expect === 'apart'
  return [
    // A wait that reaches the last samples is not over yet.
    ...partsOutside(served, { from, to }).map(wait => (wait.to === to ? { ...wait, to: Infinity } : wait)),
    // A used name that is not a node is a service.
    ...faultTimesOf(history, ({ targets }) => targets.some(name => used.includes(name) && !nodes.has(name))),
    ...history.interruptions.flatMap(({ node, from, to }) =>
      used.includes(node) && !nodes.has(node) ? { from, to: to ?? Infinity } : [],
    ),
    ...(isHealed ? [] : [{ from: faults.from, to: Infinity }]),
  ]
}
