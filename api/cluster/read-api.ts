// The types of the operator's read API, which the command and the dashboard use.
//   GET /v1/build                                          { build }, the id of the operator's build
//   GET /v1/testnets                                       TestnetView[]
//   GET /v1/namespaces/:namespace/testnets/:name           TestnetView
//   GET /v1/namespaces/:namespace/testnets/:name/nodes     NodeView[]
//   GET /v1/namespaces/:namespace/testnets/:name/heads     Branch[] (branch.ts)
//   GET /v1/namespaces/:namespace/testnets/:name/nodes/:node/peers    PeerStatus[]
//   GET /v1/namespaces/:namespace/testnets/:name/events    server-sent events
// The event stream sends the whole state first, and then the changes:
// - `testnet` carries the TestnetView.
// - `nodes` carries a NodeView for each node that is new or has changed.
// - `gone` carries the names of removed nodes.
// - `deleted` says that the testnet was deleted, and ends the stream.
// - `node` carries a NodeEvent with the extra field `node`. It is sent only for the nodes that the request names with
//   `?node=miner-0,miner-1` or `?node=all`, which may be at most 64.
// The stream also sends a comment every 15 s as a heartbeat. An error response has the body {error, help}.
import type { NodeStatus } from '../observing/observation.ts'
import type { TestnetStatus } from './status.ts'

export interface TestnetView {
  readonly namespace: string
  readonly name: string
  /** When the Testnet was created, in milliseconds since the epoch. */
  readonly createdAt: number
  readonly status: TestnetStatus
  /** When the operator last queried the nodes. The field is null before the first round. */
  readonly observedAt: number | null
}

/**
 * The state of a node as the operator sees it:
 * - `not-joined`: its group joins later, and `reason` says when.
 * - `starting`: its pod is not ready.
 * - `waiting`: it crashed and will be restarted.
 * - `unable`: its client runs and answers, but does not work.
 * - `failed`: it cannot run.
 * - `silent`: it runs and does not answer.
 */
export type NodeViewState =
  'not-joined' | 'pending' | 'starting' | 'ready' | 'unable' | 'waiting' | 'failed' | 'stopped' | 'silent'

export interface NodeView extends Pick<NodeStatus, 'closedPorts' | 'parameters' | 'consensus'> {
  readonly name: string
  readonly role: string
  readonly group: string
  readonly region: string
  readonly state: NodeViewState
  /** The chain's validator set. It is long, so only one of the nodes with the highest head has it. */
  readonly validators?: NonNullable<NodeStatus['validators']>
  readonly height: number | null
  readonly head: string | null
  /** The age of the node's head when it answered, by its own clock. It is absent before the first block. */
  readonly headAgeMs?: number
  /** How far its clocks have jumped ahead. The field is absent if they never have. */
  readonly aheadMs?: number
  readonly finalized: number | null
  readonly inbound: number | null
  readonly outbound: number | null
  /** This field is present for a node that reports to be behind NAT. */
  readonly reachable?: false
  readonly pool: number | null
  readonly reorgs: number | null
  readonly deepestReorg: number | null
  /** Mesh peers by topic. */
  readonly meshes: Readonly<Record<string, number>> | null
  readonly sync: NodeStatus['sync'] | null
  /** When the node started by its own clock, in milliseconds since the epoch. */
  readonly startedAt: number | null
  readonly restarts: number
  readonly peerId: string
  /** URL of its HTTP API. The field is empty before it has an address. */
  readonly url: string
  readonly pod: string
  readonly machine: string
  /** Why it is not ready. */
  readonly reason: string
}
