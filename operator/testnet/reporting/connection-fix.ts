// Suggests why the nodes of a cluster cannot connect to each other, judging by their own errors.
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { ports } from '../../build/names.ts'

const PEER_PORTS = `TCP ports ${ports.p2p} and ${ports.websocket}`

const fixes: readonly (readonly [pattern: RegExp, fix: string])[] = [
  [/^its client /, 'If that lasts, check that `client` of its group leaves ports and peers as Trellis sets them'],
  [
    /ENOTFOUND|EAI_AGAIN|EAI_FAIL/,
    "Their names cannot be resolved: check the cluster's DNS, and that network policies allow port 53",
  ],
  [
    /ECONNREFUSED|ECONNRESET/,
    `Something refuses ${PEER_PORTS}: check network policies, and the service mesh if there is one`,
  ],
]
/**
 * The fix for any other error. A name that is not resolved in time looks like dropped packets, so it mentions DNS too.
 */
const DROPPED_PACKETS = `Something drops their packets: check that the network policies of the namespace and of the cluster allow egress and ingress between the nodes on ${PEER_PORTS}, and egress to DNS on port 53`

/**
 * Returns the advice to append to the message about these nodes without peers. It is empty if none reports an error.
 */
export function connectionFix(alone: readonly Pick<NodeStatus, 'dialFailure'>[]): string {
  const failure = alone.find(({ dialFailure }) => dialFailure !== undefined)?.dialFailure
  if (failure === undefined) return ''
  return `. ${fixes.find(([pattern]) => pattern.test(failure))?.[1] ?? DROPPED_PACKETS}`
}
