// VERSION: describes a node, and negotiates what two nodes have in common.

import type { NodeConfig } from '../../../api/configs/node-config.ts'
import { isProducer } from '../../../api/testnet/roles.ts'
import { type Method, methods, type Topic, topics } from '../../port/stack.ts'
import { type MessageOf, textOf } from './messages.ts'

/** Increased with every incompatible change of a message. */
const PROTOCOL_VERSION = 1
const OLDEST_VERSION = 1

/** Capability of a node that takes part in compact relay. */
const COMPACT = 'compact'

export type Version = MessageOf<'VERSION'>

/**
 * Builds this node's VERSION. A light node subscribes to no topic. `record` is null for a node that cannot be dialled.
 */
export function versionOf(role: NodeConfig['role'] | undefined, chain: string, record: Uint8Array | null): Version {
  const nonMining = role === 'light' ? 'light' : 'full'
  return {
    type: 'VERSION',
    version: PROTOCOL_VERSION,
    oldest: OLDEST_VERSION,
    chain,
    node: isProducer({ role }) ? 'mining' : nonMining,
    capabilities: role === 'light' ? [...methods] : [...topics, ...methods, COMPACT],
    ...(record !== null && { record: textOf(record) }),
  }
}

export interface Agreement {
  readonly version: number
  readonly node: Version['node']
  /** Topics that the peer subscribes to. */
  readonly topics: ReadonlySet<Topic>
  /** Methods that the peer serves. */
  readonly methods: ReadonlySet<Method>
  readonly takesCompactBlocks: boolean
}

export type Negotiation =
  | ({ readonly kind: 'agreed' } & Agreement)
  | { readonly kind: 'refused'; readonly code: 'wrong-network' | 'wrong-version'; readonly reason: string }

/** Finds what two nodes have in common, or why they cannot connect. Both ends come to the same result. */
export function negotiate(ours: Version, theirs: Version): Negotiation {
  if (theirs.chain !== ours.chain)
    return {
      kind: 'refused',
      code: 'wrong-network',
      reason: `genesis ${theirs.chain.slice(0, 16)}, ours is ${ours.chain.slice(0, 16)}`,
    }
  const version = Math.min(ours.version, theirs.version)
  if (version < ours.oldest || version < theirs.oldest)
    return {
      kind: 'refused',
      code: 'wrong-version',
      reason: `versions ${theirs.oldest} to ${theirs.version}, ours are ${ours.oldest} to ${ours.version}`,
    }
  const capabilities = new Set(theirs.capabilities)
  return {
    kind: 'agreed',
    version,
    node: theirs.node,
    topics: new Set(topics.filter(topic => capabilities.has(topic))),
    methods: new Set(methods.filter(method => capabilities.has(method))),
    takesCompactBlocks: capabilities.has(COMPACT),
  }
}
