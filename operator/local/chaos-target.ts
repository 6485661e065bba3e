// The chaos runner's ChaosTarget for a testnet of this machine.
import type { Testnet } from '../../api/testnet.ts'
import { nodeFaultStores } from '../../chaos/runner/node-fault-stores.ts'
import type { ChaosTarget } from '../../chaos/runner/target.ts'
import { canarySource } from '../testnet/canary.ts'
import { expand } from '../testnet/expand.ts'
import { testnetFacts } from '../testnet/facts.ts'
import { controlNode } from './control-client.ts'
import { isAlive } from './process-identity.ts'
import { readRecord, type TestnetRecord } from './record.ts'

/** `record`: the record in the testnet's `folder`. */
export function chaosTarget(folder: string, record: TestnetRecord): ChaosTarget {
  // Safe, because `up` of the same version wrote it from a checked document.
  const expanded = expand(record.testnet as Testnet)
  const hosts = new Map(record.nodes.map(node => [node.name, node.address.host]))
  const nodes = record.nodes.map(({ name, address }) => ({
    name,
    statusUrl: `http://${address.host}:${address.http}`,
    adminUrl: `http://${address.host}:${address.admin}`,
  }))
  const { links, clocks } = nodeFaultStores(nodes)
  // The given record may be from before a wait for another experiment.
  const begun = readRecord(folder) ?? record
  const isOwn = expanded.protocol === 'trellis'
  return {
    nodes,
    fidelity: 'userspace',
    links,
    // The clocks of other clients cannot be skewed.
    ...(isOwn && { clocks }),
    testnet: testnetFacts(expanded, node => hosts.get(node) ?? '', record.createdAt),
    lifecycle: {
      kill: (node, { until, wipe }) => controlNode(folder, node, 'kill', { until, wipe }),
      revive: async node => void (await controlNode(folder, node, 'revive')),
      pause: (node, until) => controlNode(folder, node, 'pause', { until }),
      resume: async node => void (await controlNode(folder, node, 'resume')),
      restart: (node, _signal, build) =>
        build === null
          ? controlNode(folder, node, 'restore')
          : controlNode(folder, node, 'restart', { command: build?.command, until: build?.until }),
    },
    canaries: canarySource(expanded),
    changes: async () => restartedSince(begun, readRecord(folder)),
    gone: async () =>
      isAlive(readRecord(folder)?.supervisor ?? null) ? undefined : `testnet ${expanded.name} was taken down`,
  }
}

/** Nodes that `trellis restart` restarted. */
function restartedSince(
  before: TestnetRecord,
  now: TestnetRecord | undefined,
): { node: string; change: 'restarted' }[] {
  const known = new Map(before.nodes.map(({ name, restartsByHand = 0 }) => [name, restartsByHand]))
  return (now?.nodes ?? []).flatMap(({ name, restartsByHand = 0 }) =>
    restartsByHand > (known.get(name) ?? 0) ? [{ node: name, change: 'restarted' }] : [],
  )
}
