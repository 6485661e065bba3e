// Encodes the server-sent events of the operator's read API: the full state for a new client, then only changes. A
// *view* is the state of a testnet or a node as that API shows it. Pure.
import type { NodeView, TestnetView } from '../../api/cluster/read-api.ts'

/** Encodes one server-sent event. All clients share the bytes. */
export const eventFrame = (event: string, json: string): Buffer => Buffer.from(`event: ${event}\ndata: ${json}\n\n`)
export const heartbeat: Buffer = Buffer.from(': alive\n\n')

/** The last state that was sent to the clients, as JSON. */
export interface SentViews {
  readonly testnet: string
  readonly nodes: ReadonlyMap<string, string>
}

export function viewsOf(testnet: TestnetView, nodes: readonly NodeView[]): SentViews {
  return { testnet: JSON.stringify(testnet), nodes: new Map(nodes.map(node => [node.name, JSON.stringify(node)])) }
}

/** Returns the events with the full state, which a new client gets first. */
export const pictureFrame = ({ testnet, nodes }: SentViews): Buffer =>
  Buffer.concat([eventFrame('testnet', testnet), eventFrame('nodes', list(nodes.values()))])

/** Returns the events that lead from one state to the next. The buffer is empty if nothing has changed. */
export function changesFrame(before: SentViews, now: SentViews): Buffer {
  const changed = [...now.nodes].filter(([name, json]) => before.nodes.get(name) !== json).map(([, json]) => json)
  const gone = [...before.nodes.keys()].filter(name => !now.nodes.has(name))
  return Buffer.concat([
    ...(before.testnet === now.testnet ? [] : [eventFrame('testnet', now.testnet)]),
    ...(changed.length === 0 ? [] : [eventFrame('nodes', list(changed))]),
    ...(gone.length === 0 ? [] : [eventFrame('gone', JSON.stringify(gone))]),
  ])
}

const list = (items: Iterable<string>): string => `[${[...items].join(',')}]`
