// Gossips deploys, as the specification calls transactions: nodes announce hashes and fetch missing deploys from
// an announcer.
// Source: CasperLabs' specification, "Deploy Gossiping".
import {
  DecodeError,
  decodeBody,
  decodeTransaction,
  fromHex,
  type Hash,
  MAX_TRANSACTION_BYTES,
  type SignedTransaction,
  transactionId,
} from '../../chain/index.ts'
import { encodeBodyForImport } from '../../chain/ssz.ts'
import { Offers } from '../../gossip/offers.ts'
import type { PeerId, StackEvents, StackView } from '../../port/stack.ts'
import type { PeerLinks } from './peer-links.ts'
import { gossipService, type NodeMessage } from './protocol/services.ts'
import { newsOptions, type Relays } from './relays.ts'
import { fetchDeploys } from './sync/block-fetch.ts'

const FETCH_MS = 5_000
/** A reorg returns deploys to the pool, which publishes them again. They are announced again only after this time. */
const REPUBLISH_AFTER_MS = 10_000
/** A deploy reaches all nodes within this time. */
const YOUNG_MS = 500

export interface DeploysInit {
  readonly links: PeerLinks
  readonly relays: Relays
  readonly stackView: Pick<StackView, 'transaction'>
  readonly events: Pick<StackEvents, 'onGossip' | 'onDuplicate' | 'onMisbehaviour'>
  readonly sender: NodeMessage
  readonly genesisHash: string
  readonly now: () => number
}

export class Deploys {
  readonly #init: DeploysInit
  readonly #domain: Uint8Array
  readonly #offers = new Offers()

  constructor(init: DeploysInit) {
    this.#init = init
    this.#domain = fromHex(init.genesisHash)
  }

  /** Announces deploys of our pool, encoded as a body. Resolves to the number of peers that took them. */
  async publish(body: Uint8Array): Promise<number> {
    const before = this.#init.now() - REPUBLISH_AFTER_MS
    const hashes = decodeBody(body).map(signed => transactionId(signed, this.#domain))
    const due = hashes.filter(hash => (this.#offers.settledAt(hash) ?? before) <= before)
    return due.length === 0 ? 0 : await this.#relay(due)
  }

  /**
   * Handles a peer's announcement, and returns whether some deploys are new. They are fetched, and relayed if the node
   * accepts them.
   */
  announced(peer: PeerId, hashes: readonly Hash[]): boolean {
    const { stackView, events } = this.#init
    const lacking = hashes.filter(hash => stackView.transaction(hash) === undefined)
    const { isNew, fetch } = this.#offers.offered(peer, lacking)
    if (fetch.length > 0) void this.#fetch(peer, fetch)
    if (!isNew) events.onDuplicate?.('transaction')
    return isNew
  }

  /** Whether the deploy arrived so recently that other nodes may lack it. */
  isYoung(hash: Hash): boolean {
    const settledAt = this.#offers.settledAt(hash)
    return settledAt !== undefined && this.#init.now() - settledAt < YOUNG_MS
  }

  /** Fetches announced deploys, asks other announcers for those that did not come, and relays the accepted ones. */
  async #fetch(peer: PeerId, hashes: readonly Hash[]): Promise<void> {
    const deploys = await this.#download(peer, hashes)
    const found = new Set(deploys.map(signed => transactionId(signed, this.#domain)))
    for (const [other, missing] of this.#offers.missed(hashes.filter(hash => !found.has(hash))))
      void this.#fetch(other, missing)
    if (deploys.length === 0) return
    const verdict = await this.#init.events.onGossip('transaction', encodeBodyForImport(deploys), peer)
    if (verdict === 'accept') await this.#relay([...found])
    else this.#offers.settle([...found], this.#init.now())
  }

  /** Downloads the deploys that the peer still has. Deploys that were not requested are ignored. */
  async #download(peer: PeerId, hashes: readonly Hash[]): Promise<SignedTransaction[]> {
    const { links, sender, events } = this.#init
    const link = links.get(peer)
    const wanted = new Set(hashes)
    const deploys: SignedTransaction[] = []
    if (link === undefined) return deploys
    try {
      const asked = hashes.map(hash => Buffer.from(hash, 'hex'))
      for await (const bytes of fetchDeploys(link, sender, asked, { timeoutMs: FETCH_MS }, MAX_TRANSACTION_BYTES)) {
        if (bytes.length === 0) continue
        const deploy = decodeTransaction(bytes)
        if (wanted.delete(transactionId(deploy, this.#domain))) deploys.push(deploy)
      }
    } catch (error) {
      // Deploys that arrived before the failure are used.
      if (error instanceof DecodeError) events.onMisbehaviour(peer, 'rejected-transaction')
    }
    return deploys
  }

  /** Announces the deploys to neighbours that are not known to have them. Resolves to how many called them new. */
  #relay(hashes: readonly Hash[]): Promise<number> {
    const holders = this.#offers.settle(hashes, this.#init.now())
    const deployHashes = hashes.map(hash => Buffer.from(hash, 'hex'))
    const request = { sender: this.#init.sender, deployHashes }
    return this.#init.relays.spread(null, holders, ({ channel }) =>
      channel.call(gossipService.NewDeploys, request, newsOptions),
    )
  }
}
