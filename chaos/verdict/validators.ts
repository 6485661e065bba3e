// Finding: every validator signs and proposes again, and the validator set changed only as the experiment allows.

import { hasRotation } from '../../api/promises.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import { median } from '../../foundation/statistics.ts'
import { highestHead } from '../convergence.ts'
import type { Experiment } from '../experiment/values.ts'
import { sumOfWeights } from '../quorum.ts'
import { settleMs } from '../run-length.ts'
import { type BlockFacts, REPORTED_MS } from './block-history.ts'
import { doingDuties, unreportedDuties } from './duties.ts'
import { healedRound } from './healing.ts'
import type { Observations } from './observations.ts'
import { LEFT_OUT_TURNS, MISSED_TURNS, rejectedProducers, USUAL_TURNS } from './producers.ts'
import type { Answer } from './splits.ts'
import { twinnedSince } from './twins.ts'
import { finding, IMPOSSIBLE, moment } from './wording.ts'

const { measured, unmeasured, unknown } = finding('validators', 'Validators at work')

/** Nodes see a block with the first two thirds of its signatures, so a validator that signs may be missing in a few. */
const UNSIGNED_BLOCKS = 12
/** A validator that was missing in more than this share of the blocks before the faults may only be slow. */
const USUALLY_UNSIGNED = 0.2
/** What chance explains less often than this is worth a longer observation. */
const SUSPICIOUS = 0.01
/** One ordinary fork can cost a validator several blocks, however rare forks are. */
const REJECTED_BLOCKS = { unusual: 3, certain: 8 }

type SetRules = NonNullable<Experiment['heal']['validators']>
const usualRules: SetRules = { leave: 'forbidden', join: 'allowed', loseWeight: 'allowed' }
const changeWords: Readonly<Record<keyof SetRules, string>> = {
  leave: 'left the validator set',
  join: 'joined the validator set',
  loseWeight: 'lost weight',
}

/** Returns undefined where validators neither rotate, nor sign blocks, nor change, and all have produced since the faults. */
export function checkValidators(observations: Observations): Finding | undefined {
  const { record, faults, eras } = observations
  const { testnet, experiment } = record
  if (!faults) return undefined
  const healedAt = healedRound(observations)?.at
  const working =
    healedAt === undefined ? [] : [proposing, accepted, signing, duties].flatMap(ask => ask(observations, healedAt))
  const answers = [...setChanges(observations), ...working]
  const unproven =
    healedAt === undefined ? [] : [...unprovenWork(observations, healedAt), ...unreportedDuties(observations, healedAt)]
  if (answers.length + unproven.length === 0 && testnet.validators === 'fixed' && !hasRotation(testnet))
    return undefined
  const limit = `each signs and proposes again${(experiment.heal.validators ?? usualRules).leave === 'forbidden' ? '; none leaves the set' : ''}`
  const of = (wanted: boolean | null): string[] => answers.flatMap(([holds, text]) => (holds === wanted ? [text] : []))
  const fields = {
    limit,
    figures: { validatorSets: Math.max(1, eras.length) },
    evidence: answers.length > 3 ? answers.map(([, text]) => text) : [],
  }
  if (of(false).length > 0) return measured(false, { value: firstFew(of(false)), ...fields })
  if (of(null).length > 0) return unmeasured(firstFew(of(null)), fields)
  if (unproven.length > 0) return unknown([...of(true), ...unproven].join('; '), fields)
  if (working.length === 0 && (healedAt === undefined || !namesMakers(observations, faults.to)))
    return unknown([...of(true), 'their blocks could not be followed'].join('; '), fields)
  if (working.length === 0)
    return measured(true, {
      value: [
        ...of(true),
        testnet.blocks === 'leader' ? 'a leader produced since the faults' : 'all produced since the faults',
      ].join('; '),
      ...fields,
    })
  return measured(true, { value: of(true).join('; '), ...fields })
}

const firstFew = (texts: readonly string[]): string => texts.slice(0, 3).join('; ')

function setChanges(observations: Observations): Answer[] {
  const { eras, record, injecting } = observations
  const rules = record.experiment.heal.validators
  if (eras.length === 0) {
    const isAsked = record.testnet.validators === 'changing' || Object.values(rules ?? {}).includes('expected')
    return isAsked ? [[null, 'the clients report no validator set']] : []
  }
  const changes = eras.slice(1).flatMap(({ weights, fromHeight, at }, index) => {
    const before = eras[index]!.weights
    // A node that catches up passes through the sets of the past.
    if (at < injecting || fromHeight <= highestHead(observations.before.at(-1))) return []
    return [...new Set([...before.keys(), ...weights.keys()])].flatMap(name => {
      const [was, is] = [before.get(name) ?? 0, weights.get(name) ?? 0]
      const kind: keyof SetRules | undefined =
        is === 0 ? 'leave' : was === 0 ? 'join' : is < was ? 'loseWeight' : undefined
      return kind
        ? [{ kind, name, text: `${name} ${changeWords[kind]} at height ${fromHeight}, ${moment(observations, at)}` }]
        : []
    })
  })
  // The chain may punish a validator whose twin ran.
  const twinned = twinnedSince(observations)
  return Object.entries(rules ?? usualRules).flatMap(([kind, rule]): Answer[] => {
    const own = changes.filter(change => change.kind === kind)
    if (rule === 'expected' && own.length === 0) return [[false, `no validator ${changeWords[kind as keyof SetRules]}`]]
    return own.map(({ name, text }) => [rule !== 'forbidden' || twinned.has(name), text])
  })
}

/** The validators that should work since that time. */
const dueValidators = ({ nodes, expected, newcomers }: Observations, since: number) =>
  nodes.filter(
    ({ name, weight }) => weight > 0 && expected.includes(name) && (newcomers.get(name)?.followsAt ?? 0) <= since,
  )

const duties = (observations: Observations, since: number): Answer[] =>
  doingDuties(observations, dueValidators(observations, since), since)

/** The blocks of the final chain that were made since that time and under the last validator set, lowest first. */
function blocksSince(observations: Observations, since: number) {
  const { blocks, eras } = observations
  const lastChange = eras.findLastIndex((era, index) => index > 0 && !isSameSet(era, eras[index - 1]!))
  return [...observations.finalChain]
    .filter(([height]) => height >= (eras[lastChange]?.fromHeight ?? 0))
    .flatMap(([, hash]) => blocks.known.get(hash) ?? [])
    .filter(({ madeAt }) => madeAt >= since)
    .reverse()
}

type Era = Observations['eras'][number]
const isSameSet = (a: Era, b: Era): boolean =>
  a.weights.size === b.weights.size && a.weights.keys().every(name => b.weights.has(name))

const namesMakers = ({ blocks }: Observations, since = 0): boolean =>
  blocks.known.values().some(({ maker, madeAt }) => maker !== undefined && madeAt >= since)
const showsTurns = (observations: Observations): boolean =>
  hasRotation(observations.record.testnet) && namesMakers(observations)

/** The validators with so little weight that their turns may not come in the longest observation. */
function rareProposers(observations: Observations, since: number): string[] {
  if (!showsTurns(observations)) return []
  const { experiment, testnet } = observations.record
  const due = dueValidators(observations, since)
  const longestBlocks = Math.max(
    blocksSince(observations, since).length,
    settleMs(experiment, testnet) / testnet.blockIntervalMs,
  )
  const leastWeight = (MISSED_TURNS * sumOfWeights(due)) / longestBlocks
  return due.flatMap(({ name, weight }) => (weight < leastWeight ? [name] : []))
}

/** Names the validators of which the record shows neither that they propose nor that they have stopped. */
function unprovenWork(observations: Observations, since: number): string[] {
  const { record, blocks, faults } = observations
  if (hasRotation(record.testnet)) {
    const rare = rareProposers(observations, since)
    return rare.length > 0 ? [`the observation is too short for the turns of ${listed(rare, 3)}`] : []
  }
  if (record.testnet.blocks === 'leader') return []
  // The finding on the baseline says whether that can be chance.
  const makers = new Set(
    blocks.known.values().flatMap(({ maker, madeAt }) => (maker && madeAt >= faults!.to ? [maker] : [])),
  )
  const idle = dueValidators(observations, since).flatMap(({ name }) => (makers.has(name) ? [] : [name]))
  return makers.size > 0 && idle.length > 0 ? [`${listed(idle, 3)} produced no block since the faults`] : []
}

/** Returns until when no block is known to follow this one: the samples show none, or its events should have arrived. */
function quietUntil({ after, ended }: Observations, newest: BlockFacts | undefined): number {
  const last = after.findLast(({ views }) => views.length > 0)
  const isHead = last !== undefined && newest?.height === highestHead(last)
  return Math.max(ended - REPORTED_MS, isHead ? Math.min(...last.views.map(({ seenAt }) => seenAt)) : 0)
}

/** Returns when those blocks were made that took more than twice the usual time: a proposer may have missed its turn before each. */
function lateBlockTimes(chain: readonly BlockFacts[]): number[] {
  const waits = chain.slice(1).map(({ madeAt }, index) => ({ at: madeAt, ms: madeAt - chain[index]!.madeAt }))
  const usualMs = median(waits.map(({ ms }) => ms)) ?? 0
  return waits.flatMap(({ at, ms }) => (ms > 2 * usualMs ? [at] : []))
}

function proposing(observations: Observations, healedAt: number): Answer[] {
  if (!showsTurns(observations)) return []
  const { record } = observations
  const made = blocksSince(observations, healedAt)
  const due = dueValidators(observations, healedAt)
  const total = sumOfWeights(due)
  const rare = new Set(rareProposers(observations, healedAt))
  const judged = due.filter(({ name }) => !rare.has(name))
  const quietMs = Math.max(0, quietUntil(observations, made.at(-1)) - (made.at(-1)?.madeAt ?? healedAt))
  const lastSlots = record.testnet.blocks === 'slots' ? Math.floor(quietMs / record.testnet.blockIntervalMs) : 0
  // The turns of a validator that is not due time out too.
  const retriedAt =
    record.testnet.blocks === 'turns' && total === sumOfWeights(observations.nodes) ? lateBlockTimes(made) : []
  const idle = judged.flatMap(({ name, weight }): Answer[] => {
    const own = made.findLastIndex(({ maker }) => maker === name)
    const since = made.length - 1 - own
    // An empty slot was a turn too.
    const ms = (made.at(-1)?.madeAt ?? 0) - (made[Math.max(0, own)]?.madeAt ?? 0)
    const slots = record.testnet.blocks === 'slots' ? Math.round(ms / record.testnet.blockIntervalMs) : 0
    const turns = (Math.max(since, slots) * weight) / total
    const text = `${name} proposed none of the last ${plural(since, 'block')}`
    const keptAt = made[own]?.madeAt ?? healedAt
    const leftOut = [...observations.blocks.known.values()].filter(
      block => block.maker === name && block.madeAt > keptAt,
    )
    if (turns >= MISSED_TURNS && leftOut.length > 0)
      return [
        [
          turns < LEFT_OUT_TURNS ? null : false,
          `the chain has no block of ${name} from its last ${Math.floor(turns)} turns, although it proposed ${leftOut.length}`,
        ],
      ]
    if (turns >= MISSED_TURNS) return [[false, `${text}, although its turn came ${Math.floor(turns)} times`]]
    const unfilled = lastSlots + retriedAt.filter(at => at > keptAt).length
    return own < 0 || turns + (unfilled * weight) / total > USUAL_TURNS ? [[null, text]] : []
  })
  return idle.length > 0 ? idle : [[true, `${plural(judged.length, 'validator')} proposed since the heal`]]
}

/** Where the order of producers is open, a validator may produce as often as it should, but only blocks that the others refuse. */
function accepted(observations: Observations, since: number): Answer[] {
  if (hasRotation(observations.record.testnet)) return []
  return rejectedProducers(observations, since).flatMap(({ name, made, wasKept, chance }): Answer[] => {
    const text = `the chain has none of the ${plural(made, 'block')} that ${name} produced since the heal`
    if (wasKept && chance < IMPOSSIBLE && made >= REJECTED_BLOCKS.certain) return [[false, text]]
    return chance < SUSPICIOUS && made >= REJECTED_BLOCKS.unusual ? [[null, text]] : []
  })
}

function signing(observations: Observations, since: number): Answer[] {
  const { events, blocks, injecting } = observations
  /** Holds for each block the validators whose signature no node had. */
  const unsigned = new Map<string, ReadonlySet<string>>()
  for (const { event } of events('block'))
    if (event.unsigned)
      unsigned.set(
        event.hash,
        new Set(event.unsigned).intersection(unsigned.get(event.hash) ?? new Set(event.unsigned)),
      )
  const calm = [...unsigned].filter(([hash]) => blocks.known.get(hash)!.madeAt < injecting).map(([, keys]) => keys)
  const later = blocksSince(observations, since).flatMap(({ hash }) =>
    unsigned.has(hash) ? [unsigned.get(hash)!] : [],
  )
  if (calm.length === 0 || later.length === 0) return []
  const silent = dueValidators(observations, since).flatMap(({ name, validator = '' }): Answer[] => {
    const unsignedBefore = calm.filter(keys => keys.has(validator)).length
    if (unsignedBefore === calm.length) return []
    const missed = later.length - 1 - later.findLastIndex(keys => !keys.has(validator))
    const text = `${name} signed none of the last ${plural(missed, 'block')}`
    // Signatures of a slow validator are missing in runs, so only every second block counts as a draw.
    const chance = ((unsignedBefore + 1) / (calm.length + 1)) ** (missed / 2)
    if (unsignedBefore > USUALLY_UNSIGNED * calm.length && chance >= IMPOSSIBLE)
      return missed >= Math.min(later.length, UNSIGNED_BLOCKS) ? [[null, text]] : []
    if (missed >= UNSIGNED_BLOCKS) return [[false, text]]
    return missed === later.length || missed >= UNSIGNED_BLOCKS / 3 ? [[null, text]] : []
  })
  return silent.length > 0 ? silent : [[true, 'all sign again']]
}
