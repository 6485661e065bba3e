// trellis dump [NAME]: one archive with everything known about a testnet, except its secrets.
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { Archive } from '../../sdk/dump/archive.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { addPlaceOptions, clusterOf, driverOf, type PlaceOptions } from './place.ts'
import { version } from './version.ts'

interface DumpOptions extends PlaceOptions {
  readonly output?: string
}

export function addDump(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('dump [name]')
      .summary('write an archive with logs and status, for a bug report')
      .description(
        'Writes one .tar.gz with the specs, status, events, logs and metrics of a testnet, including its dead nodes. Keys, seeds, tokens and Secrets are redacted. Its README.txt lists what is missing or cut.',
      ),
  )
    .option('-o, --output <file>', 'write this file; NAME-dump-TIME.tar.gz by default')
    .action((name: string | undefined, options: DumpOptions) => dump(name, options, terminal))
}

async function dump(name: string | undefined, options: DumpOptions, terminal: Terminal): Promise<void> {
  const driver = await driverOf(await clusterOf(options, terminal), terminal)
  const progress = stderrProgress(terminal.live)
  const interrupts = listenForInterrupts()
  const at = new Date()
  let archive: Archive | undefined
  try {
    const found = await driver.dump(name, interrupts.stop)
    const top = `${found.name}-dump-${at.toISOString().slice(0, 19).replaceAll(/[-:]/g, '')}Z`
    const file = resolve(options.output ?? `${top}.tar.gz`)
    if (existsSync(file)) throw new UsageError(`${file} already exists`, 'name another file with -o, or remove it')
    archive = new Archive(top)
    await found.fill(archive, text => progress.update(text))
    interrupts.stop.throwIfAborted()
    const facts = {
      testnet: found.name,
      place: found.place,
      at: at.toISOString(),
      trellis: version(),
      node: process.versions.node,
      system: `${process.platform}-${process.arch}`,
    }
    const { bytes, files } = await archive.finish(file, facts)
    progress.clear()
    terminal.out(file)
    terminal.err(`${files} files, ${Math.ceil(bytes / 1_024)} KiB packed; keys, seeds and tokens are redacted`)
    for (const [what, list] of [
      ['missing', archive.missing],
      ['cut', archive.cut],
    ] as const)
      if (list.length > 0)
        terminal.err(`${list.length} ${what}, such as ${list[0]!.what}: ${list[0]!.why}; its README.txt lists all`)
  } finally {
    progress.clear()
    archive?.close()
    interrupts.release()
    driver.close()
  }
}
