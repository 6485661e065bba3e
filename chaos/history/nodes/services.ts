// What the runner and the judge both need to know about services, which are programs beside the chain such as an
// indexer. A *reading* is one poll of a service's progress, which is compared with the chain of one node. Pure.

import { SERVICE_ROLE } from '../../../api/testnet/roles.ts'
import { shortHash } from '../../../api/values/hash.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { RecordedReading } from '../../journal/record.ts'
import { servicesOf } from '../../model/select.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'

/**
 * Returns the facts with the services in place of the nodes, so that the code for samples and timelines also works for
 * services.
 */
export const withServicesAsNodes = (testnet: TestnetFacts): TestnetFacts => ({
  ...testnet,
  nodes: servicesOf(testnet.nodes).map(({ name, peerId, host }) => ({
    name,
    peerId,
    host,
    group: name,
    role: SERVICE_ROLE,
    region: '',
    weight: 0,
  })),
})

/**
 * Returns how a reading falls short of the height `goal`, as words that follow the name of the service. Returns
 * undefined if the service has caught up.
 */
export function whyBehind(
  { silence, progress, progressFailure, node }: RecordedReading,
  goal: number,
): string | undefined {
  if (!progress) return `gives no progress (${silence ?? progressFailure?.message})`
  const { height, hash, pending } = progress
  if (hash !== undefined && height === undefined)
    return `is at the block ${shortHash(hash)}, which is not on the chain of ${node}`
  if (height !== undefined && height < goal) return `is at height ${height}, and ${node} had ${goal}`
  return pending ? `has ${plural(pending, 'job')} pending` : undefined
}

/** Returns the nodes that are known to need one of these services; undefined when no node can need any. */
export function nodesNeeding({ nodes }: TestnetFacts, services: readonly string[]): string[] | undefined {
  const hit = servicesOf(nodes).filter(({ name, neededBy }) => neededBy && services.includes(name))
  return hit.length > 0 ? [...new Set(hit.flatMap(({ neededBy = [] }) => neededBy))] : undefined
}
