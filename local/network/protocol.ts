// What the supervisor asks of the network process, over the channel of `child_process`.

import type { LinkRow } from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import type { Primitive } from '../../runtime/network/preflight.ts'
import type { SocketAddress, TestnetRecord } from '../state/record.ts'

export interface LinkSupport {
  /** What the delay line does in the place of netem counts as present. */
  readonly primitives: readonly Primitive[]
  readonly hasDelayLine: boolean
}

/** The calls of a run, which the supervisor passes on. */
export interface LinkCalls {
  /** Ends the rows of earlier runs, and prepares these nodes for rows. */
  begin(request: { readonly nodes: readonly string[] }): Promise<LinkSupport>
  /** Resolves when the row is installed. `startsAt`: as in runtime/network/protocol.ts. */
  put(request: { readonly node: string; readonly row: LinkRow; readonly startsAt?: number | undefined }): Promise<void>
  /** `liftedAt`: until when the row had to be in force; by default until now. */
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
  /** Opens a port inside, and passes its socket to the supervisor's `take`. */
  listen(at: SocketAddress): Promise<void>
}
