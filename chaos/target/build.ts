// Builds the `ChaosTarget` of a run from a list of nodes. Every site uses this.
import { undoesAction } from '../../api/control/node-action.ts'
import type { Interruption } from '../journal/record.ts'
import { adminLinks, adminMachine, adminMaintenance } from './admin-port.ts'
import type { LeasedItem, NodeStore, TargetNode } from './node.ts'
import { NodeClient } from './node-client.ts'
import { remoteExec } from './remote-exec.ts'
import type { ChaosTarget, FaultStore } from './target.ts'

/** The fields of a target that `buildTarget` derives from the nodes. */
type FromNodes =
  | 'nodes'
  | 'lacksOf'
  | 'act'
  | 'exec'
  | 'log'
  | 'links'
  | 'machines'
  | 'maintenance'
  | 'exits'
  | 'pollExits'
  | 'interruptions'

/** The parts of a target that belong to the testnet as a whole, and not to one of its nodes. */
export interface WholeTestnet extends Omit<ChaosTarget, FromNodes> {
  /** Lists the changes to the testnet itself, such as a node that somebody has added. */
  readonly changes?: () => readonly Interruption[]
  /** No fault lasts beyond this time, in milliseconds since the epoch, even if the runner has started late. */
  readonly endsBy?: number
}

/** Returns the target that passes each call on to the node that it names. */
export function buildTarget(
  nodes: readonly TargetNode[],
  { changes = () => [], endsBy = Infinity, ...whole }: WholeTestnet,
): ChaosTarget {
  const byName = new Map(nodes.map(node => [node.name, node]))
  const polls = new Map<string, Promise<unknown>>()

  function nodeOf(name: string): TargetNode {
    const node = byName.get(name)
    if (!node) throw new Error(`the address of ${name} is unknown`)
    return node
  }

  const clientOf = (name: string) => new NodeClient(nodeOf(name).endpoint)

  const storesOf = <Item extends LeasedItem, Status>(
    storeOf: (name: string) => NodeStore<Item, Status>,
  ): FaultStore<Item, Status> => ({
    put: async (name, item, options) =>
      await storeOf(name).put({ ...item, endsAt: Math.min(item.endsAt, endsBy) }, options),
    end: async (name, id, options) => await storeOf(name).end(id, options),
    inForce: async (name, options) => await storeOf(name).inForce(options),
  })

  /** Polls the node, unless a request to it is still open. */
  const poll = (name: string) =>
    polls.getOrInsertComputed(name, () =>
      Promise.allSettled([byName.get(name)?.poll?.()]).then(() => polls.delete(name)),
    )

  return {
    ...whole,
    nodes,
    lacksOf: name => byName.get(name)?.lacks ?? {},
    act: async (name, action, options = {}) => {
      if (Date.now() >= endsBy && !undoesAction(action))
        throw new Error(`the run passed its deadline, ${new Date(endsBy).toISOString()}`)
      return await nodeOf(name).act(action, { ...options, until: options.until && Math.min(options.until, endsBy) })
    },
    exec: async (name, words, request) => {
      const { endpoint, exec = remoteExec(endpoint) } = nodeOf(name)
      return await exec(words, request)
    },
    log: async name => (await nodeOf(name).log?.()) ?? [],
    links: storesOf(name => nodeOf(name).links ?? adminLinks(clientOf(name))),
    machines: storesOf(name => adminMachine(clientOf(name))),
    maintenance: name => adminMaintenance(clientOf(name)),
    exits: () => nodes.flatMap(node => (node.exits?.() ?? []).map(exit => ({ node: node.name, ...exit }))),
    pollExits: async names => void (await Promise.all(names.map(poll))),
    // The list is sorted by time, so that a new interruption does not move an earlier one in the journal.
    interruptions: () =>
      [...nodes.flatMap(node => node.interruptions?.() ?? []), ...changes()].sort((a, b) => a.from - b.from),
  }
}
