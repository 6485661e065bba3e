// Defines `trellis down`. It stops a testnet, even one whose supervisor has died, and deletes its data unless
// --keep-data is set.
import type { Command } from 'commander'
import { listed } from '../../foundation/text/listed.ts'
import type { Terminal } from '../terminal.ts'
import { parseSeconds } from './numbers.ts'
import { addPlaceOptions, callDriver, type PlaceOptions } from './place.ts'

interface DownOptions extends PlaceOptions {
  readonly keepData?: boolean
  readonly timeout?: number
}

export function addDown(program: Command, terminal: Terminal): void {
  addPlaceOptions(program.command('down [name]').description('stop a testnet and delete its data'))
    .option('--keep-data', 'keep the data of the nodes, so that `up` continues from it')
    .option('--timeout <duration>', 'how long to wait until its pods are gone (in a cluster)', parseSeconds)
    .action((name: string | undefined, options: DownOptions) => down(name, options, terminal))
}

async function down(name: string | undefined, options: DownOptions, terminal: Terminal): Promise<void> {
  const { keepData = false, timeout: timeoutMs } = options
  const done = await callDriver(options, terminal, (driver, onProgress, stop) =>
    driver.down({ name, keepData, timeoutMs }, onProgress, stop),
  )
  for (const other of done.others ?? []) terminal.out(`${other} has ended with ${done.name}`)
  if (done.spared?.[0]) terminal.err(`not deleted, because Trellis has not made it: ${listed(done.spared)}`)
  if (done.isDetached) return terminal.out(`${done.name} is detached; its nodes were left alone`)
  const kept = done.keptIn ? `, its data is kept in ${done.keptIn}` : ''
  const orphans = done.orphans > 0 ? ` (ended node processes without a supervisor: ${done.orphans})` : ''
  terminal.out(`${done.name} is down${kept}${orphans}`)
}
