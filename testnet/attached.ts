// Describes attached nodes, which somebody else has started. Their identities come from the Testnet's file and not from
// its seed. Pure.

import { type ListedNode, listedNodeValues } from '../api/testnet/attached.ts'
import { isProducer } from '../api/testnet/roles.ts'
import type { TestnetGroup } from '../api/testnet/testnet.ts'
import { required } from '../foundation/required.ts'
import type { NodeSpec } from './spec.ts'

/** Returns the fields of an attached node's `NodeSpec` that differ from those of a node that Trellis starts. */
export function attachedFields(group: TestnetGroup, node: ListedNode, groupWeight: number, canJoin: boolean) {
  const { name, url, source, freezeLimit, peerId = name, validator = name, weight = groupWeight } = node
  return {
    peerId,
    ...(isProducer(group) && { validator: validator.replace(/^0x/, ''), weight }),
    // A node that may join the set later has no validator id in the file. Its peer id is taken as the name by which the
    // set will list it.
    ...(canJoin && !isProducer(group) && { validator: peerId.replace(/^0x/, '') }),
    attached: {
      url,
      commands: group.commands ?? {},
      ...(source && { source }),
      ...(freezeLimit && { freezeLimit }),
      ...(group.containers?.services && { isSupervised: true as const }),
    },
  } satisfies Partial<NodeSpec>
}

/** Returns the values of the node's placeholders, each name after the prefix. */
export const attachedValues = ({ name, index, attached }: NodeSpec, prefix = ''): Record<string, string> =>
  listedNodeValues({ name, url: required(attached, 'the address of the attached node', name).url }, index, prefix)

/** Returns the API port of a node that is an attached container or pod; undefined for any other node. */
export const selectedPorts = (node: NodeSpec | undefined): { readonly api: number } | undefined =>
  node?.attached?.source ? { api: Number(attachedValues(node).port) } : undefined
