// Builds a block from candidate transactions. It takes, in their order, those that apply and fit.
import type { Genesis } from '../../api/configs/node-config.ts'
import { bytesInBody } from './body.ts'
import { MAX_TRANSACTIONS_PER_BLOCK } from './bounds.ts'
import { childDifficulty, type ParentFacts } from './header-rules.ts'
import { fromHex } from './hex.ts'
import { bodyRoot } from './roots.ts'
import { type State, stateRoot } from './state/accounts.ts'
import { absorb, type Execution, type MergedBlock, Overlay } from './state/execute.ts'
import type { Hash, Header, Millis, SignedTransaction } from './types.ts'

export interface BuildRequest {
  readonly producer: Uint8Array
  readonly ticket: Uint8Array
  readonly timestamp: Millis
  /** The transactions in the order in which they are tried. Those that do not apply are left out. */
  readonly candidates: Iterable<SignedTransaction>
}

export interface UnsignedBlock {
  readonly header: Header
  readonly transactions: readonly SignedTransaction[]
}

/** What the block merges beside its selected parent: tips, and the whole merge set in the order of execution. */
export interface MergePlan {
  readonly tips: readonly Hash[]
  readonly blocks: readonly MergedBlock[]
}

/** Builds an unsigned child of `parent`, whose state is `state`. `domain` is the genesis hash. */
export function buildBlock(
  parent: ParentFacts,
  state: State,
  merging: MergePlan | undefined,
  { producer, ticket, timestamp, candidates }: BuildRequest,
  genesis: Pick<Genesis, 'maxBlockBytes' | 'blockIntervalMs'>,
  domain: Uint8Array,
): UnsignedBlock & { readonly execution: Execution } {
  const overlay = new Overlay(state)
  const absorbed = absorb(overlay, merging?.blocks ?? [])
  const transactions: SignedTransaction[] = []
  let bytes = 0
  for (const candidate of candidates) {
    if (transactions.length >= MAX_TRANSACTIONS_PER_BLOCK) break
    const size = bytesInBody(candidate)
    if (bytes + size > genesis.maxBlockBytes || overlay.apply(candidate, producer)) continue
    bytes += size
    transactions.push(candidate)
  }
  const execution = { kind: 'executed', state: overlay.state(), absorbed } as const
  const header: Header = {
    parents: [parent.root, ...(merging?.tips.map(fromHex) ?? [])],
    height: parent.height + 1,
    timestamp,
    producer,
    difficulty: childDifficulty(parent, genesis.blockIntervalMs),
    ticket,
    stateRoot: stateRoot(execution.state),
    bodyRoot: bodyRoot(transactions, domain),
  }
  return { header, transactions, execution }
}
