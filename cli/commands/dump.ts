// Defines `trellis dump`, which writes everything that is known about a testnet into one folder, without secrets.
import { writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Command } from 'commander'
import { writeDump } from '../../sdk/dump/dump.ts'
import { UsageError } from '../../sdk/errors.ts'
import { createOutputFolder } from '../../sdk/output-file.ts'
import type { Terminal } from '../terminal.ts'
import { addPlaceOptions, callDriver, type PlaceOptions } from './place.ts'
import { version } from './version.ts'

interface DumpOptions extends PlaceOptions {
  readonly output?: string
}

export function addDump(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('dump [name]')
      .summary('write a folder with logs and status, for a bug report')
      .description(
        'Writes a folder like that of a run, with the specs, status, events, logs and metrics of a testnet, including its dead nodes. It leaves out keys, seeds, tokens, Kubernetes Secrets, and the values of variables and files other than `settingsFiles` (docs/guides/secrets.md). A log may still have secrets that a client got in another way. Its README.txt lists what is missing.',
      ),
  )
    .option('-o, --output <folder>', 'create this folder; NAME-dump-TIME by default')
    .action((name: string | undefined, options: DumpOptions) => dump(name, options, terminal))
}

async function dump(name: string | undefined, options: DumpOptions, terminal: Terminal): Promise<void> {
  if (/\.t(ar\.)?gz$/.test(options.output ?? ''))
    throw new UsageError('a dump is now a folder', 'write `-o FOLDER`, and pack it with `tar -czf FILE FOLDER`')
  const at = new Date().toISOString()
  const { folder, missing } = await callDriver(options, terminal, async (driver, onProgress, stop) => {
    const source = await driver.dump(name, stop)
    const folder = resolve(options.output ?? `${source.name}-dump-${at.slice(0, 19).replaceAll(/[-:]/g, '')}Z`)
    createOutputFolder('-o', folder)
    onProgress(`reading ${source.name}`)
    const missing = await writeDump(driver, source, folder, stop)
    const readme = [
      `The testnet ${source.name} (${driver.place}) at ${at}. The secrets that Trellis knows of are redacted.`,
      `Trellis ${version()}, Node.js ${process.versions.node}, ${process.platform}-${process.arch}`,
      ...missing.map(line => `Missing: ${line}`),
    ]
    writeFileSync(join(folder, 'README.txt'), `${readme.join('\n')}\n`)
    return { folder, missing }
  })
  terminal.out(folder)
  if (missing.length > 0) terminal.err(`${missing.length} missing, such as ${missing[0]}; its README.txt lists all`)
}
