// The arguments that `replace.args` gives each client: those it would have if the testnet's file named them.

import type { Testnet } from '../api/testnet.ts'
import { withClientArguments } from '../testnet/client-arguments.ts'
import { expand } from '../testnet/expand.ts'
import { processConfigs } from '../testnet/process-configs.ts'
import { relayedTestnet } from './other-testnets/plan.ts'
import { placesOf } from './places.ts'
import type { TestnetRecord } from './record.ts'
import { absoluteWord } from './relative-words.ts'

/** Returns all arguments of each client by node, with those of its preset and with placeholders filled in. */
export function otherArguments(
  folder: string,
  record: TestnetRecord,
  args: readonly string[],
): Map<string, readonly string[]> {
  const testnet = withClientArguments(record.testnet as Testnet, args)
  const configs = processConfigs(expand(relayedTestnet({ ...record, testnet })), {
    ...placesOf(folder, record),
    commandOf: (_, command) => command.map(word => absoluteWord(word, record.file)),
  })
  return new Map(configs.flatMap(config => ('client' in config ? [[config.name, config.client.command.slice(1)]] : [])))
}
