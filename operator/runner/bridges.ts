// What a run on several testnets needs of the cluster: the variables of each chain, and the pods that run the commands of bridges.

import { z } from 'zod'
import { environmentAt } from '../../api/access.ts'
import { BRIDGE_COMMAND_ROUTE, BRIDGE_COMMAND_WITHIN_MS, bridgeService, type ChainVariables } from '../../api/bridge.ts'
import { servesApplications } from '../../api/roles.ts'
import { variablesOfOther } from '../../api/several-testnets.ts'
import { CALL_TIMEOUT_MS, callNode } from '../../chaos/target/node-client.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import type { BridgeCommands } from '../../clients/checks/bridge.ts'
import { commandSecrets } from '../../testnet/endpoints.ts'
import { processesIn } from '../../testnet/services.ts'
import { nodeHost, ports } from '../build/names.ts'
import { readPodAccess } from '../testnet/pod-access.ts'
import type { NodePods } from './pod-addresses.ts'
import { SelectedPods } from './selected/pods.ts'
import type { RunInput, Secrets } from './stored.ts'

interface Chain {
  readonly given: RunInput
  readonly secrets: Secrets
  readonly target: ChaosTarget
  readonly pods: NodePods
}

const answerSchema = z.union([z.object({ output: z.string() }), z.object({ failure: z.string() })])

/** Returns the variables that name their testnet, those of each testnet at one of its nodes, and the secrets among them. */
export async function variablesInPods(chains: readonly Chain[], namespace: string, signal: AbortSignal) {
  const all = await Array.fromAsync(chains, async ({ given: { testnet, expanded }, target, pods }) => {
    const asked = processesIn(expanded).map((each, index) => ({ ...each, statusUrl: target.nodes[index]!.statusUrl }))
    const access = await readPodAccess(testnet, namespace, asked, signal)
    const at = (name: string): ChainVariables => ({
      ...environmentAt(access, access.nodes.find(node => node.name === name)!),
      ...(pods instanceof SelectedPods && { TRELLIS_RPC_URL: pods.urlOf(name) }),
    })
    const usual = expanded.nodes.find(node => !access.silent.includes(node.name) && servesApplications(node))
    return {
      at,
      named: variablesOfOther(expanded.name, at((usual ?? asked[0]!).name)),
      secrets: commandSecrets(testnet, access),
    }
  })
  const named: ChainVariables = Object.assign({}, ...all.map(each => each.named))
  return {
    named,
    secrets: all.flatMap(each => each.secrets),
    at: all.map(each => (node: string) => ({ ...named, ...each.at(node) })),
  }
}

/** Returns the function that runs the commands of the named bridge in its pod. */
export function bridgeCommandsInPod(chains: readonly Chain[], namespace: string, bridge: string): BridgeCommands {
  const indexIn = ({ testnet }: RunInput): number =>
    (testnet.spec.bridges ?? []).findIndex(({ name }) => name === bridge)
  const { given, secrets } = chains.find(each => indexIn(each.given) >= 0)!
  const base = `http://${nodeHost(given.expanded.name, bridgeService(indexIn(given)), namespace)}:${ports.admin}`
  return async (words, variables, signal) => {
    const call = {
      base,
      token: secrets.adminToken,
      method: 'POST',
      path: BRIDGE_COMMAND_ROUTE,
      body: { words, variables },
    }
    const answer = answerSchema.parse(
      JSON.parse(await callNode(call, { signal, timeoutMs: BRIDGE_COMMAND_WITHIN_MS + CALL_TIMEOUT_MS })),
    )
    if ('failure' in answer) throw new Error(answer.failure)
    return answer.output
  }
}
