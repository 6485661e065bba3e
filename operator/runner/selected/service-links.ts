// Extends link rules to pods that dial each other through Kubernetes Services. Such a pod sees only the Service's
// address, which is translated outside its network. So a rule against a peer also names the Services that lead only to
// that peer. If a Service leads to several pods, only the pod that accepts the connection knows who is at the other
// end. That is enough for a partition, which has rules at both ends, but any other fault would miss one direction.

import { type LinkRow, openLink } from '../../../api/control/link.ts'
import type { FaultStatus } from '../../../api/observing/observation.ts'

export interface ServiceRoute {
  readonly name: string
  readonly host: string
  readonly nodes: readonly string[]
  /** Whether the Service leads to more than one pod. */
  readonly isShared: boolean
}

/** In a rule, a Service that leads to several pods appears as a peer whose name has this prefix. */
const SHARED = 'service.'

/** Adds the addresses of the Services that lead to the peers. */
export const withServices = (classes: LinkRow['classes'], routes: readonly ServiceRoute[]): LinkRow['classes'] =>
  classes.flatMap(({ peers, ...same }) => {
    const aliases = routes.flatMap(({ name, host, nodes, isShared }) => {
      const peer = peers.find(each => nodes.includes(each.name))
      return peer ? { ...peer, host, ...(isShared && { name: `${SHARED}${name}` }) } : []
    })
    const { shared, own = [] } = Object.groupBy(aliases, ({ name }) => (name.startsWith(SHARED) ? 'shared' : 'own'))
    // A rule with an open link changes nothing, and only counts the packets.
    const counting = shared && !same.link.drop ? [{ ...same, link: openLink, peers: shared }] : []
    return [{ ...same, peers: [...peers, ...own] }, ...counting]
  })

/** Turns packets that were counted on their way to a shared Service into a failure. */
export function withMissedServices(status: FaultStatus | undefined): FaultStatus | undefined {
  const missed = status?.links.find(({ peer }) => peer.startsWith(SHARED))
  if (!status || !missed) return status
  const failure = `the fault missed its packets to Service ${missed.peer.slice(SHARED.length)}, which leads to several pods: let peers dial a headless Service, or one Service for each pod`
  return { ...status, links: status.links.filter(({ peer }) => !peer.startsWith(SHARED)), failure }
}
