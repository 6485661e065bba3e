// The links between the testnets of one Compose project. Their containers dial each other directly, so the kernels apply the rows.
import { dirname } from 'node:path'
import type { LinkRow } from '../../api/link.ts'
import { neededTestnets, sharingProject } from '../../api/several-testnets.ts'
import type { Testnet } from '../../api/testnet.ts'
import { testnetLinkOf } from '../../chaos/faults/link.ts'
import type { CompiledFault } from '../../chaos/model/link-rules.ts'
import type { ChaosTarget, FaultStore } from '../../chaos/target/target.ts'
import { testnetFolder } from '../state-folder.ts'

/** Returns the names of its nodes and services, which are unique in the project. */
export const memberNames = ({ spec }: Testnet): string[] =>
  [...spec.groups.flatMap(({ nodes }) => nodes!), ...spec.compose!.others!].map(({ name }) => name)

/** Returns the other testnets of the project that it uses, or that use it. */
export const neighboursOf = (own: Testnet): Testnet[] =>
  sharingProject(own).filter(
    other => neededTestnets(own).includes(other.metadata.name) || neededTestnets(other).includes(own.metadata.name),
  )

/** Returns why the fault is a `link` for which not all containers can get rules. */
export function whyNoLinkInProject(own: Testnet, fault: CompiledFault): string | undefined {
  const other = sharingProject(own).find(({ metadata }) => metadata.name === testnetLinkOf(fault)?.to)
  const sharing = other && [own, other].flatMap(({ spec }) => spec.compose!.others!).find(it => it.sharesNetwork)
  return sharing && `${sharing.name} shares the network of another container: pause the relayer instead`
}

/** Returns the store for rows that name a testnet as their peer. `linksAt` returns the store of the testnet in a folder. */
export function neighbourRows(
  own: Testnet,
  folder: string,
  linksAt: (folder: string) => FaultStore<LinkRow>,
): ChaosTarget['linksToOthers'] {
  /** A kernel delays only what it sends, so the containers at both ends get a row. */
  const endsOf = (from: Testnet, to: Testnet) =>
    memberNames(from).map(node => ({
      node,
      store: linksAt(testnetFolder(dirname(folder), from.metadata.name)),
      peers: memberNames(to).map(name => ({ name, peerId: name, host: '' })),
    }))
  const installed = new Map<string, ReturnType<typeof endsOf>>()
  return {
    async put(_, row, options) {
      const other = neighboursOf(own).find(({ metadata }) => metadata.name === row.classes[0]!.peers[0]!.name)!
      const classes = row.classes.filter(({ direction, link }) => direction === 'out' || link.drop)
      const puts = installed
        .getOrInsert(row.id, [...endsOf(own, other), ...endsOf(other, own)])
        .map(({ node, store, peers }) =>
          store.put(node, { ...row, classes: classes.map(it => ({ ...it, peers })) }, options),
        )
      // No row may arrive after the removal that follows a failure.
      await Promise.all(puts).finally(() => Promise.allSettled(puts))
      return undefined
    },
    async end(_, id, options) {
      const all = await Promise.all((installed.get(id) ?? []).map(({ node, store }) => store.end(node, id, options)))
      const failure = all.find(status => status?.failure)?.failure
      return { id, endsAt: all[0]?.endsAt ?? 0, links: all.flatMap(it => it?.links ?? []), ...(failure && { failure }) }
    },
  }
}
