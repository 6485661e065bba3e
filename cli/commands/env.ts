// Defines `trellis env`, which prints the endpoints, the chain id and the funded accounts for a shell or a program.
import type { Command } from 'commander'
import { parametersAt } from '../../api/access.ts'
import { nearestOf } from '../../api/parsing/explain.ts'
import { UsageError } from '../../sdk/errors.ts'
import { defaultNode } from '../../sdk/model/access.ts'
import { encodeOutput, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { exportLines } from '../views/access.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

interface EnvOptions extends PlaceOptions {
  readonly output?: 'json' | 'yaml'
  readonly node?: string
}

export function addEnv(program: Command, terminal: Terminal): void {
  addPlaceOptions(program.command('env [name]').description('print endpoints, chain id and funded keys for a shell'))
    .option('--node <name>', 'the node behind TRELLIS_RPC_URL and the like; by default the first that is ready')
    .addOption(outputOption(['json', 'yaml']))
    .action((name: string | undefined, options: EnvOptions) =>
      withDriver(options, terminal, async driver => {
        const { value: access, notes } = await driver.access(name)
        const { testnet, chainId, accounts, nodes } = access
        if (nodes.every(({ state }) => state === 'stopped'))
          throw new UsageError(`no node of ${testnet} runs`, 'start it with `trellis up FILE`', 'not-ready')
        const node = options.node === undefined ? defaultNode(access) : nodes.find(({ name }) => name === options.node)
        if (!node) {
          const names = nodes.map(({ name }) => name)
          const fix = `did you mean ${nearestOf(options.node ?? '', names) ?? names[0]}?`
          throw new UsageError(`${testnet} has no node ${options.node}`, fix, 'not-found')
        }
        const document = {
          testnet,
          chainId,
          parameters: parametersAt(access, node),
          node: node.name,
          endpoints: node.endpoints,
          accounts,
          nodes: Object.fromEntries(nodes.map(({ name, endpoints }) => [name, endpoints])),
        }
        terminal.out(
          options.output ? encodeOutput(document, options.output).trimEnd() : exportLines(access, node).join('\n'),
        )
        for (const note of notes) terminal.err(note)
      }),
    )
}
