// A run may upgrade nodes to the `next` release of their client, and they keep it afterwards. This file tells a later
// run on the same testnet which release each node has, and which faults that rules out (ADR 21).

import type { Lacks } from '../../api/abilities.ts'
import type { ReleaseName } from '../../api/testnet/releases.ts'
import { keptReleases, type Testnet } from '../../api/testnet/testnet.ts'
import type { NodeRecord, TestnetRecord } from './record.ts'

/**
 * Returns the Testnet of the record with the release that each node has kept. A group has `release: next` if all its
 * nodes do.
 */
export function testnetAsItRuns(
  record: Pick<TestnetRecord, 'testnet'> & {
    readonly nodes: readonly Pick<NodeRecord, 'name' | 'group' | 'release'>[]
  },
): Testnet {
  // The cast is safe, because `up` of the same version wrote the record from a checked document.
  const testnet = record.testnet as Testnet
  if (!testnet.spec.releases) return testnet
  const kept = new Map<string, ReleaseName>()
  const groups = testnet.spec.groups.map(group => {
    const nodes = record.nodes.filter(node => node.group === group.name)
    for (const { name, release } of nodes) kept.set(name, release ?? group.release ?? 'previous')
    const isUpgraded = nodes.every(({ name }) => kept.get(name) === 'next')
    return { ...group, release: isUpgraded ? ('next' as const) : undefined }
  })
  return { ...testnet, spec: { ...testnet.spec, groups }, [keptReleases]: kept }
}

/** Returns what a node lacks because an earlier run has taken it through a coordinated upgrade. */
export function lacksAfterUpgrade({ spec }: Testnet, { name, release }: NodeRecord): Lacks {
  if (release !== 'next' || !spec.releases?.halt) return {}
  const reason = `an earlier run has upgraded ${name}, whose release cannot sync the blocks before that upgrade`
  return { wipe: { reason, fix: 'start a new testnet, and wipe the node in the run that upgrades it' } }
}
