// Decides which failures are not the client's, because Trellis, Kubernetes or a person may have caused them. Each
// excuse reaches only some nodes, some time and some kinds of failure (ADR 10).

import { can } from '../../api/abilities.ts'
import { aheadMsAt } from '../../api/control/time-jumps.ts'
import { shutdownOf } from '../../api/observing/node-exit.ts'
import { isRateLimit } from '../../api/observing/observation.ts'
import type { Doubt } from '../../api/results/verdict.ts'
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import { required } from '../../foundation/required.ts'
import { PROGRAM_ERROR } from '../../foundation/text/alarm-patterns.ts'
import { span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { traitsOf } from '../faults/table.ts'
import { holdsQuorum, validatorSetsIn } from '../history/chain/validator-sets.ts'
import { ENDING_MS, NOTICED_WITHIN_MS, POLL_MS, SPELL_MS } from '../history/constants.ts'
import { followsWithinMs } from '../history/heal.ts'
import type { RunHistory, Window } from '../history/history.ts'
import { beganInRecord, interruptionText, isAddressChange, isDisturbance } from '../history/nodes/interruptions.ts'
import { nodesNeeding } from '../history/nodes/services.ts'
import { timelineOf, timelinesOf } from '../history/nodes/timeline.ts'
import { nodesOutOfReach } from '../history/nodes/usage-figures.ts'
import { oncePerHistory } from '../history/once.ts'
import { isWithin, partsInside, partsOutside, totalMs } from '../history/spans.ts'
import { MAX_ERRORS_OF_NODE, MAX_NODE_ERRORS } from '../journal/record.ts'
import { isSafeWith } from '../model/chain/quorum.ts'
import { Reachability, type TimeSpan } from '../model/network/connectivity.ts'
import { isLasting } from '../model/network/link-rules.ts'
import { losesData } from '../model/traits.ts'
import { watchedNodes } from '../model/triggers.ts'
import { effectsOf } from './effects.ts'
import { followsAgainAt } from './health.ts'

/**
 * An *excuse* is a reason for which the judge does not blame a node (README.md lists all). This type describes those
 * that the experiment did not plan, such as an eviction or a side effect of a fault. In the comments below, "it" is
 * that event. A failure that it explains becomes a *doubt*, which makes the run inconclusive.
 */
export interface Excuse extends TimeSpan {
  readonly node: string
  /**
   * What it did to the node: only kept it waiting, disturbed it as a fault does, took its data, or left it in an
   * unknown state.
   */
  readonly harm: 'wait' | 'disturbance' | 'lost-data' | 'unknown'
  /** It may have begun this much earlier than it was noticed. */
  readonly unnoticedMs?: number
  /** It began when the nodes were no longer observed, so it can explain only the user's last checks. */
  readonly isAfterRecord?: boolean
  /** It excuses no time. That applies to a new node, which keeps no other node from its work. */
  readonly takesNoTime?: boolean
  readonly doubt: Doubt
  readonly text: string
}

/**
 * What a failure takes for granted, and so what can excuse it:
 * - `calm`: nothing disturbs its nodes, or any node if it names none;
 * - `start`: its node starts on its data. That no longer matters once the node follows the chain again;
 * - `disk`: its node has kept all that it stored, such as what it has signed;
 * - `chain`: enough validators have kept their data for the chain to keep its blocks;
 * - `threads`: no thread of its node has been held for so long that a watchdog of the client may have noticed it.
 */
export type Premise = 'calm' | 'start' | 'disk' | 'chain' | 'threads'

/** What the end of a process takes for granted, unless its report shows a memory error or a race. */
export const crashPremises: readonly Premise[] = ['start', 'threads']

/**
 * Returns the premises of a crash or a panic with this report. A held thread excuses only what a watchdog may have done,
 * and not the memory errors and races that a hold is meant to provoke.
 */
export const premisesOfCrash = (report: string): readonly Premise[] =>
  PROGRAM_ERROR.test(report) ? ['start'] : crashPremises

/** Returns all excuses of a run, except those for held threads (`longHolds`). */
const listExcuses = oncePerHistory((history): Excuse[] => [
  ...recordedExcuses(history),
  ...unknownCommands(history),
  ...endedWrappers(history),
  ...failpointRestarts(history),
  ...missingServices(history),
  ...rateLimits(history),
  ...missedJumps(history),
])

/** Returns excuses for interruptions, for the time that Trellis took to start a client, and for failed commands. */
const recordedExcuses = ({ interruptions, launches, record, compiled, ended }: RunHistory): Excuse[] => [
  ...interruptions.flatMap((each): Excuse | [] => {
    const isAfterRecord = !beganInRecord(record, each)
    if (isAfterRecord && each.to !== null && each.to <= ended) return []
    const { node, from, to, change, data } = each
    if (isAddressChange(each))
      return { node, from, to: Infinity, harm: 'disturbance', doubt: 'interrupted', text: interruptionText(each) }
    const harm = change === 'reconfigured' ? 'unknown' : data === 'lost' ? 'lost-data' : 'disturbance'
    return {
      node,
      from,
      to: to ?? Infinity,
      // An interruption that Trellis has asked for is normally only a wait. But if the node's pod had no volume, the
      // node has also lost the files that a wipe would spare (`keep`), which the experiment did not intend.
      harm: isDisturbance(each) || data === 'lost' ? harm : 'wait',
      isAfterRecord,
      takesNoTime: change === 'joined',
      unnoticedMs: change ? 0 : NOTICED_WITHIN_MS,
      doubt: change ? 'changed-testnet' : 'interrupted',
      text: interruptionText(each),
    }
  }),
  ...launches.map((launch): Excuse => {
    const text = `Trellis was still starting the client of ${launch.node}`
    return { ...launch, harm: 'wait', doubt: 'late-machine', text }
  }),
  // A command that has failed in a stopped node may have left its data in any state.
  ...(record.commands ?? []).flatMap(({ name, node: failedIn, exitCode }) => {
    const window = record.windows.find(({ fault }) => fault === name)
    if (!window || exitCode === 0 || compiled.get(name)?.traits.commands !== 'in-nodes') return []
    const from = window.plannedStart
    const text = `${name} had failed in ${failedIn}`
    const excuse = { from, to: Infinity, harm: 'unknown', doubt: 'failed-command', text } as const
    return window.targets.map(node => ({ ...excuse, node }))
  }),
]

/**
 * Returns an excuse for each node that the last jump of the time reached late. Until then, the node has a wrong clock
 * that no fault announces. A process normally confirms a jump almost immediately.
 */
function missedJumps(history: RunHistory): Excuse[] {
  const { timeJumps } = history.record
  const last = timeJumps?.at(-1)
  if (!last) return []
  const aheadMs = aheadMsAt(timeJumps, last.at)
  return history.names.flatMap((node): Excuse | [] => {
    const { answers, processes } = timelineOf(history, node)
    const confirmedAt = answers.find(({ status }) => (status.jumped?.aheadMs ?? 0) >= aheadMs)?.at ?? Infinity
    // A node is late if one of its processes kept answering with the old time for at least `SPELL_MS`.
    const isLate = processes.some(process => {
      const behind = process.answers.filter(({ at }) => at > last.at && at < confirmedAt)
      return (behind.at(-1)?.at ?? 0) - (behind[0]?.at ?? 0) >= SPELL_MS
    })
    if (!isLate) return []
    const text = `the clocks of ${node} may not have jumped with the others`
    // The excuse does not end when the node has caught up with the jump, because no chain promises to recover from
    // clocks that were days apart.
    return { node, from: last.at, to: Infinity, harm: 'disturbance', doubt: 'no-effect', text }
  })
}

/** Returns excuses for the user's commands on attached nodes, if the record does not show what those commands did. */
function unknownCommands(history: RunHistory): Excuse[] {
  const { record, compiled, stops, stopped, names, lastRoundAt } = history
  if (can(record.testnet, 'supervisor')) return []
  const excuse = { to: Infinity, harm: 'unknown', doubt: 'failed-command', unnoticedMs: POLL_MS } as const
  const place = can(record.testnet, 'exits') ? 'as a fault' : 'in `commands`'
  const unproven = record.windows.flatMap(({ fault, plannedStart: from, failures: [failure] }) => {
    const onAll = (text: string): Excuse[] => names.map(node => ({ ...excuse, node, from, text }))
    if (compiled.get(fault)?.traits.commands === 'beside-nodes')
      return onAll(`the step ${fault} may have caused that; write what stops or cuts nodes ${place}`)
    if (failure) return onAll(`the fault ${fault} went wrong on ${failure.node}: ${failure.message}`)
    const effect = effectsOf(history).find(({ window }) => window.record.fault === fault)
    return effect?.holds === false && !effect.isIdle ? onAll(`the fault ${fault} did not do what it should`) : []
  })
  // Where a container engine or Kubernetes reports the exits of nodes, it also shows whether a node was started.
  // Elsewhere, a node that never answers again may mean that the user's command has failed to start it.
  if (can(record.testnet, 'exits')) return unproven
  const neverBack = stops.flatMap(({ node, how, from, to }) => {
    if (to >= lastRoundAt || stopped.has(node) || timelineOf(history, node).answers.some(({ at }) => at >= to))
      return []
    const text = `the command \`${how === 'pause' ? 'resume' : 'start'}\` may not have worked for ${node}; see its log`
    return { ...excuse, node, from, text }
  })
  return [...unproven, ...neverBack, ...history.windows.flatMap(window => unprovenHeal(history, window))]
}

/**
 * Returns excuses if nothing proves that the user's command has healed a cut. Only a block that crosses the former cut
 * proves it.
 */
function unprovenHeal({ blocks, lastRoundAt, stopped }: RunHistory, { compiled, from, to }: Window): Excuse[] {
  if (!compiled.traits.splitsNetwork || isLasting(compiled) || to >= lastRoundAt) return []
  const sides = (compiled.sides ?? []).filter(side => side.some(node => !stopped.has(node)))
  // These blocks appeared after the cut had begun. One that has reached all sides has crossed the former cut.
  const fresh = [...blocks.known.values()].filter(
    ({ seenAt, notBefore }) => Number.isFinite(notBefore) && seenAt > from + SPELL_MS,
  )
  if (fresh.some(({ arrivals }) => sides.every(side => side.some(node => arrivals.has(node))))) return []
  const text = `no block has crossed the cut of ${compiled.fault.name} since, so the command \`heal\` may not have worked`
  return sides
    .flat()
    .map(node => ({ node, from: to, to: Infinity, harm: 'disturbance', doubt: 'failed-command', text }))
}

/**
 * Returns excuses for the restarts that Trellis made to reach a failpoint in a shutdown, if the fault then did not hit
 * that node. No fault window shows these restarts.
 */
function failpointRestarts(history: RunHistory): Excuse[] {
  const { starts = [], exits = [], windows, testnet } = history.record
  return starts.flatMap(({ fault: name }) => {
    const fault = history.compiled.get(name)?.fault
    if (fault?.when?.during !== 'stop') return []
    const hit = windows.find(window => window.fault === name)?.targets ?? []
    const missed = watchedNodes(fault, testnet.nodes).flatMap(node => (hit.includes(node.name) ? [] : node.name))
    return exits
      .filter(({ node, askedBy }) => askedBy === 'trellis' && missed.includes(node))
      .map((exit): Excuse => {
        const { node } = exit
        const time = { from: shutdownOf(exit).from, to: followsAgainAt(history, node, exit.at) }
        return {
          node,
          ...time,
          harm: 'disturbance',
          doubt: 'interrupted',
          text: `Trellis restarted ${node} for the failpoint of ${name}`,
        }
      })
  })
}

/**
 * Returns excuses for kills that ended only a wrapper. Its client may have kept running, so that the next client finds
 * its ports and data in use.
 */
function endedWrappers({ record, stops }: RunHistory): Excuse[] {
  const outside = nodesOutOfReach(record)
  return stops.flatMap(({ node, how, from }) => {
    const text = `Trellis ended only the wrapper of ${node}`
    return how === 'kill' && outside.has(node)
      ? { node, from, to: Infinity, harm: 'unknown', doubt: 'no-effect', text }
      : []
  })
}

/**
 * Returns excuses for what faults on services may have done to nodes. A node need not work without its signer or its
 * database, and must recover only if that service comes back with its data.
 */
const missingServices = oncePerHistory((history): Excuse[] => {
  const { record, compiled, names } = history
  return record.windows.flatMap(({ fault, targets, plannedStart: from, endedAt }) => {
    const needing = nodesNeeding(record.testnet, targets)
    if (!needing) return []
    const { fault: written, outage } = required(compiled.get(fault), 'fault', fault)
    const traits = traitsOf(written.action)
    // A fault without a recorded end is still in force, unless it was only a brief outage, as in a restart.
    const to = endedAt ?? (outage === 'throughout' || written.durationMs !== null ? Infinity : from)
    return names.map((node): Excuse => {
      const { crashes, answers } = timelineOf(history, node)
      const isDuring = ({ at }: { readonly at: number }): boolean => at >= from && at <= to + ENDING_MS
      // A node that exits without its service may stay down, because its supervisor gave up restarting it before the
      // service was ready.
      const staysDown =
        record.exits?.some(it => it.node === node && !it.askedBy && isDuring(it)) && !answers.some(({ at }) => at > to)
      const isKnown = needing.includes(node)
      const isUnclear = losesData(traits) || to === Infinity || staysDown || crashes.some(isDuring)
      // Normally the node only had to wait for the service. Its state is unknown if the service lost data or never came
      // back, or if the node ended meanwhile. It counts as having lost data if it is known to need that service.
      const harmWithoutLoss = isUnclear ? 'unknown' : 'wait'
      const harm = losesData(traits) && isKnown ? 'lost-data' : harmWithoutLoss
      const text = `the fault ${fault} hit ${listed(targets)}, which ${node} ${isKnown ? 'needs' : 'may need; if so, write that in `depends_on`'}`
      return { node, from, to, harm, doubt: 'missing-data', text }
    })
  })
})

/** Returns the times in which a node may have waited for a service that a fault had hit. */
export const serviceWaitsOf = (history: RunHistory, node: string): Excuse[] =>
  missingServices(history).filter(excuse => excuse.node === node)

/**
 * Returns excuses for the silences and the refused readings of nodes that applied a rate limit to Trellis' requests.
 */
function rateLimits(history: RunHistory): Excuse[] {
  return history.names.flatMap(node => {
    const refused = history.record.history.filter(it => it.node === node && isRateLimit(it.problem ?? ''))
    const text = `${node} refused the requests of Trellis as too many (HTTP 429); lift that limit for the test`
    return [...limitedTimes(history, node), ...refused.map(({ at }) => ({ from: at, to: at }))].map(
      ({ from, to }): Excuse => ({ node, from, to, harm: 'disturbance', doubt: 'interrupted', text }),
    )
  })
}

/**
 * Returns the times of more than `SPELL_MS` in which a node ran but gave no status, if it answered with a rate limit in
 * any part of them.
 */
function limitedTimes(history: RunHistory, node: string): TimeSpan[] {
  const { statusErrors = [], samples } = history.record
  const errors = statusErrors.filter(error => error.node === node)
  if (!errors.some(({ message }) => isRateLimit(message))) return []
  const { stops } = timelineOf(history, node)
  // The answers come from the samples, because the timeline lacks those of a late joiner that is still catching up.
  const answers = samples.flatMap(sample => (sample.node === node && sample.status ? sample.at : []))
  const mayLackErrors = errors.length >= MAX_ERRORS_OF_NODE || statusErrors.length >= MAX_NODE_ERRORS
  // An error is recorded when it begins, and lasts until the next error, answer or stop. A full record has dropped its
  // oldest errors, so the first one that is left is then assumed to have lasted since the start of the run.
  const refusals = errors.flatMap(({ at, message }, index) => {
    const ends = [errors[index + 1]?.at, answers.find(it => it > at), stops.find(({ from }) => from > at)?.from]
    const from = index === 0 && mayLackErrors ? history.began : at
    return isRateLimit(message) ? { from, to: Math.min(...ends.map(end => end ?? Infinity)) } : []
  })
  return [history.began, ...answers]
    .flatMap((from, index) => partsOutside(stops, { from, to: answers[index] ?? Infinity }))
    .filter(time => time.to - time.from > SPELL_MS && partsInside(refusals, time).length > 0)
}

/**
 * Returns excuses for the times in which a thread of the node was held for so long that a watchdog may have fired. Each
 * lasts one poll longer than its hold, because the held thread may check its own deadline, and the watchdog of a Go
 * client may have waited for that thread.
 */
const longHolds = (history: RunHistory, node: string): Excuse[] =>
  (timelinesOf(history).get(node)?.heldThreads ?? []).flatMap(({ from, noticedFrom, to }): Excuse | [] => {
    const text = `Trellis had held one of its threads for more than ${span(noticedFrom - from)}, at which a watchdog may end a sound client; shorten the hold, or turn the watchdog off`
    return noticedFrom <= to
      ? { node, from: noticedFrom, to: to + POLL_MS, harm: 'wait', doubt: 'interrupted', text }
      : []
  })

const mayHaveLostData = ({ harm }: Excuse): boolean => harm === 'lost-data' || harm === 'unknown'

/**
 * Returns until when a node may still be affected. A node that has lost its data may never vote again. With
 * `hasFullTime`, a disturbance lasts for all of `heal.within`, even if the node follows the chain sooner.
 */
function affectedUntil(history: RunHistory, excuse: Excuse, hasFullTime: boolean): number {
  const { node, to, harm } = excuse
  if (harm !== 'disturbance') return harm === 'wait' ? to : Infinity
  const { experiment, testnet } = history.record
  const settledAt = hasFullTime ? Infinity : followsAgainAt(history, node, to) + followsWithinMs(testnet)
  return Math.min(settledAt, to + experiment.heal.withinMs)
}

/**
 * Returns the first excuse that can explain a failure which arose in this time and assumes this premise, or undefined
 * if there is none. Without `nodes`, the failure is one of the whole chain.
 */
export function findExcuse(history: RunHistory, premise: Premise, nodes: readonly string[], time: TimeSpan) {
  // An interruption may have begun before the runner noticed it, so it can explain a failure from a little earlier.
  // That does not apply to `start` and `disk`: a node misses its data only after it has started again, and the runner
  // knows of the interruption by then.
  const mayBeEarlier = premise === 'calm' || premise === 'chain'
  const earlier = listExcuses(history)
    .filter(({ isAfterRecord }) => !isAfterRecord || time.to > history.ended)
    .filter(({ harm, from, unnoticedMs = 0 }) => harm !== 'wait' && from <= time.to + (mayBeEarlier ? unnoticedMs : 0))
  const ofNodes = earlier.filter(({ node }) => nodes.length === 0 || nodes.includes(node))
  switch (premise) {
    case 'calm':
      return ofNodes.find(each => time.from <= affectedUntil(history, each, false))
    case 'start':
      return ofNodes.find(it => mayHaveLostData(it) && time.from <= followsAgainAt(history, it.node, it.to) + POLL_MS)
    case 'disk':
      return ofNodes.find(mayHaveLostData)
    case 'threads':
      return nodes.flatMap(node => longHolds(history, node)).find(it => it.from <= time.to && time.from <= it.to)
    case 'chain': {
      const { testnet } = history.record
      const lost = earlier.filter(({ harm }) => harm === 'lost-data')
      // The premise fails if too much of the weight has lost its data for the chain to be safe. Nodes that the
      // experiment has wiped count towards that, but there is an excuse only if at least one loss was not planned.
      const wiped = history.stops.filter(({ data, from }) => data === 'lost' && from <= time.to)
      const forgetful = new Set([...lost, ...wiped].map(({ node }) => node))
      const sets = validatorSetsIn(history, { from: lost[0]?.from ?? time.from, to: time.to })
      if (sets.some(weights => !isSafeWith(forgetful, testnet, weights))) return lost[0]
      // Where no votes are needed, a node without data may build a chain of its own.
      return isFinalByVotes(testnet.finality) ? undefined : lost.find(({ node }) => nodes.includes(node))
    }
  }
}

/** Tells whether the other nodes stay connected, and keep the quorum, without the nodes `taken` in this time. */
export function othersSuffice(history: RunHistory, taken: ReadonlySet<string>, time: TimeSpan): boolean {
  const sides = new Reachability(history.nodes, [], taken.union(history.stopped)).sides()
  const takesVotes = validatorSetsIn(history, time).some(weights => !taken.isDisjointFrom(weights))
  return sides.length === 1 && (!takesVotes || holdsQuorum(history, new Set(sides[0]), time))
}

/**
 * Returns how many milliseconds of a span are excused, and the first excuse in it. Returns undefined if none are. The
 * `blamed` nodes get as long to recover from a disturbance as from a fault. A time does not count if `canSpare` says
 * that the work did not need the affected nodes.
 */
export function excusedTime(
  history: RunHistory,
  time: TimeSpan,
  blamed: readonly string[],
  canSpare?: (taken: ReadonlySet<string>, time: TimeSpan) => boolean,
) {
  const parts = listExcuses(history)
    .filter(({ takesNoTime }) => !takesNoTime)
    .flatMap(by => partsInside([{ from: by.from, to: affectedUntil(history, by, blamed.includes(by.node)), by }], time))
  // The span is cut wherever an excuse begins or ends, so that the same nodes are affected throughout each piece.
  const edges = [...new Set(parts.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  const lost = edges.slice(1).flatMap((to, before) => {
    const from = required(edges[before], 'edge', before)
    const taken = parts.flatMap(part => (isWithin([part], from) ? part.by : []))
    return taken[0] && !canSpare?.(new Set(taken.map(({ node }) => node)), { from, to })
      ? { from, to, by: taken[0] }
      : []
  })
  return lost[0] && { ms: totalMs(lost), by: lost[0].by }
}
