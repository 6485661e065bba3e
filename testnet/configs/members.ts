// A member is a node as the clients of all other nodes may know it: by its name, identity and address. All pods share
// one list of members. To keep that list small, its stored form omits what the list `nodes` of the configuration
// already says. Pure.

import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import { required } from '../../foundation/required.ts'
import type { NodeSpec } from '../spec.ts'

type Ports = Readonly<Record<string, number>>
type ListedNode = Pick<SidecarConfig['nodes'][number], 'name' | 'peerId' | 'host' | 'validator'>

export interface ClientMember extends Pick<NodeSpec, 'name' | 'group' | 'index' | 'peerId' | 'validator' | 'twinOf'> {
  /** The public part of its network key. */
  readonly publicKey: string
  /** The ports of its client besides `p2p`. */
  readonly ports: Ports
  /** All other clients dial it at this address. It is absent if each of them reaches it through a relay of its own. */
  readonly address?: { readonly host: string; readonly port: number }
}

/** A member without the fields that its entry in `nodes` has. Without `ports`, it has those of the member before it. */
export interface StoredMember
  extends Pick<ClientMember, 'publicKey' | 'twinOf'>,
    Partial<Pick<ClientMember, 'peerId' | 'validator' | 'ports'>> {
  readonly host?: string
  readonly port?: number
}

/** Returns the members in their stored form. `nodes` has the same order. */
export const storedMembers = (members: readonly ClientMember[], nodes: readonly ListedNode[]): StoredMember[] =>
  members.map(({ publicKey, twinOf, peerId, validator, ports, address }, at) => {
    const listed = required(nodes[at], 'the node at position', at)
    return {
      publicKey,
      ...(twinOf && { twinOf }),
      ...(peerId !== listed.peerId && { peerId }),
      ...(validator && validator !== listed.validator && { validator }),
      ...(JSON.stringify(ports) !== JSON.stringify(members[at - 1]?.ports) && { ports }),
      ...(address && address.host !== listed.host && { host: address.host }),
      ...(address && { port: address.port }),
    }
  })

/** Reverses `storedMembers`. */
export function restoredMembers(stored: readonly StoredMember[], nodes: readonly ListedNode[]): ClientMember[] {
  let ports: Ports = {}
  return stored.map((member, at) => {
    const listed = required(nodes[at], 'the node at position', at)
    const { name, peerId, validator, host, port, publicKey, twinOf } = { ...listed, ...member }
    const dash = name.lastIndexOf('-')
    ports = member.ports ?? ports
    return {
      name,
      group: name.slice(0, dash),
      index: Number(name.slice(dash + 1)),
      peerId,
      publicKey,
      ports,
      ...(validator && { validator }),
      ...(twinOf && { twinOf }),
      ...(port !== undefined && { address: { host, port } }),
    }
  })
}
