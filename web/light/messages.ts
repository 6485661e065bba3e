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
  /** The light node found a head of this height in IndexedDB when it started. */
  readonly restoredHeight: number
  /** The light node follows these nodes. */
  readonly sources: readonly string[]
  /** These nodes sent something that the light node could refute. */
  readonly liars: readonly { readonly node: string; readonly offence: SyncOffence }[]
  /** This says why the last request failed. It is empty if it was answered. */
  readonly failure: string
  /** The light node has verified the headers of these blocks on the page. */
  readonly verified: readonly HeaderView[]
}

export interface ShownTestnet {
  /** The light node may follow these nodes. The preferred ones come first. */
  readonly nodes: readonly string[]
  /** These are the hashes of the blocks that the page lists. */
  readonly blocks: readonly string[]
}

export type LightState =
  | { readonly kind: 'starting' }
  /** The light node cannot follow this kind of chain. */
  | { readonly kind: 'absent' }
  | { readonly kind: 'running'; readonly status: LightStatus }
  | { readonly kind: 'stopped'; readonly reason: string }

export type FollowedChain = Omit<ConnectionEnd, 'onRequest'>

/** All frames of an answer, or why there is none. */
export type WholeAnswer = { readonly frames: readonly Uint8Array[] } | Pick<RequestFailed, 'code' | 'message'>

/** The functions of the page that the worker calls. */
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

/** The functions of the worker that the page calls. */
export interface WorkerEnd {
  prove(query: string | number): Promise<LookupItem | undefined>
  /** Takes the status of a node, and returns the frames of the answer. */
  answerStatus(node: string, bytes: Uint8Array): Promise<Uint8Array[]>
  disconnected(node: string): Promise<void>
}
