// Runs the user's checks: once at the end, or again and again from the steady state to the end of the observation.
//
// A *try* is one execution of a check. It is a *pass* if it succeeds, and otherwise a *miss*.

import { CANNOT_TELL, MAX_OUTPUT_CHARS } from '../../../api/experiment/commands.ts'
import {
  type CheckRun,
  type CheckTry,
  MAX_CHECK_MISSES,
  MAX_CHECK_PASSES,
  type UserCheck,
} from '../../../api/experiment/user-checks.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { onlySends } from '../../faults/transactions/action.ts'
import { failedStep } from '../../history/command-runs.ts'
import { COMMAND_START_MS } from '../../model/run-length.ts'
import { reasonOf } from '../../target/reason.ts'
import { type CommandEnd, requireCommands } from '../../target/target.ts'
import type { Session } from '../session.ts'
import { chooseNode, recordedText, timeoutText, tryCommand } from './commands.ts'

/** The output of a try that does not break its check is cut shorter, because a check may have many. */
const MAX_MISS_CHARS = 1_000
/** Of consecutive tries that miss in the same way, the record keeps one in this time. */
const KEPT_MISS_EVERY_MS = 1_000
/**
 * The record keeps this many passes after each start or end of a fault. The first may have begun just before that
 * moment, and then says little about it.
 */
const KEPT_PASSES = 2

/**
 * Starts the repeated checks, and resolves when each has had its first try. The result is a function that ends them,
 * after the tries that have begun.
 */
export async function startRepeatedChecks(session: Session): Promise<() => Promise<void>> {
  const { experiment, now } = session
  const checks = (experiment.checks ?? []).filter(({ everyMs }) => everyMs)
  if (checks.length === 0) return async () => {}
  const longestMs = COMMAND_START_MS + Math.max(...checks.map(({ timeoutMs }) => timeoutMs))
  session.waitUntil(now() + longestMs, 'the first try of each check')
  const ending = new AbortController()
  const started = checks.map(check => {
    const { promise: firstTry, resolve } = Promise.withResolvers<void>()
    return { firstTry, running: runCheck(session, check, ending.signal, resolve).finally(resolve) }
  })
  await Promise.all(started.map(({ firstTry }) => firstTry))
  return async () => {
    ending.abort()
    await Promise.all(started.map(({ running }) => running))
  }
}

/**
 * Runs the checks without `every`, one after the other. They are skipped after a failed step, because they would look
 * for what never happened.
 */
export async function runFinalChecks(session: Session): Promise<void> {
  const { experiment, record, signal, now } = session
  if (!record.steady || failedStep(record)) return
  for (const check of experiment.checks ?? []) {
    if (check.everyMs || signal.aborted) continue
    session.waitUntil(now() + check.timeoutMs, `the check ${check.name}`)
    // With a signal that has already aborted, the check makes exactly one try.
    await runCheck(session, check, AbortSignal.abort(), () => {})
  }
}

/**
 * Makes the tries of a check, counts them, and records some of them in full. It stops if the very first try does not
 * succeed, and at any later try that breaks the check. Never rejects.
 */
async function runCheck(session: Session, check: UserCheck, ending: AbortSignal, onTry: () => void) {
  const { record, signal, testnet } = session
  const commands = requireCommands(session.target)
  const { name, command, everyMs } = check
  const names = testnet.nodes.map(each => each.name)
  const node = check.node ?? chooseNode(session, names) ?? ''
  const report = (news: Partial<CheckRun>): void => session.recorder.append({ kind: 'check', check: { ...news, name } })
  report({ node })
  const run: Readonly<CheckRun> = required(
    record.checks?.find(each => each.name === name),
    'the record of check',
    name,
  )
  let faultChanges = 0
  let kept = 0
  /** This is the last miss that was kept, unless a try has succeeded since. */
  let missed: CheckTry | undefined
  try {
    for await (const { from, to, exitCode, problem, isUnanswered, output } of makeTries(session, check, node, ending)) {
      if (signal.aborted) break
      const counted = { tries: run.tries + 1 }
      onTry()
      if (exitCode === 0) {
        // The count of kept passes starts over when a fault has begun or ended, and after a miss.
        const moments = record.windows.flatMap(({ injectedAt, liftedAt }) => [injectedAt, liftedAt])
        const seen = moments.filter(at => at && at <= to).length
        if (seen !== faultChanges || missed) {
          faultChanges = seen
          kept = 0
          missed = undefined
        }
        const isKept = kept++ < KEPT_PASSES && run.passes.length < MAX_CHECK_PASSES
        const pass = { from, to, ...(!everyMs && { output: recordedText(commands, output, MAX_OUTPUT_CHARS) }) }
        report({ ...counted, slowestMs: Math.max(run.slowestMs, to - from), ...(isKept && { passes: [pass] }) })
        continue
      }
      // A request that gets no answer from a node which a fault has hit does not end the check. Only the judge can say
      // whether that fault explains the silence.
      const mayBeDown = isUnanswered && check.node && wasHit(session, node)
      // An exit code from 1 to 124 breaks the check. A timeout or a higher code means that the try cannot tell.
      const isLast = run.tries === 0 || ((exitCode ?? CANNOT_TELL) < CANNOT_TELL && !mayBeDown)
      // A miss like the previous one is only counted, if it follows it closely or if a fault keeps the node down.
      const sameMiss = missed && missed.exitCode === exitCode ? missed : undefined
      if (!isLast && sameMiss && (from < sameMiss.from + KEPT_MISS_EVERY_MS || (check.node && session.isDown(node)))) {
        report(counted)
        continue
      }
      const text = recordedText(commands, output, isLast ? MAX_OUTPUT_CHARS : MAX_MISS_CHARS)
      const why = problem ?? (command && !everyMs && !exitCode && timeoutText(session, check))
      missed = { from, to, exitCode, ...(why && { problem: why }), isUnanswered, output: text }
      const isKept = isLast || run.misses.length < MAX_CHECK_MISSES
      report({ ...counted, ...(isKept ? { misses: [missed] } : { problem: 'missed more often than a record holds' }) })
      if (isLast) return
    }
    if (signal.aborted) report({ problem: 'was stopped, because the run was aborted' })
  } catch (error) {
    const what = run.tries === 0 ? 'could not be started' : 'was lost'
    report({ problem: recordedText(commands, `${what}: ${reasonOf(error)}`, MAX_MISS_CHARS) })
  }
}

/** Makes one try, and further ones until `ending` aborts. */
async function* makeTries(
  session: Session,
  check: UserCheck,
  node: string,
  ending: AbortSignal,
): AsyncGenerator<CheckTry> {
  const { signal } = session
  const { name, command = [], image, timeoutMs, everyMs = 0 } = check
  const send = check.request && requireCommands(session.target).sender(check.request, node)
  const over = AbortSignal.any([ending, signal])
  const aborted = new Promise<CommandEnd>(resolve => signal.addEventListener('abort', () => resolve({ output: '' })))
  do {
    if (send) yield { from: session.now(), ...(await Promise.race([send(timeoutMs), aborted])), to: session.now() }
    else yield await tryCommand(session, { command, image, timeoutMs, everyMs }, `check-${name}`, node)
    await pause(everyMs, over)
  } while (!over.aborted)
}

/** Returns whether a fault that can silence a node has begun at this node. */
const wasHit = ({ record, compiled }: Session, node: string): boolean =>
  record.windows.some(
    ({ fault, targets }) =>
      targets.includes(node) && !compiled.some(each => each.fault.name === fault && onlySends(each)),
  )
