// The facts about one node: a few for the view of the node, and all of them for its details.
import { type NodeLine, nodeLines } from './columns/nodes.ts'
import { type DashboardState, topOf } from './state.ts'

/** The keys are the labels on screen. A value is null or empty if the node does not report it. */
export type FactsByLabel = Readonly<Record<string, string | number | null>>

/** Returns the node of the open view, or undefined if the testnet no longer has it. */
export function openNodeOf(state: DashboardState): NodeLine | undefined {
  const { node } = topOf(state)
  return nodeLines(state.picture?.nodes ?? [], state.branches).find(({ name }) => name === node)
}

/** Returns the facts for the view of a node. The state of its sync speaks for itself, so its label is empty. */
export const mainFactsOf = (node: NodeLine): FactsByLabel => ({
  head: node.head && `${node.head.slice(0, 12)} at ${node.height}`,
  branch: node.branch,
  lag: node.lag,
  final: node.finalized,
  ...(node.sync && { '': syncText(node) }),
  peers: node.inbound === null ? null : `${node.inbound} in, ${node.outbound} out`,
  mesh: meshText(node),
  pool: node.pool,
  reorgs: node.reorgs ? `${node.reorgs}, deepest ${node.deepestReorg}` : node.reorgs,
  restarts: node.restarts,
})

export const allFactsOf = (node: NodeLine): FactsByLabel => ({
  state: node.state,
  reason: node.reason,
  role: node.role,
  group: node.group,
  region: node.region,
  head: node.head,
  height: node.height,
  'blocks behind': node.lag,
  justified: node.justified?.height ?? null,
  finalized: node.finalized,
  sync: syncText(node),
  peers: node.inbound === null ? null : `${node.inbound} inbound, ${node.outbound} outbound`,
  'mesh peers': meshText(node),
  pool: node.pool,
  reorgs: node.reorgs,
  'deepest reorg': node.reorgs ? node.deepestReorg : null,
  restarts: node.restarts,
  started: node.startedAt === null ? null : new Date(node.startedAt).toISOString(),
  stack: node.stack,
  version: node.version,
  'peer id': node.peerId,
  address: node.url,
  process: node.pid,
  pod: node.pod,
  machine: node.machine,
})

function syncText({ sync }: NodeLine): string | null {
  if (!sync) return null
  return sync.state === 'syncing' ? `syncing to ${sync.target}` : 'in sync'
}

/** Returns the number of mesh peers for each topic, such as `blocks 4, votes 3`. */
const meshText = ({ meshes }: NodeLine): string =>
  Object.entries(meshes ?? {})
    .map(([topic, peers]) => `${topic} ${peers}`)
    .join(', ')
