// The blind spots of the finding `halt`: long waits for a block that the judge excuses, although a sound chain may not
// need them. A *blind spot* is a known limit through which a run can pass although the client has a bug. Each exported
// function is a row of table.ts, and returns a sentence for the user if its limit applies to the run.

import { hasRotation } from '../../../api/testnet/promises.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { testnetLinkOf } from '../../faults/network/link.ts'
import { validatorSetsIn, validatorsWithoutNode } from '../../history/chain/validator-sets.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { isWithin, unionOf } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { MAX_NODES_WITH_HISTORY } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import { disturbancesOf } from '../effects.ts'
import { pausesIn } from '../limits/phase-figures.ts'
import { blockOwedWithinMs, blockWithinMs, owesBlocks } from '../liveness/halt.ts'

/** A part of the run in which no fault begins or ends. */
interface Stretch extends TimeSpan {
  /** The faults that are in force in it. */
  readonly faults: readonly Window[]
  /** Whether the chain may have waited in it for another chain, on which it depends. */
  readonly waitsForUpstream: boolean
}

/**
 * Divides the time of the faults into stretches, and adds the time after the heal. The time from the last fault to the
 * heal is left out, because `heal.within` already limits it.
 */
const stretchesOf = oncePerHistory((history): Stretch[] => {
  const { faults, injecting, lastRoundAt, record, halts, stops } = history
  if (!faults) return []
  const windows = disturbancesOf(history).map(window => ({ window, from: window.record.plannedStart, to: window.gone }))
  const waits = record.upstream?.waits ?? []
  const times = [...windows, ...waits, ...halts, ...stops].flatMap(({ from, to }) => [from, to])
  const ends = [...new Set([...times, faults.to])].filter(at => at > injecting && at <= faults.to).sort((a, b) => a - b)
  const duringFaults = ends.map((to, index) => ({ from: ends[index - 1] ?? injecting, to }))
  const afterHeal = { from: healOf(history)?.last.at ?? lastRoundAt, to: lastRoundAt }
  return [...duringFaults, afterHeal].map(time => ({
    ...time,
    faults: windows.flatMap(each => (isWithin([each], time.from) ? each.window : [])),
    waitsForUpstream: isWithin(waits, time.from),
  }))
})

/** Returns the nodes on which nothing acts in the stretch, whether or not they have recovered from an earlier fault. */
function untouchedNodes(history: RunHistory, { from, faults, waitsForUpstream }: Stretch): Set<string> {
  if (waitsForUpstream) return new Set()
  const down = [...history.halts, ...history.stops].flatMap(each => (isWithin([each], from) ? each.node : []))
  const touched = new Set([...faults.flatMap(({ record }) => record.targets), ...down])
  const hasJoined = (name: string): boolean =>
    !history.newcomers.has(name) || (history.newcomers.get(name)?.followsAt ?? Infinity) <= from
  return new Set(history.names.filter(name => !touched.has(name) && hasJoined(name)))
}

/**
 * Returns the first wait for a block that would count as a halt if the judge had required work from all validators that
 * `workingIn` returns.
 */
function findWait(history: RunHistory, workingIn: (stretch: Stretch) => ReadonlySet<string>): TimeSpan | undefined {
  // In these stretches, the working validators would have been enough to make blocks.
  const owing = stretchesOf(history).filter(stretch => owesBlocks(history, workingIn(stretch), stretch))
  const shortestLimitMs = blockWithinMs(history.record.testnet)
  // A wait may span several stretches with different limits, and must exceed them all.
  const isTooLong = ({ from, to }: TimeSpan): boolean =>
    to - from > shortestLimitMs &&
    owing
      .filter(stretch => stretch.from < to && from < stretch.to)
      .every(stretch => to - from > blockOwedWithinMs(history, workingIn(stretch), stretch))
  return pausesIn(history, unionOf(owing)).find(isTooLong)
}

/** Returns the first wait that would count as a halt if nodes got no time to recover from a fault. */
const waitInRecovery = oncePerHistory(history => findWait(history, stretch => untouchedNodes(history, stretch)))

const waitText = (history: RunHistory, { from, to }: TimeSpan): string =>
  `the chain stood still for ${span(to - from)}, beginning ${moment(history, from)}`

/** Finds a halt that is excused because the quorum needed a node which had not yet recovered from its own fault. */
export function findHaltInRecovery(history: RunHistory): string | undefined {
  const wait = waitInRecovery(history)
  return wait && `${waitText(history, wait)}, which is excused only because nodes still had time to recover`
}

/** Finds a halt that is excused because a fault delayed the traffic of nodes, or the traffic to another chain. */
export function findHaltUnderDelay(history: RunHistory): string | undefined {
  const delaysOtherChain = ({ compiled }: Window): boolean => Boolean(testnetLinkOf(compiled)?.delayMs)
  const isDelay = (window: Window): boolean => Boolean(window.compiled.link.delayMs) || delaysOtherChain(window)
  if (!history.windows.some(isDelay) || waitInRecovery(history)) return undefined
  const wait = findWait(history, stretch =>
    untouchedNodes(history, {
      ...stretch,
      faults: stretch.faults.filter(window => !isDelay(window)),
      waitsForUpstream: stretch.waitsForUpstream && !stretch.faults.some(delaysOtherChain),
    }),
  )
  return wait && `${waitText(history, wait)}, which is excused only because a fault delayed traffic`
}

/** Finds a halt that is excused because validators that belong to no known node count as silent. */
export function findHaltWithUnknownValidators(history: RunHistory): string | undefined {
  const keysIn = (time: TimeSpan): Set<string> =>
    new Set(validatorSetsIn(history, time).flatMap(set => [...validatorsWithoutNode(history, set).keys()]))
  if (keysIn({ from: history.began, to: Infinity }).size === 0 || waitInRecovery(history)) return undefined
  const wait = findWait(history, stretch =>
    stretch.waitsForUpstream ? new Set() : untouchedNodes(history, stretch).union(keysIn(stretch)),
  )
  if (!wait) return undefined
  const keys = listed([...keysIn(wait)], 2)
  return `${waitText(history, wait)}, which is excused only because no node is known for ${keys}`
}

/**
 * Finds a change of the validator set before the end of the faults. Where validators take turns, `halt` adds up the
 * short waits for missing ones within one round of turns. It no longer does that once the set has changed.
 */
export function findChangedRotation(history: RunHistory): string | undefined {
  const { record, began, faults } = history
  if (!faults || !hasRotation(record.testnet)) return undefined
  if (validatorSetsIn(history, { from: began, to: faults.to }).length === 1) return undefined
  return 'the validator set has changed, so several short waits within one round of turns were not added up to a halt'
}

/**
 * Finds a later round of a soak test whose testnet is so large that the runner did not ask for the events since the
 * previous round.
 */
export function findUnwatchedGap({ record: { previous, testnet } }: RunHistory): string | undefined {
  if (!previous || testnet.nodes.length <= MAX_NODES_WITH_HISTORY) return undefined
  return `the testnet has more than ${MAX_NODES_WITH_HISTORY} nodes, so a halt or a hang between two rounds would pass`
}
