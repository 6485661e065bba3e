// Block summaries, which are signed headers in this network.
import { blockHash, DecodeError, decodeHeader, type SignedHeader, toHex } from '../../../chain/index.ts'
import type { BlockSummary } from '../../../sync/dag/summary.ts'
import type { BlockSummaryMessage } from '../protocol/services.ts'
import { CallFailed } from '../rpc/call-failed.ts'

export interface HeaderSummary extends BlockSummary {
  readonly header: SignedHeader
}

/** A signed header takes about 300 bytes with one parent, and 800 with the maximum number of parents. */
export const MAX_SUMMARY_BYTES = 1_024

export const headerSummaryOf = (header: SignedHeader): HeaderSummary => ({
  hash: blockHash(header.message),
  parents: header.message.parents.map(toHex),
  height: header.message.height,
  header,
})

/** Decodes a summary. @throws CallFailed if the message is not a header of one of the producers. */
export function readSummary({ header }: BlockSummaryMessage, producers: ReadonlySet<string>): HeaderSummary {
  try {
    const signed = decodeHeader(header)
    // The genesis has no producer, and is the only tip of a new chain.
    if (signed.message.height === 0 || producers.has(toHex(signed.message.producer))) return headerSummaryOf(signed)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
  }
  throw new CallFailed('malformed', 'the summary is not a header of a known producer')
}
