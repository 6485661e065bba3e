// Shows a listing once, or with --watch until Ctrl-C. A terminal redraws the listing in place, and a log gets only the
// lines that changed.

import { type Command, Option } from 'commander'
import { pause } from '../foundation/async/pause.ts'
import { isServerAway } from '../sdk/cluster/api-errors.ts'
import { interruptible } from './interruptible.ts'
import { type Format, type Listing, listingLines, type OutputLine } from './output.ts'
import { ProgressDisplay } from './progress.ts'
import type { Terminal } from './terminal.ts'

const POLL_EVERY_MS = 1_000

export interface RepeatOptions {
  readonly output?: Format
  readonly watch?: boolean
}

export const addWatchOption = (command: Command): Command =>
  command.addOption(new Option('-w, --watch', 'keep updating until Ctrl-C; without a terminal, print only changes'))

/**
 * Shows the listing that `poll` returns.
 * @throws whatever `poll` throws, except that --watch retries an unreachable API server
 */
export async function showListing<T>(
  { output: format = 'table', watch = false }: RepeatOptions,
  terminal: Terminal,
  poll: (signal: AbortSignal) => Promise<Listing<T>>,
): Promise<void> {
  await interruptible(terminal, async (_, stop) => {
    const first = await poll(stop)
    if (!watch) {
      for (const { text } of listingLines(first, format, false)) terminal.out(text)
      for (const note of first.notes) terminal.err(note)
      return
    }
    const isDrawn = (format === 'table' || format === 'wide') && terminal.rows !== undefined
    const print = isDrawn ? redrawingPrinter(terminal) : appendingPrinter(terminal)
    for (let listing: Listing<T> | undefined = first; ;) {
      if (listing) print(listingLines(listing, format, true), listing.notes)
      await pause(POLL_EVERY_MS, stop)
      if (stop.aborted) return
      listing = await poll(stop).catch(reportIfTransient(stop, why => print(undefined, [why])))
      if (stop.aborted) return
    }
  })
}

/** Prints a listing. `lines` is undefined if there is no new listing, but only notes. */
type Print = (lines: readonly OutputLine[] | undefined, notes: readonly string[]) => void

/** Returns a printer that redraws the listing in place, and cuts it to the height of the terminal. */
function redrawingPrinter(terminal: Terminal): Print {
  const screen = new ProgressDisplay({
    write: text => terminal.write(text),
    live: true,
    columns: () => terminal.columns,
  })
  let last: readonly string[] = []
  return (lines, notes) => {
    last = lines?.map(({ text }) => text) ?? last
    const room = Math.max(2, (terminal.rows ?? 24) - 2 - notes.length)
    const hidden = last.length - room
    const shown = hidden > 0 ? [...last.slice(0, room - 1), `and ${hidden + 1} more lines`] : last
    screen.update([...shown, ...notes].join('\n'))
  }
}

/** Returns a printer that prints everything the first time, and then only new lines. */
function appendingPrinter(terminal: Terminal): Print {
  let printed = new Set<string>()
  let noted = ''
  return (lines, notes) => {
    for (const { text, content } of lines ?? []) if (!printed.has(content)) terminal.out(text)
    if (lines) printed = new Set(lines.map(({ content }) => content))
    const note = notes.join('\n')
    if (note !== '' && note !== noted) terminal.err(note)
    noted = note
  }
}

/**
 * Returns a handler that prints the error of an unreachable server, which may be gone by the next poll, and rethrows
 * any other.
 */
const reportIfTransient = (signal: AbortSignal, print: (why: string) => void) => (error: unknown) => {
  if (signal.aborted) return undefined
  if (!isServerAway(error)) throw error
  print(`the API server does not answer: ${error.message}; retrying`)
  return undefined
}
