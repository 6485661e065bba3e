// The links between the testnets of one Compose project. Their containers dial each other directly, so the link rules
// go into the kernel and not into relays.
// Two testnets are *neighbours* if one uses nodes or services of the other. A *store* installs and ends the link rules
// of one container.

import { dirname } from 'node:path'
import type { Lacks } from '../../api/abilities.ts'
import { neededTestnets, sharingProject } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { required } from '../../foundation/required.ts'
import { testnetFolder } from '../state/state-folder.ts'
import type { RunLinks } from './run-links.ts'

/** Returns the names of a testnet's nodes and services, which are unique in the project. */
export const memberNames = ({ spec }: Testnet): string[] =>
  [
    ...spec.groups.flatMap(({ name, nodes }) => required(nodes, 'the nodes of group', name)),
    ...required(spec.compose?.others, 'spec.compose.others'),
  ].map(({ name }) => name)

/** Returns the other testnets of the project that this testnet uses, or that use it. */
export const neighboursOf = (own: Testnet): Testnet[] =>
  sharingProject(own).filter(
    other => neededTestnets(own).includes(other.metadata.name) || neededTestnets(other).includes(own.metadata.name),
  )

/** Returns the ability `testnetLink` as lacking if a container at either end of such a link cannot get rules. */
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

/** Returns the store for link rules that name a testnet as their peer. */
export function neighbourRows(
  own: Testnet,
  folder: string,
  linksAt: RunLinks['linksAt'],
): ChaosTarget['linksToOthers'] {
  /**
   * Returns the stores at one end. A kernel delays only what it sends, so the containers at both ends get a link rule.
   */
  const endsOf = (from: Testnet, to: Testnet) =>
    memberNames(from).map(node => ({
      store: linksAt(testnetFolder(dirname(folder), from.metadata.name), node),
      peers: memberNames(to).map(name => ({ name, peerId: name, host: '' })),
    }))
  const installed = new Map<string, ReturnType<typeof endsOf>>()
  return {
    async put(_, row, options) {
      const otherName = row.classes[0]?.peers[0]?.name
      const other = required(
        neighboursOf(own).find(({ metadata }) => metadata.name === otherName),
        'testnet',
        otherName,
      )
      const classes = row.classes.filter(({ direction, link }) => direction === 'out' || link.drop)
      const puts = installed
        .getOrInsert(row.id, [...endsOf(own, other), ...endsOf(other, own)])
        .map(({ store, peers }) => store.put({ ...row, classes: classes.map(it => ({ ...it, peers })) }, options))
      // After a failure, the other calls must settle too. Otherwise a link rule could arrive after the clean-up.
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
