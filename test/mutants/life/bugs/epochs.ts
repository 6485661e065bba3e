// Held out: do not read this file if you tune the search.
import { replaceMethod } from '../../planting.ts'
import { closesEpoch, epochOf } from '../calendar.ts'
import type { LifeNode } from '../node.ts'

/** Once a node takes part in consensus, it can fetch blocks only from peers in its own epoch. A restart cures it. */
export function syncOnlyWithinEpoch(node: LifeNode): void {
  let isInConsensus = false
  replaceMethod(node, 'commit', (commit, proposal) => {
    isInConsensus = true
    commit(proposal)
  })
  replaceMethod(node, 'attach', (attach, branch) => {
    const wanted = attach(branch)
    const peerHeight = branch.at(-1)?.height ?? 0
    return isInConsensus && epochOf(peerHeight) > epochOf(node.height) ? undefined : wanted
  })
}

/**
 * A validator that restarts after the ceremony of its epoch has failed does not remember the failure. It waits for a result
 * before it signs the last block of the epoch, so the chain halts if the others lack the quorum.
 */
export function forgetFailedCeremony(node: LifeNode): void {
  let waitingEpoch: number | undefined
  replaceMethod(node, 'start', start => {
    start()
    if (node.ledger.state.ceremony.status === 'failed') waitingEpoch = epochOf(node.height)
  })
  replaceMethod(node, 'maySign', (maySign, signed) => {
    const isWaiting = closesEpoch(signed.height) && epochOf(signed.height) === waitingEpoch
    return !isWaiting && maySign(signed)
  })
}

/**
 * Each block caches the order of validators for the next one. If the first block after a restart closes an epoch,
 * the node finds no entry, and computes the order with the wrong number of the epoch.
 */
export function shuffleWronglyOnCacheMiss({ ledger }: LifeNode): void {
  let isCached = false
  replaceMethod(ledger, 'apply', (apply, block) => {
    apply(block)
    isCached = true
  })
  replaceMethod(ledger, 'nextSeed', (nextSeed, epoch) => nextSeed(isCached ? epoch : epoch + 1))
}
