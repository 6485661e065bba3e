// The blocks of the test chain, into which the bugs are planted (../README.md).
import { createHash } from 'node:crypto'

export interface Genesis {
  readonly blockIntervalMs: number
  readonly validators: readonly { readonly name: string; readonly weight: number }[]
}

/** A vote for the checkpoint `target`, by a validator whose newest justified checkpoint has the height `source`. */
export interface Attestation {
  readonly validator: string
  readonly source: number
  readonly target: string
}

export interface Block {
  readonly height: number
  readonly hash: string
  readonly parent: string
  readonly time: number
  readonly producer: string
  readonly transactions: readonly string[]
  readonly attestations?: readonly Attestation[]
  readonly doubleSigners?: readonly string[]
  /** Not part of the hash: each node adds the signatures that it receives. */
  signers?: readonly string[]
  /** Not part of the hash either: the round in which they signed. */
  readonly round?: number
}

/** Only twelve digits vary, which keeps the recorded runs small. */
export const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12).padEnd(64, '0')

export const seal = (content: Omit<Block, 'hash'>): Block => ({ ...content, hash: hashOf(content) })

export const firstBlock: Block = seal({ height: 0, parent: '', time: 0, producer: '', transactions: [] })
