// Finds the heights at which nodes halt for an upgrade or a fork activates. These happen only once, whether or not the
// run is ready, so the runner must not wait past them before it injects its faults. Pure.

import type { CompiledFault } from '../network/link-rules.ts'
import { baselineBlocks } from '../run-length.ts'
import { fixedHaltOf, type TestnetFacts } from '../testnet-facts.ts'
import { isAwaited } from './calendar.ts'

type Faults = readonly Pick<CompiledFault, 'traits'>[]

/** Returns the lowest height at which the Testnet or a fault says that nodes halt; Infinity without any. */
export const firstHaltOf = (testnet: TestnetFacts, faults: Faults): number =>
  Math.min(fixedHaltOf(testnet) ?? Infinity, ...faults.map(({ traits }) => traits.halt?.height ?? Infinity))

/**
 * Returns whether a halt or a fork is at most `baselineBlocks` above this height. The runner must then stop collecting
 * further blocks for its baseline, or the chain would pass that height before the faults begin.
 */
export function isNearFixedHeight(height: number, testnet: TestnetFacts, faults: Faults): boolean {
  const forks = (testnet.calendar ?? []).flatMap(entry => {
    const { unit, every, at = 0 } = entry
    return unit === 'blocks' && every === undefined && at > height && isAwaited(entry) ? at : []
  })
  return Math.min(firstHaltOf(testnet, faults), ...forks) - height <= baselineBlocks(testnet)
}
