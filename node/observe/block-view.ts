// A stored header as HTTP clients see it.

import type { BlockDetail } from '../../runtime/http/view.ts'
import { decodeHeader, type Hash, type SignedHeader, toHex } from '../chain/index.ts'
import type { Ledger } from '../ledger.ts'

/** The fields that come from the header. */
export type HeaderView = Omit<BlockDetail, 'transactions' | 'transactionCount'>

/** Reads a header with its view for HTTP. Returns undefined if the block is not stored. */
export async function readHeader(
  { store, finalized }: Pick<Ledger, 'store' | 'finalized'>,
  hash: Hash,
): Promise<{ readonly header: SignedHeader; readonly view: HeaderView } | undefined> {
  const bytes = await store.header(hash)
  if (bytes === undefined) return undefined
  const header = decodeHeader(bytes)
  const { height, parents, timestamp, producer, difficulty, stateRoot, bodyRoot } = header.message
  const canonical = (await store.mainAt(height)) === hash
  const view = {
    hash,
    height,
    parents: parents.map(toHex),
    timestamp,
    producer: toHex(producer),
    difficulty,
    finalized: canonical && height <= finalized.height,
    canonical,
    stateRoot: toHex(stateRoot),
    bodyRoot: toHex(bodyRoot),
  }
  return { header, view }
}

/** Returns the block without the fields that only its detail has. */
export function summaryOf<T extends HeaderView>({
  canonical: _,
  stateRoot: _s,
  bodyRoot: _b,
  ...summary
}: T): Omit<T, 'canonical' | 'stateRoot' | 'bodyRoot'> {
  return summary
}
