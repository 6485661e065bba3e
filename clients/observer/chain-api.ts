// `ChainApi` is the interface through which the observer reads a client, whatever its protocol. Every call rejects when
// the client does not answer in time or answers with an error. It rejects with a ContractError when the answer cannot
// be right.

import type { ChainParameters } from '../../api/access.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { Ballot, ProposalState, SentProposal, UpgradeRequest } from '../../api/control/governance.ts'
import type { ChangeRequest } from '../../api/experiment/validator-changes.ts'
import type { ExecutedBlock, ExecutedRequest } from '../../api/observing/executed-block.ts'
import type {
  BlockRef,
  ConsensusRound,
  PeerStatus,
  ValidatorReports,
  ValidatorSet,
} from '../../api/observing/observation.ts'
import type { TransactionGenerator } from '../../api/workload/generator.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import type { ChildOptions, NodeChild } from '../../runtime/node-child.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { ApiSurvey } from './api-survey.ts'
import type { ClientTime } from './client-times.ts'
import type { ValidatorFinder } from './known-nodes.ts'
import type { ObservedNode } from './observed-node.ts'

export interface ClientHead {
  /** The hash is in the client's notation. It is absent before the first block. */
  readonly hash?: string
  /** The height is 0 before the first block. */
  readonly height: number
  /** The version of the client. */
  readonly version: string
  /** The newest final block, where there is one. */
  readonly finalized?: BlockRef
  /**
   * The root of the state after the block of this height. `hash` may be left out only if that block cannot be replaced.
   */
  readonly state?: { readonly height: number; readonly root: string; readonly hash?: string }
  /**
   * This says why the client does not work although it answers. The node is then not ready, but its figures still count
   * for the verdict.
   */
  readonly problem?: string
  /**
   * This is set if the problem ends once the client has caught up, however long that takes. A command that waits for
   * the node then goes on waiting.
   */
  readonly isCatchingUp?: true
  /** At most 16 values for applications, which `trellis env` prints. */
  readonly parameters?: ChainParameters
}

export interface ClientBlock extends ValidatorReports {
  readonly hash: string
  readonly parent: string
  readonly height: number
  /**
   * When the block was made, by the clocks of the validators, in milliseconds since the epoch. It is undefined if the
   * client does not say.
   */
  readonly timestamp: number | undefined
  /**
   * The time in the block's header, if that differs from `timestamp`. Unlike an estimate, it is the same each time it
   * is read.
   */
  readonly headerTime?: number
  /**
   * The public key of the validator that proposed the block, in hex. It is empty if that validator is not part of the
   * testnet.
   */
  readonly producer: string
  readonly transactionCount: number
  /** Proofs in the block that a validator signed twice at a height. */
  readonly equivocations?: readonly { readonly producer: string; readonly height: number }[]
}

interface ClientIdentity {
  readonly peerId: string
  readonly validator: string
  /** The weight is 0 unless the node is a validator. It is absent where the chain does not list its validators. */
  readonly weight?: number
}

/** A connection between the client and a peer. */
export type ClientPeer = Pick<PeerStatus, 'id' | 'address' | 'direction'>

/** How a chain decides on an upgrade. */
export interface Governance {
  /** Resolves when the node has accepted the transaction with the proposal. */
  proposeUpgrade(request: UpgradeRequest): Promise<SentProposal>
  /** Returns what has become of a proposal. */
  proposal(sent: SentProposal): Promise<ProposalState>
  vote(proposal: number, ballot: Ballot): Promise<void>
  /** Returns the height at which the node has applied the plan; 0 when it has not. */
  appliedHeight(plan: string): Promise<number>
}

export interface ChainApi {
  /**
   * Whether `start` calls `onBlock` soon after each new block. Otherwise the time at which a block arrived is unknown.
   */
  readonly reportsBlocks: boolean
  /** Whether `start` gives the client its first blocks, and must be done before the client has peers. */
  readonly seedsChain?: boolean
  /**
   * Whether a height may have no block. `blocks` then takes a range of any width, and may return only its first blocks.
   */
  readonly maySkipHeights?: true
  /** Whether hashes and ids may have any notation. Otherwise they have 64 lowercase hex digits. */
  readonly hasOwnNotation?: true
  /** Returns the client's head. If that takes many requests, it calls `onAnswer` after each. */
  head(onAnswer?: () => void): Promise<ClientHead>
  /**
   * Returns the blocks of the main chain in a range, lowest first, without those that the client has pruned or does not
   * have yet. It may return only the first ones.
   */
  blocks(from: number, to: number): Promise<readonly ClientBlock[]>
  /**
   * Asks the client which block it now has in the place of this one, and returns undefined if it has none. It is needed
   * where `blocks` answers from memory.
   */
  reread?(block: ClientBlock): Promise<ClientBlock | undefined>
  /** Returns the ids of a block's transactions. On a chain with reorgs, it also works for a reverted block. */
  transactions(block: Pick<ClientBlock, 'hash' | 'height'>): Promise<readonly string[]>
  /**
   * Returns the validators of the next block, or else of the newest one that was read. It is absent where the client
   * does not say.
   */
  validators?(): ValidatorSet | undefined
  /**
   * Returns the key by which Trellis knows a validator. It is present if this API can also look validators up by their
   * addresses.
   */
  readonly findValidator?: ValidatorFinder
  /**
   * Asks a node to which Trellis gave no keys who it is, and returns undefined if it does not say. `keyFile` is the
   * text of its file in `containers.keyFiles`.
   */
  identity?(keyFile?: string): Promise<ClientIdentity | undefined>
  /**
   * Returns the consensus round, which shows what keeps the client from its next block. It is called only while the
   * head stands still.
   */
  consensus?(): Promise<ConsensusRound | undefined>
  /** Returns the client's peers, or undefined if they are unknown. */
  peers(): Promise<readonly ClientPeer[] | undefined>
  pool(): Promise<{ readonly count: number; readonly bytes: number }>
  /** These say what to ask about blocks, and which parts of the answers to compare between nodes. */
  readonly surveys?: readonly ApiSurvey[]
  /** Returns the client's results of executing the blocks at one height. They help to explain why nodes disagree. */
  executed?(request: ExecutedRequest): Promise<readonly ExecutedBlock[]>
  /** Returns a wallet with the accounts of the runs, or with those of this node's share of `spec.load`. */
  wallet?(load?: ClientLoad): Wallet
  /**
   * Loads the family's generator and returns a new one, which is funded by an account of `wallet()`. The observer keeps
   * it for a whole run, also when the client restarts, so it must not depend on `start` or on what this API has read.
   */
  readonly generator?: () => Promise<TransactionGenerator>
  /**
   * Adds a block on top of the head. Returns its hash if that is known, or null if it was not this node's turn. It is
   * absent where the client makes blocks by itself.
   * @throws ContractError when the client refuses
   */
  produce?(block: {
    readonly height: number
    readonly producer: string
    /** The time is chain time, in milliseconds since the epoch. */
    readonly madeAt: number
  }): Promise<string | undefined | null>
  /** This is absent where Trellis knows no way to propose an upgrade. */
  readonly governance?: () => Promise<Governance>
  /**
   * Changes the validator set, and resolves when the client has accepted the change. The set may show it much later. It
   * is absent where Trellis knows no way to do that.
   */
  readonly changeValidator?: (request: ChangeRequest) => Promise<void>
  /** Resolves when the first block may be made. */
  untilProducing?(signal: AbortSignal): Promise<void>
  /**
   * Returns what the client's own clock shows, which is the evidence of a clock fault. Returns undefined if the client
   * does not say.
   */
  time?(): Promise<ClientTime | undefined>
  /**
   * Returns what is wrong if this line of the client's output says that it has crashed although its process lives on.
   */
  crashIn?(line: string): string | undefined
  /**
   * Takes the reason why the client's process ended, and adds the field of the Testnet that would fix it, if there is
   * one.
   */
  withAdvice?(reason: string): string
  /**
   * Resolves when the client is set up. Until the signal aborts, it tries to call `onBlock` soon after each new block.
   * It also does what the client does not do by itself, such as making blocks.
   */
  start(onBlock: () => void, signal: AbortSignal): Promise<void>
}

/** What the API of a client depends on. */
export interface ChainApiParts {
  readonly node: { spawn(command: readonly string[], options: ChildOptions): NodeChild }
  readonly config: ObservedNode
  readonly log: Log
  /** Ends the client and starts it again. */
  readonly restart: () => Promise<void>
  /**
   * Returns the identity of the peer at an address that the client reports, as `host:port` or a multiaddress, or
   * undefined if it is unknown.
   */
  readonly peerAt: (address: string) => string | undefined
  /** Returns the connections that the sidecar sees, one for each peer, or undefined if it cannot see them. */
  readonly connections: () => readonly ClientPeer[] | undefined
}

export type ChainApiFactory = (parts: ChainApiParts) => ChainApi

/** A node's share of `spec.load`. */
export type ClientLoad = NonNullable<SidecarConfig['client']['load']>
