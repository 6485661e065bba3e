// The messages between the page and the worker that runs its light node.
import type { BlockRef } from '../../api/observation.ts'
import type { HeaderView } from '../../node/observe/block-view.ts'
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
  /** Of the blocks that the page shows, those whose headers it has verified. */
  readonly verified: readonly HeaderView[]
}

export type ToLightNode =
  /** `nodes`: those that it may follow, the preferred first. `blocks`: hashes that the page shows. */
  | { readonly kind: 'testnet'; readonly nodes: readonly string[]; readonly blocks: readonly string[] }
  | { readonly kind: 'prove'; readonly id: number; readonly query: string | number }

export type LightState =
  | { readonly kind: 'starting' }
  | { readonly kind: 'running'; readonly status: LightStatus }
  | { readonly kind: 'stopped'; readonly reason: string }

export type FromLightNode =
  | LightState
  | { readonly kind: 'proved'; readonly id: number; readonly item: LookupItem | undefined }
