// Checks that a body belongs to its header, and lists the signatures it carries.

import { MAX_TRANSACTIONS_PER_BLOCK, MIN_TRANSACTION_BYTES } from './bounds.ts'
import { equalBytes } from './hex.ts'
import { bodyRoot, transactionRoot } from './roots.ts'
import type { Block, Invalid, SignatureJob, SignedHeader, SignedTransaction } from './types.ts'

const OFFSET_BYTES = 4

/** The size of a transaction without payload. */
export const MIN_BYTES_IN_BODY = OFFSET_BYTES + MIN_TRANSACTION_BYTES

/** Returns the size of an encoded signed transaction. */
export const transactionBytes = ({ message }: SignedTransaction): number =>
  MIN_TRANSACTION_BYTES + message.payload.length
/** Returns the size of a signed transaction inside a body, which includes its offset. */
export const bytesInBody = (signed: SignedTransaction): number => OFFSET_BYTES + transactionBytes(signed)

/**
 * A block whose body is the one that its header names, and no larger than allowed. Only `check` makes one, so a
 * function that takes a CheckedBlock does not hash the body again. Its header and signatures may still be invalid.
 */
export class CheckedBlock implements Block {
  readonly header: SignedHeader
  readonly transactions: readonly SignedTransaction[]
  /** This field exists only for the compiler, so that no other object with a header and transactions has this type. */
  declare protected readonly checked: true

  private constructor({ header, transactions }: Block) {
    this.header = header
    this.transactions = transactions
  }

  /** Checks count, bytes and root, the cheap ones first. `genesis` is the genesis hash. */
  static check(block: Block, maxBytes: number, genesis: Uint8Array): BodyVerdict {
    const { header, transactions } = block
    const count = transactions.length
    if (count > MAX_TRANSACTIONS_PER_BLOCK)
      return invalid('oversized', `${count} transactions, at most ${MAX_TRANSACTIONS_PER_BLOCK}`)
    const bytes = transactions.reduce((sum, signed) => sum + bytesInBody(signed), 0)
    if (bytes > maxBytes) return invalid('oversized', `body of ${bytes} bytes, at most ${maxBytes}`)
    if (!equalBytes(bodyRoot(transactions, genesis), header.message.bodyRoot))
      return invalid('wrong-body-root', 'the body does not match the header')
    return { kind: 'ok', block: new CheckedBlock(block) }
  }
}

export type BodyVerdict = { readonly kind: 'ok'; readonly block: CheckedBlock } | Invalid

const invalid = (code: Invalid['code'], message: string): Invalid => ({ kind: 'invalid', code, message })

/** Returns the job that verifies the sender's signature over the transaction. */
export const transactionJob = ({ message, signature }: SignedTransaction, genesis: Uint8Array): SignatureJob => ({
  publicKey: message.sender,
  message: transactionRoot(message, genesis),
  signature,
})
