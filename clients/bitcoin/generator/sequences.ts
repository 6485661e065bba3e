// The types of generated payments, and the sequence of *drafts* (payments before they are signed) that exercises each.
// A sequence begins with the coins of one account and returns them to it. It refers to no other sequence, so `trellis
// shrink` can remove the rest. Pure.
import type { Draft } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { type InputSettings, UNCONFIRMED_ID } from './notation.ts'
import { locks, type ScriptName, scriptNames } from './scripts.ts'

/** A sequence yields one draft after another. Each `yield` returns the label that the draft was given. */
export type PaymentSequence = Generator<Pick<Draft, 'type' | 'content'>, void, number>

interface Choices {
  readonly type: string
  readonly chance: Chance
  /** Returns a list of random scripts, of those that the chain and the file allow. */
  scripts(least: number, most: number): ScriptName[]
}

/** The drafts that only prepare what a sequence is about have this type. */
export const PLAIN_TYPE = 'payment'
/**
 * An account has at least this value when a sequence begins. Each of MANY outputs is then above Litecoin's dust limit.
 */
export const OPENING_VALUE = 500_000
const MANY = { least: 10, most: 40 }
/** This is a little above the chain of 25 unconfirmed transactions that Bitcoin Core takes, so runs hit that limit. */
const LONGEST_CHAIN = 28
/** Nodes have long relayed at most this many bytes in an OP_RETURN output. */
const MAX_DATA_BYTES = 80
/** This rate pays for a payment, for another that it replaces, and for a child of the replaced one. */
const HIGH_FEE_RATE = 10
/** This time is before the starting blocks, in seconds since the epoch. */
const PAST_TIME = 1_400_000_000

/** A sequence ends by paying its coins back to this script. */
const HOME: ScriptName = 'anyone-can-spend'
const signedScripts = scriptNames.filter(name => name !== HOME)
/** The scripts that take a signature, and can be spent at any time. */
export const plainScripts = signedScripts.filter(name => !locks[name].lockTime && !locks[name].sequence)

/** Returns the first draft of a sequence, which pays all coins of the account to these scripts. */
const opening = (outputs: readonly ScriptName[]) => ({ type: PLAIN_TYPE, content: { outputs } })
const confirmed = (label: number): string => `{${label}.id}`
const unconfirmed = (label: number): string => `{${label}.${UNCONFIRMED_ID}}`

/** Returns an input for each of the outputs of a transaction. */
const inputsFrom = (id: string, outputs: readonly unknown[], settings: () => InputSettings = () => ({})) =>
  outputs.map((_, index) => ({ coin: `${id}:${index}`, ...settings() })) as Draft['content'][]

/** Pays to the scripts, and spends them in one payment when they are in a block. */
function* roundTrip(
  type: string,
  scripts: readonly ScriptName[],
  content: Draft['content'] = {},
  settings?: () => InputSettings,
): PaymentSequence {
  const label = yield opening(scripts)
  yield { type, content: { inputs: inputsFrom(confirmed(label), scripts, settings), outputs: [HOME], ...content } }
}

/**
 * Returns a round trip in which each input has an output at its own position, as the sighash type `single` requires.
 */
function withSighash({ type, scripts }: Choices, settings: () => InputSettings): PaymentSequence {
  const spent = scripts(1, 4)
  return roundTrip(type, spent, { outputs: spent.map(() => HOME) }, settings)
}

function* manyOutputs({ type, scripts }: Choices): PaymentSequence {
  const outputs = scripts(MANY.least, MANY.most)
  const label = yield { type, content: { outputs } }
  yield { type: PLAIN_TYPE, content: { inputs: inputsFrom(confirmed(label), outputs), outputs: [HOME] } }
}

function* unconfirmedChain({ type, chance, scripts }: Choices): PaymentSequence {
  let spent = scripts(1, 2)
  let label = yield opening(spent)
  for (let left = Math.round(chance.logarithmic(2, LONGEST_CHAIN)); left > 0; left--) {
    const outputs = left === 1 ? [HOME] : scripts(1, 2)
    label = yield { type, content: { inputs: inputsFrom(unconfirmed(label), spent), outputs } }
    spent = outputs
  }
}

function* childPaysForParent({ type, scripts }: Choices): PaymentSequence {
  const spent = scripts(1, 2)
  const parent = yield opening(spent)
  yield { type, content: { inputs: inputsFrom(unconfirmed(parent), spent), outputs: [HOME], feeRate: HIGH_FEE_RATE } }
}

function* replacement({ type, chance, scripts }: Choices): PaymentSequence {
  const spent = scripts(1, 2)
  const label = yield opening(spent)
  const outputs = [HOME]
  const original = yield { type: PLAIN_TYPE, content: { inputs: inputsFrom(confirmed(label), spent), outputs } }
  if (chance.is(0.5))
    yield { type: PLAIN_TYPE, content: { inputs: inputsFrom(unconfirmed(original), outputs), outputs } }
  yield { type, content: { replaces: unconfirmed(original), outputs, feeRate: HIGH_FEE_RATE } }
}

type SequenceMaker = (choices: Choices) => PaymentSequence

const spending =
  (script: ScriptName): SequenceMaker =>
  ({ type, chance }) =>
    roundTrip(type, Array(chance.whole(1, 3)).fill(script))

/** These are the sequences by type. The type of a script succeeds when a coin with that script is spent. */
export const sequences: ReadonlyMap<string, SequenceMaker> = new Map<string, SequenceMaker>([
  ...signedScripts.map(script => [script, spending(script)] as const),
  [
    'lock-time',
    ({ type, chance, scripts }) =>
      roundTrip(type, scripts(1, 2), { lockTime: chance.pick([PAST_TIME, '{height-1}', '{height}', '{height+1}']) }),
  ],
  [
    'op-return',
    ({ type, chance, scripts }) => {
      const data = { dataBytes: chance.whole(0, MAX_DATA_BYTES) }
      return roundTrip(type, scripts(1, 2), { outputs: chance.is(0.5) ? [data, HOME] : [HOME, data] })
    },
  ],
  ['sighash-none', choices => withSighash(choices, () => ({ sighash: 'none' }))],
  ['sighash-single', choices => withSighash(choices, () => ({ sighash: 'single' }))],
  [
    'sighash-anyonecanpay',
    choices =>
      withSighash(choices, () => ({ sighash: choices.chance.pick(['all', 'none', 'single']), anyoneCanPay: true })),
  ],
  ['many-inputs', ({ type, scripts }) => roundTrip(type, scripts(MANY.least, MANY.most))],
  ['many-outputs', manyOutputs],
  ['unconfirmed-chain', unconfirmedChain],
  ['child-pays-for-parent', childPaysForParent],
  ['replace-by-fee', replacement],
])
