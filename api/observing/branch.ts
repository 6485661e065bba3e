// A branch of the chain with the nodes that follow it. chaos/model/chain/branches.ts finds and names branches.

export interface Branch {
  /**
   * The name is four characters of the hash of the first block after the fork, or `trunk` below all known forks. If the
   * fork is older than the blocks that the observer has seen, it is `~` and the digits of the oldest of those blocks.
   */
  readonly name: string
  /** The hash of its highest head. */
  readonly hash: string
  readonly height: number
  readonly members: readonly string[]
  /** Height of the last block before the fork. The field is null for the trunk, and when it is not known. */
  readonly forkHeight: number | null
  /** The nodes of this branch have not reached a fork that other nodes have passed, so it is no chain of its own. */
  readonly isBehind: boolean
  /** Names of recent branches whose blocks are known not to be on this one, whether nodes still follow them or not. */
  readonly rivals: readonly string[]
  /**
   * The number of the colour in which screens draw the branch. It is 0 until some nodes follow a rival. The branch then
   * gets a number from 1, and keeps it.
   */
  readonly colour: number
}
