// Verifies the parts of a snapshot and puts them together. Each part is checked against one that came before: the
// certificate against the validators of genesis, headers against the checkpoint's hash, chunks against its state root
// (ADR 4).
import {
  type BlockRecord,
  blockHash,
  type Chain,
  decodeCertificate,
  decodeHeaders,
  type Hash,
  headerJobs,
  type SignatureJob,
  type SignedHeader,
  type State,
  toHex,
} from '../../chain/index.ts'
import { SNAPSHOT_HEADERS } from '../../chain/state/snapshot.ts'
import { StateAssembly, type SubtreeRef } from '../../chain/state/state-chunks.ts'
import { recordOf } from '../../chain/tree.ts'
import { MAX_HEADERS_PER_ANSWER } from '../bounds.ts'
import { decodeStateChunk } from './messages.ts'

/** A request, and what its answer is checked against. */
export type SnapshotPart =
  | { readonly kind: 'checkpoint' }
  | { readonly kind: 'headers'; readonly block: Hash }
  | ({ readonly kind: 'state'; readonly block: Hash } & SubtreeRef)

export interface VerifiedPart {
  /** The parts that can be verified now. */
  readonly next: readonly SnapshotPart[]
  /** Headers for the store. The assembly keeps only the last ones. */
  readonly headers?: readonly SignedHeader[]
}

export interface AssembledSnapshot {
  /** The main chain from height 1 to the checkpoint. */
  readonly hashes: readonly Hash[]
  /** The last blocks of that chain, oldest first. */
  readonly records: readonly BlockRecord[]
  readonly state: State
}

type Verify = (jobs: readonly SignatureJob[]) => Promise<boolean>

export class SnapshotAssembly {
  readonly #chain: Chain
  readonly #verify: Verify
  readonly #state = new StateAssembly()
  /** The hashes from the checkpoint down; its certified height bounds them. */
  readonly #hashes: Hash[] = []
  #highest: readonly SignedHeader[] = []
  /** No header states the cumulative work, which fork choice needs: it is the sum over all of them. */
  #work: bigint

  constructor(chain: Chain, verify: Verify) {
    this.#chain = chain
    this.#verify = verify
    this.#work = chain.genesisWork
  }

  /**
   * Verifies a part and adds it. Add each part only once. Returns undefined, and changes nothing, if the answer fails
   * verification.
   * @throws DecodeError
   */
  async add(part: SnapshotPart, answer: Uint8Array): Promise<VerifiedPart | undefined> {
    switch (part.kind) {
      case 'checkpoint': {
        const certificate = decodeCertificate(answer)
        const jobs = this.#chain.checkFinalizing(certificate)
        if (!jobs || !(await this.#verify(jobs))) return undefined
        return { next: [{ kind: 'headers', block: certificate.vote.source.hash }] }
      }
      case 'headers':
        return await this.#addHeaders(part.block, decodeHeaders(answer))
      case 'state': {
        const below = this.#state.add(part, decodeStateChunk(answer))
        return below && { next: below.map(subtree => ({ ...part, ...subtree })) }
      }
    }
  }

  /** Returns the snapshot. Call it only after every part was added. */
  result(): AssembledSnapshot {
    const records: BlockRecord[] = []
    let work = this.#work
    for (const header of this.#highest) {
      records.unshift(recordOf(header, work))
      work -= BigInt(header.message.difficulty)
    }
    return { hashes: this.#hashes.toReversed(), records, state: this.#state.state() }
  }

  /** Verifies the headers from `block` downwards. The first ones also give the state root, so the state can follow. */
  async #addHeaders(block: Hash, headers: readonly SignedHeader[]): Promise<VerifiedPart | undefined> {
    const { domain, genesisHash } = this.#chain
    const top = headers[0]?.message
    if (!top || headers.length !== Math.min(top.height, MAX_HEADERS_PER_ANSWER)) return undefined
    const below = blockBelow(block, headers)
    // A hash does not cover the signature, and peers would blame this node for passing on a false one.
    if (!below || !(await this.#verify(headers.flatMap(header => headerJobs(header, domain))))) return undefined
    const next: SnapshotPart[] = below === genesisHash ? [] : [{ kind: 'headers', block: below }]
    if (this.#hashes.length === 0) {
      this.#highest = headers.slice(0, SNAPSHOT_HEADERS)
      // The state comes before the other headers, because peers keep a state only for a while.
      next.unshift({ kind: 'state', block, path: '', root: top.stateRoot })
    }
    for (const { message } of headers) {
      this.#hashes.push(blockHash(message))
      this.#work += BigInt(message.difficulty)
    }
    return { next, headers }
  }
}

/** Returns the parent of the last header, or undefined unless the headers are those of `top` and its ancestors. */
function blockBelow(top: Hash, headers: readonly SignedHeader[]): Hash | undefined {
  let expected = top
  for (const { message } of headers) {
    if (blockHash(message) !== expected || !message.parents[0]) return undefined
    expected = toHex(message.parents[0])
  }
  return expected
}
