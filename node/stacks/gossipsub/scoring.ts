// Gossipsub's peer score (gossipsub v1.1, sections "Peer Scoring" and "Guidelines for Tuning").
//
// Calibration: a well-behaved mesh peer reaches about +10 over all topics, a quarter of it for time in the mesh (P1)
// and the rest for first deliveries (P2). One invalid block costs 10 (no more gossip with the peer), two cost 40 (its
// RPCs are ignored). The node's own score of the peer (node/peers/score.ts, -100 to 0) is added to that (P5).
import { type Topic, topics } from '../../port/stack.ts'

/** Counters decay once per interval. The library's minimum is one second. */
const DECAY_INTERVAL_MS = 1_000
/** A counter this small counts as zero. */
const DECAY_TO_ZERO = 0.01
/** Invalid messages are forgotten with the same half-life as in the node's own score. */
const INVALID_HALF_LIFE_MS = 600_000
const MAX_TOPIC_SCORE = 10
const TIME_IN_MESH_MAX = 2.5
const FIRST_DELIVERIES_MAX = 7.5
/** Seconds in the mesh until P1 is full. */
const TIME_IN_MESH_CAP = 60

const topicWeights: Readonly<Record<Topic, number>> = { block: 0.5, transaction: 0.25, vote: 0.25 }
/** The cost of one invalid message. n of them cost n² times as much. Honest peers may send invalid transactions. */
const invalidCost: Readonly<Record<Topic, number>> = { block: 10, transaction: 0.1, vote: 0.4 }

export const scoreThresholds = {
  gossipThreshold: -10,
  publishThreshold: -20,
  graylistThreshold: -40,
  /** Disables gossipsub's peer exchange: this stack has its own protocol for it. */
  acceptPXThreshold: 1_000,
  /** Median mesh score below which better peers are grafted: a mesh of fresh or useless peers. */
  opportunisticGraftThreshold: 1,
}

/**
 * Returns P5 for the node's own score of a peer. That score decays without ever reaching zero, and gossipsub keeps every
 * peer with a negative score out of its mesh. So a tiny score counts as zero.
 */
export const appScoreOf = (score: number): number => (score > -DECAY_TO_ZERO ? 0 : score)

export interface ScoreInit {
  readonly degree: number
  readonly blockIntervalMs: number
  readonly perHost: number
  readonly validators: number
  readonly checkpointInterval: number
  readonly topicName: (topic: Topic) => string
  /** The node's own score of a peer, at most 0. */
  readonly appScore: (peer: string) => number
}

/**
 * Returns the parameters of gossipsub's score for one chain. The rates follow from the block interval and the
 * validators.
 */
export function scoreParams(init: ScoreInit) {
  const blocksPerMs = 1 / init.blockIntervalMs
  const perMs: Record<Topic, number> = {
    block: blocksPerMs,
    vote: (blocksPerMs * init.validators) / init.checkpointInterval,
    // Transactions have no expected rate: credit saturates at one a second.
    transaction: 1 / 1_000,
  }
  return {
    topics: Object.fromEntries(topics.map(topic => [init.topicName(topic), topicParams(topic, perMs[topic], init)])),
    topicScoreCap: MAX_TOPIC_SCORE,
    appSpecificScore: init.appScore,
    appSpecificWeight: 1,
    // More peers per host than the limit allows indicate a Sybil attack. On machines that have only 127.0.0.1, all
    // nodes share it.
    IPColocationFactorWeight: -5,
    IPColocationFactorThreshold: Math.max(1, init.perHost),
    IPColocationFactorWhitelist: new Set(['127.0.0.1', '::1']),
    // Honest peers break IWANT promises during a partition: six are free, and the counter halves every ten seconds.
    behaviourPenaltyWeight: -5,
    behaviourPenaltyThreshold: 6,
    behaviourPenaltyDecay: 0.5 ** (DECAY_INTERVAL_MS / 10_000),
    decayInterval: DECAY_INTERVAL_MS,
    decayToZero: DECAY_TO_ZERO,
    retainScore: INVALID_HALF_LIFE_MS,
  }
}

function topicParams(topic: Topic, perMs: number, init: ScoreInit) {
  // Deliveries are counted over 20 messages per mesh peer, to reduce the effect of chance.
  const windowMs = Math.max(10_000, (20 * init.degree) / perMs)
  const decay = DECAY_TO_ZERO ** (DECAY_INTERVAL_MS / windowMs)
  const steady = (perMs * DECAY_INTERVAL_MS) / (1 - decay)
  const firstCap = Math.max(1, (2 * steady) / init.degree)
  // P3 applies only to blocks, the one topic with a known rate. IDONTWANT avoids duplicates, so an honest peer may
  // deliver no more than its share of first deliveries; a quarter of that share is required.
  const meshThreshold = Math.max(0.5, steady / init.degree / 4)
  const hasKnownRate = topic === 'block'
  return {
    topicWeight: topicWeights[topic],
    timeInMeshWeight: TIME_IN_MESH_MAX / TIME_IN_MESH_CAP,
    timeInMeshQuantum: 1_000,
    timeInMeshCap: TIME_IN_MESH_CAP,
    firstMessageDeliveriesWeight: FIRST_DELIVERIES_MAX / firstCap,
    firstMessageDeliveriesDecay: decay,
    firstMessageDeliveriesCap: firstCap,
    // The whole deficit costs less than P1 has earned by then: a silent mesh peer is the first to be replaced, but its
    // score is never negative, because injected partitions make honest peers silent.
    meshMessageDeliveriesWeight: hasKnownRate ? (-0.8 * TIME_IN_MESH_MAX) / meshThreshold ** 2 : 0,
    meshMessageDeliveriesDecay: decay,
    meshMessageDeliveriesCap: meshThreshold * 4,
    meshMessageDeliveriesThreshold: meshThreshold,
    meshMessageDeliveriesWindow: 2_000,
    meshMessageDeliveriesActivation: Math.max(windowMs, TIME_IN_MESH_CAP * 1_000),
    // P3b would penalize a peer that was pruned while silent: disabled for the same reason.
    meshFailurePenaltyWeight: 0,
    meshFailurePenaltyDecay: decay,
    invalidMessageDeliveriesWeight: -invalidCost[topic] / topicWeights[topic],
    invalidMessageDeliveriesDecay: 0.5 ** (DECAY_INTERVAL_MS / INVALID_HALF_LIFE_MS),
  }
}
