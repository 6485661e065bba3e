// The calls that the testnet supervisor makes to the network process, over the IPC channel of `child_process`.
// The network process (main.ts) owns the namespaces of a testnet's nodes. It also applies *link rules*, which delay or
// drop the traffic between nodes. Where the kernel has no netem, the *delay line* delays packets in userspace.

import type { LinkRow } from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import type { Primitive } from '../../runtime/network/preflight.ts'
import type { SocketAddress, TestnetRecord } from '../state/record.ts'

export interface LinkSupport {
  /** The features of the kernel. Those that the delay line provides in place of netem count as present. */
  readonly primitives: readonly Primitive[]
  readonly hasDelayLine: boolean
}

/** The calls of a run, which the testnet supervisor passes on to the network process or to the engine agent. */
export interface LinkCalls {
  /** Ends the link rules of earlier runs, and prepares these nodes for link rules. */
  begin(request: { readonly nodes: readonly string[] }): Promise<LinkSupport>
  /** Resolves when the link rule is installed. `startsAt` is explained in runtime/network/protocol.ts. */
  put(request: { readonly node: string; readonly row: LinkRow; readonly startsAt?: number | undefined }): Promise<void>
  /** Ends a link rule, and reports on it. `liftedAt` is the time until which it had to be in force, by default now. */
  end(request: {
    readonly node: string
    readonly id: string
    readonly liftedAt?: number | undefined
  }): Promise<FaultStatus>
}

export interface NetworkCalls extends LinkCalls {
  build(request: Pick<TestnetRecord, 'nodes' | 'regionLinks'>): Promise<void>
  /** Forwards what arrives at the socket that comes with the request. */
  forward(request: { readonly host: string; readonly port: number }, socket: unknown): Promise<void>
  /** Opens a port inside the testnet's network, and passes its socket to the call `take` of the testnet supervisor. */
  listen(at: SocketAddress): Promise<void>
}
