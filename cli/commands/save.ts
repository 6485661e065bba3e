// trellis save NAME FILE: writes the data of all nodes into one file, from which `up --from` starts a testnet.
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { shellLine } from '../../sdk/shell-line.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { withDriver } from './place.ts'

export function addSave(program: Command, terminal: Terminal): void {
  program
    .command('save <name> <file>')
    .summary('save the chain of a testnet')
    .description(
      'write the data of all nodes into a new file, for `up --from`; the nodes are restarted (on this machine)',
    )
    .action(async (name: string, file: string) => {
      const progress = stderrProgress(terminal.live)
      const interrupts = listenForInterrupts()
      try {
        const { height } = await withDriver({}, terminal, driver =>
          driver.save({ name, path: resolve(file) }, text => progress.update(text), interrupts.stop),
        )
        progress.clear()
        terminal.out(
          `${name} is saved at height ${height}; \`${shellLine('trellis', 'up', '--from', file)}\` starts from there`,
        )
      } finally {
        progress.clear()
        interrupts.release()
      }
    })
}
