// Clients that discover their peers pass addresses on. So an address must lead every node to its own relay for the same peer: the
// relay for the n-th node has the n-th port on 127.0.0.1, which needs a network namespace for each node (ADR 25). Pure.
import type { ExpandedTestnet } from './spec.ts'

export const DISCOVERY_HOST = '127.0.0.1'

/** The names of the clients through which the others find their peers; none where peers are fixed. */
export const seedNodesOf = ({ nodes }: Pick<ExpandedTestnet, 'nodes'>): string[] =>
  nodes.filter(({ role, client }) => client && role === 'bootstrap').map(({ name }) => name)
