// Defines `trellis version`, which prints the versions of Trellis, Node.js and the system. The help hides this command,
// because it already lists --version.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Command } from 'commander'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { encodeOutput, type Format, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'

export function version(): string {
  return (JSON.parse(readFileSync(join(packageFolder(), 'package.json'), 'utf8')) as { version: string }).version
}

export function addVersion(program: Command, terminal: Terminal): void {
  program
    .command('version', { hidden: true })
    .description('print the versions of trellis, Node and the system')
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action((options: { output?: Format }) => {
      const facts = {
        trellis: version(),
        api: API_VERSION,
        node: process.versions.node,
        system: `${process.platform}-${process.arch}`,
      }
      if (options.output === 'json' || options.output === 'yaml')
        return terminal.out(encodeOutput(facts, options.output))
      terminal.out(`trellis ${facts.trellis} (Node ${facts.node}, ${facts.system})`)
    })
}
