// The finding `validators`: after the heal every validator proposes and signs again, and the validator set changed only
// as the experiment allows.

import { can } from '../../../api/abilities.ts'
import { hasSignatureOf } from '../../../api/observing/signers.ts'
import type { Gap } from '../../../api/results/verdict.ts'
import { hasRotation } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { twinnedSince } from '../../faults/twins/reactions.ts'
import { askedChanges } from '../../faults/validator/asked.ts'
import { type BlockFacts, keptBlocks } from '../../history/chain/blocks.ts'
import { lastCrossedAt } from '../../history/chain/boundaries.ts'
import { emptySlots } from '../../history/chain/slots.ts'
import {
  isValidatorIn,
  validatorSetsIn,
  validatorSince,
  validatorsAt,
  validatorsOfHeight,
  validatorsWithoutNode,
} from '../../history/chain/validator-sets.ts'
import {
  DOUBTED_BELOW,
  FAILS_BELOW,
  MISSED_TURNS,
  POLL_MS,
  REPEATS,
  SHARED_BLOCKS,
  UNSIGNED_BLOCKS,
  USUAL_TURNS,
} from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import { BOUNDARY_BLOCKS } from '../../model/calendar/calendar.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import { hasQuorum, type Weights, weightIn } from '../../model/chain/quorum.ts'
import { aimedAt } from '../../model/network/link-rules.ts'
import { settleMs } from '../../model/run-length.ts'
import type { RunNode } from '../../model/testnet-facts.ts'
import type { Experiment } from '../../model/values.ts'
import { type Answer, type CheckResult, doubts, fails, missedCount, orPasses, passes } from '../answer.ts'
import { unknownProducers, unknownValidatorNames, unknownValidatorSet, unnamedProducers } from '../known-gaps.ts'
import { missedHarm } from '../missed-harm.ts'
import type { Work } from './duties.ts'
import { doingDuties } from './duties.ts'
import { judgePunishment } from './jailing.ts'
import { lostQuorumOf } from './lost-quorum.ts'

type SetRules = NonNullable<Experiment['heal']['validators']>

const usualRules: SetRules = { leave: 'forbidden', join: 'allowed', loseWeight: 'allowed' }

const changeWords: Readonly<Record<keyof SetRules, string>> = {
  leave: 'left the validator set',
  join: 'joined the validator set',
  loseWeight: 'lost weight',
}

export function checkValidators(history: RunHistory): CheckResult {
  const { record, faults, nodes, expected, newcomers } = history
  if (!faults) return { answers: [] }
  const rules = record.experiment.heal.validators ?? usualRules
  const limit = `each proposes and signs again${rules.leave === 'forbidden' ? ', and none leaves the set' : ''}`
  const heal = healOf(history)
  const changes = setChanges(history, rules)
  if (!heal || lostQuorumOf(history)) return { answers: changes.filter(({ holds }) => !holds), limit }
  if (hasUnknownShares(history)) return { answers: changes, limit, gaps: [producerGap(history)] }
  const unlisted = validatorsWithoutNode(history, validatorsAt(history)).size
  const healedAt = Math.max(faults.to, heal.at - POLL_MS)
  const workSince = (since: number): Work => ({
    since,
    due: nodes.filter(
      ({ name, weight }) => weight > 0 && expected.includes(name) && (newcomers.get(name)?.followsAt ?? 0) <= since,
    ),
    chain: keptBlocks(history)
      .filter(({ madeAt }) => madeAt >= since)
      .reverse(),
  })
  // A change of members reorders the turns, so those count only since the last such change. A signature is due in every
  // block, so signatures count since the heal.
  const work = workSince(Math.max(healedAt, lastMembersSince(history)))
  const { due, chain } = work
  const signed = signing(history, { ...workSince(healedAt), due })
  const parts = [proposing(history, work, signed.answers.length > 0), signed, doingDuties(history, work)]
  const hasLeader = record.testnet.blocks === 'leader'
  return {
    answers: [...changes, ...parts.flatMap(({ answers }) => answers)],
    limit,
    checked: hasLeader ? { count: chain.length, unit: 'block' } : { count: due.length, unit: 'validator' },
    passTitle: hasLeader && 'Leader at work',
    gaps: [...parts.flatMap(({ gaps = [] }) => gaps), ...unreportedSet(history)],
    remarks: [
      // A passing answer has `nodes` only if the chain has punished that node. The user may not expect the punishment,
      // so it gets a remark.
      ...changes.flatMap(({ holds, nodes: punished, text }) => (holds && punished ? text : [])),
      ...(unlisted > 0 ? [`the chain also has ${plural(unlisted, 'validator')} that the file does not list`] : []),
    ],
  }
}

/**
 * Returns a time shortly after the last boundary, such as a fork, and after the last fault that changed the set. Either
 * may break a validator, so only a later block or signature shows that it still works.
 */
function afterLastChangeAt(history: RunHistory): number {
  const changes = history.windows.flatMap(({ compiled, to }) => (compiled.traits.changesValidators ? to : []))
  return Math.max(lastCrossedAt(history), ...changes) + BOUNDARY_BLOCKS * history.record.testnet.blockIntervalMs
}

/** Returns since when the set has had the members that it has at the end. */
function lastMembersSince(history: RunHistory): number {
  const members = new Set(validatorsAt(history).keys())
  const hasOthers = (weights: Weights): boolean => members.symmetricDifference(weights).size > 0
  return history.terms.findLast(term => validatorSetsIn(history, term).some(hasOthers))?.to ?? 0
}

/**
 * Returns whether the shares of the file's validators are unknown. They are if the chain has other validators too, and
 * no node reports the set.
 */
const hasUnknownShares = (history: RunHistory): boolean =>
  !can(history.record.testnet, 'members') &&
  history.eras.length === 0 &&
  keptBlocks(history).some(({ maker }) => !maker)

const knowsNoMaker = ({ blocks }: RunHistory): boolean =>
  blocks.known.values().every(({ maker }) => maker === undefined)

/** Returns whether blocks without a known maker may name validators that the file does not. */
const mayNameOthers = ({ record: { testnet }, events }: RunHistory): boolean =>
  !can(testnet, 'members') &&
  !testnet.unreported?.includes('producer') &&
  events('block').some(({ event }) => !event.isAnonymous)

const producerGap = (history: RunHistory): Gap =>
  (mayNameOthers(history) ? unknownProducers : unnamedProducers)(history.record.testnet)

/** Returns a gap if the validator set may change, but the nodes report no set that Trellis can match to its nodes. */
function unreportedSet({ eras, record: { testnet, samples } }: RunHistory): Gap[] {
  if (eras.length > 0 || testnet.validators !== 'changing') return []
  const name = samples.find(({ status }) => status?.validators)?.status?.validators?.members[0]?.key
  return [name === undefined ? unknownValidatorSet : unknownValidatorNames(name)]
}

/** Returns the gaps that the blocks of the steady state already show. */
export function foreseeValidatorGaps(steady: RunHistory): Gap[] {
  if (steady.blocks.known.size < REPEATS) return []
  // Among validators that the file does not list, its own may not have had a turn yet.
  const mayComeLater = mayNameOthers(steady) && validatorsWithoutNode(steady, validatorsAt(steady)).size > 0
  const lacksProducers = hasUnknownShares(steady) || (knowsNoMaker(steady) && !mayComeLater)
  return lacksProducers ? [producerGap(steady), ...unreportedSet(steady)] : unreportedSet(steady)
}

function kindOfChange(oldWeight: number, newWeight: number): keyof SetRules | undefined {
  if (newWeight === 0) return 'leave'
  if (oldWeight === 0) return 'join'
  return newWeight < oldWeight ? 'loseWeight' : undefined
}

/** Judges the changes of the validator set by the rules in `heal.validators`. */
function setChanges(history: RunHistory, rules: SetRules): Answer[] {
  const { eras, injecting, before, lastRoundAt, deadline } = history
  const changes = eras.slice(1).flatMap(({ weights, fromHeight, at }, index) => {
    const earlier = required(eras[index], 'era', index).weights
    // Changes from before the faults are not judged. A node that syncs may report those late, so the height counts too.
    if (at < injecting || fromHeight <= highestHead(before.at(-1))) return []
    return [...new Set([...earlier.keys(), ...weights.keys()])].flatMap(name => {
      if (!can(history.record.testnet, 'members') && !history.names.includes(name)) return []
      const was = earlier.get(name) ?? 0
      const is = weights.get(name) ?? 0
      const kind = kindOfChange(was, is)
      return kind
        ? {
            kind,
            name,
            at,
            fromHeight,
            text: `${name} ${changeWords[kind]} at height ${fromHeight}, ${moment(history, at)}`,
          }
        : []
    })
  })
  const asked = askedChanges(history, changes)
  // A validator whose twin has run did sign twice, so the chain may punish it.
  const twinned = twinnedSince(history)
  // The chain may also punish a validator that has no node, unless blocks of unknown makers show that such validators
  // are working.
  const isSilent = (name: string): boolean => !history.nodeOf(name) && keptBlocks(history).every(({ maker }) => maker)
  return Object.entries(rules).flatMap(([kind, rule]): Answer[] => {
    const ofKind = changes.filter(change => change.kind === kind && !(rule === 'forbidden' && asked.has(change)))
    const field = `(\`heal.validators.${kind}\` is \`${rule}\`)`
    if (rule !== 'expected' || ofKind.length > 0)
      return ofKind.map(({ name, at, fromHeight: height, text }) => {
        if (rule !== 'forbidden' || twinned.has(name) || (kind !== 'join' && isSilent(name))) return passes(text)
        const failure = { text: `${text} ${field}`, at, nodes: [name], arose: { from: history.began, to: at } }
        return kind === 'join' ? fails('promise', failure) : judgePunishment(history, { name, height, text, failure })
      })
    if (eras.length === 0) return [doubts('missing-data', `the clients report no validator set ${field}`)]
    const text = `no validator ${changeWords[kind as keyof SetRules]} ${field}`
    // The expected change has not come. A later stage of faults may still cause it, so the next stage does not wait.
    return [{ ...missedHarm(history, [faultSpanOf(history)], text, lastRoundAt < deadline), delaysStage: false }]
  })
}

/**
 * Judges whether each validator proposes blocks again. With `hasSignatures`, the blocks show who signed them, so a
 * validator without a turn has been seen working.
 */
function proposing(history: RunHistory, { since, due, chain }: Work, hasSignatures: boolean): CheckResult {
  const { record, blocks, windows, names } = history
  const { testnet, experiment } = record
  if (knowsNoMaker(history)) return { answers: [], gaps: [producerGap(history)] }
  // With duties, a validator that does not propose leaves empty slots. If the clients name the owner of each, duties.ts
  // judges those, and no statistical test is needed.
  if (testnet.blocks === 'duties' && emptySlots(history)?.every(({ at, node }) => at < since || node !== undefined))
    return { answers: [] }
  const turns = testnet.blocks === 'unknown' ? turnsBefore(history) : undefined
  const owing = testnet.blocks === 'leader' ? [] : due.filter(({ name }) => turns?.has(name) ?? true)
  const owingNames = new Set(owing.map(({ name }) => name))
  const totalIn = (weights: Weights): number =>
    weightIn(weights, owingNames) + (testnet.attackerWeight ?? 0) + weightIn(validatorsWithoutNode(history, weights))
  const isRotation = hasRotation(testnet)
  const idleIn = (candidates: readonly BlockFacts[]): RunNode[] =>
    due.filter(({ name }) => testnet.blocks !== 'leader' && candidates.every(({ maker }) => maker !== name))
  const idle = idleIn(chain)
  const pastAt = afterLastChangeAt(history)
  const unproven = idleIn(chain.filter(({ madeAt }) => madeAt >= pastAt))
  // These are the targets of the faults that hit only some of the nodes.
  const aimed = new Set(
    windows
      .map(({ compiled }) => aimedAt(compiled))
      .filter(targets => targets.length < names.length)
      .flat(),
  )
  // A rotation gives every validator a turn, however small its weight. So the run waits for a block of each target,
  // unless signatures already show whether it works.
  const owed = isRotation && !hasSignatures ? idle.filter(({ name }) => aimed.has(name)) : []
  const answers = owing.flatMap((validator): Answer[] => {
    const { name } = validator
    const { count, made, from } = missedBy(history, name, chain, since)
    // Its turns count by the least share that it had since its last block.
    const { weight, total } = validatorSetsIn(history, { from, to: Infinity })
      .map(weights => ({ weight: weights.get(name) ?? validator.weight, total: totalIn(weights) }))
      .reduce((a, b) => (b.weight / b.total < a.weight / a.total ? b : a))
    const share = Math.min(weight / total, turns?.get(name) ?? 1)
    /**
     * Returns how many blocks in a row a validator with this share misses by chance with the probability `p`. Each
     * validator is tested, so `p` is divided by their number.
     */
    const blocksFor = (p: number): number => Math.log(p / owing.length) / Math.log(1 - share)
    // A validator with a quarter of the weight has a turn every `total / weight` = 4 blocks.
    const [doubted, limit] = isRotation
      ? [(USUAL_TURNS * total) / weight, (MISSED_TURNS * total) / weight]
      : [blocksFor(DOUBTED_BELOW), blocksFor(FAILS_BELOW)]
    const leftOut = [...blocks.known.values()].filter(({ maker, madeAt }) => maker === name && madeAt > from).length
    const lastAt = keptBlocks(history).findLast(({ maker }) => maker === name)?.madeAt
    const last = lastAt === undefined ? 'it has none from this run' : `its last one came ${moment(history, lastAt)}`
    const text = `the chain has no block of ${name} in the last ${plural(count, testnet.blocks === 'slots' ? 'slot' : 'block')}${leftOut > 0 ? `, although it produced ${leftOut}` : ''}; ${last}`
    const rule = isRotation
      ? `its turn came ${Math.floor((count * weight) / total)} times`
      : `that is no chance (binomial test, p < ${FAILS_BELOW})`
    // A late machine empties the slots of all validators alike. So the certain part of the count is estimated from the
    // blocks that the others did make: if three of four equal validators made 9, then 12 slots were usable.
    const certain = Math.min(count, (made * total) / Math.max(1, total - weight))
    const miss = { from, node: name, count, limit, certain }
    if (count > 0 && count >= limit) return [missedCount(history, miss, { text, evidence: [rule] })]
    if (count > doubted) return [doubts('too-short', text)]
    // The run waits for a validator's next block only if it can last long enough for the absence to become a failure.
    const isProvable = limit * testnet.blockIntervalMs <= settleMs(experiment, testnet)
    // A block that names no producer may be this validator's, so no wait would prove its absence.
    const isShown = isRotation || aimed.has(name) || chain.every(({ isSigned }) => isSigned)
    const isAwaited = owed.includes(validator) || (unproven.includes(validator) && isProvable && isShown)
    return isAwaited ? [{ ...passes(`${name} has had no block yet`, true), delaysStage: true }] : []
  })
  const idleNames = idle.map(({ name }) => name)
  const reason = `${listed(idleNames, 3)} had no block since the heal, which may be chance`
  const producers = new Set(chain.flatMap(({ maker }) => maker ?? []))
  return {
    answers: [...answers, passes(`${plural(producers.size, 'validator')} produced blocks since the heal`)],
    gaps: idle.length > 0 ? [{ reason, fix: 'lengthen `heal.observe`', isPromised: owed.length > 0 }] : [],
  }
}

/**
 * For a chain that promises no schedule, returns how often each validator took over from another before the faults, as
 * a share of all blocks. It must go on at that rate after the heal. If the producer hardly ever changed, the chain has
 * one leader, and the map is empty because no validator owes a block.
 */
function turnsBefore(history: RunHistory): Map<string, number> {
  const makers = keptBlocks(history).flatMap(({ madeAt, maker }) => (madeAt < history.injecting ? (maker ?? []) : []))
  const turns = makers.filter((maker, index) => maker !== makers[index - 1])
  if (turns.length - 1 < SHARED_BLOCKS * makers.length) return new Map()
  return new Map(
    [...Map.groupBy(turns, name => name)].map(([name, itsTurns]) => [name, itsTurns.length / makers.length]),
  )
}

/**
 * Counts the blocks and empty slots since the validator's last block. A block that names no producer, or a hole in the
 * recorded chain, may be the validator's block, and so ends the count too.
 */
function missedBy(history: RunHistory, name: string, chain: readonly BlockFacts[], since: number) {
  const lastIndex = chain.findIndex(
    ({ maker, isSigned, hash }, index) => maker === name || !isSigned || (chain[index - 1]?.parent ?? hash) !== hash,
  )
  const from = chain[lastIndex]?.madeAt ?? since
  const slots = history.record.testnet.blocks === 'slots' ? (emptySlots(history) ?? []) : []
  const empty = slots.filter(({ at }) => at > from)
  const made = lastIndex < 0 ? chain.length : lastIndex
  return { from, made, count: made + empty.length }
}

/** Returns the validators that may have had the quorum alone for this block. */
function soleValidators(history: RunHistory, { height, madeAt }: BlockFacts): string[] {
  const known = validatorsOfHeight(history, height)
  const sets = known ? [known] : validatorSetsIn(history, { from: madeAt - POLL_MS, to: madeAt })
  return sets.flatMap(weights => {
    const total = weightIn(weights)
    return [...weights].flatMap(([name, weight]) => (hasQuorum(weight, total, history.record.testnet) ? name : []))
  })
}

/**
 * Judges whether each validator signs blocks again. A validator that was missing from most blocks' signatures before
 * the faults may only be slow, and need not sign. A validator that has the quorum alone commits its blocks before they
 * reach the others, and a node that sees the commit first does not vote. So the others may miss those blocks, but each
 * must still sign one block.
 */
function signing(history: RunHistory, { since, due, chain }: Work): CheckResult {
  const { events, blocks, began, injecting } = history
  /** For each block, the validators among `due` whose signature no node had. */
  const missing = new Map<string, readonly RunNode[]>()
  for (const { event } of events('block')) {
    if (!event.unsigned && event.unsignedBits === undefined) continue
    const left = (missing.get(event.hash) ?? due).filter(node => hasSignatureOf(event, node) === false)
    missing.set(event.hash, left)
  }
  const unsigned = new Map([...missing].map(([hash, nodes]) => [hash, new Set(nodes.map(node => node.validator))]))
  const earlier = [...blocks.known.values()].filter(({ hash, madeAt }) => unsigned.has(hash) && madeAt < injecting)
  // The blocks before the faults show how reliably each validator signs. Those from before the run are used only if
  // there are too few others, because an earlier run may have kept a validator away.
  const steady = earlier.filter(({ madeAt }) => madeAt >= began)
  const calm = steady.length >= REPEATS ? steady : earlier
  const recent = chain.filter(({ hash }) => unsigned.has(hash))
  if (calm.length === 0 || recent.length === 0) return { answers: [] }
  const pastAt = afterLastChangeAt(history)
  const answers = due.flatMap(({ name, validator = '' }): Answer[] => {
    const joinedAt = Math.max(validatorSince(history, name), history.newcomers.get(name)?.followsAt ?? -Infinity)
    const isSigned = ({ hash }: BlockFacts): boolean => !unsigned.get(hash)?.has(validator)
    const owed = calm.filter(({ madeAt }) => isValidatorIn(history, name, madeAt - POLL_MS))
    const usualShare = owed.length > 0 ? owed.filter(isSigned).length / owed.length : 1
    const later = recent.filter(({ madeAt }) => madeAt >= joinedAt)
    // The blocks are newest first, so `missed` are those since the validator's last signature.
    const last = later.findIndex(isSigned)
    const missed = last < 0 ? later : later.slice(0, last)
    // A missed block does not count if another validator had the quorum alone for it.
    const outrunBy = missed.flatMap(block => soleValidators(history, block).find(sole => sole !== name) ?? [])
    const count = missed.length - outrunBy.length
    const from = later[last]?.madeAt ?? Math.max(since, joinedAt)
    // A validator that is often late is missing from more consecutive blocks, so its limit is higher.
    const limit = UNSIGNED_BLOCKS / usualShare ** REPEATS
    if (usualShare <= 1 / 2 || (last >= 0 && count <= REPEATS && from >= pastAt)) return []
    // It has signed recently, but not yet after the last boundary or change of the set.
    if (last >= 0 && missed.length <= REPEATS)
      return [{ ...passes(`${name} has signed no new block yet`, true), delaysStage: true }]
    if (!later[0]) return [doubts('too-short', `${name} has had no block to sign since it joined the validator set`)]
    const absence = `${name} signed none of the last ${plural(missed.length, 'block')}, up to height ${later[0].height}`
    const [sole] = outrunBy
    const text = sole
      ? `${absence}; in ${outrunBy.length} of them ${sole} had the quorum alone and waited for no votes`
      : absence
    if (sole && count <= REPEATS) return [doubts('too-short', text)]
    return [missedCount(history, { from, node: name, count, limit }, text)]
  })
  return { answers: orPasses(answers, 'all sign again') }
}
