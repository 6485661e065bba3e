// The finding `crash`: no process crashed. A shutdown that ends with an error or has to be killed is a crash too.

import { can } from '../../../api/abilities.ts'
import { isCrash, isMaskedByLeakCheck, shutdownOf } from '../../../api/observing/node-exit.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { ENDING_MS, POLL_MS } from '../../history/constants.ts'
import { type FilledGroup, groupByKey } from '../../history/groups.ts'
import type { RunHistory } from '../../history/history.ts'
import { withoutAbsent } from '../../history/nodes/newcomers.ts'
import { crashText } from '../../history/nodes/process-lines.ts'
import { crashesIn, type NodeTimeline, timelineOf, timelinesOf } from '../../history/nodes/timeline.ts'
import { moment } from '../../history/wording.ts'
import type { NodeExit } from '../../journal/record.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'
import {
  type Answer,
  type CheckResult,
  doubts,
  fails,
  missedLimit,
  orPasses,
  proofsOf,
  type Violation,
} from '../answer.ts'
import { findExcuse, premisesOfCrash } from '../excuses.ts'
import { alarmLines } from './alarm-text.ts'
import { hasEndedWith } from './alarms.ts'

export function checkCrash(history: RunHistory): CheckResult {
  const timelines = [...timelinesOf(history).values()]
  if (!can(history.record.testnet, 'exits'))
    return { answers: timelines.flatMap(timeline => unexplainedReturn(history, timeline)) }
  // Each node gets one answer for its crashes. Those with an excuse, and those that LeakSanitizer has made unclear, are
  // grouped separately, so that they cannot hide a real one.
  const hasExcuse = (exit: NodeExit): boolean =>
    premisesOfCrash(exit.reason).some(premise => findExcuse(history, premise, [exit.node], onsetOf(history, exit)))
  const first = [
    ...groupByKey(crashesIn(history), exit => `${exit.node} ${hasExcuse(exit)} ${isMaskedByLeakCheck(exit)}`).values(),
  ]
  const answers = [
    ...first.map(crashes => crashAnswer(history, crashes)),
    // Where Trellis does not start the nodes, it infers a new process from a port that was closed for a while. That may
    // have other causes, so it is only a doubt.
    ...(!can(history.record.testnet, 'starts')
      ? timelines.flatMap(timeline => (timeline.crashes.length > 0 ? [] : unexplainedReturn(history, timeline)))
      : proofsOf(timelines.flatMap(timeline => unexplainedRestarts(history, timeline)))),
  ]
  return {
    answers: orPasses(answers, passText(history)),
    limit: 'only faults end processes',
    checked: { count: withoutAbsent(history.names, history.newcomers).length, unit: 'node' },
    figures: { crashes: crashesIn(history).length },
  }
}

/**
 * Returns the sentence of a pass. It names the nodes that ended by themselves while that was allowed, as when their
 * disk failed, a service was away, or they halted for an upgrade.
 */
function passText({ record, names }: RunHistory): string {
  const ended = names.filter(name => record.exits?.some(exit => exit.node === name && isCrash(exit)))
  if (ended.length === 0) return 'no process ended by itself, and no shutdown failed'
  return `${listed(ended)} ended only when a fault or an interruption explained it, and no other process ended by itself`
}

/** Returns the alarm, such as a panic, with which the process ended. */
const findFatalAlarm = ({ events }: RunHistory, exit: NodeExit) =>
  events('alarm').find(({ node, event }) => node === exit.node && hasEndedWith(exit, event))

/** Returns when a crash began. A process needs some time to end after its panic. */
function onsetOf(history: RunHistory, exit: NodeExit): TimeSpan {
  const panicAt = findFatalAlarm(history, exit)?.event.at ?? exit.at
  const at = panicAt < exit.at && exit.at - panicAt <= ENDING_MS ? panicAt : exit.at
  return { from: at, to: at }
}

/** Names the functions at which the node was held when its crash began, or a moment before. */
function holdLines(history: RunHistory, exit: NodeExit): string[] {
  const at = onsetOf(history, exit).from
  return timelineOf(history, exit.node)
    .heldThreads.filter(({ from, to }) => from <= at && at <= to + POLL_MS)
    .map(({ where, from }) => `${span(at - from)} before, Trellis had held it ${where}`)
}

/**
 * Returns the answer on the crashes of one node. It describes the first one, but prefers a real crash to a shutdown
 * that had to be killed, which a late machine can excuse.
 */
function crashAnswer(history: RunHistory, crashes: FilledGroup<NodeExit>): Answer {
  const wasKilled = ({ askedBy, sent }: NodeExit): boolean =>
    askedBy !== undefined && sent?.includes('SIGKILL') === true
  const exit = crashes.find(other => !wasKilled(other)) ?? crashes[0]
  const evidence = holdLines(history, exit)
  if (crashes.length > 1) evidence.push(`${exit.node} crashed ${crashes.length} times in all`)
  const report = findFatalAlarm(history, exit)
  if (report) evidence.push(...alarmLines(report.event))
  const said = { text: crashText(history, exit), at: exit.at, nodes: [exit.node], evidence }
  const premises = premisesOfCrash(exit.reason)
  if (!exit.askedBy) return fails('proof', { ...said, premises, arose: onsetOf(history, exit) })
  if (isMaskedByLeakCheck(exit)) {
    const text = `the shutdown of ${exit.node} cannot be judged: LeakSanitizer does not work while Trellis traces a client; set \`ASAN_OPTIONS: detect_leaks=0\` in \`client.env\``
    return doubts('interrupted', { ...said, text })
  }
  const limit = 'if that is by design, set `client.exec.stopSignal` or `client.exec.cleanExitCodes`'
  if (!wasKilled(exit)) return fails('proof', { ...said, premises, limit })
  // The shutdown took too long and was killed, so the record does not show how much longer it needed. It is excused if
  // the process lost half of its time to a late machine.
  const { from, to } = shutdownOf(exit)
  const missedMs = (to - from) / 2
  // It may also have waited for a thread that Trellis held until the second half.
  const statement = { ...said, premises: ['threads'] as const, arose: { from: to - missedMs, to } }
  return missedLimit(history, { from, to, node: exit.node, missedMs }, statement)
}

/**
 * Returns a violation if the node got a new process without a fault and without a recorded crash. The previous process
 * must then have crashed unreported.
 */
function unexplainedRestarts(history: RunHistory, { name, processes, crashes }: NodeTimeline): Violation[] {
  const index = crashes.length > 0 ? -1 : processes.findIndex(({ cause }) => cause === 'none')
  if (index < 0) return []
  const { pid } = required(processes[index - 1], 'process', index - 1)
  const { pid: next, startedAt: at } = required(processes[index], 'process', index)
  const text = `${name} crashed: process ${pid} was replaced by ${next} ${moment(history, at)}, without a fault`
  return [{ at, nodes: [name], text }]
}

/**
 * Returns a doubt if an attached node went away and came back without a fault. It may have crashed, but somebody may
 * also have restarted it, or a tunnel to it.
 */
function unexplainedReturn(history: RunHistory, { name, processes }: NodeTimeline): Answer[] {
  const at = processes.find(({ cause }) => cause === 'none')?.startedAt
  if (at === undefined) return []
  const text = `${name} went away and came back ${moment(history, at)}, and no fault had stopped it${can(history.record.testnet, 'exits') ? '' : ' through `commands`'}; its log shows whether it crashed`
  return [doubts('interrupted', { text, at, nodes: [name] }, false)]
}
