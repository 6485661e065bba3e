// Words the alarms and assertions of clients for a verdict. An *alarm* is a panic, a data race or a violated assertion
// that a client reports.

import { type Alarm, TRANSACTION_PANIC_ALARM } from '../../../api/client/alarm.ts'
import { shutdownOf } from '../../../api/observing/node-exit.ts'
import type { AssertionState } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { PANIC_FRAME } from '../../../foundation/text/alarm-patterns.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { firstLines, moment, withoutSimilar } from '../../history/wording.ts'

/** An exit is recorded at the time at which the sidecar ended, which is about this much later than the client's end. */
const EXIT_SEEN_MS = 250

const MAX_PANIC_REMARKS = 4

const phrasesByAlarm = new Map([
  ['race', 'reported a race'],
  ['sanitizer', 'wrote the report of a sanitizer'],
  ['panic', 'logged a panic'],
  ['assertion', 'violated an assertion'],
])

/** Returns a sentence such as `miner-0 reported a race 1.2 s after the last fault: WARNING: DATA RACE (pool.go:31)`. */
export function alarmText(history: RunHistory, node: string, { name, process, at, text }: Alarm): string {
  const phrase = phrasesByAlarm.get(name) ?? `raised the alarm \`${name}\``
  const { exits = [] } = history.record
  const isInShutdown = exits.some(
    exit =>
      exit.node === node &&
      exit.sent?.some(signal => signal !== 'SIGKILL') &&
      at <= exit.at &&
      at >= shutdownOf(exit).from - EXIT_SEEN_MS,
  )
  // An upgrade counts as a fault only from when the program is replaced, which is after the node has halted for it. An
  // alarm during that halt would otherwise be described as coming before the faults.
  const isInHalt = history.halts.some(halt => halt.node === node && halt.from - POLL_MS <= at && at <= halt.to)
  const isBeforeSwap = isInHalt && at < (history.faults?.from ?? 0)
  const inRun = isBeforeSwap ? 'when it halted for the upgrade' : moment(history, at)
  const when = at < history.began ? 'before the run' : isInShutdown ? 'during its shutdown' : inRun
  return `${node} ${phrase}${process ? ` in its process ${process}` : ''} ${when}: ${text}`
}

/**
 * Returns the lines of an alarm's report that are not already in its sentence. Each Go frame becomes one line, and a
 * stack starts where the panic began.
 */
export function alarmLines({ text, lines }: Alarm): string[] {
  const joined = lines
    .join('\n')
    .replaceAll(/\n\s+(\S+\.go:\d+).*/g, ' $1')
    .replaceAll(/(?<=\w)\(.{40,}\)(?= \S+\.go:\d+$)/gm, '(…)')
    .replaceAll('\t', '  ')
    .split('\n')
  // The lines up to the header of the stack are dropped, because a panic's message may include a long dump. So are the
  // frames of the panic mechanism itself.
  const stackAt = joined.findIndex(line => /^goroutine \d+ .*\[running/.test(line))
  const cause = joined.slice(
    Math.max(
      stackAt,
      joined.findLastIndex(line => PANIC_FRAME.test(line)),
    ) + 1,
  )
  return cause.filter(line => !text.includes(line.trim()))
}

/**
 * Returns a remark for each different panic of this run that has only failed a transaction. Every node that executes
 * the transaction logs the same panic, so similar texts are merged.
 */
export function transactionPanicRemarks(history: RunHistory): readonly string[] {
  const texts = history
    .events('alarm')
    .filter(({ event }) => event.name === TRANSACTION_PANIC_ALARM && event.at >= history.countsFrom)
    .map(({ node, event }) => `${node} recovered from a panic in a transaction, which is no failure: ${event.text}`)
  return firstLines(withoutSimilar(texts), MAX_PANIC_REMARKS)
}

/**
 * Returns each assertion of the kind `sometimes` or `reachable` that the clients have named, with the node that first
 * reported reaching it. Such an assertion states that some situation should occur.
 */
export function assertionsOf(history: RunHistory): AssertionState[] {
  const byMessage = Map.groupBy(history.events('assertion'), ({ event }) => event.message)
  return [...byMessage.keys()].sort().map(message => {
    const reached = required(byMessage.get(message), 'the assertion', message).find(({ event }) => event.isReached)
    return { message, isReached: Boolean(reached), ...(reached && { node: reached.node, at: reached.event.at }) }
  })
}

export function assertionRemarks(history: RunHistory): string[] {
  const groups = Map.groupBy(assertionsOf(history), ({ isReached }) => (isReached ? 'reached' : 'not reached'))
  const parts = [...groups].map(
    ([state, assertions]) => `${state}: ${listed(assertions.map(({ message }) => `"${message}"`))}`,
  )
  return parts.length > 0 ? [`the clients' own assertions, ${parts.sort().reverse().join('; ')}`] : []
}
