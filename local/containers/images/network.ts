// The network of a testnet with images. Clients store the addresses of their peers, so a node keeps its own through
// every restart.

import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { required } from '../../../foundation/required.ts'
import { HOSTS_PER_RANGE } from '../../start/addresses.ts'
import { engineFolder, readJson, writeFileWhole } from '../../state/state-folder.ts'
import type { EngineSession } from '../engine-session.ts'

const MAX_ATTEMPTS = 16

/**
 * Creates the network, and returns the IP address of each node. Nodes keep the addresses of an earlier start. If those
 * are in use and `warnOfMove` is given, it gets a warning and the nodes get new addresses. @throws the engine's error
 */
export async function createNodeNetwork(
  { engine, folder, labels }: EngineSession,
  options: { readonly Name: string; readonly Internal: boolean },
  nodes: readonly string[],
  warnOfMove?: (message: string) => void,
): Promise<Record<string, string>> {
  const file = join(engineFolder(folder), 'hosts.json')
  let kept = (readJson(file) ?? {}) as Record<string, string>
  for (let attempt = 1; ; attempt++) {
    // Only a network that names its subnet may have fixed addresses. The engine refuses a subnet that is in use.
    const range = Object.values(kept)[0]?.replace(/\.\d+$/, '') ?? `10.${randomInt(160, 240)}.${randomInt(256)}`
    const IPAM = { Driver: 'default', Config: [{ Subnet: `${range}.0/24`, Gateway: `${range}.254` }] }
    try {
      await engine.docker.createNetwork({ ...options, Labels: labels, IPAM })
    } catch (error) {
      if (warnOfMove && attempt === 1) {
        const fix = 'if the client stores those of its peers, take the other copy down first'
        warnOfMove(`the saved addresses (${range}.0/24) are in use, so the nodes get others; ${fix}`)
        kept = {}
      }
      if (attempt < MAX_ATTEMPTS) continue
      throw error
    }
    const all = Array.from({ length: HOSTS_PER_RANGE }, (_, index) => `${range}.${index + 1}`)
    const free = all.filter(host => !nodes.some(node => kept[node] === host))
    const hosts = Object.fromEntries(
      nodes.map(node => [node, kept[node] ?? required(free.shift(), 'a free address for node', node)]),
    )
    writeFileWhole(file, JSON.stringify(hosts))
    return hosts
  }
}
