// Looks for signs that a fault missed the client of a target. The fault's own counters cannot show that, because they
// only count what Trellis did.

import { can } from '../../api/abilities.ts'
import { required } from '../../foundation/required.ts'
import { plural } from '../../foundation/text/format.ts'
import { madeAfter } from '../history/chain/blocks.ts'
import { POLL_MS, REPEATS, SPELL_MS } from '../history/constants.ts'
import type { RunHistory, Window } from '../history/history.ts'
import type { ProcessStop } from '../history/nodes/stops.ts'
import { nodesOutOfReach } from '../history/nodes/usage-figures.ts'
import { isWithin, partsInside } from '../history/spans.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { actsOnLinks } from '../model/network/link-rules.ts'
import { keepsNodesDown } from '../model/traits.ts'
import type { FaultEffect } from './effect.ts'

const IN_FOREGROUND = 'let `command` run the program itself, and not through `docker run` or another daemon'

/** Returns the effect unchanged, or as failed if the fault has missed one of its targets. */
export function unlessMissed(history: RunHistory, window: Window, effect: FaultEffect): FaultEffect {
  const missed = [...unreached(history, window), ...(effect.holds ? bypassing(history, window) : [])]
  const [first] = missed
  if (first === undefined) return effect
  return { ...effect, holds: false, isIdle: false, text: first, lines: [...missed, ...effect.lines] }
}

/** Returns a sentence for each target whose client is not among the processes on which the fault acted. */
function unreached(history: RunHistory, { compiled: { traits, targets, fault } }: Window): string[] {
  const isStop = keepsNodesDown(traits)
  if (!isStop && !traits.impairs) return []
  const outside = nodesOutOfReach(history.record)
  return targets.flatMap(node => {
    const stop = isStop && history.stops.find(each => each.fault === fault.name && each.node === node)
    const sign = outside.has(node)
      ? 'runs outside of the processes that Trellis started'
      : stop && signOfLife(history, stop)
    return sign ? `${node} ${sign}; ${can(history.record.testnet, 'exits') ? IN_FOREGROUND : 'correct `commands`'}` : []
  })
}

/**
 * Returns a sign that a node kept working while it should have been stopped, or undefined if there is none. The node's
 * sidecar gives no samples in that time, so the signs come from the blocks that were reported.
 */
function signOfLife({ stops, windows, blocks }: RunHistory, stop: ProcessStop): string | undefined {
  const { node, how } = stop
  const { to, record } = required(
    windows.find(window => window.record.fault === stop.fault),
    'the window of fault',
    stop.fault,
  )
  // Another fault may start a new process, and the supervisor ends the fault by itself if the runner is late.
  const others = stops.filter(other => other.node === node && other.from > stop.from).map(({ from }) => from)
  const time = { from: stop.from + POLL_MS, to: Math.min(stop.to, to, record.plannedEnd, ...others) - POLL_MS }
  const state = `while it should have been ${how === 'pause' ? 'paused' : 'down'}`
  const fresh = [...blocks.known.values()].filter(({ seenAt }) => isWithin([time], seenAt))
  const served = fresh.find(it => madeAfter(it) > time.from && isWithin([time], it.arrivals.get(node) ?? Infinity))
  if (served) return `answered with the new block ${served.height} ${state}`
  const beside = partsInside(windows, { from: stop.from - SPELL_MS, to: time.to }).map(({ compiled }) => compiled)
  // A twin makes blocks in the node's name.
  if (beside.some(({ twinNodes }) => twinNodes)) return undefined
  // A block of this node that appears during the stop proves nothing, because it may have been made before. It is a
  // sign of life if even its parent was made during the stop. So are several such blocks over some time, unless another
  // fault may have delayed them (`beside` includes this fault).
  const made = fresh.filter(({ maker, stampedAt }) => maker === node && stampedAt > time.from)
  const isOnNewParent = made.some(({ parent }) => madeAfter(blocks.known.get(parent)) > time.from)
  const [firstMade] = made
  const isSteady =
    firstMade !== undefined && made.length >= REPEATS && made.some(({ seenAt }) => seenAt > firstMade.seenAt + SPELL_MS)
  return isOnNewParent || (isSteady && beside.length === 1)
    ? `made ${plural(made.length, 'block')} ${state}`
    : undefined
}

/** Returns a sentence for each target of a fault on links whose traffic took another way. */
function bypassing(history: RunHistory, window: Window): string[] {
  const { compiled, record, from, to } = window
  // A partition of nodes is skipped. partition/effect.ts checks that no block crossed it, and a node without a link
  // across the cut rightly has no counters.
  if (!actsOnLinks(compiled) || (compiled.traits.splitsNetwork && !compiled.isOnServices)) return []
  const counted = new Set(record.counters.flatMap(({ node, links }) => links.flatMap(({ peer }) => [node, peer])))
  // Missing counters prove nothing if a process was stopped meanwhile, because one that ends loses its counters.
  if (history.stops.some(stop => stop.from <= window.gone && stop.to >= from)) return []
  return history.nodes.flatMap(({ name: node, host }) => {
    // The counters of the kernel name a peer by its address, so the `host` of the node counts too.
    if (!compiled.targets.includes(node) || counted.has(node) || counted.has(host)) return []
    if (compiled.isOnServices) return `${node} had no traffic on its links; let it use the URLs in its variables`
    const text = `${node} received blocks, but not over the links of the fault; let it dial only \`{peers}\``
    return hasReceived(history, node, { from: from + POLL_MS, to }) ? text : []
  })
}

/** Returns whether the node received a block in this time that another node had made in the same time. */
const hasReceived = ({ blocks }: RunHistory, node: string, { from, to }: TimeSpan): boolean =>
  blocks.known
    .values()
    .some(it => (it.maker ?? node) !== node && madeAfter(it) > from && (it.arrivals.get(node) ?? to) < to)
