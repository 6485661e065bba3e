// What a node reports: the types of GET /status, GET /v1/peers and the events of GET /v1/events. runtime/http produces
// them; the testnet supervisor, the operator, the chaos runner and the dashboard read them.

import type { ChainParameters } from '../access.ts'
import type { Alarm, AssertionEvent } from '../client/alarm.ts'
import type { TimeJump } from '../control/time-jumps.ts'
import type { ProcessExit } from './node-exit.ts'

/** The most ports of a client, and so of `closedPorts`. */
export const MAX_CLIENT_PORTS = 64

/**
 * A `block` event has this value in `from` if the block's arrival was not observed. The event's `receivedAt` is then
 * the time at which the client was queried.
 */
export const UNSEEN = 'unseen'
/** The sender in events of a client, which does not say which peer sent a block. */
export const UNKNOWN_SENDER = 'unknown'

/**
 * A node measures `lagMs` with a timer that fires every `tickMs`. A status shows the largest delay of that timer in the
 * last `shownMs`.
 */
export const lateness = { tickMs: 500, shownMs: 5_000 } as const

export interface BlockRef {
  /** The hash is as the client writes it. On Trellis' own chain it has 64 lowercase hex digits. */
  readonly hash: string
  readonly height: number
}

export interface HeadRef extends BlockRef {
  /** The producer's clock without the jumps of the time, in milliseconds since the epoch. */
  readonly timestamp: number
  /** The public key of the validator, in hex. */
  readonly producer: string
  /** The cumulative work since the genesis, as a decimal number. */
  readonly work: string
}

export interface NodeStatus {
  readonly name: string
  readonly testnet: string
  readonly role: string
  readonly group: string
  readonly region: string
  readonly version: string
  /** The build of Trellis that answers (foundation/programs/build-id.ts). */
  readonly build?: string | undefined
  readonly stack: string
  readonly peerId: string
  readonly pid: number
  /** When the node started by its own clock, in milliseconds since the epoch. */
  readonly startedAt: number
  /** The node's clock without the jumps of the time; a clock fault skews it. */
  readonly now: number
  readonly genesis: string
  readonly head: HeadRef
  readonly justified: BlockRef
  readonly finalized: BlockRef
  /** The main chain's last blocks, newest first, at most 64: two nodes agree at the newest height they both list. */
  readonly recent: readonly BlockRef[]
  readonly sync: { readonly state: 'idle' | 'syncing'; readonly target: number }
  /** The counts are absent when they are unknown. A client that reports no peers may still have some over UDP. */
  readonly peers?: { readonly inbound: number; readonly outbound: number }
  /** Mesh size by topic. */
  readonly mesh: Readonly<Record<string, number>>
  readonly pool: { readonly count: number; readonly bytes: number }
  readonly reorgs: { readonly count: number; readonly deepest: number }
  /** The largest delay of the event loop in the last seconds. It is absent if the node does not measure it. */
  readonly lagMs?: number
  /**
   * The age of this view of the chain, because a sidecar asks some clients only every second. It is absent if the view
   * is current.
   */
  readonly ageMs?: number
  /**
   * The node suspects a partition, from the blocks it sees and the peers it lost. The field is absent when it does not
   * watch for one.
   */
  readonly partitionSuspected?: boolean
  /** Why the newest attempt to connect to a peer failed, while the node has no peers. */
  readonly dialFailure?: string
  /** Why the node can no longer store data; it is inactive until it is restarted. It is absent while it can. */
  readonly storeFailure?: string
  /** Why a client that runs and answers does not work. The node is then not ready. */
  readonly problem?: string
  /** Names of the ports of a client's endpoints at which nothing listens. */
  readonly closedPorts?: readonly string[]
  readonly parameters?: ChainParameters
  /**
   * The root of the state that the node has computed after a block, usually its head. The field is absent when it
   * reports none.
   */
  readonly state?: BlockRef & { readonly root: string }
  /**
   * The blocks that a client had when it first answered. Its event `start` says whether its peers were held back until
   * then.
   */
  readonly startedWith?: { readonly head: BlockRef; readonly finalized: BlockRef }
  /** Only clients whose validators can change report the set. */
  readonly validators?: ValidatorSet
  /** Only some clients report the round, and only while their head stands still. */
  readonly consensus?: ConsensusRound
  /** Only a node behind NAT reports these counters. */
  readonly nat?: NatCounters
  /** Only a node with a client reports these counts, and only while a clock fault is in force. */
  readonly timestamps?: TimestampCounts
  /** The jumps of the testnet's time that the node knows of. This and `jumped` are absent without any. */
  readonly timeJumps?: readonly TimeJump[]
  readonly jumped?: JumpEvidence
}

/** What shows that a node has followed the jumps of the time. */
interface JumpEvidence {
  /** How far the clocks of all its processes are known to be ahead. */
  readonly aheadMs: number
  /** The chain's time at which its head was made, as that block states it. The field is absent where blocks do not. */
  readonly headTime?: number | undefined
}

/**
 * The timestamps of a client that showed the offset of its clock faults, and those that showed the true time, since
 * that offset began.
 */
export interface TimestampCounts {
  readonly skewed: number
  readonly unskewed: number
  /**
   * Whether the tracer has given that offset to all of the client's processes. The field is absent until it has been
   * asked.
   */
  readonly patched?: boolean | undefined
}

/** The newest validators that a node knows: if it can tell, those that must sign the block after its head. */
export interface ValidatorSet {
  /** The first height that they are known to sign. It may be one above the head. */
  readonly fromHeight: number
  /** `key` is the public key in hex, or the name of a validator that does not belong to the testnet. */
  readonly members: readonly { readonly key: string; readonly weight: number }[]
}

/** How far a node has come with the block after its head. */
export interface ConsensusRound {
  readonly height: number
  readonly round: number
  /** The step in the client's own words, such as `prevote`. */
  readonly step?: string | undefined
  /** The kind of message that the node waits for. Default: `vote`. */
  readonly awaits?: string | undefined
  /**
   * The node names of the validators from which no such message has come. Validators outside the testnet are named as
   * the client writes them.
   */
  readonly missing?: readonly string[] | undefined
}

/** Inbound connections at a node's NAT since the node started. */
export interface NatCounters {
  /** Connections from a host that the node had just dialled. */
  readonly admitted: number
  readonly refused: number
}

export interface PeerStatus {
  readonly id: string
  /** Node name, if the handshake contained it. */
  readonly name: string
  readonly address: string
  readonly direction: 'inbound' | 'outbound'
  readonly score: number
  readonly latencyMs: number | null
  readonly connectedAt: number
  readonly head: BlockRef | null
  /** This field is present when the peer has announced that it is behind NAT. */
  readonly reachable?: false
}

/** What a block shows of the work of validators, which are named by their public keys. What is not known is absent. */
export interface ValidatorReports {
  /** The validators whose signature of the block the node does not have, where blocks have such signatures. */
  readonly unsigned?: readonly string[]
  /**
   * In a large testnet this replaces `unsigned`. Its hex digits have a bit for each validator of the genesis
   * (signers.ts).
   */
  readonly unsignedBits?: string
  /** The empty slots between the block and its parent, as far as the node knows their proposers. */
  readonly missed?: readonly MissedSlot[]
  /**
   * The participation in an earlier epoch. It is reported with the first block that can no longer include votes for
   * that epoch.
   */
  readonly participation?: Participation
  /** Whose turn it is after this block, where validators take turns. */
  readonly nextProposer?: string
  /**
   * This field is present when the validator set changes with this block, or with the next one where the chain
   * announces that.
   */
  readonly changesValidators?: true
  /** This field is present when the block names no producer at all, not even one that the testnet does not know. */
  readonly isAnonymous?: true
}

export interface MissedSlot {
  /** When the slot began, in milliseconds since the epoch. */
  readonly at: number
  readonly producer: string
}

/** The votes for the checkpoint of an epoch that a chain contains. */
export interface Participation {
  readonly epoch: number
  readonly beganAt: number
  /** The share of the stake, from 0 to 1. */
  readonly share: number
  /** The validators without any vote. The field is absent when it is not known which node has which keys. */
  readonly absent?: readonly string[]
}

/** How a sidecar has started its client. */
export interface ClientStart {
  /** When Trellis started the client's own program. */
  readonly launchedAt: number
  /** What the client had in its folder from earlier starts. */
  readonly data: 'none' | 'kept' | 'wiped'
  /** The paths that the wipe has kept. */
  readonly kept?: readonly string[]
  /** The block that the client was configured to trust for a state sync. */
  readonly trusted?: BlockRef
  /** The files that a `restart` has changed before this start, and the commands that it has run. */
  readonly maintained?: { readonly files: readonly string[]; readonly commands: readonly string[] }
  /** The newest block that `exec.stored` found in its data before this start, or why that command failed. */
  readonly stored?: { readonly height?: number; readonly hash?: string | undefined; readonly problem?: string }
  /** How long the client's traffic with its peers was held back. */
  readonly heldMs: number
  /** The hold ended at its limit or was not possible, so the client may have synced before its first answer. */
  readonly ranOut: boolean
  /** The nice value of its processes, unless that is 0. */
  readonly nice?: number
}

/**
 * Why a node refuses a peer that has misbehaved: it has banned the peer, or the peer's score is too low. Only the event
 * of a disconnection has a penalty.
 */
export type PeerPenalty = 'ban' | 'score'

/** One line of /v1/events and of the node's event log. `at` is the node's clock, in milliseconds since the epoch. */
export type NodeEvent = { readonly at: number } & (
  | {
      readonly kind: 'head'
      readonly hash: string
      readonly height: number
      readonly producer: string
      readonly work: string
    }
  /**
   * A block was received at `receivedAt` and imported at `at`; `delayMs` is receipt minus the producer's timestamp,
   * `from` the peer that sent it, `self` or UNSEEN. A node may leave out `receivedAt`.
   */
  | ({
      readonly kind: 'block'
      readonly receivedAt?: number
      readonly hash: string
      readonly parent: string
      readonly height: number
      readonly producer: string
      readonly delayMs: number
      readonly transactions: number
      readonly from: string
    } & ValidatorReports)
  | {
      readonly kind: 'reorg'
      readonly depth: number
      readonly ancestor: BlockRef
      readonly from: BlockRef
      readonly to: BlockRef
      readonly returned: number
      readonly dropped: number
    }
  /** The node has sent its vote for this checkpoint. */
  | { readonly kind: 'voted'; readonly hash: string; readonly height: number }
  | { readonly kind: 'justified'; readonly hash: string; readonly height: number }
  | { readonly kind: 'finalized'; readonly hash: string; readonly height: number }
  | { readonly kind: 'equivocation'; readonly producer: string; readonly height: number }
  | {
      readonly kind: 'peer'
      readonly change: 'connected' | 'disconnected'
      readonly peer: string
      readonly name: string
      readonly direction: 'inbound' | 'outbound'
      readonly reason: string
      readonly penalty?: PeerPenalty
    }
  | { readonly kind: 'mesh'; readonly topic: string; readonly peers: readonly string[] }
  | { readonly kind: 'sync'; readonly state: 'started' | 'finished'; readonly height: number; readonly target: number }
  /**
   * The node continues with the blocks above `height`, which is 0 when it abandoned the snapshot for `reason`. With
   * `skipped`, a sidecar has left out blocks that its client pruned, or imported faster than they can be read.
   */
  | {
      readonly kind: 'snapshot'
      readonly state: 'installed' | 'abandoned' | 'skipped'
      readonly height: number
      readonly reason: string
    }
  | { readonly kind: 'faults'; readonly id: string; readonly change: 'applied' | 'replaced' | 'ended' }
  /** The client runs, and nothing keeps it from its peers any more. */
  | ({ readonly kind: 'start' } & ClientStart)
  /** A sidecar has ended a process of its client, and runs on. A supervisor reports all other ends. */
  | ({ readonly kind: 'exit' } & Omit<ProcessExit, 'at'>)
  /** A sidecar has done this to one process of its client, for a fault or after one. */
  | {
      readonly kind: 'process'
      readonly name: string
      readonly change: 'killed' | 'stopped' | 'started' | 'paused' | 'resumed'
    }
  /**
   * A failpoint holds the client. `where` continues the words "it was held", and `height` is that of its last known
   * head.
   */
  | {
      readonly kind: 'failpoint'
      readonly id: string
      readonly where: string
      readonly height: number
      /** If the failpoint holds only one thread, this is the time at which the thread continues by itself. */
      readonly threadUntil?: number | undefined
    }
  /** A thread that this failpoint has held continues. */
  | { readonly kind: 'released'; readonly id: string }
  /** A sidecar has given up a query that its client did not answer in time, or refused as one too many. */
  | { readonly kind: 'timeout'; readonly reason: string }
  | Alarm
  | AssertionEvent
)

export type NodeEventKind = NodeEvent['kind']

/**
 * What one link rule did to the traffic with one peer in one direction; GET /v1/faults on the administration port lists
 * them. A rule counts each byte it acted on once. With a drop and a delay on one link, the drop counts the bytes as
 * held, and the delay counts them when they are sent after the drop. Two drops on one link both count what they hold.
 *
 * The rules of a net agent count the same way, except that a packet that TCP sends again counts again.
 */
export interface LinkCounters {
  readonly peer: string
  readonly direction: 'in' | 'out'
  /** The bytes that were held by a rule that blocks everything, which is a drop or a loss of 100 %. */
  readonly heldBytes: number
  /**
   * The bytes that any other rule delayed, limited, or exposed to loss or corruption. A lost packet delays a stream
   * too.
   */
  readonly delayedBytes: number
  /** The bytes that passed although the rule drops them. This is 0 when the fault works. */
  readonly leakedBytes: number
  /** Packets lost by a lossy link. The field is absent when they are not counted, as for streams. */
  readonly lostPackets?: number
}

export interface FaultStatus {
  readonly id: string
  readonly endsAt: number
  readonly links: readonly LinkCounters[]
  /** Why the rule was not applied for all of its time. Its counters then prove nothing. */
  readonly failure?: string
}

/** The `pid` of a node that Trellis did not start. */
export const UNKNOWN_PID = 0

/** Returns whether the error of a query says that the client limits the rate of requests. */
export const isRateLimit = (error: string): boolean => error.includes('answered HTTP 429')
