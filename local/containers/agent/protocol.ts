// The supervisor and the agent speak HTTP/2 over the agent's standard input and output. The stream of `/` carries these calls,
// and each stream of `/NODE/PORT` carries one TCP connection. A stream of `/*/PORT` waits for one that a node opens to
// a relay port. Times are on the engine's clock.

import type { Socket } from 'node:net'
import { type Duplex, finished } from 'node:stream'
import type { NodeAction } from '../../../api/control/node-action.ts'
import type { LinkedTestnet } from '../../network/links.ts'
import type { LinkCalls } from '../../network/protocol.ts'

/** The path at which the agent has the engine's socket. */
export const MOUNTED_SOCKET = '/engine.sock'
export const ANY_NODE = '*'
export const AGENT_HEARTBEAT_MS = 2_000

/** HTTP/2 would take the many refused connections to a stopped node for an attack. The memory is in megabytes. */
export const TUNNEL_LIMITS = {
  maxSessionMemory: 512,
  streamResetBurst: 1e9,
  streamResetRate: 1e6,
  settings: { maxConcurrentStreams: 8_192, initialWindowSize: 256 * 1_024 },
}

export type HoldKind = Extract<NodeAction, 'pause' | 'kill' | 'halt'>

export interface EngineAgentSettings {
  /** The name of the agent's container. */
  readonly name: string
  readonly owner: string
  readonly keepVolumes: boolean
  /** Whether the testnet has containers of its own, which need `toolsVolume`. */
  readonly hasTools: boolean
}

/** What the gate of a node holds while its client starts. */
export interface GateTerms {
  /** The ports at which clients listen for peers. Without any, it holds all ports. */
  readonly ports: readonly number[]
  /** The tracked containers whose traffic always passes, by their names. */
  readonly spared?: readonly string[]
}

/** What the agent needs to enter the network of a container that has started. */
export interface NetworkEntry {
  /** The process with this text in its environment is in the container's network. */
  readonly token: string
  readonly startedAt: number
  /** The TCP ports of the engine's host that lead to it. */
  readonly published: readonly number[]
  /** Why no rule may be written in its network. */
  readonly refusal: string | undefined
  /** If present, it gets the gate of runtime/network/nftables/gate.ts. */
  readonly gate: GateTerms | undefined
  /** The ports on its loopback that lead to other testnets. */
  readonly relayPorts?: readonly number[] | undefined
}

export interface EngineAgentCalls extends LinkCalls {
  /** Returns whether the agent reaches the engine in which it runs. */
  hasEngine(): Promise<boolean>
  /** Returns the time. It is also the heartbeat. */
  now(): number
  enter(node: string, life: NetworkEntry): Promise<void>
  leave(node: string): Promise<void>
  listeningPorts(node: string): number[]
  linkRegions(testnet: LinkedTestnet): Promise<void>
  hold(id: string, how: HoldKind, forMs: number, stopTimeoutMs?: number): Promise<void>
  release(id: string): Promise<boolean>
  /** Undoes all holds and rules, and returns whether all containers run again. */
  undoAll(): Promise<boolean>
}

/** Carries bytes both ways, also after one way has ended. A failure of either side resets the other. */
export function joinStreams(socket: Socket, stream: Duplex): void {
  socket.pipe(stream).pipe(socket)
  finished(socket, error => error && stream.destroy(error))
  finished(
    stream,
    error => error && (socket.destroyed || socket.writableEnded ? socket.destroy() : socket.resetAndDestroy()),
  )
}
