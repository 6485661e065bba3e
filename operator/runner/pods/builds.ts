// Asks the nodes and net agents of a run which build of Trellis they are. The Testnet's condition says the same, but
// may be a few seconds behind.
import pLimit from 'p-limit'
import { askNode, MAX_STATUS_REQUESTS } from '../../../chaos/target/node-watcher.ts'
import { requestText } from '../../../foundation/net/http-request.ts'
import { BUILD_ID } from '../../../foundation/programs/build-id.ts'
import { processesIn } from '../../../testnet/services.ts'
import { ports } from '../../build/names.ts'
import { agentsOfOtherBuilds, buildIn, nodesOfOtherBuilds, type OtherBuilds } from '../../other-builds.ts'
import { SelectedPods } from '../selected/pods.ts'
import type { RunInput } from '../stored.ts'
import type { NodePods } from './pod-addresses.ts'

const ANSWER_WITHIN_MS = 5_000
const MAX_ANSWER_BYTES = 1_024

/**
 * Returns the nodes and net agents of another build than this runner. The preflight reports those that do not answer.
 */
export async function findOtherBuilds(
  { testnet, expanded, stored }: RunInput,
  pods: NodePods,
  agentPort: number | undefined,
): Promise<OtherBuilds[]> {
  const names = processesIn(expanded).map(({ name }) => name)
  const machines = new Set(names.flatMap(name => pods.of(name)?.machineIp ?? []))
  const usesAgents = agentPort !== undefined && testnet.spec.chaos?.kernel !== false
  const [nodes, agents] = await Promise.all([
    askNodes(expanded.name, names, pods instanceof SelectedPods ? pods.observers : pods),
    usesAgents ? askAgents([...machines], agentPort) : [],
  ])
  const place = { name: expanded.name, namespace: stored.metadata.namespace }
  const found = [nodesOfOtherBuilds(place, testnet.spec, nodes, BUILD_ID), agentsOfOtherBuilds(agents, BUILD_ID)]
  return found.filter(each => each !== undefined)
}

async function askNodes(testnet: string, names: readonly string[], pods: NodePods) {
  const targets = names.flatMap(name => {
    const host = pods.of(name)?.ip
    return host ? { name, host, port: ports.http } : []
  })
  const options = { testnet, maxRecent: 0, withinMs: ANSWER_WITHIN_MS }
  const answers = await pLimit(MAX_STATUS_REQUESTS.ofRound).map(targets, target => askNode(target, options))
  return answers.flatMap(({ status }) => status ?? [])
}

async function askAgents(machines: readonly string[], port: number) {
  const limits = { withinMs: ANSWER_WITHIN_MS, maxBytes: MAX_ANSWER_BYTES }
  const answers = await pLimit(MAX_STATUS_REQUESTS.ofRound).map(machines, async host => {
    const answer = await requestText({ host, port, path: '/healthz' }, limits).catch(() => undefined)
    return answer?.status === 200 ? [{ name: host, build: buildIn(answer.text) }] : []
  })
  return answers.flat()
}
