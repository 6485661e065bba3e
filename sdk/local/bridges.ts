// Provides what a run on several Testnets needs on this machine: the environment variables of each chain, and a way to
// run the commands of their bridges.

import { environmentAt } from '../../api/access.ts'
import type { ChainVariables } from '../../api/testnet/bridge.ts'
import { variablesOfOther } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { Exec } from '../../foundation/process/exec.ts'
import { withNode } from '../../foundation/programs/node-command.ts'
import { required } from '../../foundation/required.ts'
import { execHere } from '../../local/exec.ts'
import { absoluteWord } from '../../local/start/relative-words.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { commandSecrets } from '../../testnet/network/endpoints.ts'
import { defaultNode } from '../model/access.ts'
import { askAccess, nodeAccessOf } from './access.ts'
import { withoutStale } from './commands.ts'

/**
 * Returns the environment variables for commands. `named` has those whose names include a testnet's name, and `at`
 * gives each testnet's variables for one of its nodes. `secrets` lists the secrets among them.
 */
export async function variablesOfChains(
  testnets: readonly { readonly folder: string; readonly record: TestnetRecord }[],
) {
  const all = await Promise.all(testnets.map(({ folder, record }) => askAccess(folder, record)))
  const named: ChainVariables = Object.assign(
    {},
    ...all.map(access =>
      variablesOfOther(
        access.testnet,
        environmentAt(access, required(defaultNode(access), 'a node of', access.testnet)),
      ),
    ),
  )
  return {
    access: all,
    named,
    secrets: all.flatMap((access, index) =>
      commandSecrets(required(testnets[index], 'the testnet', access.testnet).record.testnet as Testnet, access),
    ),
    at: all.map(access => (node: string) => ({
      ...named,
      ...environmentAt(access, nodeAccessOf(access, node)),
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
