// The chain of a light node: headers and certificates, in memory and on disk. It never mines, votes or sends load, and
// receives no gossip. Full peers prove everything else that its clients ask for (full-peers.ts).
import type { Chain, Checkpoint } from '../chain/index.ts'
import type { ChainListener } from '../ledger.ts'
import type { ChainService, InboundValidator } from '../network.ts'
import type { NodeContext } from '../node-context.ts'
import { storeEvidence } from '../observe/evidence.ts'
import type { Store } from '../store/store.ts'
import { LIGHT } from '../sync/messages.ts'
import type { ServeReaders } from '../sync/serve.ts'
import { serveHeaders } from '../syncer/readers.ts'
import { Verifier } from '../validation/verifier.ts'
import { VoteProcessor } from '../validation/vote-processor.ts'
import { HeaderImporter, type HeaderImporterParts } from './header-importer.ts'

interface LightContext extends Pick<NodeContext, 'failed'> {
  readonly observer: Pick<NodeContext['observer'], 'head' | 'justified' | 'finalized' | 'equivocation'>
}

export class LightLedger implements ChainService {
  readonly chain: Chain
  readonly store: Store
  readonly verifier = new Verifier()
  readonly importer: HeaderImporter
  readonly readers: Omit<ServeReaders, 'status'>
  readonly capabilities = [LIGHT]
  /** The pool is always empty, because a light node only forwards transactions. */
  readonly pool = { count: 0, bytes: 0, get: () => undefined, all: () => [] }
  readonly hasWork = false
  readonly isSoleValidator = false
  readonly #votes: VoteProcessor
  #listener: ChainListener | undefined
  #snapshotHeight: number

  /** Takes over an open store and its chain. */
  constructor({ observer, failed }: LightContext, chain: Chain, store: Store) {
    this.chain = chain
    this.store = store
    this.#snapshotHeight = chain.finalized.height
    this.readers = serveHeaders(chain, store)
    const onEquivocation: HeaderImporterParts['onEquivocation'] = evidence => {
      observer.equivocation(evidence)
      storeEvidence(store, evidence).catch(error => failed('evidence', error))
    }
    this.importer = new HeaderImporter({
      chain,
      store,
      onHeader: hash => this.#listener?.blockImported(hash),
      onHead: change => {
        observer.head(chain.head, change)
        this.#listener?.headMoved(change)
      },
      onEquivocation,
    })
    this.#votes = new VoteProcessor({
      chain,
      store,
      importer: this.importer,
      verifier: this.verifier,
      events: {
        onJustified: checkpoint => observer.justified(checkpoint),
        onFinalized: checkpoint => observer.finalized(checkpoint),
        onEquivocation,
      },
    })
  }

  /** The checkpoint that the node shows as final. Unlike `chain.finalized`, it survives a kill and a power loss. */
  get finalized(): Checkpoint {
    return this.#votes.finalized
  }

  attach(listener: ChainListener): void {
    this.#listener = listener
  }

  begin(): void {}
  end(): void {}
  clockMoved(): void {}
  clockJumped(): void {}
  peerReady(): void {}

  createValidator(): InboundValidator {
    return {
      onGossip: async () => 'ignore',
      onFetchedBlock: async () => 'ignore',
      importSyncedBlock: (block, hash) => this.importer.import(block.header, hash),
      onBadOrphan: () => undefined,
    }
  }

  addCertificate(bytes: Uint8Array): Promise<boolean> {
    return this.#votes.addCertificate(bytes)
  }

  /** Stores the finalized header with some below it, so that the next start does not read the whole chain. */
  async runMaintenance(): Promise<void> {
    const { chain, store } = this
    if (chain.finalized.height <= this.#snapshotHeight) return
    await this.importer.exclusive(async () => {
      this.#snapshotHeight = chain.finalized.height
      await store.setSlots({ snapshot: chain.snapshot() })
    })
  }
}
