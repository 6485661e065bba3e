// What a run on the Testnets of one file needs of this machine: the variables of each chain, and the commands of their bridges.

import { spawn } from 'node:child_process'
import { environmentAt } from '../../api/access.ts'
import type { ChainVariables } from '../../api/bridge.ts'
import { variablesOfOther } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { BridgeCommands } from '../../clients/checks/bridge.ts'
import { bridgeOutput } from '../../clients/checks/bridge-output.ts'
import { withNode } from '../../foundation/node-command.ts'
import type { TestnetRecord } from '../../local/record.ts'
import { absoluteWord } from '../../local/relative-words.ts'
import { commandSecrets } from '../../testnet/endpoints.ts'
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
  (file: string): BridgeCommands =>
  async (words, variables, signal) => {
    const [program = '', ...args] = withNode(
      words.map(word => absoluteWord(word, file)),
      process.env,
    )
    const env = { ...withoutStale(process.env), ...variables }
    const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    return await bridgeOutput(child, { words, env, leadsGroup: true }, signal)
  }
