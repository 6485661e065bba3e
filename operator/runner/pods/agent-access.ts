// How a runner reaches the net agents: at a port of each pod's machine, with a token that the kubelet keeps in a file.
import { readFile } from 'node:fs/promises'
import { AgentClient } from '../../../chaos/injector/agent-client.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { peerPortsOf } from '../../../testnet/network/direct.ts'
import type { ExpandedTestnet } from '../../../testnet/spec.ts'
import { AGENT_TOKEN } from '../../chaos/names.ts'
import { inUrl, type NodePods } from './pod-addresses.ts'

/** The kubelet replaces the token twelve minutes before it expires. */
const READ_TOKEN_EVERY_MS = 60_000
const GATE = { withinMs: 5_000, tries: 3, againMs: 200 }

/** Returns a function that gives the net agent's client for a node. Each request goes to the node's present pod. */
export function agentClients(pods: NodePods, port: number, notAfter: number): (node: string) => AgentClient {
  let last: { readonly token: Promise<string>; readonly at: number } | undefined
  const token = (): Promise<string> => {
    if (!last || performance.now() - last.at > READ_TOKEN_EVERY_MS)
      last = { token: readFile(`${AGENT_TOKEN.folder}/${AGENT_TOKEN.file}`, 'utf8'), at: performance.now() }
    return last.token
  }
  const placeOf = (node: string) => {
    const pod = pods.of(node)
    if (!pod) throw new Error('the node has no pod')
    return { url: `http://${inUrl(pod.machineIp)}:${port}`, pod }
  }
  return node => new AgentClient({ place: () => placeOf(node), token, notAfter })
}

/**
 * Installs a *gate* in every pod, including pods that come later. A gate is a set of nftables rules with which a
 * sidecar blocks the peers of a client while that client starts. It never rejects, because a client that starts without
 * a gate says so in the record.
 */
export async function installGates(
  { nodes }: Pick<ExpandedTestnet, 'nodes'>,
  pods: NodePods,
  clientOf: (node: string) => AgentClient,
  signal: AbortSignal,
): Promise<void> {
  const ports = [...new Set(nodes.flatMap(({ client }) => (client ? peerPortsOf(client) : [])))]
  const install = async (node: string, tries: number): Promise<void> => {
    if (tries === 0 || signal.aborted || !pods.of(node)) return
    await clientOf(node)
      .gate(ports, { signal, timeoutMs: GATE.withinMs })
      .catch(() => pause(GATE.againMs, signal).then(() => install(node, tries - 1)))
  }
  pods.onChange(node => void install(node, GATE.tries))
  await Promise.all(nodes.map(({ name }) => install(name, GATE.tries)))
}
