// Runs the user's steps and checks.

import { stripVTControlCharacters } from 'node:util'
import { type CommandRun, MAX_OUTPUT_CHARS, type UserCommand } from '../../api/commands.ts'
import { isProducer } from '../../api/roles.ts'
import { span } from '../../foundation/format.ts'
import { Redactor } from '../../foundation/redaction.ts'
import { commandsOf } from '../experiment/resolve.ts'
import { traitsOf } from '../faults/table.ts'
import { failedStep } from '../history/command-runs.ts'
import type { FaultWindow } from '../journal/record.ts'
import type { Experiment } from '../model/values.ts'
import { reasonOf } from '../target/reason.ts'
import type { CommandEnd, Commands } from '../target/target.ts'
import type { Session } from './session.ts'

/** The limit for the output of all commands of a run together, because every report quotes it. */
const MAX_RUN_OUTPUT_CHARS = 128 * 1_024
const MAX_PROBLEM_CHARS = 1_000

/** Runs the step and fills in its window. Never rejects. */
export async function runStep(session: Session, command: UserCommand, window: FaultWindow): Promise<void> {
  const { fault: name } = window
  const { recorder } = session
  // A step holds nothing at its nodes.
  recorder.evidence(name, { hits: [] })
  const run = await runOnce(session, 'step', name, command, window.targets, at => {
    recorder.evidence(name, { injectedAt: at })
  })
  const endedAt = run.endedAt!
  const times = window.injectedAt !== null && { liftedAt: endedAt, endedAt, plannedEnd: endedAt }
  recorder.evidence(name, { targets: [run.node], ...times })
}

/** Runs the checks one after the other. After a failed step they would look for what never happened. */
export async function runChecks(session: Session): Promise<void> {
  const { experiment, record, testnet, signal, now } = session
  if (!record.steady || failedStep(record)) return
  const nodes = testnet.nodes.map(({ name }) => name)
  for (const check of experiment.heal.checks ?? []) {
    if (signal.aborted) return
    session.waitUntil(now() + check.timeoutMs, `the check ${check.name}`)
    await runOnce(session, 'check', check.name, check, nodes)
  }
}

async function runOnce(
  session: Session,
  kind: CommandRun['kind'],
  name: string,
  command: UserCommand,
  candidates: readonly string[],
  onStart?: (at: number) => void,
): Promise<CommandRun> {
  const { recorder, signal, now } = session
  const commands = session.target.commands!
  const id = `${kind}-${name}`
  const node = chooseNode(session, candidates)
  let run: CommandRun = { kind, name, node: node ?? candidates[0]!, startedAt: null, endedAt: null, output: '' }
  const update = (news: Partial<CommandRun>): CommandRun => {
    run = { ...run, ...news }
    recorder.append({ kind: 'command', command: run })
    return run
  }
  update({})

  const timeUp = new AbortController()
  let timer: NodeJS.Timeout | undefined
  const started = (): void => {
    update({ startedAt: now() })
    timer = setTimeout(() => timeUp.abort(), command.timeoutMs)
    onStart?.(run.startedAt!)
  }
  let end: CommandEnd
  try {
    signal.throwIfAborted()
    if (node === undefined) throw new Error('it can reach none of the selected nodes')
    end = await commands.run(command, { id, node, onStart: started, signal: AbortSignal.any([signal, timeUp.signal]) })
  } catch (error) {
    end = { output: '', problem: `${run.startedAt === null ? 'could not be started' : 'was lost'}: ${reasonOf(error)}` }
  }
  clearTimeout(timer)
  const ended = { endedAt: now(), output: recordedText(commands, end.output, outputRoom(session.experiment)) }
  if (end.exitCode !== undefined) return update({ ...ended, exitCode: end.exitCode })
  const stopped = timeUp.signal.aborted
    ? `was killed after its timeout of ${span(command.timeoutMs)}${commands.timeoutHint ? ` (${commands.timeoutHint})` : ''}`
    : 'was killed, because the run was aborted'
  return update({
    ...ended,
    problem: recordedText(commands, end.problem ?? stopped, Infinity).slice(0, MAX_PROBLEM_CHARS),
  })
}

/** Chooses as `trellis env` does: the first node that works, and a seed only if there is no other. */
export function chooseNode(session: Session, candidates: readonly string[]): string | undefined {
  const { testnet, target, sampler } = session
  const nodes = testnet.nodes.filter(({ name }) => candidates.includes(name) && target.commands!.reaches(name))
  const digests = sampler.rounds.at(-1)?.digests
  const running = nodes.filter(({ name }) => digests?.has(name) && !session.isStopped(name))
  return (running.find(({ role }) => role === 'full' || isProducer({ role })) ?? running[0] ?? nodes[0])?.name
}

/** Returns how many characters of its output the record keeps for each command. */
export function outputRoom(experiment: Experiment): number {
  const inNodes = experiment.faults.filter(({ action }) => traitsOf(action).maintenance)
  return Math.min(MAX_OUTPUT_CHARS, Math.floor(MAX_RUN_OUTPUT_CHARS / (commandsOf(experiment).length + inNodes.length)))
}

/** Returns the end of a command's output as a record may contain it. */
export function recordedText({ secrets }: Pick<Commands, 'secrets'>, output: string, maxChars: number): string {
  return lastChars(new Redactor(secrets).text(printable(output)), maxChars)
}

/** Removes what would control the terminal that shows a report. */
const printable = (output: string): string =>
  stripVTControlCharacters(output)
    .replace(/\r\n?/g, '\n')
    .replace(/[^\P{Cc}\n\t]/gu, '')
    .trimEnd()

const lastChars = (text: string, most: number): string =>
  text.length <= most ? text : `…${text.slice(1 - most).toWellFormed()}`
