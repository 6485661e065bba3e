// Finds the runs of the user's steps and checks in a record.

import type { CommandRun } from '../../api/commands.ts'
import { span } from '../../foundation/format.ts'
import type { RunRecord } from '../journal/record.ts'

export const commandRunOf = (
  { commands }: Pick<RunRecord, 'commands'>,
  kind: CommandRun['kind'],
  name: string,
): CommandRun | undefined => commands?.find(run => run.kind === kind && run.name === name)

/** Returns the first step that began and did not succeed. */
export const failedStep = ({
  commands,
}: {
  readonly commands?: readonly CommandRun[] | undefined
}): CommandRun | undefined => commands?.find(({ kind, exitCode }) => kind === 'step' && exitCode !== 0)

/** Returns `ended with exit code 1 after 2 s`, or the like. */
export function commandEndText({ exitCode, problem = 'did not end', startedAt, endedAt }: CommandRun): string {
  if (exitCode === undefined) return problem
  if (exitCode === 126 || exitCode === 127) return `could not start a program (exit code ${exitCode})`
  return `ended with exit code ${exitCode} after ${span((endedAt ?? 0) - (startedAt ?? 0))}`
}
