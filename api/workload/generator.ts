// The interface between the workload and a generator, which proposes transactions that use the whole chain. The
// workload decides when they are sent and to which node, and records them. A generator knows what its chain takes.
//
// A run uses the generator of one node, which is therefore the only node that serves its queries and simulations.
// Unlike a wallet, a generator remembers what it has learned. It runs in the sidecar, so it outlives a fault of its
// client. It has accounts of its own, and never changes a key that the transfers of the workload follow, apart from its
// funding. All arguments and results are JSON.

import type { WalletPreparation } from './preparation.ts'

export type DraftValue =
  string | number | boolean | null | readonly DraftValue[] | { readonly [field: string]: DraftValue }

/**
 * A transaction before it is signed, or a query. People can read it, and an experiment can list it to send it again on
 * a new chain. So it has nothing that differs between runs: a text may contain the placeholders `{account.2}` for an
 * account of the generator, `{validator.0}`, `{now+30s}`, `{height+5}`, and `{12.order_id}` for what draft 12 showed
 * as `order_id`.
 */
export interface Draft {
  /** The label is unique within a run. */
  readonly label: number
  /** `send` is the default. The others go to the generator's own node, and are never in a block. */
  readonly action?: 'send' | 'simulate' | 'query' | undefined
  /** The name of a `TransactionType`, or of a query. */
  readonly type: string
  /** The index of the generator's account that signs it. A query has none. */
  readonly from?: number | undefined
  /** The rest, in a notation that only the generators of this family read. */
  readonly content: { readonly [field: string]: DraftValue }
}

/**
 * What the verdict counts: a message of a module, a feature of the EVM, a function of a contract, or a type of script.
 */
export interface TransactionType {
  readonly name: string
  /** Why none is generated, such as "only governance may send it" or "the chain refuses blobs". */
  readonly whyLeftOut?: string | undefined
}

/** What a file says about the generated transactions. Names may contain `*`. */
export interface GeneratorOptions {
  /** The types to generate although they are left out by default. */
  readonly include?: readonly string[] | undefined
  readonly exclude?: readonly string[] | undefined
  /** The values to choose from, by `TYPE.field` or `field`. */
  readonly values?: Readonly<Record<string, readonly DraftValue[]>> | undefined
  /** Whether messages that only governance may send go through proposals. */
  readonly governance?: boolean | undefined
  /** The team's own contracts. One without an address is deployed from its `bytecode`. */
  readonly contracts?: readonly OwnContract[] | undefined
}

export interface OwnContract {
  readonly name: string
  readonly abi: readonly DraftValue[]
  readonly address?: string | undefined
  readonly bytecode?: string | undefined
}

export interface GeneratorRequest {
  /**
   * The index of the wallet's account that funds those of the generator. Nothing else spends from it during the run.
   */
  readonly funder: number
  /** The most that the funding may take, in the chain's smallest unit. */
  readonly budget?: string | undefined
  /** Whether the file lets Trellis spend the user's funds, which a generator may do if the funder has too little. */
  readonly maySpend?: boolean | undefined
  readonly options: GeneratorOptions
}

export interface GeneratorPreparation extends WalletPreparation {
  /** The types are present once the generator is ready. */
  readonly types?: readonly TransactionType[] | undefined
}

export interface ProposalRequest {
  readonly seed: string
  /** The most drafts with the action `send`. Queries and simulations may come besides. */
  readonly count: number
  /** The drafts get consecutive labels from this one on. */
  readonly firstLabel: number
}

/** What came of an attempt to carry out a draft. */
export type DraftStep =
  /** The workload passes `raw` to `Wallet.submit` of any node. One account's transactions go to one node, in order. */
  | { readonly kind: 'signed'; readonly id: string; readonly raw: string }
  /** A query or a simulation was made. */
  | { readonly kind: 'asked'; readonly failure?: string | undefined }
  /**
   * The draft needs an earlier one that has no outcome yet, or the node does not answer. The workload tries again soon.
   */
  | { readonly kind: 'waiting'; readonly reason?: string | undefined }
  /** The draft can never be carried out, for example because the draft that it refers to has failed. */
  | { readonly kind: 'impossible'; readonly reason: string }

export interface DraftOutcome {
  readonly label: number
  /**
   * A `failed` transaction is in a block, and did not succeed. A `dropped` one is in no block, and the generator has
   * stopped waiting for it.
   */
  readonly result: 'succeeded' | 'failed' | 'refused' | 'dropped'
  readonly height?: number | undefined
  readonly reason?: string | undefined
  /** The types that it contained besides its own, such as nested messages. They share its result. */
  readonly alsoTypes?: readonly string[] | undefined
}

export interface OutcomeRequest {
  /** The signed drafts that their node has refused since the last call. Their sequences are free again. */
  readonly refused: readonly { readonly label: number; readonly reason: string }[]
}

export interface FillerRequest {
  readonly target: 'blocks' | 'mempool'
  /** The most new transactions that it may sign. */
  readonly most: number
}

/** What has happened to the filler since the last call. Filler is transactions that only take up room. */
export interface FillerReport {
  signed: number
  executed: number
  /** The number of transactions that the node has accepted, and that are in no block yet. */
  waiting: number
  /**
   * A block has executed some of the filler, and has left out the next transaction although that had waited for a whole
   * block.
   */
  hasLeftSome?: boolean | undefined
  /** The node has said or shown that its mempool is full. */
  isPoolFull?: boolean | undefined
  /** The number of waiting transactions has reached the most that the generator ever sends. */
  isAtBound?: boolean | undefined
  /** Why the node has refused a transaction, unless its mempool was full. */
  refusal?: string | undefined
}

/** Each run gets a new generator. Its calls never overlap, except that `fill` may run beside one of the others. */
export interface TransactionGenerator {
  /**
   * Takes the next step to learn what the chain takes and to fund its accounts. It does not wait for a block. The
   * workload has prepared the wallet before. The accounts follow from the funder, so an earlier generator may have
   * funded and used them.
   */
  prepare(request: GeneratorRequest): Promise<GeneratorPreparation>
  /**
   * Proposes drafts from what it has learned. It makes no request whose effect on the node could matter: every query
   * and simulation with generated arguments is a draft, so that it is on the record.
   */
  propose(request: ProposalRequest): Promise<readonly Draft[]>
  /**
   * Signs each transaction and makes each query or simulation, in order. Returns a step for each draft. The drafts may
   * come from a file instead of `propose`.
   */
  carryOut(drafts: readonly Draft[]): Promise<readonly DraftStep[]>
  /** Returns each new outcome of a signed draft once, and learns from it. */
  outcomes(request: OutcomeRequest): Promise<readonly DraftOutcome[]>
  /**
   * Sends its own node as much filler as the target lacks: transactions that only take room. They are no drafts,
   * because they are many and all alike.
   */
  fill(request: FillerRequest): Promise<FillerReport>
}
