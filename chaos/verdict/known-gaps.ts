// The gaps that follow from the file of a testnet. The judge adds them to those of its checks, and `plan`, `check` and
// the search report them before anything runs.

import { can } from '../../api/abilities.ts'
import { hasRotation, hasSlots, isFinalByVotes } from '../../api/promises.ts'
import type { Finding, FindingId, Gap } from '../../api/verdict.ts'
import { sumOfWeights } from '../model/quorum.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'

/** Only a schedule promises each validator a block. */
const promisesTurns = (testnet: TestnetFacts): boolean =>
  (hasRotation(testnet) || hasSlots(testnet)) && sumOfWeights(testnet.nodes) > 0

/** Returns the gap of blocks that do not say who has produced them. */
export const unnamedProducers = (testnet: TestnetFacts): Gap => ({
  reason: 'no block names its producer',
  fix: `report a validator's name or key as \`producer\`, in a mapping with \`api.block.producer\`${can(testnet, 'members') ? ' (with keys from `setup`, let that write trellis-identities.json)' : ''}`,
  isPromised: promisesTurns(testnet),
})

/** Returns the gap of blocks whose producers are no validators that Trellis knows. */
export const unknownProducers = (testnet: TestnetFacts): Gap => ({
  reason: 'some blocks name no `validator` of the file as their producer',
  fix: 'give each listed node its `validator`, or write `validators` beside the `port` of each selection',
  isPromised: promisesTurns(testnet),
})

export const unknownValidatorSet: Gap = { reason: 'the clients report no validator set', fix: 'report `validators`' }

/** Returns the gaps that every run on this testnet has in one check. */
export function knownGaps(testnet: TestnetFacts, id: Finding['id']): Gap[] {
  const { unreported = [], reportsDoubleSigning = false, finality, validators } = testnet
  const unproven = {
    reason: 'the clients report no proofs of double signing',
    fix: `report \`doubleSigners\`${reportsDoubleSigning ? '' : ' and write `promises.reportsDoubleSigning: true`'}`,
    isPromised: reportsDoubleSigning,
  }
  const all: [FindingId, applies: unknown, Gap][] = [
    ['signing', reportsDoubleSigning ? unreported.includes('doubleSigners') : isFinalByVotes(finality), unproven],
    [
      'crash',
      !can(testnet, 'exits'),
      { reason: 'Trellis sees no exit codes of attached nodes', fix: 'read their logs in a check' },
    ],
    ['validators', unreported.includes('producer'), unnamedProducers(testnet)],
    ['validators', unreported.includes('validators') && validators === 'changing', unknownValidatorSet],
  ]
  return all.flatMap(([name, applies, gap]) => (name === id && applies ? gap : []))
}
