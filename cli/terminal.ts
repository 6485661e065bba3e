// The output of a command. Results go to stdout, and progress and errors to stderr. All of it is written here, and
// is made printable on the way, so no other code of the command needs to care where a text came from.

import { forTerminal } from '../foundation/text/own-codes.ts'
import { choosePaint, type Paint } from '../foundation/text/theme.ts'
import { PLUGIN, PROGRAM } from '../sdk/program-names.ts'
import { withProgramName } from './program-name.ts'

export interface Terminal {
  readonly env: NodeJS.ProcessEnv
  /**
   * This is the name by which the program was called: PROGRAM or PLUGIN. With PLUGIN, every command works on a cluster.
   */
  readonly program: string
  /** This is the width of stdout. It is infinite if stdout is not a terminal. */
  readonly columns: number
  /** This is the height of stdout. It is undefined if stdout is not a terminal that can be redrawn. */
  readonly rows: number | undefined
  /** Whether stderr can redraw lines. */
  readonly live: boolean
  readonly paint: Paint
  readonly errorPaint: Paint
  /** Writes a result to stdout, and ends it with a newline. */
  out(text: string): void
  /** Writes the text to stdout, and adds no newline. */
  write(text: string): void
  err(text: string): void
}

const writeOut = (text: string): void => void process.stdout.write(forTerminal(text))

/** Writes to stderr, and adds no newline. That stream has only prose, so its commands get the name of the program. */
export const writeErr = (text: string): void =>
  void process.stderr.write(forTerminal(withProgramName(text, process.env)))

const asLines = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`)

export function processTerminal(): Terminal {
  const { stdout, stderr, env } = process
  // A reader that closes the pipe early (`| head`) and a closed terminal are not errors. SIGTERM lets the command end
  // in order, so that a testnet does not lose its supervisor.
  let gone = false
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') process.exit(3)
    if (!gone && !process.emit('SIGTERM', 'SIGTERM')) process.exit(0)
    gone = true
  })
  stderr.on('error', () => {})
  return {
    env,
    program: process.title === 'kubectl-trellis' ? PLUGIN : PROGRAM,
    // These are getters, because the user can resize the window.
    get columns() {
      return stdout.isTTY ? stdout.columns || 80 : Number.POSITIVE_INFINITY
    },
    get rows() {
      return stdout.isTTY && env.TERM !== 'dumb' ? stdout.rows || 24 : undefined
    },
    live: stderr.isTTY === true && env.TERM !== 'dumb',
    paint: choosePaint(env, stdout.isTTY === true),
    errorPaint: choosePaint(env, stderr.isTTY === true),
    out: text => writeOut(asLines(text)),
    write: writeOut,
    err: text => writeErr(asLines(text)),
  }
}
