// Runs a command line in the test's own process, which saves half a second of CPU time for each command.
import { main } from '../../cli/program.ts'
import { plain } from '../../foundation/theme.ts'
import type { CommandLine, Outcome } from './command-line.ts'

/** Runs a command that starts no testnet. It changes the working directory meanwhile, so calls must not overlap. */
export async function callCommand(
  { folder, home }: Pick<CommandLine, 'folder' | 'home'>,
  ...args: string[]
): Promise<Outcome> {
  const output = { stdout: '', stderr: '' }
  const asLine = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`)
  const before = process.cwd()
  process.chdir(folder)
  try {
    const code = await main(args, {
      env: { ...process.env, TRELLIS_HOME: home },
      program: 'trellis',
      columns: Number.POSITIVE_INFINITY,
      rows: undefined,
      live: false,
      paint: plain,
      errorPaint: plain,
      out: text => {
        output.stdout += asLine(text)
      },
      write: text => {
        output.stdout += text
      },
      err: text => {
        output.stderr += asLine(text)
      },
    })
    return { code, ...output }
  } finally {
    process.chdir(before)
  }
}
