// Runs a command line in the test's own process, which saves half a second of CPU time for each command.
import pLimit from 'p-limit'
import { vi } from 'vitest'
import { main } from '../../cli/program.ts'
import { plain } from '../../foundation/text/theme.ts'
import { type CommandLine, type Outcome, withLauncherInPath } from './command-line.ts'

type Place = Pick<CommandLine, 'folder' | 'home'> & Partial<Pick<CommandLine, 'env'>>

/** Calls run one at a time, because each changes the working directory and captures stderr. */
const oneAtATime = pLimit(1)

/** Runs a command that starts no testnet on this machine. */
export const callCommand = (place: Place, ...args: string[]): Promise<Outcome> => oneAtATime(call, place, args)

async function call({ folder, home, env }: Place, args: readonly string[]): Promise<Outcome> {
  const output = { stdout: '', stderr: '' }
  const asLine = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`)
  const before = process.cwd()
  const { PATH } = process.env
  process.chdir(folder)
  process.env.PATH = withLauncherInPath(process.env).PATH
  // The progress display writes directly to stderr.
  const progress = vi.spyOn(process.stderr, 'write').mockImplementation(text => {
    output.stderr += text
    return true
  })
  try {
    const code = await main(args, {
      env: { ...process.env, TRELLIS_HOME: home, ...env },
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
    progress.mockRestore()
    process.chdir(before)
    process.env.PATH = PATH
  }
}
