// The finding `alarms`: no client reported a defect of its own, or violated one of its assertions.

import { type Alarm, MAX_ALARM_CHARS, PANIC_ALARM, TRANSACTION_PANIC_ALARM } from '../../../api/client/alarm.ts'
import { isMaskedByLeakCheck } from '../../../api/observing/node-exit.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import { withoutAbsent } from '../../history/nodes/newcomers.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { isWithin } from '../../history/spans.ts'
import { withoutSimilar } from '../../history/wording.ts'
import type { NodeExit } from '../../journal/record.ts'
import { type CheckResult, orPasses, proofsOf } from '../answer.ts'
import { premisesOfCrash } from '../excuses.ts'
import { alarmLines, alarmText, assertionRemarks, transactionPanicRemarks } from './alarm-text.ts'

export function checkAlarms(history: RunHistory): CheckResult {
  // A client may recover from a panic in a transaction, and only fail that transaction. That is accepted if the run has
  // generated transactions, which are meant to be absurd. Otherwise it counts like any other panic.
  const isProvoked = history.record.generator !== undefined
  const all = history
    .events('alarm')
    .filter(({ event }) => !isProvoked || event.name !== TRANSACTION_PANIC_ALARM)
    .filter(
      ({ node, event }) =>
        !timelineOf(history, node).crashes.some(exit => !isMaskedByLeakCheck(exit) && hasEndedWith(exit, event)),
    )
    .map(({ node, event }) => ({
      node,
      event,
      text: alarmText(history, node, event),
      why: whyAllowed(history, node, event),
    }))
    // Such a panic may also stem from the generated transactions of an earlier run, which has already reported it.
    .filter(({ event, why }) => !(why && event.name === TRANSACTION_PANIC_ALARM && event.at < history.countsFrom))
  // Only clients have `start` events. Built-in nodes raise no alarms, so they get no finding.
  if (all.length + history.events('start').length === 0) return { answers: [] }
  const counted = all.filter(({ why }) => !why)
  const violations = counted.map(({ node, event, text }) => {
    const limit = `if that is by design, set \`client.exec.alarms.${event.name}.except\``
    // A panic has the excuses of a crash. For example, a client's watchdog may panic because Trellis has held a thread.
    // That cannot explain a race or a violated assertion.
    const ofPanic = event.name === PANIC_ALARM && { premises: premisesOfCrash(event.text) }
    return { at: event.at, nodes: [node], text, evidence: alarmLines(event), limit, ...ofPanic }
  })
  const allowed = all.flatMap(({ text, why }) => (why ? `${text}; that does not count, because ${why}` : []))
  return {
    answers: orPasses(proofsOf(violations), 'no client raised an alarm'),
    limit: 'no race, report of a sanitizer, logged panic or violated assertion',
    checked: { count: withoutAbsent(history.names, history.newcomers).length, unit: 'node' },
    passTitle: allowed.length > 0 && `${plural(allowed.length, 'alarm')} excused`,
    figures: { alarms: counted.length },
    remarks: [
      ...withoutSimilar(allowed),
      ...(isProvoked ? transactionPanicRemarks(history) : []),
      ...assertionRemarks(history),
    ],
  }
}

/** Returns whether the process crashed with this alarm. The alarm then belongs to the finding `crash`. */
export const hasEndedWith = ({ reason, sent }: NodeExit, { lines: [first = ''] }: Alarm): boolean =>
  !sent?.includes('SIGKILL') && reason.includes(first.trim().slice(0, MAX_ALARM_CHARS - 1))

/**
 * Returns why an alarm does not count, or undefined if it does. A client may panic whenever it is allowed to end. No
 * fault excuses a race or a violated assertion.
 */
function whyAllowed(history: RunHistory, node: string, { name, at, isUnprovoked }: Alarm): string | undefined {
  const { processes, mayEnd, incomplete } = timelineOf(history, node)
  // A race detector or an assertion reports each defect only once in a process. So an alarm from before the run still
  // counts if the same process runs in it.
  if (at < Math.min(history.countsFrom, processes[0]?.startedAt ?? Infinity))
    return 'that process had ended before the run'
  if (name !== PANIC_ALARM && name !== TRANSACTION_PANIC_ALARM) return undefined
  if (at < history.countsFrom && !isUnprovoked) return 'a fault before this run may have caused it'
  if (history.halts.some(it => it.node === node && isWithin([it], at))) return 'the release halted for its upgrade'
  if (isWithin(mayEnd, at)) return 'a fault allowed the node to end then'
  return isWithin(incomplete, at) ? 'a fault had taken a process from the node' : undefined
}
