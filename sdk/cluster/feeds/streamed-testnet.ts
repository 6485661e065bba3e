// Keeps the state of a testnet from the operator's stream, which first sends everything and then only changes.

import type { NodeView, TestnetView } from '../../../api/cluster/read-api.ts'
import type { NodeEvent } from '../../../api/observing/observation.ts'
import { isNodeEvent } from '../../../api/observing/read-node.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'

export interface StreamedTestnet {
  readonly testnet: TestnetView | undefined
  /** Holds the nodes by name, in the order of the groups. */
  readonly nodes: ReadonlyMap<string, NodeView>
}

export const nothingStreamed: StreamedTestnet = { testnet: undefined, nodes: new Map() }

export type StreamMessage =
  | { readonly kind: 'testnet'; readonly testnet: TestnetView }
  | { readonly kind: 'nodes'; readonly nodes: readonly NodeView[] }
  | { readonly kind: 'gone'; readonly names: readonly string[] }
  | { readonly kind: 'deleted' }
  | { readonly kind: 'node'; readonly node: string; readonly event: NodeEvent }

/** Parses a message of the stream. Returns undefined if it is unknown or unreadable. */
export function frameOf(kind: string, data: string): StreamMessage | undefined {
  const value = tryParseJson(data)
  if (typeof value !== 'object' || value === null) return undefined
  if (kind === 'testnet') return { kind, testnet: value as TestnetView }
  if (kind === 'deleted') return { kind }
  if (kind === 'node') {
    const { node, ...event } = value as { readonly node?: unknown }
    return typeof node === 'string' && isNodeEvent(event) ? { kind, node, event } : undefined
  }
  if (!Array.isArray(value)) return undefined
  if (kind === 'nodes') return { kind, nodes: value as NodeView[] }
  return kind === 'gone' ? { kind, names: value as string[] } : undefined
}

/** Returns the state with the changes of one message applied. */
export function withFrame(streamed: StreamedTestnet, frame: StreamMessage): StreamedTestnet {
  switch (frame.kind) {
    case 'testnet':
      return { ...streamed, testnet: frame.testnet }
    case 'nodes': {
      const nodes = new Map(streamed.nodes)
      for (const node of frame.nodes) nodes.set(node.name, node)
      return { ...streamed, nodes }
    }
    case 'gone': {
      const nodes = new Map(streamed.nodes)
      for (const name of frame.names) nodes.delete(name)
      return { ...streamed, nodes }
    }
    case 'deleted':
      return nothingStreamed
    case 'node':
      return streamed
  }
}
