// The calls between the page and the worker that runs its light node.
import type { Genesis } from '../../api/configs/node-config.ts'
import type { BlockRef } from '../../api/observing/observation.ts'
import type { ConnectionEnd } from '../../node/browsers/connection.ts'
import type { HeaderView } from '../../node/observe/block-view.ts'
import type { Method, RequestFailed } from '../../node/port/stack.ts'
import type { SyncOffence } from '../../node/sync/offences.ts'
import type { LookupItem } from '../model/lookup.ts'

export interface LightStatus {
  readonly head: BlockRef
  readonly finalized: BlockRef
  /** Height of the head that it found in IndexedDB. */
  readonly restoredHeight: number
  /** The nodes that it follows. */
  readonly sources: readonly string[]
  /** Nodes that sent something that it could refute. */
  readonly liars: readonly { readonly node: string; readonly offence: SyncOffence }[]
  /** Why the last request failed; empty if it was answered. */
  readonly failure: string
  /** The blocks on the page whose headers the light node has verified. */
  readonly verified: readonly HeaderView[]
}

export interface ShownTestnet {
  /** The nodes that the light node may follow, the preferred first. */
  readonly nodes: readonly string[]
  /** Hashes. */
  readonly blocks: readonly string[]
}

export type LightState =
  | { readonly kind: 'starting' }
  /** It cannot follow this kind of chain. */
  | { readonly kind: 'absent' }
  | { readonly kind: 'running'; readonly status: LightStatus }
  | { readonly kind: 'stopped'; readonly reason: string }

export type FollowedChain = Omit<ConnectionEnd, 'onRequest'>

/** All frames of an answer, or why there is none. */
export type WholeAnswer = { readonly frames: readonly Uint8Array[] } | Pick<RequestFailed, 'code' | 'message'>

/** What the worker calls. */
export interface PageEnd {
  genesis(): Promise<Genesis | null>
  isRelayed(): Promise<boolean>
  shown(): Promise<ShownTestnet>
  report(status: LightStatus): void
  failed(reason: string): void
  /** The chain is of a kind that the light node cannot follow. */
  declined(): void
  connect(node: string, chain: FollowedChain): Promise<void>
  request(node: string, method: Method, bytes: Uint8Array, timeoutMs: number): Promise<WholeAnswer>
  disconnect(node: string): void
}

/** What the page calls. */
export interface WorkerEnd {
  prove(query: string | number): Promise<LookupItem | undefined>
  /** Takes the status of a node, and returns the frames of the answer. */
  answerStatus(node: string, bytes: Uint8Array): Promise<Uint8Array[]>
  disconnected(node: string): Promise<void>
}
