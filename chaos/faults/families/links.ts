// Shared code of the faults on links. Such a fault gives each node a link rule (`LinkRow`) under a lease. It took
// effect if the nodes or the kernel counted bytes on which the rule acted.

import type { FaultStatus } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import { byteText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { Window } from '../../history/history.ts'
import type { FaultEvidence } from '../../journal/entries.ts'
import { MAX_LINKS } from '../../journal/record.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { rowsOf } from '../../model/network/link-rules.ts'
import type { FaultEffect } from '../effect.ts'
import type { FaultActuator, FaultRun } from '../fault-run.ts'

/** One lost packet takes this many bytes away, which is the payload of an Ethernet frame. */
const PACKET_BYTES = 1_500
/** With this many expected losses, the probability of none is below 5 %. */
const SURE_LOSSES = 3

/** Returns the actuator that gives each node its link rule for the fault. */
export function linkActuator(compiled: CompiledFault, { target, id, report, leased }: FaultRun): FaultActuator {
  const rows = rowsOf(compiled, target.testnet.nodes, id, 0)
  return leased({
    targets: [...rows.keys()],
    store: target.links,
    item: (node, endsAt) => ({ ...required(rows.get(node), 'the link rule of', node), endsAt }),
    counted: (node, status) => {
      report(linkEvidence(node, status))
      if (status.failure !== undefined) report({ failures: [{ node, message: status.failure }] })
    },
  })
}

/** Runs a fault on links from its start to its end. */
export const keepLinkRules = (compiled: CompiledFault, run: FaultRun): Promise<void> =>
  run.keepInForce(linkActuator(compiled, run))

/** Returns the counters of those links of a process that carried bytes. */
export function linkEvidence(node: string, status: FaultStatus): FaultEvidence {
  const used = status.links.filter(
    ({ heldBytes, delayedBytes, leakedBytes }) => heldBytes + delayedBytes + leakedBytes > 0,
  )
  return { counters: [{ node, links: used.slice(0, MAX_LINKS).map(link => ({ ...link })) }] }
}

interface ByteCounts {
  readonly delayed: number
  readonly held: number
  /** This is the most bytes that a single link carried. */
  readonly busiest: number
  readonly line: string
}

/** Sums the link counters of a fault. Returns undefined if no node reported any. */
export function countBytes({ record }: Window): ByteCounts | undefined {
  const links = record.counters.flatMap(({ links }) => links)
  if (record.counters.length === 0) return undefined
  const sum = (bytesOf: (link: (typeof links)[number]) => number): number =>
    links.reduce((total, link) => total + bytesOf(link), 0)
  const delayed = sum(({ delayedBytes }) => delayedBytes)
  const held = sum(({ heldBytes }) => heldBytes)
  const busiest = Math.max(0, ...links.map(({ delayedBytes }) => delayedBytes))
  return {
    delayed,
    held,
    busiest,
    line: `the fault acted on ${byteText(delayed + held)} on links of ${listed(record.targets)}`,
  }
}

/** The effect of a fault for which no node has reported counters, which is unknown. */
export const notCounted: FaultEffect = {
  holds: null,
  text: 'no node reported its link counters',
  lines: [],
  figures: {},
}

/**
 * Judges a fault that hits packets at random without counting them. It took effect if it acted on so many bytes that
 * some packets must have been hit.
 */
export function byExpectedHits(
  bytes: number,
  share: number,
  [cause, outcome]: [string, string],
  figures: FaultEffect['figures'],
): FaultEffect {
  const expected = (bytes / PACKET_BYTES) * share
  const line = `${byteText(bytes)} exposed to ${cause}, about ${Number(expected.toPrecision(2))} packets ${outcome}`
  const holds = expected >= SURE_LOSSES ? true : null
  return {
    holds,
    text: holds ? line : `${line}: possibly none`,
    lines: [line],
    figures: { ...figures, expectedLosses: expected },
  }
}
