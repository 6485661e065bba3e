// The facts that a chaos run needs about a testnet, for processes of one machine and for pods.

import { isHonest } from '../../api/attack.ts'
import { joinTimeOf } from '../../api/join-time.ts'
import { triggeredProtocols } from '../../api/protocols.ts'
import type { TestnetFacts } from '../../api/run.ts'
import { seedNodesOf } from './seeds.ts'
import type { ExpandedTestnet, NodeSpec } from './spec.ts'

/** True for a node without discovery. */
const isFixed = ({ discovery }: NodeSpec['network']): boolean => !discovery.dht && !discovery.exchange

/**
 * `hostOf` returns a node's IP address; empty when it is not known. `startedAt`: when the testnet was started, milliseconds
 * since the epoch.
 */
export function testnetFacts(
  { name, seed, protocol, promises, genesis, nodes, links }: ExpandedTestnet,
  hostOf: (node: string) => string,
  startedAt: number,
): TestnetFacts {
  const { blockIntervalMs, checkpointInterval, quorum } = genesis
  const attackers = nodes.filter(node => !isHonest(node))
  const hasSeeds = seedNodesOf({ nodes }).length > 0
  return {
    name,
    seed,
    blockIntervalMs,
    checkpointInterval,
    quorum,
    ...promises,
    triggersBlocks: triggeredProtocols.includes(protocol),
    latencyMs: Math.max(0, ...links.map(({ link: { delayMs = 0, jitterMs = 0 } }) => delayMs + jitterMs)),
    ...(attackers.length > 0 && {
      attackers: attackers.map(node => node.name),
      attackerWeight: attackers.reduce((sum, { weight }) => sum + weight, 0),
    }),
    nodes: nodes.filter(isHonest).map(({ name, group, role, region, weight, peerId, validator, network, joins }) => ({
      name,
      group,
      role,
      region,
      weight,
      peerId,
      host: hostOf(name),
      ...(validator !== undefined && { validator }),
      ...(joins && { joins: joinTimeOf(joins, startedAt) }),
      ...(isFixed(network) && !hasSeeds && { peers: [...new Set([...network.static, ...network.bootstrap])] }),
    })),
  }
}
