// What keeps the nodes of a cluster from connecting to each other, as far as their own errors say.
import type { NodeStatus } from '../../../api/observing/observation.ts'
import { ports } from '../../build/names.ts'

const PEER_PORTS = `TCP ports ${ports.p2p} and ${ports.websocket}`

const fixes: readonly (readonly [says: RegExp, fix: string])[] = [
  [/^its client /, 'If that lasts, check that `client` of its group leaves ports and peers as Trellis sets them'],
  [
    /ENOTFOUND|EAI_AGAIN|EAI_FAIL/,
    "Their names cannot be resolved: check the cluster's DNS, and that network policies allow port 53",
  ],
  [
    /ECONNREFUSED|ECONNRESET/,
    `Something refuses ${PEER_PORTS}: check network policies, and the service mesh if there is one`,
  ],
  // A name that is not resolved in time looks the same.
  [
    /^/,
    `Something drops their packets: check that the network policies of the namespace and of the cluster allow egress and ingress between the nodes on ${PEER_PORTS}, and egress to DNS on port 53`,
  ],
]

/** `alone`: nodes without peers. */
export function connectionFix(alone: readonly Pick<NodeStatus, 'dialFailure'>[]): string {
  const failure = alone.find(({ dialFailure }) => dialFailure !== undefined)?.dialFailure
  return failure === undefined ? '' : `. ${fixes.find(([says]) => says.test(failure))![1]}`
}
