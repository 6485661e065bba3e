// What earlier runs have done to the releases of a testnet that still runs (ADR 157).

import type { Lacks } from '../api/abilities.ts'
import type { Testnet } from '../api/testnet.ts'
import type { NodeRecord, TestnetRecord } from './record.ts'

/** Returns the Testnet of the record, in which a group has `release: next` if one of its nodes has kept that release. */
export function testnetAsItRuns(record: TestnetRecord): Testnet {
  // Safe, because `up` of the same version wrote it from a checked document.
  const testnet = record.testnet as Testnet
  if (!testnet.spec.releases) return testnet
  const groups = testnet.spec.groups.map(group => {
    const kept = record.nodes.flatMap(node => (node.group === group.name ? (node.release ?? group.release ?? []) : []))
    return { ...group, release: kept.includes('next') ? ('next' as const) : undefined }
  })
  return { ...testnet, spec: { ...testnet.spec, groups } }
}

/** Returns what a node lacks because an earlier run has taken it through a coordinated upgrade. */
export function lacksAfterUpgrade({ spec }: Testnet, { name, release }: NodeRecord): Lacks {
  if (release !== 'next' || !spec.releases?.halt) return {}
  const reason = `an earlier run has upgraded ${name}, whose release cannot sync the blocks before that upgrade`
  return { wipe: { reason, fix: 'start a new testnet, and wipe the node in the run that upgrades it' } }
}
