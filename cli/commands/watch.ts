// Defines `trellis watch`, which shows the dashboard, or plain lines if there is no terminal that can show it.
import type { Command } from 'commander'
import { plain } from '../../foundation/text/theme.ts'
import type { Driver } from '../../sdk/driver.ts'
import { loadWithInkColours } from '../../tui/ink-colours.ts'
import { interruptible } from '../interruptible.ts'
import type { Terminal } from '../terminal.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

interface WatchOptions extends PlaceOptions {
  readonly plain?: boolean
  readonly readonly?: boolean
}

export function addWatch(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program.command('watch [name]').description('show a live dashboard of a testnet: nodes, chains, faults, events'),
  )
    .option('--plain', 'print a line when something changes, instead of a dashboard')
    .option('--readonly', 'disable the keys that start and abort experiments')
    .action((name: string | undefined, options: WatchOptions) =>
      withDriver(options, terminal, async driver => watch(driver, await driver.choose(name), options, terminal)),
    )
}

async function watch(
  { feed, place, control }: Driver,
  testnet: string | undefined,
  options: WatchOptions,
  terminal: Terminal,
): Promise<void> {
  if (isPlain(options, terminal)) {
    const { printChanges } = await import('../../tui/plain-lines.ts')
    return await interruptible(terminal, (_, signal) => printChanges({ testnet, feed, terminal, signal }))
  }
  // Ink's React has a development build, which is slow and keeps every frame in memory.
  const { env } = process
  env.NODE_ENV ??= 'production'
  // When a terminal does not report its size, Ink looks for it at every frame and leaves a file open each time.
  env.COLUMNS ??= '80'
  env.LINES ??= '24'
  const hasColours = terminal.paint !== plain
  const { showDashboard } = await loadWithInkColours(hasColours, () => import('../../tui/dashboard.ts'))
  await showDashboard({ place, readonly: options.readonly === true, testnet, feed, control })
}

/**
 * Whether the terminal cannot show a dashboard, or the user asked for text that a program or a screen reader
 * can follow.
 */
const isPlain = (options: WatchOptions, { env, columns }: Terminal): boolean =>
  options.plain === true || env.TERM === 'dumb' || !Number.isFinite(columns) || process.stdin.isTTY !== true
