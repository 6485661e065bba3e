// Computes a node's *standing* links: the permanent delays and limits between the regions of a testnet. Each node
// applies them to what it sends. A *class* is a list of peers that have the same link. Pure.

import type { Roster } from '../../api/configs/node-config.ts'
import { type LinkClass, type LinkPeer, linkKey } from '../../api/control/link.ts'

export interface Self {
  readonly name: string
  readonly region: string
}

/** Returns one class for each different link from the node's region. Nodes whose link is not shaped are in no class. */
export function standingLinks(self: Self, { roster, links }: Roster): LinkClass[] {
  const linkTo = new Map(links.flatMap(({ from, to, link }) => (from === self.region ? [[to, link]] : [])))
  const classes = new Map<string, LinkClass & { readonly peers: LinkPeer[] }>()
  for (const { name, peerId, region, host = '' } of roster) {
    const link = linkTo.get(region)
    if (link === undefined || name === self.name) continue
    const key = linkKey(link)
    const known = classes.get(key) ?? { direction: 'out', link, peers: [] }
    classes.set(key, known)
    known.peers.push({ name, host, peerId })
  }
  return [...classes.values()]
}
