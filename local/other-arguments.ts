// Computes the arguments of each client for a fault that gives it another build. They are the arguments that it would
// have if the Testnet named that build.

import type { OtherBuild } from '../api/control/node-action.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import { withBuild } from '../testnet/configs/client-arguments.ts'
import { processConfigs } from '../testnet/configs/process-configs.ts'
import { expand } from '../testnet/expand.ts'
import { relayedTestnet } from './other-testnets/plan.ts'
import { placesOf } from './start/places.ts'
import { absoluteWord } from './start/relative-words.ts'
import type { TestnetRecord } from './state/record.ts'

/** Returns all arguments of each client by node, with those of its preset and with placeholders filled in. */
export function otherArguments(
  folder: string,
  record: TestnetRecord,
  build: OtherBuild,
): Map<string, readonly string[]> {
  const testnet = withBuild(record.testnet as Testnet, build)
  const configs = processConfigs(expand(relayedTestnet({ ...record, testnet })), {
    ...placesOf(folder, record),
    commandOf: (_, command) => command.map(word => absoluteWord(word, record.file)),
  })
  return new Map(configs.flatMap(config => ('client' in config ? [[config.name, config.client.command.slice(1)]] : [])))
}
