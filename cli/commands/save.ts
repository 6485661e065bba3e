// Defines `trellis save`, which writes the data of all nodes into one file. `up --from` starts a testnet from that
// file.
import { join, resolve } from 'node:path'
import type { Command } from 'commander'
import { suggest } from '../../foundation/text/command-line.ts'
import { temporaryFolder } from '../../sdk/leftovers.ts'
import { copyToStream } from '../../sdk/output-file.ts'
import { isStream } from '../../sdk/output-stream.ts'
import { withProgramName } from '../program-name.ts'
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
      // A saved testnet is checked before it counts, so a pipe or a device gets it only afterwards.
      using detour = isStream(file) ? temporaryFolder('save') : undefined
      const path = detour ? join(detour.path, 'saved.tgz') : resolve(file)
      const { height } = await callDriver({}, terminal, (driver, onProgress, stop) =>
        driver.save({ name, path }, onProgress, stop),
      )
      if (detour) {
        copyToStream(path, file)
        return terminal.err(`${name} is saved at height ${height}`)
      }
      terminal.out(
        withProgramName(
          `${name} is saved at height ${height}; ${suggest`up --from ${file}`} starts from there`,
          terminal.env,
        ),
      )
    })
}
