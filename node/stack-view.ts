// What a network stack may read of the chain and the pool.
import { decodeHeader, headerJobs, joinBlock } from './chain/index.ts'
import type { Ledger } from './ledger.ts'
import type { StackView } from './port/stack.ts'

/** A chain, its blocks on disk and its pool. */
export type ChainReader = Pick<Ledger, 'chain' | 'store' | 'verifier'> & {
  readonly pool: Pick<Ledger['pool'], 'get' | 'all'>
}

export function stackViewOf({ chain, pool, store, verifier }: ChainReader): StackView {
  return {
    hasBlock: hash => chain.has(hash),
    header: hash => chain.get(hash)?.header,
    // A peer may send a header without a parent, which has no valid ticket.
    isSigned: header =>
      header.message.parents.length === 0 ? Promise.resolve(false) : verifier.verify(headerJobs(header, chain.domain)),
    mainHeaders: async (from, count) => {
      const hashes = await store.mainRange(from, count)
      const headers = await Promise.all(hashes.map(hash => chain.get(hash)?.header ?? store.header(hash)))
      return headers.flatMap(header => (header instanceof Uint8Array ? decodeHeader(header) : (header ?? [])))
    },
    block: async hash => {
      const [header, body] = await Promise.all([store.header(hash), store.body(hash)])
      return header && body && joinBlock(header, body)
    },
    transaction: id => pool.get(id),
    pooled: () => pool.all(),
    head: () => chain.head,
    locator: () => chain.locator(),
    tips: () => chain.tips(),
    finalized: () => chain.finalized,
    base: () => store.base,
  }
}
