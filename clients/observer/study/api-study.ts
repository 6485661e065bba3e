// What `trellis init` finds out about a chain with a standard API, beyond what its reader reports. Nothing here changes
// the chain.
import type { ObservedNode } from '../observed-node.ts'

/** The kinds of consensus that `init` tells apart. sdk/init/questions.ts has the promises of each. */
export type ConsensusKind = 'bft' | 'raft' | 'authority' | 'later' | 'work'

export interface ConsensusSigns {
  readonly kind: ConsensusKind
  /** This says what shows the kind, as a clause such as `the headers are those of QBFT`. */
  readonly evidence: string
  /** If this is false, the evidence only suggests the kind. */
  readonly isCertain: boolean
  /** Whether exactly two thirds of the votes make a block final. Otherwise a BFT chain needs more than that. */
  readonly acceptsTwoThirds?: boolean
  /** The validators, as the reader's `identity` names them; absent where the chain lists none. */
  readonly validators?: readonly string[] | undefined
  /** Who made each of the newest blocks, lowest first; undefined for a block that does not say. */
  readonly producers: readonly (string | undefined)[]
}

/** A private key in hex, or the words of a mnemonic. */
export interface KnownSecret {
  readonly secret: string
  /** This says where the secret was found. It completes "the key is", as in `in config/genesis.json`. */
  readonly origin: string
  /** Everybody knows it, so it may stand in a Testnet. */
  readonly isPublic?: true
}

/** An account with the secret that has its key. `hdPath` is the path of the key if the secret is a mnemonic. */
export interface SecretAccount {
  readonly address: string
  readonly privateKey: string
  readonly hdPath: string
  readonly source: KnownSecret
}

/**
 * Who can pay for the workload: accounts whose keys are known, the node with its own keys, or nobody because nothing
 * is charged.
 */
export type Payer =
  | { readonly kind: 'node' | 'free' }
  | {
      readonly kind: 'accounts'
      readonly accounts: readonly SecretAccount[]
      /** The balance of the first account, in the chain's smallest unit. */
      readonly balance: bigint
    }

/**
 * A study asks a running node what `trellis init` needs to write a Testnet. Every call rejects when the client does not
 * answer.
 */
export interface ApiStudy {
  /** Reads up to `count` of the newest blocks. */
  consensus?(node: ObservedNode, count: number): Promise<ConsensusSigns>
  /** Returns the validator whose key or address is the text of a small file, or undefined for any other text. */
  validatorIn?(text: string): string | undefined
  /** The keys that everybody knows, and that development chains often fund. */
  readonly publicSecrets: readonly KnownSecret[]
  /** Returns who can pay for the workload. It prefers funded accounts, in the order of the secrets. */
  findPayer(node: ObservedNode, secrets: readonly KnownSecret[]): Promise<Payer | undefined>
}
