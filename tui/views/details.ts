// Everything known about a node, one fact per line.
import { padEnd } from '../../foundation/text/width.ts'
import { type NodeLine, nodeLines } from '../model/node-columns.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { line, type Text } from './line.ts'
import { meshText, peerLines } from './node.ts'

export function detailsText(state: DashboardState, now: number): Text {
  const { node } = topOf(state)
  const known = nodeLines(state.picture?.nodes ?? [], state.branches).find(({ name }) => name === node)
  const facts = known ? Object.entries(factsOf(known)).filter(([, value]) => value !== '' && value !== null) : []
  const width = Math.max(...facts.map(([name]) => name.length))
  return {
    title: known ? 'details' : `${node} is gone`,
    lines: [
      ...facts.map(([name, value]) => line(['dim', ` ${padEnd(name, width)}  `], String(value))),
      line(''),
      ...peerLines(state, now),
    ],
  }
}

/** Facts by label; empty ones and null are left out. */
const factsOf = (node: NodeLine): Readonly<Record<string, string | number | null>> => ({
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
  sync: node.sync && (node.sync.state === 'syncing' ? `syncing to ${node.sync.target}` : 'in sync'),
  peers: node.inbound === null ? null : `${node.inbound} inbound, ${node.outbound} outbound`,
  'mesh peers': meshText(node.meshes),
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
