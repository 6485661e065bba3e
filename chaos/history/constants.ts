// Every number that the judge chooses, with its reason. docs/how-it-works/verdicts.md names those that a user meets.
// Times are in milliseconds.

// How exact a record is.

/**
 * The clocks of two machines differ by less than this, and a supervisor answers within this time after it has acted.
 */
export const CLOCK_MS = 250
/**
 * Two answers count as simultaneous when they are this close, because their timestamps include the time that the
 * request took.
 */
export const MOMENT_MS = 50
/** A sidecar polls its client this often, so an answer or an event shows a change up to this late. */
export const POLL_MS = 1_000
/**
 * The shortest disturbance that the judge takes seriously. A poll may be skipped or late, so a node counts as silent,
 * and a network as split, only after a longer time than this.
 */
export const SPELL_MS = 2_000
/** A process needs time to end after the call that failed: it may close its files, or write a panic. */
export const ENDING_MS = 3_000
/**
 * The runner notices that a pod is lost only after a sample has timed out, so its node may fall silent this
 * much earlier.
 */
export const NOTICED_WITHIN_MS = 10_000
/** Processes lose up to this share of the time on a quiet machine too, so it excuses nothing. */
export const USUAL_LATENESS = 0.1

// The defaults of promises.

/** `promises.respondsWithin`. The query of a sidecar gives up after 3 s, and one such failure must not fail a run. */
export const RESPONDS_WITHIN_MS = 5_000
/**
 * A spell is a time in which a node does not do its work. Spells add up within a window of this many times their limit.
 * With `respondsWithin: 5s`, a node fails if its spells take more than 5 s of any 20 s.
 */
export const SPELL_WINDOWS = 4
/**
 * `promises.blockWithin`. CometBFT needs 5 s to replace a proposer, and an election in Raft takes up to 10 s with
 * common settings.
 */
export const BLOCK_WITHIN_MS = 15_000
/** `promises.blockWithin` for slow chains, in block intervals. Their timeouts are a few block intervals. */
export const BLOCK_WITHIN_INTERVALS = 10
/**
 * An ordinary fork replaces fewer blocks than this, and a node catches up with an ordinary delay in fewer block
 * intervals.
 */
export const DEEP_BLOCKS = 5
/** A validator on a healthy network misses single turns, but not this many in a row. */
export const MISSED_TURNS = 5
/**
 * A block is stored with the first two thirds of its signatures, so a slow validator may be missing from it although it
 * has signed. A validator that is usually in time is missing from fewer blocks in a row than this.
 */
export const UNSIGNED_BLOCKS = 12
/** A chain that grew by fewer blocks than this may have had no room for a transaction, or no producer that knew it. */
export const INCLUDING_BLOCKS = 20
/** Some clients put a transaction that they no longer show back into their mempool once a minute. */
export const RETURNS_WITHIN_MS = 90_000
/**
 * Forks delay finality by a checkpoint or two. A chain that grows by this many checkpoints without a final one has
 * stalled.
 */
export const STALLED_CHECKPOINTS = 4
/**
 * A node that is starting or busy gives a wrong answer once or twice. This many wrong answers in a row are not an
 * accident.
 */
export const REPEATS = 3
/**
 * A check that cannot judge more than this share of its answers has a gap. A node that keeps no past states refuses up
 * to a fifth of its reads.
 */
export const UNJUDGED_SHARE = 1 / 4
/** Fewer deliveries or answers than this are too few to judge a share of them. */
export const FEWEST_FOR_SHARE = 20

// Statistical tests.

/**
 * A test fails a run below this p-value. A run has five tests, and the runner repeats them while it observes, which
 * multiplies their errors by less than 20. So a sound run fails less than once in 10,000.
 */
export const FAILS_BELOW = 1e-6
/** Below this p-value a run does not pass, and the runner observes longer. */
export const DOUBTED_BELOW = 0.01
/**
 * The runner ends a run because of its pace only after this many blocks. With fewer, bursts of slow blocks fail 1 in
 * 500 sound chains.
 */
export const SETTLED_BLOCKS = 32
/**
 * The wait for a block of a lottery is longer than this many mean intervals with the probability e^-18, which is 1 in
 * 65 million.
 */
export const CHANCE_INTERVALS = 18
/**
 * The rate of a healthy chain varies with its load. A chain has kept its pace while it has this share of its earlier
 * rate.
 */
export const USUAL_PACE = 0.8
/** The runner observes until the blocks rule out that the chain has only this share of its pace. */
export const RULED_OUT_PACE = 0.5
/**
 * Where validators propose in rotation, one with a quarter of the weight has its turn every 4 blocks on average. Its
 * next block is overdue only after this many times that distance, because unequal weights make the turns uneven.
 */
export const USUAL_TURNS = 1.5
/** Under one leader, fewer than this share of the blocks have another producer than their parent. */
export const SHARED_BLOCKS = 1 / 5

// Attacks.

/**
 * A delivery of a block that takes more than this many times the median is a stall. Stalls before an attack are left
 * out of the usual delivery time, or they would excuse late blocks during the attack.
 */
export const STALL_MEDIANS = 10

// Bridges.

/**
 * A relayer may wait for two thirds of the trusting period before it updates a light client. So a fault that hinders it
 * for this share of the period can be enough to let the light client expire.
 */
export const EXPIRY_SHARE = 1 / 3
