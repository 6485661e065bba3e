// Judges whether a kill, a pause, a restart or a replacement took effect, which it did if the supervisor ended or
// stopped a process of each target. If the record does not name the process, the samples decide: the node must be
// silent while it is down, and run another process afterwards. A hit is the record of what the fault did to one target.

import { crashesOf } from '../../../api/observing/node-exit.ts'
import { type BlockRef, UNKNOWN_PID } from '../../../api/observing/observation.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { crashText, whySilent } from '../../history/nodes/process-lines.ts'
import { startedAgain } from '../../history/nodes/stops.ts'
import { crashesIn, timelineOf } from '../../history/nodes/timeline.ts'
import type { NodeExit } from '../../journal/record.ts'
import { isLasting, staggerOf } from '../../model/network/link-rules.ts'
import type { ProcessChange } from '../../model/traits.ts'
import { keepsNodesDead, stopsNodes } from '../../model/traits.ts'
import type { FaultEffect } from '../effect.ts'
import { both } from '../effect.ts'

type Hit = NonNullable<Window['record']['hits']>[number]

export function processEffect(history: RunHistory, window: Window): FaultEffect {
  const { compiled, record, from, gone } = window
  const kind = required(compiled.traits.process, 'the trait `process` of fault', record.fault)
  const lines: string[] = []
  const without: string[] = []
  const crashes = crashesIn(history)
  const isWipe = compiled.traits.loses === 'chain'
  const isFreshStart = kind === 'replace' || isWipe
  let holds: boolean | null = true
  let alreadyDown = 0
  for (const node of compiled.targets) {
    const hit = record.hits?.find(other => other.node === node) ?? { node, at: from, until: gone }
    // `hit.pid` is the process on which the supervisor acted. It is null if there was none, and undefined without a
    // report. In both cases another fault may have stopped the node already.
    const other = hit.pid === undefined || hit.pid === null ? downBy(history, window, hit) : undefined
    // A replacement or a wipe starts a new process even if the old one had crashed, so the fault still takes effect.
    // restarts.ts judges that crash.
    const startsAnyway = isFreshStart && crashesOf(history.record).some(exit => isBefore(exit, hit))
    const crash = crashes.find(exit => isBefore(exit, hit))
    const noProcess = hit.pid === null && !startsAnyway
    const missed =
      (other && `was already down, by fault ${other}`) ||
      (noProcess && `had no running process${crash ? `: ${crashText(history, crash)}` : ''}`) ||
      (isWipe && whyNotWiped(history, hit))
    const [acted, line] = missed ? [false, missed] : judgeTarget(kind, history, window, hit)
    lines.push(`${node}: ${line}`)
    if (acted === false) without.push(`${node} ${line}`)
    if (other) alreadyDown++
    holds = both(holds, acted)
  }
  const turns = staggerOf(compiled) > 0 ? turnsText(record.hits ?? []) : ''
  const done = isWipe ? wipeText(history, window) : `${kind} of ${listed(compiled.targets)}`
  let text = holds ? `${done}${turns}` : without.slice(0, 3).join('; ')
  if (holds === null) text = 'the samples do not show it'
  const isIdle = alreadyDown > 0 && alreadyDown === without.length
  return { holds, isIdle, text, lines, figures: { [`${kind}s`]: compiled.targets.length } }
}

/** Describes the measured times from one target to the next. A slow shutdown makes them longer than `stagger`. */
function turnsText(hits: readonly Hit[]): string {
  const times = hits.map(({ at }) => at).sort((a, b) => a - b)
  const gaps = times.slice(1).map((at, before) => at - required(times[before], 'the time of hit', before))
  if (gaps.length === 0) return ''
  const range = new Set([span(Math.min(...gaps)), span(Math.max(...gaps))])
  return `, one after the other, ${[...range].join(' to ')} apart`
}

const isBefore = ({ node, at }: NodeExit, hit: Hit): boolean => node === hit.node && at <= hit.at

/**
 * Returns the head with which a node came back from a wipe, if it answered before a peer could have sent it a block.
 */
function headAfterWipe(history: RunHistory, { node, at }: Hit): BlockRef | undefined {
  const start = history.events('start').find(each => each.node === node && each.event.at > at)?.event
  const next = timelineOf(history, node).processes.find(({ startedAt }) => startedAt > at)
  // After a wipe, Trellis holds back the node's traffic until its first answer, unless that hold `ranOut`. The event
  // `start` must also be that of the process which answered, and not of one that ended before it could.
  const wasHeld = start?.data === 'wiped' && !start.ranOut && next && next.startedAt <= start.at
  return wasHeld ? required(next.answers[0], 'the first answer of', node).status.startedWith?.head : undefined
}

/**
 * Returns a message if the node still had a block of this run after its wipe. A block from before the run proves
 * nothing, because it may be among the initial files that a wipe restores.
 */
function whyNotWiped(history: RunHistory, hit: Hit): string | undefined {
  const head = headAfterWipe(history, hit)
  const madeAt = head && history.blocks.known.get(head.hash)?.madeAt
  if (!madeAt || madeAt > hit.at) return undefined
  const firstAnswer = required(timelineOf(history, hit.node).answers[0], 'the first answer of', hit.node)
  if (head.height <= firstAnswer.status.head.height) return undefined
  return `still had block ${head.height} after its wipe; let it keep its chain in \`{home}\`, or in a container name that folder in \`client.dataPaths\``
}

/** Describes the wipe, and mentions it if the targets did not have to sync from the beginning. */
function wipeText(history: RunHistory, { record, compiled }: Window): string {
  const height = Math.max(0, ...(record.hits ?? []).map(hit => headAfterWipe(history, hit)?.height ?? 0))
  return `kill and wipe of ${listed(compiled.targets)}${height > 1 ? `, which began again at height ${height}` : ''}`
}

/** Returns the other faults that had killed or paused the node at this time. */
const faultsHolding = ({ record, compiled }: RunHistory, window: Window, node: string, time: number) =>
  record.windows.flatMap(({ fault, hits = [] }) => {
    const traits = compiled.get(fault)?.traits ?? {}
    if (fault === window.record.fault || !stopsNodes(traits)) return []
    const isHeld = hits.some(hit => hit.node === node && hit.at < time && time < (hit.until ?? Infinity))
    return isHeld ? [{ fault, traits }] : []
  })

/** Returns the name of the fault that had already stopped the node, or undefined if none had. */
const downBy = (history: RunHistory, window: Window, { node, at }: Hit): string | undefined =>
  // A pause does not keep a kill from ending the process.
  faultsHolding(history, window, node, at).find(
    ({ traits }) => traits.process === 'kill' || window.compiled.traits.process === 'pause',
  )?.fault

/**
 * An answer that was sent before the hit may arrive this much later. A node may also run this long before the end of
 * the hit is confirmed.
 */
const IN_FLIGHT_MS = 1_000
/** A process that has just started may need this long for its first answer. */
const FIRST_ANSWER_MS = 2_000

/**
 * Returns whether the fault took effect at one target, or null if that is unknown, with a line that describes the
 * evidence.
 */
function judgeTarget(kind: ProcessChange, history: RunHistory, window: Window, hit: Hit): [boolean | null, string] {
  const { rounds, record: run } = history
  const { from, to, gone, record } = window
  const { node } = hit
  // Another fault may end or restart the process before this one is over.
  const later = run.windows.flatMap(({ hits = [] }) => hits.filter(other => other.node === node && other.at > hit.at))
  const end = record.hits ? (hit.until ?? to) : to
  // Another build stays in force after a kill.
  const until = kind === 'replace' ? end : Math.min(end, ...later.map(({ at }) => at))
  const inside = rounds.filter(({ at }) => at > (record.hits ? hit.at : from) && at < until)
  const silent = inside.filter(round => round.silent.includes(node)).length
  const silence = `silent in ${silent} of ${plural(inside.length, 'round')}`
  // The node's last status before the hit, and one after it, show whether another process runs.
  const digestOf = (list: typeof rounds) => list.findLast(({ digests }) => digests.has(node))?.digests.get(node)
  const first = digestOf(rounds.filter(({ at }) => at <= hit.at))
  // After `replace`, only a status from the time of the fault can be that of the other build.
  const last = digestOf(kind === 'replace' ? inside : rounds.filter(({ at }) => at >= (hit.until ?? gone)))
  const replaced = first && last ? first.pid !== last.pid || first.startedAt !== last.startedAt : null
  const successor = replaced ? 'another process runs' : 'no new process was seen'
  if (hit.runningThreads) return [false, `kept running with ${plural(hit.runningThreads, 'thread')}`]
  if (hit.pid !== undefined) {
    // The supervisor's report counts, unless the same process answered while it should have been down.
    const answered = inside.some(({ digests, answeredAt }) => {
      const at = answeredAt.get(node) ?? 0
      return at > hit.at + IN_FLIGHT_MS && at < Math.min(to, until - IN_FLIGHT_MS) && digests.get(node)?.pid === hit.pid
    })
    const what = { kill: 'ended', pause: 'stopped', restart: 'restarted', replace: 'ended' }[kind]
    const process = hit.pid === UNKNOWN_PID ? 'its process' : `process ${hit.pid}`
    const line = hit.pid === null ? 'its process had ended by itself' : `${process} ${what}`
    if (kind === 'restart') return [replaced !== false, `${line}, ${successor}`]
    if (kind === 'replace' && inside.length === 0)
      return [null, `${line}, no sample is from the time of the other build`]
    // If other faults kept the new build from answering from its start on, the supervisor's report is enough.
    const isHeld = (at: number): boolean => faultsHolding(history, window, node, at).length > 0
    const hadNoChance = (): boolean =>
      isHeld(required(inside.at(-1), 'the last round of the fault').at) &&
      inside.every(({ at }) => at < hit.at + FIRST_ANSWER_MS || isHeld(at))
    if (kind === 'replace' && replaced !== true && hadNoChance())
      return [true, `${line}, the other build was stopped by another fault`]
    if (kind === 'replace') {
      const [acted, how] = replaced ? [true, 'the other build runs'] : withoutAnswer(history, window, node, hit.at)
      return [acted, `${line}, ${how}`]
    }
    if (answered) return [false, `${process} kept answering`]
    const back = keepsNodesDead(window.compiled.traits) ? startedAgain(run, node, hit.at) : undefined
    const due = Math.min(record.plannedEnd, hit.until ?? to)
    if (back !== undefined && back < due - IN_FLIGHT_MS)
      return [false, `${line}, but a new one started after ${span(back - hit.at)} instead of ${span(due - hit.at)}`]
    return [true, `${line}, ${silence}`]
  }
  // The supervisor has not named the process, so only the samples can show the effect.
  const wasSilent = inside.length === 0 ? null : silent > 0
  switch (kind) {
    case 'restart':
    case 'replace':
      return [replaced, successor]
    case 'kill':
      return [both(replaced, wasSilent ?? replaced), `${silence}, ${successor}`]
    case 'pause':
      return [wasSilent, silence]
  }
}

/** Returns whether the fault took effect at a target whose other build never answered, and why. */
function withoutAnswer(history: RunHistory, window: Window, node: string, at: number): [boolean, string] {
  const { rounds, stopped, record } = history
  const until = window.record.hits?.find(hit => hit.node === node)?.until ?? window.to
  if (crashesOf(record).some(exit => exit.node === node && exit.at > at && exit.at <= until))
    return [true, 'the other build was started and ended']
  // A permanent build had all of `heal.within` to answer, and the node is judged at the end. A fault with a duration
  // may just have been too short.
  const isJudged =
    isLasting(window.compiled) && !stopped.has(node) && required(rounds.at(-1), 'the last round').silent.includes(node)
  const why = whySilent(history, node, at)
  return [isJudged, `and the other build never answered${why ? `: ${why}` : ''}`]
}
