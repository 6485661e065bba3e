// Defines `trellis nodes`, which prints one line for each node of a testnet.
import type { Command } from 'commander'
import { outputOption, rowFormats } from '../output.ts'
import { addWatchOption, type RepeatOptions, showListing } from '../repeat.ts'
import type { Terminal } from '../terminal.ts'
import { nodeTable } from '../views/nodes.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

export function addNodes(program: Command, terminal: Terminal): void {
  addWatchOption(
    addPlaceOptions(
      program.command('nodes [name]').description('list the nodes of a testnet: state, height, peers, endpoints'),
    ).addOption(outputOption(rowFormats)),
  ).action((name: string | undefined, options: PlaceOptions & RepeatOptions) =>
    withDriver(options, terminal, driver =>
      showListing(options, terminal, async () => {
        const { value: access, notes } = await driver.access(name)
        const { chainId, accounts } = access
        const rows = access.nodes.map((node, index) => ({
          ...node,
          chainId,
          account: accounts[index % accounts.length],
        }))
        const { columns, paint } = terminal
        return { rows, name: row => row.name, table: wide => nodeTable(rows, { wide, columns, paint }), notes }
      }),
    ),
  )
}
