// What a testnet is like once the faults that change it for good have had their effect. Pure.

import { askedWeight } from '../faults/validator/action.ts'
import { type CompiledFault, isLasting } from '../model/link-rules.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'

/** Returns the testnet with the weights and releases that these faults give its nodes, in the order of their earliest starts. */
export function testnetAfter(testnet: TestnetFacts, faults: readonly CompiledFault[]): TestnetFacts {
  const inTurn = faults.toSorted((a, b) => a.fault.atMs - b.fault.atMs)
  const changed = (node: RunNode, compiled: CompiledFault): RunNode => {
    const { changesValidators, release } = compiled.traits
    if (!compiled.targets.includes(node.name)) return node
    if (release && isLasting(compiled)) return { ...node, release }
    if (!changesValidators || changesValidators.change === 'unjail') return node
    return { ...node, weight: askedWeight(changesValidators, node.name, testnet) }
  }
  return { ...testnet, nodes: testnet.nodes.map(node => inTurn.reduce(changed, node)) }
}
