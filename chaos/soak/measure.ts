// Reads from the record of one round what a soak test keeps: a value for each figure, and the state that the next round
// must continue.

import type { DriftFigure } from '../../api/experiment/soak.ts'
import { median } from '../../foundation/math/statistics.ts'
import { chainContains } from '../history/chain/chains.ts'
import { healOf } from '../history/heal.ts'
import type { RunHistory } from '../history/history.ts'
import { lateMs } from '../history/lateness.ts'
import { timelineOf } from '../history/nodes/timeline.ts'
import { heightAt } from '../history/rounds.ts'
import { isWithin } from '../history/spans.ts'
import type { PreviousRound } from '../journal/record.ts'
import { highestHead, MAX_LAG_BLOCKS } from '../model/chain/convergence.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { hadLoad } from '../verdict/liveness/continuity.ts'

/** The usage of at most this many nodes is followed. */
const MAX_SOAKED_NODES = 16

/** `ownBlockTime` is the block time without the part that a late machine may have caused. */
export type SoakFigure = DriftFigure | 'ownBlockTime'

export interface RoundMeasure {
  readonly figure: SoakFigure
  readonly node?: string | undefined
  /** For the usage of a node, this is when its process started. Only values of one process are comparable. */
  readonly startedAt?: number | undefined
  /** Depending on the figure, the unit is bytes, milliseconds or files. */
  readonly value: number
}

/**
 * Returns the figures of a round, or none if its network has not healed. The usage of the `spare` node is left out,
 * because the faults keep restarting it.
 */
export function measureRound(history: RunHistory, spare: string | undefined): RoundMeasure[] {
  const heal = healOf(history)
  if (!heal) return []
  const calm = { from: heal.last.at, to: history.lastRoundAt }
  return [...usageIn(history, calm, spare), ...blockTimeIn(history, calm), ...returnTimes(history)]
}

/** Returns the state that the next round must continue, such as the process and the final block of each node. */
export function endOfRound(history: RunHistory): PreviousRound {
  const { record, ended, names } = history
  const { blockIntervalMs, blockIntervalError } = record.testnet
  const nodes = names.flatMap(node => {
    const { answers, stops, crashes } = timelineOf(history, node)
    const last = answers.at(-1)
    // If the node's process has ended, this round has judged that already, and the next one must not expect
    // the process.
    if (!last || stops.some(({ to }) => to > last.at) || crashes.length > 0) return []
    const { startedAt, finalized } = last.status
    const hasFinalBlock = finalized.height > 0 && chainContains(history, last.chain, finalized) === true
    return { node, startedAt, ...(hasFinalBlock && { finalized }) }
  })
  const load = hadLoad(record) || record.previous?.hadLoad === true
  const hadHealed = Boolean(healOf(history))
  const wasHealing = record.steady && !hadHealed
  return {
    endedAt: ended,
    blockIntervalMs,
    blockIntervalError,
    hadLoad: load,
    nodes,
    ...(hadHealed && { hadHealed }),
    ...(wasHealing && { wasHealing }),
  }
}

/**
 * Returns the nodes whose usage is followed. It takes the first node of each group, then the second of each, and so on,
 * so that a large group does not use up all places.
 */
function soakedNodes({ record: { testnet } }: RunHistory, spare: string | undefined): string[] {
  const others = testnet.nodes.filter(({ name }) => name !== spare)
  return [...Map.groupBy(others, ({ group }) => group).values()]
    .flatMap(nodes => nodes.map(({ name }, turn) => ({ name, turn })))
    .sort((a, b) => a.turn - b.turn)
    .slice(0, MAX_SOAKED_NODES)
    .map(({ name }) => name)
}

/**
 * Measures the memory and the open files of each followed node, and the growth of the disk for each block. `calm` is
 * the time from the heal to the end of the round.
 */
function usageIn(history: RunHistory, calm: TimeSpan, spare: string | undefined): RoundMeasure[] {
  const { record, rounds } = history
  const inside = record.usage.filter(({ at, isOutOfReach }) => !isOutOfReach && isWithin([calm], at))
  const disks: number[] = []
  const measures = soakedNodes(history, spare).flatMap(node => {
    const own = inside.filter(sample => sample.node === node)
    const [first] = own
    const last = own.at(-1)
    if (!first || !last) return []
    const blocks = history.blocksBetween(heightAt(rounds, first.at), heightAt(rounds, last.at))
    if (blocks > 0 && last.diskBytes > 0) disks.push((last.diskBytes - first.diskBytes) / blocks)
    const startedAt = timelineOf(history, node).processes.at(-1)?.startedAt
    // The median evens out the sawtooth that a garbage collector makes.
    return [
      ...measured('memory', median(own.map(({ memoryBytes }) => memoryBytes))),
      ...measured('openFiles', median(own.flatMap(({ openFiles }) => openFiles ?? []))),
    ].map(measure => ({ ...measure, node, startedAt }))
  })
  return [...measures, ...measured('diskPerBlock', median(disks))]
}

/** Measures the block time from the first new block to the last, by the runner's clock. */
function blockTimeIn(history: RunHistory, calm: TimeSpan): RoundMeasure[] {
  const seen = history.rounds.filter(({ at, views }) => views.length > 0 && at >= calm.from)
  const rises = seen.filter((round, index) => index > 0 && highestHead(round) > highestHead(seen[index - 1]))
  const [first] = rises
  const last = rises.at(-1)
  const blocks = history.blocksBetween(highestHead(first), highestHead(last))
  if (!first || !last || blocks <= 0) return []
  const ms = last.at - first.at
  const lostMs = lateMs(history, { from: first.at, to: last.at })
  return [...measured('blockTime', ms / blocks), ...measured('ownBlockTime', (ms - lostMs) / blocks)]
}

/**
 * Measures how long a restarted client took until it answered. If its data was wiped, it measures the time until the
 * client had caught up, divided by the height that it had to sync.
 */
function returnTimes(history: RunHistory): RoundMeasure[] {
  const { stops, launches, rounds } = history
  return stops.flatMap(({ node, fault, how, data, from, to }) => {
    if (fault === undefined || how === 'pause') return []
    const { startedAt = to, answers = [] } =
      timelineOf(history, node).processes.findLast(it => it.cause === 'fault') ?? {}
    const launchedAt = launches.find(launch => launch.node === node)?.to ?? startedAt
    const since = answers.filter(({ at }) => at > Math.max(from, launchedAt))
    const back =
      data === 'lost'
        ? since.find(({ chain, round }) => chain.height >= Math.max(1, highestHead(rounds[round]) - MAX_LAG_BLOCKS))
        : since[0]
    if (!back) return []
    const ms = back.at - launchedAt
    return data === 'lost'
      ? { figure: 'syncPerBlock', node, value: ms / back.chain.height }
      : { figure: 'restartTime', node, value: ms }
  })
}

const measured = (figure: SoakFigure, value: number | undefined): RoundMeasure[] =>
  value === undefined ? [] : [{ figure, value }]
