// Collects the environment variables for the user's commands in a run in a cluster. They are those that `trellis env`
// prints, such as URLs and keys. Some values are known only to the running nodes, so this asks their pods.

import { type Endpoints, environmentAt, type ServedBy, type ServedChain } from '../../../api/access.ts'
import type { ChainVariables } from '../../../api/testnet/bridge.ts'
import { servesApplications } from '../../../api/testnet/roles.ts'
import { variablesOfOther } from '../../../api/testnet/several-testnets.ts'
import type { ChaosTarget } from '../../../chaos/target/target.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { commandSecrets } from '../../../testnet/network/endpoints.ts'
import { processesIn } from '../../../testnet/services.ts'
import { readPodAccess } from '../../testnet/planning/pod-access.ts'
import type { NodePods } from '../pods/pod-addresses.ts'
import { SelectedPods } from '../selected/pods.ts'
import { InvalidInputError, type RunInput, type Secrets } from '../stored.ts'

const ANSWER_WITHIN_MS = 30_000
const RETRY_MS = 500

/** One testnet of the run, with its pods. */
export interface ChainInPods {
  readonly input: RunInput
  readonly secrets: Secrets
  readonly target: ChaosTarget
  readonly pods: NodePods
}

/** The endpoints and variables that the commands on one chain receive. */
export interface CommandView {
  /** The keys and passwords among the variables of all chains. */
  readonly secrets: readonly string[]
  readonly endpointsOf: (node: string) => Endpoints
  /** Returns the variables for a command at this node. With several testnets, they include those that name each one. */
  readonly variablesAt: (node: string) => ChainVariables
}

/** Asks the pods once, before faults can silence them, and returns a view for each chain. @throws InvalidInputError */
export async function readCommandViews(
  chains: readonly ChainInPods[],
  namespace: string,
  signal: AbortSignal,
): Promise<CommandView[]> {
  const named: Record<string, string> = {}
  const secrets: string[] = []
  return await Array.fromAsync(chains, async (chain): Promise<CommandView> => {
    const { testnet, expanded } = chain.input
    const access = await readAccess(chain, namespace, signal)
    const ownVariablesAt = (node: string): ChainVariables => {
      const present = withPresentUrls(access, chain)
      return environmentAt(present, nodeIn(present, node))
    }
    const usual = expanded.nodes.find(node => servesApplications(node) && !node.joins) ?? expanded.nodes[0]
    if (usual && chains.length > 1) Object.assign(named, variablesOfOther(expanded.name, ownVariablesAt(usual.name)))
    secrets.push(...commandSecrets(testnet, access))
    return {
      secrets,
      endpointsOf: node => nodeIn(withPresentUrls(access, chain), node).endpoints,
      variablesAt: node => ({ ...named, ...ownVariablesAt(node) }),
    }
  })
}

function nodeIn({ testnet, nodes }: ServedChain, name: string): ServedBy {
  const node = nodes.find(each => each.name === name)
  if (!node) throw new Error(`${testnet} has no node ${name}`)
  return node
}

/** Returns the chain with the present addresses of selected pods, which have no lasting host names. */
function withPresentUrls(access: ServedChain, { pods }: ChainInPods): ServedChain {
  if (!(pods instanceof SelectedPods)) return access
  return { ...access, nodes: access.nodes.map(node => ({ ...node, endpoints: { rpc: pods.urlOf(node.name) } })) }
}

function askPods({ input: { testnet, expanded }, target }: ChainInPods, namespace: string, signal: AbortSignal) {
  const asked = processesIn(expanded).map((each, index) => ({
    ...each,
    statusUrl: required(target.nodes[index], 'node', each.name).endpoint.statusUrl,
  }))
  return readPodAccess(testnet, namespace, asked, signal)
}

/**
 * Waits until all services and at least one node answer, because the run would otherwise lack their variables until its
 * end.
 */
async function readAccess(chain: ChainInPods, namespace: string, signal: AbortSignal) {
  const { expanded } = chain.input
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
