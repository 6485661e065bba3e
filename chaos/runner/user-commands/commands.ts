// Runs the user's own commands during a run. A *step* is a command among the faults (the fault `run`). The checks in
// user-checks.ts use `tryCommand` for each of their tries.

import { type CommandRun, MAX_OUTPUT_CHARS, type UserCommand } from '../../../api/experiment/commands.ts'
import type { CheckTry } from '../../../api/experiment/user-checks.ts'
import { isProducer } from '../../../api/testnet/roles.ts'
import { required } from '../../../foundation/required.ts'
import { Redactor } from '../../../foundation/secrets/redaction.ts'
import { span } from '../../../foundation/text/format.ts'
import { withoutControls } from '../../../foundation/text/printable.ts'
import { commandsOf } from '../../experiment/resolve.ts'
import { traitsOf } from '../../faults/table.ts'
import type { FaultWindow } from '../../journal/record.ts'
import type { Experiment } from '../../model/values.ts'
import { reasonOf } from '../../target/reason.ts'
import { type CommandEnd, type Commands, requireCommands } from '../../target/target.ts'
import type { Session } from '../session.ts'

/** The output of all commands of a run together is limited to this, because every report quotes it. */
const MAX_RUN_OUTPUT_CHARS = 128 * 1_024
const MAX_PROBLEM_CHARS = 1_000

/** Runs the step and fills in its window. Never rejects. */
export async function runStep(session: Session, command: UserCommand, window: FaultWindow): Promise<void> {
  const { fault: name } = window
  const { recorder } = session
  const chosen = chooseNode(session, window.targets)
  const node = chosen ?? required(window.targets[0], 'the first target of step', name)
  let run: CommandRun = { name, node, startedAt: null, endedAt: null, output: '' }
  const update = (news: Partial<CommandRun>): void => {
    run = { ...run, ...news }
    recorder.append({ kind: 'command', command: run })
  }
  // A step has no hits, because it does nothing to the processes of its nodes.
  recorder.evidence(name, { hits: [] })
  update({})
  const { to, exitCode, problem, output } = await tryCommand(session, command, `step-${name}`, chosen, at => {
    update({ startedAt: at })
    recorder.evidence(name, { injectedAt: at })
  })
  update({
    endedAt: to,
    output: recordedText(requireCommands(session.target), output, outputRoom(session.experiment)),
    ...(exitCode === undefined ? { problem: problem ?? timeoutText(session, command) } : { exitCode }),
  })
  const times = window.injectedAt !== null && { liftedAt: to, endedAt: to, plannedEnd: to }
  recorder.evidence(name, { targets: [node], ...times })
}

/** Runs a command once with the URLs of the node. Its timeout counts from its start. Never rejects. */
export async function tryCommand(
  { target, signal, now }: Session,
  command: UserCommand & { readonly everyMs?: number | undefined },
  id: string,
  node: string | undefined,
  onStart?: (at: number) => void,
): Promise<CheckTry> {
  const commands = requireCommands(target)
  let from = now()
  let hasStarted = false
  const started = (): void => {
    from = now()
    hasStarted = true
    onStart?.(from)
  }
  let end: CommandEnd
  try {
    signal.throwIfAborted()
    if (!node) throw new Error('it can reach none of the selected nodes')
    end = await commands.run(command, {
      id,
      node,
      onStart: started,
      signal,
      timeoutMs: command.timeoutMs,
      isLasting: Boolean(command.everyMs),
    })
  } catch (error) {
    end = { output: '', problem: `${hasStarted ? 'was lost' : 'could not be started'}: ${reasonOf(error)}` }
  }
  const tried = { from, to: now(), output: end.output }
  if (end.exitCode !== undefined) return { ...tried, exitCode: end.exitCode }
  if (end.problem)
    return { ...tried, problem: recordedText(commands, end.problem, Infinity).slice(0, MAX_PROBLEM_CHARS) }
  return signal.aborted ? { ...tried, problem: 'was killed, because the run was aborted' } : tried
}

/** Says that a command which runs once has reached its timeout. It adds the target's `timeoutHint`, if any. */
export function timeoutText({ target }: Session, { timeoutMs }: Pick<UserCommand, 'timeoutMs'>): string {
  const hint = requireCommands(target).timeoutHint
  return `was killed after its timeout of ${span(timeoutMs)}${hint ? ` (${hint})` : ''}`
}

/**
 * Chooses a node as `trellis env` does. It takes the first that works, and a bootstrap or light node only if there is
 * no other.
 */
export function chooseNode(session: Session, candidates: readonly string[]): string | undefined {
  const { testnet, sampler } = session
  const nodes = testnet.nodes.filter(({ name }) => candidates.includes(name))
  const digests = sampler.rounds.at(-1)?.digests
  const running = nodes.filter(({ name }) => digests?.has(name) && !session.isStopped(name))
  return (running.find(({ role }) => role === 'full' || isProducer({ role })) ?? running[0] ?? nodes[0])?.name
}

/** Returns how many characters of its output the record keeps for each command. */
export function outputRoom(experiment: Experiment): number {
  const inNodes = experiment.faults.filter(({ action }) => traitsOf(action).commands === 'in-nodes')
  return Math.min(MAX_OUTPUT_CHARS, Math.floor(MAX_RUN_OUTPUT_CHARS / (commandsOf(experiment).length + inNodes.length)))
}

/** Returns the end of a command's output as a record may contain it. */
export function recordedText({ secrets }: Pick<Commands, 'secrets'>, output: string, maxChars: number): string {
  // A progress bar separates its states with carriage returns.
  const lines = withoutControls(output.replace(/\r\n?/g, '\n')).trimEnd()
  return lastChars(new Redactor(secrets).text(lines), maxChars)
}

const lastChars = (text: string, most: number): string =>
  text.length <= most ? text : `…${text.slice(1 - most).toWellFormed()}`
