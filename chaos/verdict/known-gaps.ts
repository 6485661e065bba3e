// The gaps that follow from the file of a testnet. A *gap* is a promise that a run cannot test, with the reason and the
// fix. The judge adds these gaps to those of its checks, and `plan`, `check` and the search report them before anything
// runs.

import { can } from '../../api/abilities.ts'
import type { Finding, FindingId, Gap } from '../../api/results/verdict.ts'
import { hasRotation, hasSlots, isFinalByVotes } from '../../api/testnet/promises.ts'
import { sumOfWeights } from '../model/chain/quorum.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'

/**
 * Returns whether each validator is promised a block. That is so if they take turns or have slots, unlike in a lottery.
 */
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

/** Returns the gap of a reported set in which Trellis recognizes no node. `example` is one of its names. */
export const unknownValidatorNames = (example: string): Gap => ({
  reason: `the validator set has only names that Trellis does not know, such as ${example}`,
  fix: "let `exec.setup` write each node's name in the set as its `validator` into trellis-identities.json (docs/guides/validators.md#addresses)",
})

/** The gap of a chain whose file says nothing about its finality. Each of the three settings in the fix closes it. */
export const unknownFinality: Gap = {
  reason: 'no node named a final block',
  fix: 'write `chain.promises.finality: instant` if each block is final at once, as with BFT, or `none` if no block ever is, or `chain.promises.finalityDistance: N` if finality comes N blocks later',
}

/** The gap of a client that is read through a *mapping*, which is the file's description of its JSON API. */
export const unmappedFinality: Gap = {
  reason: 'the mapping names no final block',
  fix: 'add `api.head.finalized`, which is the same as `height` if each block is final at once, or write `chain.promises.finality: none` if no block ever is',
}

const unknownCrashPromise: Gap = {
  reason: 'the Testnet does not say which blocks survive a crash',
  fix: 'write `chain.promises.survivesCrash: blocks` if the nodes store their chain, or `finalized` if they may lose newer blocks, or `nothing` if they may lose all',
}

const emptyCrashPromise: Gap = {
  reason: '`survivesCrash: finalized` protects no block of a chain with `finality: none`',
  fix: 'write `chain.promises.survivesCrash: blocks` if the nodes store their chain, or `nothing` if they may lose all',
}

/** Returns the gap of a file that neither promises a block after a crash, nor says that there is no such promise. */
export function findUnsaidCrashPromise({ survivesCrash, finality }: TestnetFacts): Gap | undefined {
  if (survivesCrash === 'unknown') return unknownCrashPromise
  return survivesCrash === 'finalized' && finality === 'none' ? emptyCrashPromise : undefined
}

/** Returns the gaps that every run on this testnet has in one check. */
export function knownGaps(testnet: TestnetFacts, id: Finding['id']): Gap[] {
  const { unreported = [], reportsDoubleSigning = false, finality, validators } = testnet
  const unproven = {
    reason: 'the clients report no proofs of double signing',
    fix: `report \`doubleSigners\`${reportsDoubleSigning ? '' : ' and write `promises.reportsDoubleSigning: true`'}`,
    isPromised: reportsDoubleSigning,
  }
  const all: [FindingId, applies: unknown, Gap | undefined][] = [
    ['fork', finality !== 'none' && unreported.includes('finalized'), unmappedFinality],
    ['signing', reportsDoubleSigning ? unreported.includes('doubleSigners') : isFinalByVotes(finality), unproven],
    ['durability', true, findUnsaidCrashPromise(testnet)],
    [
      'crash',
      !can(testnet, 'exits'),
      { reason: 'Trellis sees no exit codes of attached nodes', fix: 'read their logs in a check' },
    ],
    ['validators', unreported.includes('producer'), unnamedProducers(testnet)],
    ['validators', unreported.includes('validators') && validators === 'changing', unknownValidatorSet],
  ]
  return all.flatMap(([name, applies, gap]) => (name === id && applies && gap ? gap : []))
}
