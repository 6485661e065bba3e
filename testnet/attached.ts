// What follows from the file for a node that already runs. Pure.
import { type ListedNode, listedNodeValues } from '../api/testnet/attached.ts'
import { isProducer } from '../api/testnet/roles.ts'
import type { TestnetGroup } from '../api/testnet/testnet.ts'
import type { NodeSpec } from './spec.ts'

/** Returns the fields that replace those which Trellis derives from its seed for the nodes that it starts. */
export function attachedFields(group: TestnetGroup, node: ListedNode, groupWeight: number, canJoin: boolean) {
  const { name, url, source, freezeLimit, peerId = name, validator = name, weight = groupWeight } = node
  return {
    peerId,
    ...(isProducer(group) && { validator: validator.replace(/^0x/, ''), weight }),
    // The chain does not list it yet, so its id has to be what the set will call it.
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
  listedNodeValues({ name, url: attached!.url }, index, prefix)

/** Returns the port of a selected node inside its container or pod; undefined for any other node. */
export const selectedPorts = (node: NodeSpec | undefined): { readonly api: number } | undefined =>
  node?.attached?.source ? { api: Number(attachedValues(node).port) } : undefined
