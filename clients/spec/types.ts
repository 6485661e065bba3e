// The types in which a *family* of clients, such as Bitcoin's or Ethereum's, declares its properties in its spec.ts.
// The schema of a Testnet and its checks are built from those, so these files import nothing from api/ (ADR 1). A
// *reader* is the family's code that asks a client's API.

import type { PeriodSpecs } from './periods.ts'

/** A field that breaks a rule of the family, with its path below the group. */
interface GroupProblem {
  readonly path: readonly string[]
  readonly message: string
  readonly fix: string
}

/** Describes a value of `chain.protocol`. An absent property does not apply. */
export interface ProtocolSpec {
  /** Whether the protocol's clients can find each other through nodes of role `bootstrap`. */
  readonly hasSeeds?: true
  /** This says why the protocol has no nodes of role `twin`. */
  readonly whyNoTwins?: string
  /** Whether its makers publish an image. */
  readonly hasImage?: true
  /** The shortest time between blocks. `why` completes "is shorter than". */
  readonly blockInterval?: { readonly leastMs: number; readonly why: string }
  /** The longest payload of the load. `why` completes "is longer than". */
  readonly payload?: { readonly mostBytes: number; readonly why: string }
  /** Whether it assumes that the clock of every node is at most a minute behind. */
  readonly boundsClockLag?: true
  /** Whether a validator that alone has the quorum makes blocks without any peer. */
  readonly startsAlone?: true
  /** Returns the blocks between the snapshots of a group: 0 if it takes none, and 1 if only its application knows. */
  snapshotInterval?(client: unknown): number
  /** Returns why the `client` of a group cannot run where nodes start from snapshots. */
  checkSnapshots?(client: { readonly version?: string } | undefined): GroupProblem | undefined
  /** Whether its clients delete old blocks by the setting `retain-blocks`. */
  readonly canPrune?: true
  /** Whether its genesis funds an account that can send transfers over IBC. */
  readonly fundsIbc?: true
  readonly periods?: PeriodSpecs
}

/** Describes a value of `chain.execution`. */
export interface ExecutionSpec extends Pick<ApiSpec, 'hasGenerator'> {
  /** The oldest release that works, and what is wrong with older ones. */
  readonly oldest: { readonly version: string; readonly why: string }
  /** The lowest height at which a node can start from a snapshot. */
  readonly firstSnapshotHeight: number
  /** The longest checkpoint interval with which a node can start from a snapshot. */
  readonly maxCheckpointInterval: number
  /** The forks that a calendar can put off. */
  readonly periods: PeriodSpecs
}

type StandardRequest = { readonly rpc: string; readonly params: object } | { readonly get: string }

/** Describes an API for which Trellis has a reader. An absent property does not apply. */
export interface ApiSpec {
  /** Whether its chains assume that the clock of every node is at most a minute behind. */
  readonly boundsClockLag?: true
  /** The fields of `exec.api` that only its reader takes. */
  readonly fields?: readonly string[]
  /** The request for the block with `$height` and `$hash`, from whose answer a file can replace fields. */
  readonly blockRequest?: StandardRequest
  /** The request whose answer `api.notReady` tests. */
  readonly statusRequest?: StandardRequest
  /** Whether its reader neither sends nor lists transactions. */
  readonly isReadOnly?: true
  /** Whether `finality.checkpointInterval` is the length of its epochs. */
  readonly hasEpochs?: true
  /**
   * A regular expression for the panics that are part of its server's design. It is an exception of the alarm `panic`.
   */
  readonly intendedPanic?: string
  /** A wipe keeps these paths of a client that makes its own files: its keys, and what prevents a second signature. */
  readonly keep?: readonly string[]
  /** Whether its reader can tell from `containers.keyFiles` which validator a node is. */
  readonly readsKeyFile?: true
  /** Whether `exec.accounts` pay for Trellis' transactions. */
  readonly paysFromAccounts?: true
  /**
   * Names the user's funds that pay for Trellis' transactions, as far as the file shows them. `addresses` are those of
   * `exec.accounts`.
   */
  readonly payers?: (file: {
    readonly addresses: readonly string[]
    readonly startingBlocks: boolean
  }) => string | false
  /** Whether another build may accept Trellis' transactions although its application has no use for them. */
  readonly guessesTransactions?: true
  /**
   * Whether its reader takes the state root from the header of a block, because the API does not show the node's own.
   */
  readonly readsRootFromHeader?: true
  /** Whether its reader has a generator of transactions, or has one only if the file has `exec.accounts`. */
  readonly hasGenerator?: true | 'with-accounts'
  /** Whether its reader can propose an upgrade, and vote on it. */
  readonly takesProposals?: true
  /** The changes of the validator set for which its reader can vote, where the file promises that the set changes. */
  readonly validatorChanges?: { readonly join: 'all'; readonly leave: 'all' }
  /** Whether its reader always gives a node its starting blocks. */
  readonly seedsChain?: true
  /**
   * Returns the promises that Trellis cannot assume of any client with this API. `isMarked` says that its blocks name
   * their producer.
   */
  weakens?(isMarked: boolean): { readonly survivesCrash?: 'unknown'; readonly blockTimes?: 'other' }
}

/** A declaration with the promises that differ from the usual ones. api/testnet/promises.ts checks their type. */
export type WithPromises<Spec> = Spec & { readonly promises: object }
