// The offences of peers in synchronisation. node/peers/score.ts has their weights.

export type SyncOffence =
  /** The peer was silent on several requests in a row. This costs little, because a dead network looks the same. */
  | 'sync-no-answer'
  /** Claimed a chain and served nothing of it. */
  | 'sync-empty-answer'
  /** An answer that does not decode or breaks its limits. */
  | 'sync-malformed-answer'
  /** Headers that link neither to what we know nor to each other. */
  | 'sync-unlinked-headers'
  /** Headers that break a rule of the chain or carry a wrong signature. */
  | 'sync-invalid-headers'
  /** A body that does not match its header. */
  | 'sync-wrong-body'
  /** A proof that does not hold against its header. */
  | 'sync-wrong-proof'
  /** A part of a snapshot that does not hold against the validators, the checkpoint or its state root. */
  | 'sync-wrong-snapshot'
  /** Served the header of an invalid block as part of its chain, or announced it as its head. */
  | 'sync-invalid-block'
  /** Claimed more work than its chain has. */
  | 'sync-false-status'
  /** Continued after it was refused for its rate. */
  | 'sync-rate-limited'
  /** A request that does not decode. */
  | 'sync-malformed-request'
