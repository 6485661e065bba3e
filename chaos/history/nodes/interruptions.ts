// An interruption is something that Kubernetes, a container engine or a person did to a node during a run. This file
// reads and describes them, and verdict/excuses.ts decides which failures they can explain.

import { listed } from '../../../foundation/text/listed.ts'
import type { Interruption, RunRecord } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { POLL_MS } from '../constants.ts'
import { type ProcessStop, startedAgain } from './stops.ts'

/** Returns the interruptions with the fate of each node's data. A change of the whole testnet interrupts every node. */
export function readInterruptions(record: RunRecord): Interruption[] {
  const { name, nodes } = record.testnet
  return [...(record.interruptions ?? []), ...readExcusedEnds(record)].flatMap((each): Interruption[] => {
    const { node, from, change, takes, data } = each
    const known = nodes.find(other => other.name === node)
    // It is no interruption when a node joins that the Testnet declares to join later.
    if (change === 'joined' && known?.joins) return []
    if (change && node === name && !known) return nodes.map(other => ({ ...each, node: other.name }))
    if (takes !== 'pod' || data === 'lost') return [each]
    // The node has lost its pod. Its data counts as kept only if the platform says so and the next client did not start
    // without data, because a volume may have been deleted with its pod.
    const found = findNextStart(record, node, from)?.data
    return [{ ...each, data: found !== 'none' && data === 'kept' ? 'kept' : 'lost' }]
  })
}

/**
 * This and the next text name who interrupted a node: a failed sidecar or tracer, or the kernel's out-of-memory killer.
 */
const DEFECT = 'an error of Trellis'
const NO_MEMORY = 'the kernel'

/** Returns an interruption for each end that a failed sidecar or tracer, or a machine without memory, has caused. */
const readExcusedEnds = ({ exits = [] }: RunRecord): Interruption[] =>
  exits.flatMap(({ node, at, isDefect, isOfMachine, reason: message }) => {
    if (!isDefect && !isOfMachine) return []
    const reason = isDefect ? DEFECT : NO_MEMORY
    return { node, from: at, to: at, takes: 'process', reasons: [{ at, reason, message }] }
  })

/** Returns the first start of the node's client since that time. */
export function findNextStart({ events }: Pick<RunRecord, 'events'>, node: string, since: number) {
  for (const { node: name, event } of events)
    if (event.kind === 'start' && name === node && event.launchedAt >= since) return event
  return undefined
}

/**
 * Returns the interruption for a change that a person made. Every change except a restart lasts until the end of the
 * run.
 */
export function changeAt(from: number, node: string, change: NonNullable<Interruption['change']>): Interruption {
  const to = change === 'restarted' ? from : null
  const endsProcess = change !== 'joined' && change !== 'reconfigured' && change !== 'paused'
  return { node, from, to, change, ...(endsProcess && { takes: 'process' }), reasons: [] }
}

const MOVED = 'AddressChanged'

/**
 * Returns the note that a node's container has started with another address. Peers that ask for its name still find it.
 */
export function addressChangeAt(at: number, node: string, before: string, after: string): Interruption {
  const reasons = [{ at, reason: MOVED, message: `from ${before} to ${after}` }]
  return { node, from: at, to: at, isRequested: true, isRunning: true, reasons }
}
export const isAddressChange = ({ reasons }: Interruption): boolean => reasons[0]?.reason === MOVED

/**
 * Returns whether an interruption makes a run an invalid test. Only a start that Trellis has asked for, and that the
 * platform has completed, does not. Even a short interruption counts, because the restart may have ended a hang that
 * the run should have found.
 */
export const isDisturbance = ({ isRequested, to }: Interruption): boolean => !isRequested || to === null

/** Tells whether an interruption began before the record ended, so that the record can show its effects. */
export const beganInRecord = ({ phases }: RunRecord, { from }: Interruption): boolean =>
  phases.every(({ phase, at }) => phase !== 'done' || from < at)

/** Returns interruptions as stops, so that every check knows when nodes were down and what they may have lost. */
export const interruptionStops = (record: RunRecord, interruptions: readonly Interruption[]): ProcessStop[] =>
  interruptions
    // Left out are nodes that kept running, and changes by a person that neither ended nor paused the process.
    .filter(({ isRunning }) => !isRunning)
    .filter(({ change, takes }) => takes || !change || change === 'paused')
    .map(({ node, from, to, takes, isRequested, data = 'kept' }) => ({
      node,
      from,
      // Kubernetes may report a new container long after its node has started.
      to: Math.min(to ?? Infinity, (takes && startedAgain(record, node, from)) ?? Infinity),
      how: !takes ? 'pause' : isRequested && takes === 'process' ? 'restart' : 'kill',
      pid: null,
      data,
    }))

/**
 * Returns the times in which a bad exit of a node's process is not a crash, because the process was stopped from
 * outside or has lost another container.
 */
export const takenSpans = (interruptions: readonly Interruption[]): TimeSpan[] =>
  interruptions
    .filter(each => isDisturbance(each) && each.takes === 'process')
    .map(({ from, to, change }) => ({ from: change ? from : from - POLL_MS, to: (to ?? Infinity) + 1 }))

export const platformReasonText = ({ reason, message }: Interruption['reasons'][number]): string =>
  message ? `${reason}: ${message}` : reason

/** Returns a text such as `Kubernetes interrupted miner-0 (Error: a container ended with exit code 137)`. */
export function interruptionText(interruption: Interruption): string {
  const { node, to, isRequested, reasons, change, data, by = 'Kubernetes' } = interruption
  if (change) return changesText([interruption])
  const [first] = reasons
  if (first && [DEFECT, NO_MEMORY].includes(first.reason))
    return `${first.reason} interrupted ${node} (it ${first.message})`
  if (first && isAddressChange(interruption))
    return `the engine moved ${node} ${first.message}, where its peers may not find it; give its container a fixed address`
  const why = reasons.map(platformReasonText).at(isRequested ? -1 : 0) ?? 'no reason is given'
  if (interruption.isRunning) return `Kubernetes kept ${node} out of reach (${why})`
  if (data === 'lost' && interruption.takes === 'process')
    return `${by} replaced the container of ${node} (${why}) and took its data, which only a volume keeps`
  const loss = data === 'lost' ? ' and took its data, which only `storage` keeps' : ''
  if (!isRequested) return `${by} interrupted ${node} (${why})${loss}`
  return loss && to !== null
    ? `Kubernetes replaced the pod of ${node}${loss}`
    : `${by} was still starting the container of ${node} (${why})`
}

/** Returns a text such as `miner-6, miner-7 joined; miner-0 was restarted`. */
export const changesText = (changes: readonly Interruption[]): string =>
  [...Map.groupBy(changes, ({ change, data }) => `${change}${data === 'lost' ? ' without data' : ''}`)]
    .map(([what, alike]) => {
      const nodes = [...new Set(alike.map(({ node }) => node))]
      return `${listed(nodes)} ${what === 'joined' ? '' : nodes.length > 1 ? 'were ' : 'was '}${what}`
    })
    .join('; ')
