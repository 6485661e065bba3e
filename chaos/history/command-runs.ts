// Finds the user's steps in a record, and describes how they ended. A step is a command that an experiment runs.

import type { CommandRun } from '../../api/experiment/commands.ts'
import { span } from '../../foundation/text/format.ts'
import type { RunRecord } from '../journal/record.ts'

export const commandRunOf = ({ commands }: Pick<RunRecord, 'commands'>, name: string): CommandRun | undefined =>
  commands?.find(run => run.name === name)

/** Returns the first step that began and did not succeed. */
export const failedStep = ({
  commands,
}: {
  readonly commands?: readonly CommandRun[] | undefined
}): CommandRun | undefined => commands?.find(({ exitCode }) => exitCode !== 0)

/** Returns `ended with exit code 1 after 2 s`, or the like. */
export function commandEndText({ exitCode, problem = 'did not end', startedAt, endedAt }: CommandRun): string {
  return exitCode === undefined ? problem : `${exitText(exitCode)} after ${span((endedAt ?? 0) - (startedAt ?? 0))}`
}

/** Says what an exit code means. A shell gives 126 and 127 for a program that it cannot start. */
export const exitText = (code: number | undefined): string =>
  code === 126 || code === 127 ? `could not start a program (exit code ${code})` : `ended with exit code ${code}`
