// Decides whether a *draft*, which is a generated transaction or simulation, calls a function of the user's own
// contracts. The draft's `type` names that function, as in `Token.transfer`. Pure.

import { didYouMean, nearestNames } from '../../../api/parsing/explain.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import type { EthereumContent } from './content.ts'
import type { OwnContracts, OwnFunction } from './own-contracts.ts'
import { typeNamesWith } from './proposer.ts'
import { TRANSFER } from './scenarios.ts'

const MAX_SUGGESTIONS = 3

/**
 * Returns the function of the user's contracts that a draft calls, or undefined if its content alone says what is sent.
 * Only a draft with `data` may have a type that the generator does not know. Any other would be an empty call, which
 * may succeed although it calls nothing.
 * @throws ImpossibleDraft if the type is unknown, or the call has no address
 */
export function findCalledFunction(
  ownContracts: OwnContracts,
  type: string,
  content: EthereumContent,
): OwnFunction | undefined {
  const called = ownContracts.find(type)
  if (called && !called.isConstructor && !content.to)
    throw new ImpossibleDraft(
      `it calls ${type} at no address: add content.to, such as '{1.contract}' if draft 1 deploys the contract`,
    )
  if (called) return called
  if (content.args) {
    const functions = ownContracts.functions.map(each => each.type)
    const fix = suggest(type, functions) ?? 'add its contract to `spec.load.generator.contracts`'
    throw new ImpossibleDraft(`it has content.args, but no contract has its type \`${type}\`: ${fix}`)
  }
  if (content.data !== undefined) return undefined
  const known = typeNamesWith(ownContracts)
  if (known.includes(type)) return undefined
  const fix =
    suggest(type, known) ??
    `write \`${TRANSFER}\` for a payment, or add its contract to \`spec.load.generator.contracts\``
  throw new ImpossibleDraft(`its type \`${type}\` is unknown, and it has no content.data: ${fix}`)
}

/** Names the overloads of a function, or else the most similar type. */
function suggest(type: string, known: readonly string[]): string | undefined {
  const overloads = known.filter(name => name.startsWith(`${type}(`))
  if (overloads.length === 0) return didYouMean(type, known)
  const nearest = nearestNames(type, overloads, MAX_SUGGESTIONS)
  return `write one of ${nearest.map(name => `\`${name}\``).join(', ')}`
}
