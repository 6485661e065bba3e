// The interface between the observer and a client: what it asks, whatever the protocol. Every call rejects when
// the client does not answer in time or answers with an error, and with a ContractError when its answer cannot be right.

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
  /** As the client writes it; absent before the first block. */
  readonly hash?: string
  /** 0 before the first block. */
  readonly height: number
  /** Version of the client. */
  readonly version: string
  /** The newest final block, where there is one. */
  readonly finalized?: BlockRef
  /** The root of the state after the block of this height. Without `hash`, that block cannot be replaced. */
  readonly state?: { readonly height: number; readonly root: string; readonly hash?: string }
  /** Why it does not work although it answers. The node is then not ready; its figures still count for the verdict. */
  readonly problem?: string
  /** The problem ends when it has caught up, however long that takes, so a command that waits for the node goes on waiting. */
  readonly isCatchingUp?: true
  /** At most 16 values for applications, which `trellis env` prints. */
  readonly parameters?: ChainParameters
}

export interface ClientBlock extends ValidatorReports {
  readonly hash: string
  readonly parent: string
  readonly height: number
  /** When it became a block, by the clocks of the validators, in milliseconds since the epoch; undefined when it does not say. */
  readonly timestamp: number | undefined
  /** The time in its header, where that is another one. Unlike an estimate, it is the same in every reading. */
  readonly headerTime?: number
  /** Public key of the validator that proposed it, hex; empty when it is not one of the testnet. */
  readonly producer: string
  readonly transactionCount: number
  /** Proofs in the block that a validator signed twice at a height. */
  readonly equivocations?: readonly { readonly producer: string; readonly height: number }[]
}

interface ClientIdentity {
  readonly peerId: string
  readonly validator: string
  /** 0 unless it is a validator; absent where the chain does not list its validators. */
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
  /** Whether `start` calls `onBlock` soon after each new block. Otherwise nobody knows when a block arrived. */
  readonly reportsBlocks: boolean
  /** Whether `start` gives the client its first blocks, and must be done before the client has peers. */
  readonly seedsChain?: boolean
  /** Whether a height may have no block. `blocks` then takes a range of any width, and may return only its first blocks. */
  readonly maySkipHeights?: true
  /** Whether hashes and ids may have any notation. Otherwise they have 64 lowercase hex digits. */
  readonly hasOwnNotation?: true
  /** Where this takes many requests, it calls `onAnswer` after each. */
  head(onAnswer?: () => void): Promise<ClientHead>
  /** Blocks of the main chain, lowest first, without those that the client has pruned or does not have yet. It may give only the first ones. */
  blocks(from: number, to: number): Promise<readonly ClientBlock[]>
  /** Where `blocks` answers from memory: asks the client what it now has in the place of this block; undefined when it has none. */
  reread?(block: ClientBlock): Promise<ClientBlock | undefined>
  /** Ids of the transactions of a block. Where reorgs occur, also of a reverted block. */
  transactions(block: Pick<ClientBlock, 'hash' | 'height'>): Promise<readonly string[]>
  /** The validators of the next block, or else of the newest one that was read; absent where the client does not say. */
  validators?(): ValidatorSet | undefined
  /** Present where it also knows validators by their addresses. */
  readonly findValidator?: ValidatorFinder
  /** Asks a node that Trellis gave no keys who it is; undefined if it does not say. `keyFile`: the text of its file in `containers.keyFiles`. */
  identity?(keyFile?: string): Promise<ClientIdentity | undefined>
  /** What keeps the client from its next block. It is called only while the head stands still. */
  consensus?(): Promise<ConsensusRound | undefined>
  /** Undefined when they are unknown. */
  peers(): Promise<readonly ClientPeer[] | undefined>
  pool(): Promise<{ readonly count: number; readonly bytes: number }>
  /** What to ask about blocks, and how to read the answers as a whole. */
  readonly surveys?: readonly ApiSurvey[]
  /** Returns what the client made of the blocks of one height, which explains a disagreement. */
  executed?(request: ExecutedRequest): Promise<readonly ExecutedBlock[]>
  /** Returns a wallet with the accounts of the runs, or with those of this node's share of `spec.load`. */
  wallet?(load?: ClientLoad): Wallet
  /**
   * Loads the family's generator and returns a new one, which is funded by an account of `wallet()`. The observer keeps it
   * for a whole run, also when the client restarts, so it must not depend on `start` or on what this API has read.
   */
  readonly generator?: () => Promise<TransactionGenerator>
  /**
   * Adds a block to the head, and returns its hash if that is known, or null if it was not its turn. Absent where the client makes blocks by itself.
   * @throws ContractError when the client refuses
   */
  produce?(block: {
    readonly height: number
    readonly producer: string
    /** In the chain's time. */
    readonly madeAt: number
  }): Promise<string | undefined | null>
  /** Absent where Trellis knows no way to propose an upgrade. */
  readonly governance?: () => Promise<Governance>
  /** Resolves when the client has accepted the change, which its set may show much later. Absent where Trellis knows no way. */
  readonly changeValidator?: (request: ChangeRequest) => Promise<void>
  /** Resolves when the first block may be made. */
  untilProducing?(signal: AbortSignal): Promise<void>
  /** What the client's own clock shows, as the evidence of a clock fault; undefined when it does not say. */
  time?(): Promise<ClientTime | undefined>
  /** Returns what is wrong when this line of the client's output says that it has crashed, although its process lives on. */
  crashIn?(line: string): string | undefined
  /** Returns the reason for which the client's process ended, with the field of the Testnet that corrects it, if there is one. */
  withAdvice?(reason: string): string
  /**
   * Until the signal aborts: calls `onBlock` soon after each new block (best effort), and does what the client does not do by
   * itself, such as making blocks. Resolves when the client is set up.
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
  /** The identity of the peer at an address that the client reports, as `host:port` or a multiaddress; undefined when unknown. */
  readonly peerAt: (address: string) => string | undefined
  /** The connections that the sidecar sees, one for each peer; undefined when it cannot see them. */
  readonly connections: () => readonly ClientPeer[] | undefined
}

export type ChainApiFactory = (parts: ChainApiParts) => ChainApi

/** A node's share of `spec.load`. */
export type ClientLoad = NonNullable<SidecarConfig['client']['load']>
