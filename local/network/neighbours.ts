// The links between the testnets of one Compose project. Their containers dial each other directly, so the kernels apply the rows.

import { dirname } from 'node:path'
import type { Lacks } from '../../api/abilities.ts'
import { neededTestnets, sharingProject } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { testnetFolder } from '../state/state-folder.ts'
import type { RunLinks } from './run-links.ts'

/** Returns the names of its nodes and services, which are unique in the project. */
export const memberNames = ({ spec }: Testnet): string[] =>
  [...spec.groups.flatMap(({ nodes }) => nodes!), ...spec.compose!.others!].map(({ name }) => name)

/** Returns the other testnets of the project that it uses, or that use it. */
export const neighboursOf = (own: Testnet): Testnet[] =>
  sharingProject(own).filter(
    other => neededTestnets(own).includes(other.metadata.name) || neededTestnets(other).includes(own.metadata.name),
  )

/** Returns what the nodes lack if not all containers at both ends of a link can get rules. */
export function lacksInProject(own: Testnet): Lacks {
  const ends = neighboursOf(own).flatMap(other => [own, other])
  const sharing = ends.flatMap(({ spec }) => spec.compose?.others ?? []).find(it => it.sharesNetwork)
  if (!sharing) return {}
  return {
    testnetLink: {
      reason: `${sharing.name} shares the network of another container`,
      fix: 'pause the relayer instead',
    },
  }
}

/** Returns the store for rows that name a testnet as their peer. */
export function neighbourRows(
  own: Testnet,
  folder: string,
  linksAt: RunLinks['linksAt'],
): ChaosTarget['linksToOthers'] {
  /** A kernel delays only what it sends, so the containers at both ends get a row. */
  const endsOf = (from: Testnet, to: Testnet) =>
    memberNames(from).map(node => ({
      store: linksAt(testnetFolder(dirname(folder), from.metadata.name), node),
      peers: memberNames(to).map(name => ({ name, peerId: name, host: '' })),
    }))
  const installed = new Map<string, ReturnType<typeof endsOf>>()
  return {
    async put(_, row, options) {
      const other = neighboursOf(own).find(({ metadata }) => metadata.name === row.classes[0]!.peers[0]!.name)!
      const classes = row.classes.filter(({ direction, link }) => direction === 'out' || link.drop)
      const puts = installed
        .getOrInsert(row.id, [...endsOf(own, other), ...endsOf(other, own)])
        .map(({ store, peers }) => store.put({ ...row, classes: classes.map(it => ({ ...it, peers })) }, options))
      // No row may arrive after the removal that follows a failure.
      await Promise.all(puts).finally(() => Promise.allSettled(puts))
      return undefined
    },
    async end(_, id, options) {
      const all = await Promise.all((installed.get(id) ?? []).map(({ store }) => store.end(id, options)))
      const failure = all.find(status => status?.failure)?.failure
      return { id, endsAt: all[0]?.endsAt ?? 0, links: all.flatMap(it => it?.links ?? []), ...(failure && { failure }) }
    },
  }
}
