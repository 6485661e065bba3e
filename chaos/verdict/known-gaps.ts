// The gaps that follow from the file of a testnet. The judge adds them to those of its checks, and `plan`, `check` and
// the search report them before anything runs.

import { hasRotation, hasSlots, isFinalByVotes } from '../../api/promises.ts'
import type { Finding, FindingId, Gap } from '../../api/verdict.ts'
import { sumOfWeights } from '../model/quorum.ts'
import { actsByCommands, hasForeignGenesis, type TestnetFacts } from '../model/testnet-facts.ts'

/** Returns the gap of blocks whose producers are unknown. Only a schedule promises each validator a block. */
export const unknownProducers = (testnet: TestnetFacts, reason = 'no block names its producer'): Gap => ({
  reason,
  fix: actsByCommands(testnet)
    ? 'give each node its `validator`'
    : hasForeignGenesis(testnet)
      ? 'write `validators` beside the `port` of each group'
      : "report a validator's name or public key as `producer` (with keys from `setup`, let that write trellis-identities.json)",
  isPromised: (hasRotation(testnet) || hasSlots(testnet)) && sumOfWeights(testnet.nodes) > 0,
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
      actsByCommands(testnet),
      { reason: 'Trellis sees no exit codes of attached nodes', fix: 'read their logs in a check' },
    ],
    ['validators', unreported.includes('producer'), unknownProducers(testnet)],
    ['validators', unreported.includes('validators') && validators === 'changing', unknownValidatorSet],
  ]
  return all.flatMap(([name, applies, gap]) => (name === id && applies ? gap : []))
}
