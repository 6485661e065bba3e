// The light node in the browser. It joins the ledger of node/light and the syncer that every node has, and gives them a
// browser's connections (sources.ts) and IndexedDB.
import type { Genesis } from '../../api/configs/node-config.ts'
import { genesisBlock } from '../../node/chain/index.ts'
import { FullPeers } from '../../node/light/full-peers.ts'
import { LightLedger } from '../../node/light/light-ledger.ts'
import { restoreHeaders } from '../../node/store/restore.ts'
import { Store } from '../../node/store/store.ts'
import { Syncer } from '../../node/syncer/syncer.ts'
import type { LookupItem } from '../model/lookup.ts'
import { claimDatabase } from './database.ts'
import type { LightStatus, PageEnd, WorkerEnd } from './messages.ts'
import { acceptedHeader, proveItem } from './proofs.ts'
import { LightSources } from './sources.ts'

const ignore = (): void => {}

export class BrowserNode implements WorkerEnd {
  readonly #ledger: LightLedger
  readonly #sources: LightSources
  readonly #syncer: Syncer
  readonly #peers: FullPeers
  readonly #restoredHeight: number

  /**
   * Starts the node from what IndexedDB has stored. `onError` gets bugs and later failures of the store.
   * @throws StoreError
   */
  static async open(genesis: Genesis, page: PageEnd, onError: (error: unknown) => void): Promise<BrowserNode> {
    const { hash } = genesisBlock(genesis).record
    const store = await Store.open(await claimDatabase(hash), hash, onError)
    const observer = { head: ignore, justified: ignore, finalized: ignore, equivocation: ignore }
    const chain = await restoreHeaders(genesis, store)
    return new BrowserNode(
      new LightLedger({ observer, failed: (_work, error) => onError(error) }, chain, store),
      page,
      onError,
    )
  }

  private constructor(ledger: LightLedger, page: PageEnd, onError: (error: unknown) => void) {
    const { chain, store, readers, capabilities } = ledger
    const followed = { genesisHash: chain.genesisHash, maxBlockBytes: chain.genesis.maxBlockBytes }
    const stack = new LightSources(page, followed, {
      onConnected: peer => this.#syncer.onConnected(peer),
      onDisconnected: peer => this.#syncer.onDisconnected(peer),
    })
    const offended = stack.offended.bind(stack)
    this.#ledger = ledger
    this.#sources = stack
    this.#restoredHeight = chain.head.height
    this.#peers = new FullPeers({ chain, store, stack, offended, statusOf: peer => this.#syncer.statusOf(peer) })
    this.#syncer = new Syncer({
      stack,
      chain,
      readers,
      capabilities,
      name: 'browser',
      importBlock: ({ header }, hash) => ledger.importer.import(header, hash),
      verify: jobs => ledger.verifier.verify(jobs),
      addCertificate: bytes => ledger.addCertificate(bytes),
      now: () => performance.now(),
      clock: Date.now,
      events: {
        onStatus: ignore,
        onWrongPeer: ignore,
        onProgress: ignore,
        onRequest: ignore,
        onMisbehaviour: offended,
        onError,
      },
    })
    this.#syncer.start()
  }

  /** Connects to some of these nodes, and saves a snapshot. */
  async follow(nodes: readonly string[]): Promise<void> {
    this.#sources.choose(nodes)
    await this.#ledger.runMaintenance()
  }

  /** Asks the nodes for their heads, because they cannot notify a browser through the relay. */
  poll(): void {
    for (const { id } of this.#sources.peers()) this.#syncer.compare(id)
  }

  answerStatus(node: string, bytes: Uint8Array): Promise<Uint8Array[]> {
    return Array.fromAsync(this.#syncer.onRequest('status', bytes, node))
  }

  disconnected(node: string): Promise<void> {
    return this.#sources.disconnect(node)
  }

  /** Returns the node's status. It also says which of the `blocks`, given by their hashes, have a verified header. */
  async status(blocks: readonly string[]): Promise<LightStatus> {
    const headers = await Promise.all(blocks.map(hash => acceptedHeader(this.#ledger, hash)))
    const { chain, finalized } = this.#ledger
    const { head } = chain
    return {
      head: { hash: head.hash, height: head.height },
      finalized,
      restoredHeight: this.#restoredHeight,
      sources: this.#sources.peers().flatMap(({ id }) => (this.#syncer.statusOf(id) ? id : [])),
      liars: [...this.#sources.liars].map(([node, offence]) => ({ node, offence })),
      failure: this.#sources.failure,
      verified: headers.flatMap(found => found?.view ?? []),
    }
  }

  prove(query: string | number): Promise<LookupItem | undefined> {
    return proveItem(this.#ledger, this.#peers, query)
  }
}
