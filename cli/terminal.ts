// What a command writes to: results on stdout, progress and errors on stderr.

import { choosePaint, type Paint } from '../foundation/text/theme.ts'
import { PLUGIN, PROGRAM } from '../sdk/program-names.ts'

export interface Terminal {
  readonly env: NodeJS.ProcessEnv
  /** The name it was called by: PROGRAM, or PLUGIN, with which every command works on a cluster. */
  readonly program: string
  /** Columns of stdout; unlimited when it is not a terminal. */
  readonly columns: number
  /** Lines of stdout; undefined when it is not a terminal that can be redrawn. */
  readonly rows: number | undefined
  /** Whether stderr can redraw lines. */
  readonly live: boolean
  readonly paint: Paint
  readonly errorPaint: Paint
  /** A result, as a line or lines of stdout. */
  out(text: string): void
  /** Writes the text to stdout, unchanged. */
  write(text: string): void
  err(text: string): void
}

export function processTerminal(): Terminal {
  const { stdout, stderr, env } = process
  // A reader that closes the pipe early (`| head`) and a closed terminal are not errors. SIGTERM lets the command end in
  // order, so that a testnet does not lose its supervisor.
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
    // A getter, because windows change their size.
    get columns() {
      return stdout.isTTY ? stdout.columns || 80 : Number.POSITIVE_INFINITY
    },
    get rows() {
      return stdout.isTTY && env.TERM !== 'dumb' ? stdout.rows || 24 : undefined
    },
    live: stderr.isTTY === true && env.TERM !== 'dumb',
    paint: choosePaint(env, stdout.isTTY === true),
    errorPaint: choosePaint(env, stderr.isTTY === true),
    out: text => void stdout.write(text.endsWith('\n') ? text : `${text}\n`),
    write: text => void stdout.write(text),
    err: text => void stderr.write(text.endsWith('\n') ? text : `${text}\n`),
  }
}
