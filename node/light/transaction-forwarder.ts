// Forwards the transactions that clients submit to a light node, and remembers their ids: there is no pool that would
// know them when they are submitted again.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Submission } from '../../runtime/http/view.ts'
import { encodeBody, type Hash, type SignedTransaction } from '../chain/index.ts'
import type { Stack } from '../port/stack.ts'

/** The most ids that are remembered. A client that submits a transaction again does so soon. */
const MAX_REMEMBERED = 4_096

export class TransactionForwarder {
  readonly #stack: Pick<Stack, 'publish'>
  readonly #ids = new Set<Hash>()

  constructor(stack: Pick<Stack, 'publish'>) {
    this.#stack = stack
  }

  async submit(id: Hash, transaction: SignedTransaction): Promise<Submission> {
    const taken = await this.#stack.publish('transaction', encodeBody([transaction]))
    // No stack publishes a message twice.
    if (taken === 0 && this.#ids.has(id)) return { kind: 'known', id }
    if (taken === 0) return { kind: 'busy', reason: 'no peer accepts transactions at the moment' }
    this.#ids.add(id)
    dropOldest(this.#ids, MAX_REMEMBERED)
    return { kind: 'accepted', id }
  }
}
