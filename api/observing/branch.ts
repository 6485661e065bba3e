// A branch of the chain with the nodes that follow it. chaos/model/chain/branches.ts finds and names branches.

export interface Branch {
  /**
   * Four characters of the hash of its first block after the fork, or `trunk` below all known forks. When the fork is older than
   * the blocks that the observer has seen, `~` and the digits of the oldest of them.
   */
  readonly name: string
  /** The hash of its highest head. */
  readonly hash: string
  readonly height: number
  readonly members: readonly string[]
  /** Height of the last block before the fork; null for the trunk, and when it is not known. */
  readonly forkHeight: number | null
  /** Its nodes have not reached a fork that other nodes have passed, so it is no chain of its own. */
  readonly isBehind: boolean
  /** Names of recent branches whose blocks are known not to be on this one, whether nodes still follow them or not. */
  readonly rivals: readonly string[]
  /** 0 unless nodes follow a rival; then a number from 1, which it keeps. */
  readonly colour: number
}
