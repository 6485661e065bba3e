// Recognises a node that only a snapshot can bring back: no peer keeps the blocks that follow its chain.
import type { Chain } from '../../chain/index.ts'
import { baseHeightOf, type Status } from '../messages.ts'

/**
 * A stranded node takes a snapshot when sync has brought no block for this long. It waits because a peer with the
 * blocks may still connect.
 */
export const STRANDED_MS = 5_000

type OwnChain = Pick<Chain, 'finalized' | 'has'>

/** Returns true when the peer has finalized a later block, which we lack. */
export const isAhead = (chain: OwnChain, { finalized }: Pick<Status, 'finalized'>): boolean =>
  finalized.height > chain.finalized.height && !chain.has(finalized.hash)

/**
 * Returns true when peers are ahead, and all of those lack the blocks above our finalized one. Our head does not count:
 * it may be on a branch of our own.
 */
export function isStranded(chain: OwnChain, peers: readonly Pick<Status, 'finalized' | 'capabilities'>[]): boolean {
  const ahead = peers.filter(status => isAhead(chain, status))
  return ahead.length > 0 && ahead.every(status => baseHeightOf(status) > chain.finalized.height)
}

/**
 * Returns true when a snapshot with this main chain, from height 1 up, leads to a block that we lack and keeps our
 * finalized one.
 */
export function extendsChain(chain: OwnChain, main: readonly string[]): boolean {
  const { height, hash } = chain.finalized
  const last = main.at(-1)
  return last !== undefined && main.length > height && !chain.has(last) && (height === 0 || main[height - 1] === hash)
}
