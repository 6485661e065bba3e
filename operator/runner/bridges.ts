// What a run on several testnets needs of the cluster: the variables of each chain, and the pods that run the commands of bridges.

import { z } from 'zod'
import { environmentAt, type ServedChain, toVariableName } from '../../api/access.ts'
import { BRIDGE_COMMAND_ROUTE, BRIDGE_COMMAND_WITHIN_MS, bridgeService, type ChainVariables } from '../../api/bridge.ts'
import { servesApplications } from '../../api/roles.ts'
import { variablesOfOther } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { CALL_TIMEOUT_MS, callNode } from '../../chaos/target/node-client.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import type { BridgeCommands } from '../../clients/checks/bridge.ts'
import { pause } from '../../foundation/pause.ts'
import { secretsIn } from '../../foundation/secret-fields.ts'
import { commandSecrets } from '../../testnet/endpoints.ts'
import { expand } from '../../testnet/expand.ts'
import { processesIn, withBridgeServices } from '../../testnet/services.ts'
import { environmentSecret, ports } from '../build/names.ts'
import { readPodAccess } from '../testnet/pod-access.ts'
import type { CommandPodInput } from './command-pod.ts'
import { inUrl, type NodePods } from './pod-addresses.ts'
import { SelectedPods } from './selected/pods.ts'
import { InvalidInputError, type RunInput, type Secrets } from './stored.ts'

const ANSWER_WITHIN_MS = 30_000
const RETRY_MS = 500

interface Chain {
  readonly given: RunInput
  readonly secrets: Secrets
  readonly target: ChaosTarget
  readonly pods: NodePods
}

const answerSchema = z.union([z.object({ output: z.string() }), z.object({ failure: z.string() })])

/** Returns the testnet with the pods of its bridges. The loss of one interrupts the run, as that of any other pod does. */
export const withBridgePods = ({ testnet, expanded }: RunInput) =>
  testnet.spec.bridges ? expand({ ...testnet, spec: withBridgeServices(testnet.spec) }, expanded.genesis) : expanded

/**
 * Returns the variables of each testnet `at` one of its nodes, those that the pods of steps and checks get of all, and the secrets.
 * @throws InvalidInputError
 */
export async function variablesInPods(chains: readonly Chain[], namespace: string, signal: AbortSignal) {
  const words = new Set(JSON.stringify(chains.map(({ given }) => given.experiment)).match(/TRELLIS_\w+/g))
  const all = await Array.fromAsync(chains, async chain => {
    const {
      given: { testnet, expanded },
      pods,
    } = chain
    const access = await readAccess(chain, namespace, signal)
    const at = (name: string): ChainVariables => ({
      ...environmentAt(access, access.nodes.find(node => node.name === name)!),
      ...(pods instanceof SelectedPods && { TRELLIS_RPC_URL: pods.urlOf(name) }),
    })
    const usual = at((expanded.nodes.find(node => servesApplications(node) && !node.joins) ?? expanded.nodes[0]!).name)
    return {
      at,
      named: variablesOfOther(expanded.name, usual),
      ofCommands: commandVariables(testnet, access, Object.keys(usual), words),
      secrets: commandSecrets(testnet, access),
    }
  })
  const named: ChainVariables = Object.assign({}, ...all.map(each => each.named))
  return {
    at: all.map(each => (node: string) => ({ ...named, ...each.at(node) })),
    ofCommands: all.flatMap(each => each.ofCommands),
    secrets: all.flatMap(each => each.secrets),
  }
}

function askPods({ given: { testnet, expanded }, target }: Chain, namespace: string, signal: AbortSignal) {
  const asked = processesIn(expanded).map((each, index) => ({
    ...each,
    statusUrl: target.nodes[index]!.endpoint.statusUrl,
  }))
  return readPodAccess(testnet, namespace, asked, signal)
}

/** Returns the secrets of a testnet with services, whose outputs only the pods know. @throws InvalidInputError */
export const secretsInPods = async (chain: Chain, namespace: string, signal: AbortSignal) =>
  chain.given.expanded.services?.length
    ? commandSecrets(chain.given.testnet, await readAccess(chain, namespace, signal))
    : []

/** Waits for the services and for one node, because the run would lack their variables to its end. */
async function readAccess(chain: Chain, namespace: string, signal: AbortSignal) {
  const { expanded } = chain.given
  for (const deadline = Date.now() + ANSWER_WITHIN_MS; ; await pause(RETRY_MS, signal)) {
    const access = await askPods(chain, namespace, signal)
    const isSilent = ({ name }: { readonly name: string }): boolean => access.silent.includes(name)
    const missing = expanded.nodes.every(isSilent) ? expanded.nodes[0] : expanded.services?.find(isSilent)
    if (!missing) return access
    if (Date.now() > deadline || signal.aborted)
      throw new InvalidInputError(
        `${expanded.name}/${missing.name} does not answer: see its log, and run the experiment again`,
      )
  }
}

/**
 * A step reaches only exposed nodes, and no key may be in its pod. So all but the outputs come from the first exposed group's Secret.
 * That Secret has no outputs, so a step lacks the secret ones. @throws InvalidInputError if one of them is among the `used` variables
 */
function commandVariables(
  { metadata: { name: testnet }, spec }: Testnet,
  { nodes }: ServedChain,
  keys: readonly string[],
  used: ReadonlySet<string>,
) {
  const outputs = new Map(
    nodes.flatMap(({ name, outputs = {} }) =>
      Object.entries(outputs).map(([output, value]) => [
        toVariableName(`${name} ${output}`),
        { value: String(value), isSecret: secretsIn({ [output]: value }).length > 0 },
      ]),
    ),
  )
  const group = spec.groups.find(({ expose }) => expose)
  const secret = group && { name: environmentSecret(testnet, group.name), optional: true }
  const renamed = variablesOfOther(testnet, Object.fromEntries(keys.map(key => [key, key])))
  return Object.entries(renamed).flatMap(([name, key]): NonNullable<CommandPodInput['ofOthers']> => {
    const output = outputs.get(key)
    if (output && !output.isSecret) return [{ name, value: output.value }]
    if (output && used.has(name))
      throw new InvalidInputError(
        `the experiment uses ${name}, but in a cluster its commands get no secret outputs: rename the output if it is not secret`,
      )
    return secret ? [{ name, valueFrom: { secretKeyRef: { ...secret, key } } }] : []
  })
}

/** Returns the function that runs the commands of the named bridge in its pod. */
export function bridgeCommandsInPod(chains: readonly Chain[], bridge: string): BridgeCommands {
  const indexIn = ({ testnet }: RunInput): number =>
    (testnet.spec.bridges ?? []).findIndex(({ name }) => name === bridge)
  const { given, secrets, pods } = chains.find(each => indexIn(each.given) >= 0)!
  return async (words, variables, signal) => {
    const pod = pods.of(bridgeService(indexIn(given)))
    if (!pod) throw new Error('the bridge has no pod')
    const base = `http://${inUrl(pod.ip)}:${ports.admin}`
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
