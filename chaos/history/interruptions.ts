// What the platform did to nodes. Like a late machine, it is local doubt: it takes away a pass, and excuses only what it can explain.

import type { Finding } from '../../api/verdict.ts'
import type { Interruption, RunRecord } from '../journal/record.ts'
import type { TimeSpan } from '../model/connectivity.ts'
import { NOTICED_WITHIN_MS, POLL_MS } from './constants.ts'
import { isWithin, partsInside, totalMs } from './spans.ts'
import { type ProcessStop, startedAgain } from './stops.ts'

/** Returns the interruptions that make a run no valid test. A new process may hide a hang, so even a short one does. */
export const disturbancesOf = ({ interruptions = [] }: RunRecord): Interruption[] =>
  interruptions.filter(({ isRequested, to }) => !isRequested || to === null)

/** Returns the interruptions of these nodes as stops, so that every check knows when they were down and what they may have lost. */
export const interruptionStops = (record: RunRecord, names: readonly string[]): ProcessStop[] =>
  (record.interruptions ?? [])
    .filter(({ node }) => names.includes(node))
    .map(({ node, from, to, takes, isRequested }) => ({
      node,
      from,
      // Kubernetes may report a new container long after its node has started.
      to: Math.min(to ?? Infinity, (takes && startedAgain(record, node, from)) ?? Infinity),
      how: !takes ? 'pause' : isRequested && takes === 'process' ? 'restart' : 'kill',
      pid: null,
      data: takes === 'pod' ? 'lost' : 'kept',
    }))

/** Returns when a process of the node may end because the platform has taken another of its containers. */
export const takenSpans = (record: RunRecord, node: string): TimeSpan[] =>
  disturbancesOf(record)
    .filter(each => each.node === node && each.takes === 'process')
    .map(({ from, to }) => ({ from: from - POLL_MS, to: to ?? Infinity }))

/**
 * Returns how much of a time the platform took from one node, or without `node` from any, and the first interruption in it. After
 * a disturbance a node has as long to recover as after a fault. A time in which the work `canSpare` the taken nodes does not count.
 */
export function takenTime(
  { interruptions = [], experiment }: RunRecord,
  time: TimeSpan,
  node?: string,
  canSpare?: (taken: ReadonlySet<string>) => boolean,
) {
  const parts = interruptions.flatMap(by => {
    const to = (by.to ?? Infinity) + (by.isRequested ? 0 : experiment.heal.withinMs)
    return node && node !== by.node ? [] : partsInside([{ from: by.from, to }], time).map(part => ({ ...part, by }))
  })
  const edges = [...new Set(parts.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  const lost = edges.slice(1).flatMap((to, before) => {
    const from = edges[before]!
    const taken = parts.flatMap(part => (isWithin([part], from) ? part.by : []))
    return taken[0] && !canSpare?.(new Set(taken.map(({ node }) => node))) ? { from, to, by: taken[0] } : []
  })
  return lost[0] && { ms: totalMs(lost), by: lost[0].by }
}

/** Returns a disturbance that can explain a failure: one of its nodes, and not long after its first moment. A proof needs a lost pod. */
export function mayExplain(
  record: RunRecord,
  { at = Infinity, nodes = [], cause }: Pick<Finding, 'at' | 'nodes' | 'cause'>,
) {
  return disturbancesOf(record).find(
    ({ node, from, takes }) =>
      (nodes.length === 0 || nodes.includes(node)) &&
      (cause === 'proof' ? takes === 'pod' && from <= at : from <= at + NOTICED_WITHIN_MS),
  )
}

export const platformReasonText = ({ reason, message }: Interruption['reasons'][number]): string =>
  message ? `${reason}: ${message}` : reason

/** Returns a text such as `Kubernetes interrupted miner-0 (OOMKilled: a container ended with exit code 137)`. */
export const interruptionText = ({ node, isRequested, reasons }: Interruption): string =>
  isRequested
    ? `Kubernetes was still starting the container of ${node} (${platformReasonText(reasons.at(-1)!)})`
    : `Kubernetes interrupted ${node} (${platformReasonText(reasons[0]!)})`
