// The protocol between the testnet supervisor and the engine agent: HTTP/2 over the container's standard input and
// output. All times are by the engine's clock. There are three kinds of streams:
// - `/` carries the calls of `EngineAgentCalls`.
// - `/NODE/PORT` carries one TCP connection to a node.
// - `/*/PORT` waits for a connection that any node opens to a relay port.

import type { Socket } from 'node:net'
import { type Duplex, finished } from 'node:stream'
import type { NodeAction } from '../../../api/control/node-action.ts'
import type { LinkedTestnet } from '../../network/links.ts'
import type { LinkCalls } from '../../network/protocol.ts'
import type { Labels } from '../labels.ts'

/** The path at which the engine's socket is mounted in the engine agent. */
export const MOUNTED_SOCKET = '/engine.sock'
export const ANY_NODE = '*'
export const AGENT_HEARTBEAT_MS = 2_000

/**
 * The limits are high, because HTTP/2 would take the many refused connections to a stopped node for an attack.
 * `maxSessionMemory` is in megabytes.
 */
export const TUNNEL_LIMITS = {
  maxSessionMemory: 512,
  streamResetBurst: 1e9,
  streamResetRate: 1e6,
  settings: { maxConcurrentStreams: 8_192, initialWindowSize: 256 * 1_024 },
}

export type HoldKind = Extract<NodeAction, 'pause' | 'kill' | 'halt'>

export interface EngineAgentSettings {
  /** The name of the engine agent's container. */
  readonly name: string
  /** The labels of that container, and of all that the engine agent creates. */
  readonly labels: Labels
  readonly owner: string
  /** Whether the volumes with data outlive a killed testnet supervisor. Each heartbeat says it anew. */
  readonly keepVolumes: boolean
  /** Whether the testnet has containers of its own, which need `toolsVolume`. */
  readonly hasTools: boolean
}

/** Describes the *gate* of a node: the kernel rules that keep the packets of peers from a client while it starts. */
export interface GateTerms {
  /** The ports at which clients listen for peers. If the list is empty, the gate blocks all ports. */
  readonly ports: readonly number[]
  /** The tracked containers whose traffic always passes, by their names. */
  readonly spared?: readonly string[]
}

/** What the engine agent needs to enter the network of a container that has started. */
export interface NetworkEntry {
  /** The process with this text in its environment is in the container's network. */
  readonly token: string
  readonly startedAt: number
  /** The TCP ports of the engine's host that lead to the container. */
  readonly published: readonly number[]
  /** Why no rule may be written in the container's network, or undefined if rules are allowed. */
  readonly refusal: string | undefined
  /** If present, the container gets the gate of runtime/network/nftables/gate.ts. */
  readonly gate: GateTerms | undefined
  /** The ports on the container's loopback interface that lead to other testnets. */
  readonly relayPorts?: readonly number[] | undefined
}

export interface EngineAgentCalls extends LinkCalls {
  /** Returns whether the engine agent can reach the engine in which it runs. */
  hasEngine(): Promise<boolean>
  heartbeat(keepVolumes: boolean): void
  /** Returns the engine's time in milliseconds since the epoch. */
  now(): number
  enter(node: string, entry: NetworkEntry): Promise<void>
  leave(node: string): Promise<void>
  listeningPorts(node: string): number[]
  linkRegions(testnet: LinkedTestnet): Promise<void>
  hold(id: string, how: HoldKind, forMs: number, stopTimeoutMs?: number): Promise<void>
  release(id: string): Promise<boolean>
  /** Undoes all holds and rules, and returns whether all containers run again. */
  undoAll(): Promise<boolean>
}

/** Carries bytes in both directions, also after one direction has ended. A failure of either side resets the other. */
export function joinStreams(socket: Socket, stream: Duplex): void {
  socket.pipe(stream).pipe(socket)
  finished(socket, error => error && stream.destroy(error))
  finished(
    stream,
    error => error && (socket.destroyed || socket.writableEnded ? socket.destroy() : socket.resetAndDestroy()),
  )
}
