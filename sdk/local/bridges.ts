// What a run on the Testnets of one file needs of this machine: the variables of each chain, and the routes of their bridges.

import { spawn } from 'node:child_process'
import type { ChainVariables } from '../../api/bridge.ts'
import { variablesOfOther } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { WatchedRoute } from '../../chaos/runner/chains/route-watch.ts'
import { type BridgeCommands, describedRoute } from '../../clients/checks/bridge.ts'
import { loadIbc } from '../../clients/families/bridges.ts'
import { withNode } from '../../foundation/node-command.ts'
import { endText } from '../../foundation/process-end.ts'
import { Redactor } from '../../foundation/redaction.ts'
import { RunningCommand } from '../../foundation/running-command.ts'
import { secretsIn } from '../../foundation/secret-fields.ts'
import type { TestnetRecord } from '../../local/record.ts'
import { absoluteWord } from '../../local/relative-words.ts'
import { bridgesIn } from '../../testnet/experiment-parts.ts'
import { defaultNode, environmentAt } from '../model/access.ts'
import { askAccess } from './access.ts'
import { secretsInVariables, withoutStale } from './commands.ts'

/** Enough for a list of the most transfers. */
const MAX_CHARS = { stdout: 8 * 1_024 ** 2, stderr: 4_096 }
const COMMAND_WITHIN_MS = 20_000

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
    named,
    secrets: all.flatMap((access, index) => secretsInVariables(testnets[index]!.record, access)),
    at: all.map(access => (node: string) => ({
      ...named,
      ...environmentAt(access, access.nodes.find(({ name }) => name === node)!),
    })),
  }
}

/** Returns the routes of all bridges. Paths in their commands are relative to `file`. */
export async function openRoutes(experiment: ChaosExperiment, testnet: Testnet, file: string): Promise<WatchedRoute[]> {
  const bridges = bridgesIn(experiment, testnet)
  const openIbc = bridges.some(({ ibc }) => ibc) ? await loadIbc() : undefined
  const run: BridgeCommands = async (words, variables, signal) => {
    const [program = '', ...args] = withNode(
      words.map(word => absoluteWord(word, file)),
      process.env,
    )
    const env = { ...withoutStale(process.env), ...variables }
    const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    const command = new RunningCommand(child, { leadsGroup: true, maxChars: MAX_CHARS })
    child.once('exit', () => command.kill())
    const end = await command.within(COMMAND_WITHIN_MS, command.ended, signal)
    command.close()
    if (end?.code === 0) return command.stdout.text
    const name = `\`${words.slice(0, 2).join(' ')}\``
    if (!end) throw new Error(`${name} did not end within ${COMMAND_WITHIN_MS / 1_000} s`)
    if (end.error) throw new Error(`${name} cannot be started: ${end.error.message}`)
    // Once the text is abridged, the journal would not recognise the rest of a key.
    const output = new Redactor(secretsIn({ env })).text(command.stderr.text.trim() || command.stdout.text)
    throw new Error(`${name} ${endText(end.code, end.signal, output)}`)
  }
  return bridges.flatMap(bridge =>
    (bridge.ibc ? openIbc!(bridge) : [describedRoute(bridge, run)]).map(route => ({
      route,
      bridge: bridge.name,
      withinMs: bridge.withinMs,
    })),
  )
}
