// Defines `trellis save`, which writes the data of all nodes into one file. `up --from` starts a testnet from that
// file.
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { shellLine } from '../../sdk/shell-line.ts'
import type { Terminal } from '../terminal.ts'
import { callDriver } from './place.ts'

export function addSave(program: Command, terminal: Terminal): void {
  program
    .command('save <name> <file>')
    .summary('save the chain of a testnet')
    .description(
      'write the data of all nodes into a new file, for `up --from`; the nodes are restarted (on this machine)',
    )
    .action(async (name: string, file: string) => {
      const { height } = await callDriver({}, terminal, (driver, onProgress, stop) =>
        driver.save({ name, path: resolve(file) }, onProgress, stop),
      )
      terminal.out(
        `${name} is saved at height ${height}; \`${shellLine('trellis', 'up', '--from', file)}\` starts from there`,
      )
    })
}
