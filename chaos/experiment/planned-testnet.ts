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

/** Returns the testnet with the weights that a fault meets: those after its own change, and after the changes that it waits for. */
export function testnetDuring(own: CompiledFault, all: readonly CompiledFault[], testnet: TestnetFacts): TestnetFacts {
  const changes = all.filter(({ traits }) => traits.changesValidators)
  if (changes.length === 0) return testnet
  const earlier = (each: CompiledFault) => all.find(({ fault }) => fault.name === each.fault.when?.after?.fault)
  const line = new Set([own])
  for (const each of line) line.add(earlier(each) ?? own)
  const awaitsSet = ({ fault }: CompiledFault): boolean => fault.when?.event === 'validators-changed'
  const stageOf = ({ fault }: CompiledFault): number => fault.stage?.number ?? 1
  const isOver = (change: CompiledFault): boolean =>
    stageOf(change) < stageOf(own) ||
    line.has(change) ||
    line.values().some(each => awaitsSet(each) && change.fault.atMs <= each.fault.atMs)
  return testnetAfter(testnet, changes.filter(isOver))
}
