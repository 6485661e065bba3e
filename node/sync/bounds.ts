// The limits and times of synchronisation. Wire limits are part of the protocol; the others are this node's choice.
// A header is *pending* from its validation until its block is imported, and a body is *held* from its arrival until
// then.

export const MAX_HEADERS_PER_ANSWER = 512
/** Headers travel in frames of this many, so no frame comes near a stack's frame limit. */
export const HEADERS_PER_FRAME = 64
export const MAX_BODIES_PER_REQUEST = 64
/** A bodies answer ends after the body that exceeds this; the client requests the rest again. */
export const MAX_BODIES_ANSWER_BYTES = 4 * 1024 * 1024
export const MAX_CERTIFICATES_PER_ANSWER = 64
export const MAX_POOL_REQUEST = 256
export const MAX_POOL_ANSWER_BYTES = 1024 * 1024

/**
 * The most peers that the scheduler knows, which is as many as a node may have (125 + 1,000 in
 * api/configs/node-config.ts).
 */
export const MAX_SYNC_PEERS = 1_125
/**
 * The most validated headers whose blocks are not imported yet. The bodies of a longer fork are fetched before it has
 * proved more work.
 */
export const MAX_PENDING_HEADERS = 8_192
/**
 * A light node receives every new head by sync, so with up to this many pending headers it does not count as syncing.
 */
export const MAX_FOLLOWED_HEADERS = 8
/** The most bodies that are requested, held or in import at one time. */
export const MAX_BODIES_AHEAD = 768
/** The limit for the bytes of held bodies, plus what the open requests may bring at worst. */
export const MAX_BODY_BYTES_AHEAD = 64 * 1024 * 1024
/** No more bodies are requested while this many bytes wait for import. Decoded, they take about five times as much. */
export const MAX_HELD_BODY_BYTES = 16 * 1024 * 1024
/** The most blocks in the importer at one time, which is enough to keep its signature threads busy. */
export const MAX_IMPORTING = 64
/** The importer gets more blocks only when it has room for this many, because it verifies large batches faster. */
export const MIN_IMPORT_ROOM = 20
/** This many hashes of invalid blocks are remembered, so that no peer makes us fetch them again. */
export const MAX_INVALID = 1_024
/** How often the importer may return a block without a verdict before its branch is dropped. */
export const MAX_IMPORT_ATTEMPTS = 5

/**
 * The most header requests that are in progress at one time, not counting late ones (see HEDGE_MS). Peers with
 * different heads are asked in parallel.
 */
export const MAX_HEADER_REQUESTS = 3
/** The most open body requests at one peer. The second keeps the link busy while the first is on its way. */
export const MAX_BODY_REQUESTS_PER_PEER = 2
/** A request has as many bodies as the peer delivers in this time: few enough that a slow peer delays little. */
export const REQUEST_TARGET_MS = 500
/** The number of bodies in the first request to a peer, whose speed is not known yet. */
export const FIRST_CHUNK = 16
/** Smaller pieces than this cost more in round trips than they gain in parallelism. */
export const MIN_CHUNK = 4

/** A request without progress for this long is cancelled. That is the most time that a stalled peer costs. */
export const STALL_MS = 3_000
/** A request older than this is cancelled even if data still arrives. */
export const REQUEST_MAX_MS = 15_000
/** A header request older than this no longer keeps others from being asked. */
export const HEDGE_MS = 1_000
/** Near the head a fast peer gets less time than HEDGE_MS: four of its round trips, but at least this. */
export const MIN_HEDGE_MS = 150
/**
 * After this long without data (or four round trips, if longer), the next needed block is requested from a second peer.
 */
export const LATE_MS = 500
/** The most blocks that are requested from a second peer at a time. */
export const MAX_RESCUE = 8
/** How long a block that gossip brought may take to be imported before its headers are requested. */
export const GOSSIP_GRACE_MS = 500
/** A branch with too little work that does not grow is dropped after this. */
export const BRANCH_IDLE_MS = 30_000
/** The same certificates are requested from the same peer at most this often. */
export const FINALITY_RETRY_MS = 2_000
export const syncBackoff = { baseMs: 250, maxMs: 15_000 }
