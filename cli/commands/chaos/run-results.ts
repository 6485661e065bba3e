// The last step of `trellis chaos run`: it prints the verdict or the table, sets the exit code, and says where to
// find more.

import type { ComparedRun } from '../../../api/results/verdict.ts'
import { compare, valuesText } from '../../../chaos/report/comparison.ts'
import { figureOf, resultWords } from '../../../chaos/report/outcome.ts'
import { suggest } from '../../../foundation/text/command-line.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import { exitCode } from '../../exit-codes.ts'
import type { Terminal } from '../../terminal.ts'
import { reportCoverage, reportRun, reportSuiteResult } from './reports.ts'
import type { RunsOutcome } from './run-loop.ts'
import type { CommandPlan } from './run-plan.ts'
import type { RunCommand } from './run-setup.ts'

export function reportOutcome(command: RunCommand, plan: CommandPlan, outcome: RunsOutcome): void {
  const { options, terminal, setExit } = command
  const { only, runs, pageLine, keptTestnet } = outcome
  if (only) reportRun(only, options, terminal, setExit)
  else if (runs.length === 0 && plan.runs.length > 0) {
    if (plan.isCompared) terminal.err('interrupted before any run had a result')
    setExit(exitCode.interrupted)
  } else reportSuiteResult(compare(plan.suite, runs), options, terminal, setExit)
  if (pageLine) terminal.err(pageLine)
  if (plan.isCompared) {
    reportCoverage(outcome.coverage, options, terminal)
    for (const line of folderLines(outcome, terminal)) terminal.err(line)
  }
  if (options.seeds !== undefined) for (const line of replayLines(runs, command)) terminal.err(line)
  if (keptTestnet) terminal.err(keptLine(keptTestnet, command))
}

/** Returns the line about a testnet that `--keep-running` has left running. */
function keptLine(testnet: string, { cluster }: RunCommand): string {
  const command = cluster?.suggest ?? suggest
  return `${testnet} keeps running; ${command`status ${testnet}`} shows its status, ${command`down ${testnet}`} deletes it`
}

/** Names the folder of each run that did not pass, and says where the others are. */
function folderLines({ folders }: RunsOutcome, { program }: Terminal): string[] {
  const lines = folders
    .filter(({ verdict }) => verdict.result !== 'passed')
    .map(({ values, folder }) => `results of ${valuesText(values)}: ${shownPath(folder)}`)
  return lines.length < folders.length ? [...lines, `\`${program} chaos list\` shows the folders of all runs`] : lines
}

/** Returns the commands that repeat the slowest run, and each run that did not pass. */
function replayLines(runs: readonly ComparedRun[], { argument, options, cluster }: RunCommand): string[] {
  const command = cluster?.suggest ?? suggest
  const flags = [
    ...(['on', 'from', 'for'] as const).flatMap(name => (options[name] ? [`--${name}`, options[name]] : [])),
    ...(options.simulated ? ['--simulated'] : []),
  ]
  const tookMs = ({ verdict }: ComparedRun): number => figureOf(verdict, 'healed', 'tookMs') ?? 0
  const [slowest] = runs.toSorted((a, b) => tookMs(b) - tookMs(a))
  return runs
    .filter(run => run === slowest || run.verdict.result !== 'passed')
    .map(({ values: { seed, ...combination }, verdict: { result } }) => {
      const why = result === 'passed' ? 'the slowest to heal' : resultWords[result]
      // The command runs every combination of a matrix, so the line names this one.
      const which = Object.keys(combination).length > 0 ? ` with ${valuesText(combination)}` : ''
      return `${why}${which}: ${command`chaos run ${argument} ${flags} --seed ${String(seed)}`}`
    })
}
