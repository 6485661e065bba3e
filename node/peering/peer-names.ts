// Names of peers for logs and views, from the configuration and from handshakes.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId } from '../port/stack.ts'

/** The limit exceeds the connections that a node may have, so that a name outlives a disconnection for a while. */
const MAX_NAMES = 8_192

export class PeerNames {
  readonly #names = new Map<PeerId, string>()

  constructor(known: readonly { readonly peerId: PeerId; readonly name: string }[]) {
    for (const { peerId, name } of known) this.#names.set(peerId, name)
  }

  learn(peer: PeerId, name: string): void {
    this.#names.set(peer, name)
    dropOldest(this.#names, MAX_NAMES)
  }

  /** Returns the peer's name, or an empty string if it is unknown. */
  of(peer: PeerId): string {
    return this.#names.get(peer) ?? ''
  }
}
