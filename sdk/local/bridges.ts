// What a run on the Testnets of one file needs of this machine: the variables of each chain, and the commands of their bridges.

import { environmentAt } from '../../api/access.ts'
import type { ChainVariables } from '../../api/testnet/bridge.ts'
import { variablesOfOther } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { execHere } from '../../local/exec.ts'
import { absoluteWord } from '../../local/start/relative-words.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { commandSecrets } from '../../testnet/network/endpoints.ts'
import { defaultNode } from '../model/access.ts'
import { askAccess } from './access.ts'
import { withoutStale } from './commands.ts'

/** Returns the variables that name their testnet, those of each testnet at one of its nodes, and the secrets among them. */
export async function variablesOfChains(
  testnets: readonly { readonly folder: string; readonly record: TestnetRecord }[],
) {
  const all = await Promise.all(testnets.map(({ folder, record }) => askAccess(folder, record)))
  const named: ChainVariables = Object.assign(
    {},
    ...all.map(access => variablesOfOther(access.testnet, environmentAt(access, defaultNode(access)!))),
  )
  return {
    access: all,
    named,
    secrets: all.flatMap((access, index) => commandSecrets(testnets[index]!.record.testnet as Testnet, access)),
    at: all.map(access => (node: string) => ({
      ...named,
      ...environmentAt(access, access.nodes.find(({ name }) => name === node)!),
    })),
  }
}

/** Returns the function that runs the commands of bridges. Their paths are relative to `file`. */
export const bridgeCommandsHere =
  (file: string): Exec =>
  (words, request) => {
    const command = words.map(word => absoluteWord(word, file))
    return execHere(withoutStale(process.env))(withNode(command, process.env), request)
  }
