// Defines `trellis restart`, which restarts one node, with or without its data.

import type { Command } from 'commander'
import { suggest } from '../../foundation/text/command-line.ts'
import { UsageError } from '../../sdk/errors.ts'
import type { Terminal } from '../terminal.ts'
import { addPlaceOptions, callDriver, type PlaceOptions, resolveNodeArguments } from './place.ts'

interface RestartOptions extends PlaceOptions {
  readonly wipe?: boolean
  readonly force?: boolean
}

export function addRestart(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('restart [name] [node]')
      .usage('[options] [name] <node>')
      .summary('restart a node')
      .description('restart a node; in a cluster its pod is deleted and replaced'),
  )
    .option('--wipe', 'delete its data first, so that it syncs from the other nodes again (on this machine)')
    .option('--force', 'restart it even if an experiment runs on the testnet')
    .action((name: string | undefined, node: string | undefined, options: RestartOptions) =>
      restart(name, node, options, terminal),
    )
}

async function restart(
  first: string | undefined,
  second: string | undefined,
  options: RestartOptions,
  terminal: Terminal,
): Promise<void> {
  const { wipe = false, force = false } = options
  const { node, pod } = await callDriver(options, terminal, async (driver, onProgress, stop, cluster) => {
    const { testnet, node } = await resolveNodeArguments(driver, first, second)
    if (node === undefined) {
      // This call throws a more precise error if the name is neither a testnet nor a node.
      await driver.nodes(testnet)
      const nodes = (cluster?.suggest ?? suggest)`nodes ${testnet ?? []}`
      throw new UsageError('no node is named', `add one; ${nodes} lists them`)
    }
    return { node, ...(await driver.restart({ testnet, node, wipe, force }, onProgress, stop)) }
  })
  if (pod) terminal.out(`pod ${pod} is deleted and will be replaced`)
  else terminal.out(`${node} is ready again${wipe ? ' and syncs from the others' : ''}`)
}
