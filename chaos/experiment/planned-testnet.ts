// Predicts the weights and releases of a testnet's nodes after the faults that change them permanently. Pure.

import { comesAfter } from '../faults/families/releases.ts'
import { weightsAfter } from '../faults/validator/action.ts'
import { type CompiledFault, isLasting } from '../model/network/link-rules.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'

/**
 * Returns the testnet with the weights and releases that these faults give its nodes, in the order of their
 * earliest starts.
 */
export function testnetAfter(testnet: TestnetFacts, faults: readonly CompiledFault[]): TestnetFacts {
  const inTurn = faults.toSorted((a, b) => a.fault.atMs - b.fault.atMs)
  const weights = weightsAfter(testnet, inTurn)
  const swaps = inTurn.filter(each => each.traits.release && isLasting(each))
  const changed = (node: RunNode): RunNode => {
    const release = swaps.findLast(({ targets }) => targets.includes(node.name))?.traits.release
    return { ...node, weight: weights.get(node.name) ?? 0, ...(release && { release }) }
  }
  return { ...testnet, nodes: testnet.nodes.map(changed) }
}

/**
 * Returns the testnet with the weights that apply during a fault. They include the fault's own change of the validator
 * set, and the changes that it waits for.
 */
export function testnetDuring(
  current: CompiledFault,
  all: readonly CompiledFault[],
  testnet: TestnetFacts,
): TestnetFacts {
  const changes = all.filter(({ traits }) => traits.changesValidators)
  if (changes.length === 0) return testnet
  const upToCurrent = [current, ...all.filter(each => comesAfter(current, each, all))]
  // A fault that waits for the event `validators-changed` does not name the change. Every change that is planned no
  // later than that fault counts as done.
  const awaitingSet = upToCurrent.filter(({ fault }) => fault.when?.event === 'validators-changed')
  const isOver = (change: CompiledFault): boolean =>
    upToCurrent.includes(change) || awaitingSet.some(({ fault }) => change.fault.atMs <= fault.atMs)
  return testnetAfter(testnet, changes.filter(isOver))
}
