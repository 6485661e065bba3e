// What a testnet is like once the faults that change it for good have had their effect. Pure.

import { comesAfter } from '../faults/families/releases.ts'
import { weightsAfter } from '../faults/validator/action.ts'
import { type CompiledFault, isLasting } from '../model/network/link-rules.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'

/** Returns the testnet with the weights and releases that these faults give its nodes, in the order of their earliest starts. */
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

/** Returns the testnet with the weights that a fault meets: those after its own change, and after the changes that it waits for. */
export function testnetDuring(own: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): TestnetFacts {
  const changes = all.filter(({ traits }) => traits.changesValidators)
  if (changes.length === 0) return testnet
  const upToOwn = [own, ...all.filter(each => comesAfter(own, each, all))]
  const awaitingSet = upToOwn.filter(({ fault }) => fault.when?.event === 'validators-changed')
  const isOver = (change: CompiledFault): boolean =>
    upToOwn.includes(change) || awaitingSet.some(({ fault }) => change.fault.atMs <= fault.atMs)
  return testnetAfter(testnet, changes.filter(isOver))
}
