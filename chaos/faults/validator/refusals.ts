// Explains why a chain cannot make a change of its validators, as far as the files show that. Pure.

import type { ValidatorChange } from '../../../api/experiment/validator-changes.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { Weights } from '../../model/chain/quorum.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import { askedWeight, type ValidatorAction, weightsAfter } from './action.ts'

type Change = CompiledFault<ValidatorAction>

const GUIDE = 'docs/guides/validators.md'

export const changeVerbs: Readonly<Record<ValidatorChange, string>> = {
  join: 'join the validator set',
  leave: 'leave the validator set',
  weight: 'change its weight',
  unjail: 'return from jail',
}

/**
 * Returns the reason with its fix, or undefined if the chain can make the change. `all` has the faults of the
 * experiment.
 */
export function whyNoChange(
  compiled: Change,
  testnet: TestnetFacts,
  all: readonly CompiledFault[],
): string | undefined {
  const { change, weight } = compiled.fault.action
  const { validatorChanges = [], validators, unreported, nodes } = testnet
  const command = `write its command in \`client.exec.validators.${change}\``
  // Only a client can have a command for the change. Built-in nodes have no `processes`.
  if (nodes.every(({ processes }) => !processes))
    return `the validators of this chain are fixed: run it on a client (${GUIDE})`
  if (validatorChanges.length === 0 && validators === 'fixed')
    return `the validators of this chain are fixed: if they can change, ${command}, or for Clique and QBFT set \`chain.promises.validators: changing\` (${GUIDE})`
  if (!validatorChanges.includes(change))
    return `Trellis knows no way to let a node of this chain ${changeVerbs[change]}: if there is one, ${command} (${GUIDE})`
  if (unreported?.includes('validators'))
    return 'the clients report no validator set, which would prove the change: map `api.head.validators`'
  const targets = nodes.filter(({ name }) => compiled.targets.includes(name))
  const unable = targets.flatMap(({ name, changes }) => (changes?.[change] ? [] : name))
  if (unable.length > 0 && !compiled.isTentative)
    return `${listed(unable)} cannot ${changeVerbs[change]}: select other nodes, or ${command} of their group`
  // With the sender `all` (Clique, QBFT) or `member` (etcd), a validator is only in or out, and has no weight to set.
  if (
    weight !== undefined &&
    targets.some(({ changes }) => changes?.[change] === 'all' || changes?.[change] === 'member')
  )
    return 'each validator of this chain has one vote: remove `validator.weight`'
  return whyNotInTurn(compiled, testnet, all)
}

/**
 * Plays the changes through in the order of their earliest starts, and returns why this one does not fit. It gives no
 * reason once a change has targets that only the run picks, because the set is then unknown.
 */
function whyNotInTurn(compiled: Change, testnet: TestnetFacts, all: readonly CompiledFault[]): string | undefined {
  const { fault, targets, traits } = compiled
  const inTurn = all.filter(({ traits }) => traits.changesValidators).sort((a, b) => a.fault.atMs - b.fault.atMs)
  const earlier = inTurn.slice(
    0,
    inTurn.findIndex(each => each.fault.name === fault.name),
  )
  if ([...earlier, compiled].some(({ isTentative }) => isTentative)) return undefined
  const before = weightsAfter(testnet, earlier)
  for (const node of targets) {
    const why = whyNotFromWeight(
      fault.action.change,
      node,
      before.get(node) ?? 0,
      askedWeight(fault.action, node, testnet),
    )
    if (why) return why
  }
  const after = weightsAfter(testnet, [...earlier, compiled])
  // A change acts on a process only if it replaces a member of a cluster such as etcd.
  if (traits.process) return whyNoReplacement(after, testnet)
  const isEmpty = after.values().every(weight => weight === 0)
  return isEmpty ? 'no validator would be left: select fewer nodes, or let another one join first' : undefined
}

/** Returns why a node that has `weight` at that time cannot make the change. `asked` is its weight afterwards. */
function whyNotFromWeight(change: ValidatorChange, node: string, weight: number, asked: number): string | undefined {
  if (change === 'join')
    return weight > 0
      ? `${node} is already a validator then: select a node of role \`full\`, or let it leave first`
      : undefined
  if (weight === 0) return `${node} is no validator then: select one with \`roles: [validator]\`, or let it join first`
  return change === 'weight' && weight === asked
    ? `${node} already has the weight ${asked} then: write another \`validator.weight\``
    : undefined
}

/**
 * Returns why a member of a cluster such as etcd cannot leave (replace-member.ts), or undefined if it can. The node
 * comes back as a *learner*, which has no vote, and etcd allows only one learner at a time. The node is also killed
 * before its removal, so the others need a quorum without it. `weights` are those after the change.
 */
function whyNoReplacement(weights: Weights, { nodes }: TestnetFacts): string | undefined {
  const outside = nodes.flatMap(({ name, weight }) => (weight > 0 && weights.get(name) === 0 ? name : []))
  if (outside.length > 1)
    return `${listed(outside)} would be outside the set together, and this cluster takes one such node: select one, and let it join before the next leaves`
  const left = weights.values().filter(weight => weight > 0)
  return [...left].length < 2
    ? 'the other members would have no quorum to remove it: use three validators or more'
    : undefined
}
