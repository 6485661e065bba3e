// The names of single processes, such as `validator-3/app`, and the links between them.

import type { ProcessFault } from '../../api/control/host-faults.ts'
import type { LinkPeer } from '../../api/control/link.ts'
import { required } from '../../foundation/required.ts'
import type { SelectableNode } from './select.ts'

/** What a fault does to one process of each of its targets. */
export interface ProcessAim extends Pick<ProcessFault, 'does' | 'name'> {
  /** The process at the other end of a cut. Default: all others of the node. */
  readonly other?: string
  /** The nodes or groups that the sides of a cut name. */
  readonly nodes?: readonly string[]
}

/** Returns the node in a name such as `validator-3/app`, or the whole name if it has no process. */
export const nodeIn = (name: string): string => required(name.split('/')[0], 'the node in', name)

/** Returns the process in a name such as `validator-3/app`, or undefined if it names only a node. */
export const processIn = (name: string): string | undefined => name.split('/').slice(1).join('/') || undefined

/**
 * Returns the ports of the node at which a cut between two of its processes drops packets. Each port has the form of a
 * peer in a link rule.
 */
export function peersAcross(
  node: Pick<SelectableNode, 'name' | 'processes'>,
  { name, other = name }: ProcessAim,
): LinkPeer[] {
  const portsOf = (wanted: string) => node.processes?.find(process => process.name === wanted)?.ports ?? []
  return portsOf(name)
    .filter(port => portsOf(other).includes(port))
    .map(port => ({ name: `${node.name}/${name}`, host: '', peerId: '', port }))
}
