// Requests block summaries, which are signed headers, from a peer: its tips, the ancestors of a block, or a range of
// heights. dag-server.ts answers.
import { status } from '@grpc/grpc-js'
import type { Hash } from '../../../chain/index.ts'
import type { PeerId, StackEvents } from '../../../port/stack.ts'
import type { AncestorRequest } from '../../../sync/dag/ancestors.ts'
import type { PeerLink } from '../peer-links.ts'
import { type BlockSummaryMessage, gossipService, type NodeMessage } from '../protocol/services.ts'
import { CallFailed } from '../rpc/call-failed.ts'
import { type HeaderSummary, MAX_SUMMARY_BYTES, readSummary } from './summaries.ts'

const CALL_MS = 10_000

/** Every method throws CallFailed when the call fails or a summary is malformed. */
export class DagClient {
  readonly #sender: NodeMessage
  readonly #producers: ReadonlySet<string>
  readonly #options: { readonly timeoutMs: number; readonly maxBytes: number; readonly signal: AbortSignal }

  /** @param producers The public keys, in hex, of the validators that may produce blocks. */
  constructor(sender: NodeMessage, producers: ReadonlySet<string>, signal: AbortSignal) {
    this.#sender = sender
    this.#producers = producers
    this.#options = { timeoutMs: CALL_MS, maxBytes: MAX_SUMMARY_BYTES, signal }
  }

  tips({ channel }: PeerLink): AsyncGenerator<HeaderSummary> {
    const request = { sender: this.#sender }
    return this.#read(channel.stream(gossipService.StreamDagTipBlockSummaries, request, this.#options))
  }

  ancestors({ channel }: PeerLink, { targets, known, maxDepth }: AncestorRequest): AsyncGenerator<HeaderSummary> {
    const request = {
      sender: this.#sender,
      targetBlockHashes: targets.map(bytesOf),
      knownBlockHashes: known.map(bytesOf),
      maxDepth,
    }
    return this.#read(channel.stream(gossipService.StreamAncestorBlockSummaries, request, this.#options))
  }

  /** Yields the summaries from `startRank` to `endRank`, both included, the lowest first. A rank is a height. */
  range({ channel }: PeerLink, startRank: number, endRank: number): AsyncGenerator<HeaderSummary> {
    const request = { sender: this.#sender, startRank, endRank }
    return this.#read(channel.stream(gossipService.StreamDagSliceBlockSummaries, request, this.#options))
  }

  async *#read(messages: AsyncIterable<BlockSummaryMessage>): AsyncGenerator<HeaderSummary> {
    for await (const message of messages) yield readSummary(message, this.#producers)
  }
}

const bytesOf = (hash: Hash): Buffer => Buffer.from(hash, 'hex')

/** Reports the peer when a call failed through its fault. */
export function reportFailure(events: Pick<StackEvents, 'onMisbehaviour'>, peer: PeerId, error: unknown): void {
  if (!(error instanceof CallFailed)) return
  if (error.status === status.NOT_FOUND) events.onMisbehaviour(peer, 'sync-empty-answer')
  if (error.code === 'malformed' || error.code === 'oversized') events.onMisbehaviour(peer, 'sync-malformed-answer')
}
