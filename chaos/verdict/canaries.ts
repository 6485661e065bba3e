// Finding: the fate of canary transactions that were submitted to every side during the faults, and after the heal.

import { shortHash } from '../../api/hash.ts'
import type { Finding } from '../../api/verdict.ts'
import { plural, span } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import type { Canary } from '../record.ts'
import { heightAt } from './healing.ts'
import { type Observations, replacementsOf, wasEndedSince } from './observations.ts'
import { finding } from './wording.ts'

const { measured, unmeasured, unknown } = finding('canaries', 'Transactions kept')

/** Nodes keep waiting transactions in memory. Without a limit, those that ended with their node are no fault of the network. */
const isLostWithNode = (observations: Observations, { fate, node, submittedAt }: Canary): boolean =>
  (fate === 'lost' || fate === 'missing') &&
  (observations.stopped.has(node) || wasEndedSince(observations, node, submittedAt))

/** Fewer refusals may be those of a node that is starting or busy. */
const CERTAIN_REFUSALS = 3

/** Returns the nodes that have refused every canary since the heal, and these canaries. */
function refusalsSinceHeal({ record, expected }: Observations): [node: string, refused: Canary[]][] {
  const healedAt = record.phases.find(({ phase }) => phase === 'observe')?.at ?? Number.POSITIVE_INFINITY
  const late = record.canaries.filter(
    ({ node, submittedAt, isUnsendable }) => submittedAt >= healedAt && expected.includes(node) && !isUnsendable,
  )
  return [...Map.groupBy(late, ({ node }) => node)].filter(([, own]) => own.every(({ fate }) => fate === 'refused'))
}

/** Whether the runner need not wait for any canary transaction. */
export function areCanariesSettled(observations: Observations): boolean {
  const { canaries, experiment, testnet } = observations.record
  const isExcused = (canary: Canary): boolean =>
    (canary.fate === 'doubled' && testnet.repeatsTransactions === true) ||
    (experiment.heal.lostTransactions === undefined && isLostWithNode(observations, canary))
  return (
    refusalsSinceHeal(observations).length === 0 &&
    canaries.every(canary => ['included', 'failed', 'refused'].includes(canary.fate) || isExcused(canary))
  )
}

export function checkCanaries(observations: Observations): Finding {
  const { record, faults, connectivity } = observations
  const { lostTransactions } = record.experiment.heal
  const { repeatsTransactions = false } = record.testnet
  const allowed = lostTransactions ?? 0
  const { includedWithinMs } = record.experiment.heal
  const limit = `at most ${allowed} lost, ${repeatsTransactions ? '' : 'none twice, '}the others included${includedWithinMs === undefined ? '' : ` within ${span(includedWithinMs)}`}`
  const fail = lostTransactions === undefined ? unknown : unmeasured
  if (record.canaryAccounts === 0) return fail('Trellis cannot create transactions for these clients', { limit })
  // No node takes one while faults keep all of them down.
  if (record.canaries.length === 0) {
    const wereAllDown = faults && connectivity.between(faults).some(({ network }) => network.sides().length === 0)
    return (wereAllDown ? fail : unmeasured)('no canary transaction was sent', { limit })
  }
  const sent = record.canaries.filter(({ fate }) => fate !== 'refused')
  const refused = record.canaries.length - sent.length
  const refusing = refusalsSinceHeal(observations)
  if (sent.length === 0) {
    const unsendable = record.canaries.find(({ isUnsendable }) => isUnsendable)
    if (unsendable)
      return fail(`Trellis cannot create transactions for these clients: ${unsendable.refused}`, { limit })
    // A node that a fault has just restarted does not take one yet.
    const replaced = replacementsOf(observations)
    const wereAllStarting = refusing.length === 0 && record.canaries.every(({ node }) => replaced.has(node))
    return (wereAllStarting ? fail : unmeasured)(`all ${plural(refused, 'canary transaction')} refused`, {
      limit,
      evidence: record.canaries.flatMap(({ node, refused }) => (refused ? [`${node}: ${refused}`] : [])),
    })
  }
  const count = (fate: Canary['fate']): number => sent.filter(canary => canary.fate === fate).length
  const [pool, doubled, unclear] = [count('pool'), count('doubled'), count('unknown')]
  const included = count('included') + (repeatsTransactions ? doubled : 0)
  const isOverdue = (canary: Canary): boolean => hadTimeToInclude(observations, canary)
  // One that may wait in a pool that cannot be read counts as lost when its time is over, or its node has ended.
  const isLost = (canary: Canary): boolean =>
    canary.fate === 'lost' || (canary.fate === 'missing' && (isOverdue(canary) || isLostWithNode(observations, canary)))
  const lost = sent.filter(isLost).length
  const waiting = sent.filter(canary => canary.fate === 'pool' || (canary.fate === 'missing' && !isLost(canary)))
  // Included on a branch that was given up, and back in the pool.
  const moved = sent.filter(({ duringFault, fate }) => duringFault === 'included' && fate === 'pool').length
  const withNode = sent.filter(canary => isLostWithNode(observations, canary)).length
  const figures = { sent: sent.length, included, inPool: pool, lost, doubled, unclear, refused }
  const evidence = sent
    .filter(({ fate }) => fate !== 'included')
    .map(
      ({ id, node, side, fate, blocks, duringFault }) =>
        `${shortHash(id ?? '?')} submitted to ${node} (side ${side + 1}): ${fate}${blocks.length > 0 ? ` at ${blocks.map(({ height }) => height).join(', ')}` : duringFault === 'included' ? ', although it was in a block during the faults' : ''}`,
    )
  const value = `${included} of ${sent.length} included, ${pool} in the pool${moved > 0 ? ` (${moved} returned from a lost branch)` : ''}, ${lost} lost${withNode > 0 ? ` (${withNode} with a node that a fault stopped)` : ''}, ${doubled} duplicated${refused > 0 ? `; ${refused} more refused` : ''}`
  const fields = { limit, figures, evidence }
  if (
    record.testnet.guessesTransactions &&
    sent.every(
      ({ blocks, duringFault, fate }) => blocks.length === 0 && duringFault !== 'included' && fate !== 'included',
    )
  )
    return fail(`${value}; the application may have no use for these transactions, so write \`exec.submit\``, fields)
  const failed = sent.filter(({ fate }) => fate === 'failed')
  if (failed[0])
    return measured(false, { value: `${value}; ${failed.length} failed in a block: ${failed[0].failure}`, ...fields })
  if (lost - (lostTransactions === undefined ? withNode : 0) > allowed || (doubled > 0 && !repeatsTransactions)) {
    const mayWait = sent.some(
      canary => canary.fate === 'missing' && isLost(canary) && !isLostWithNode(observations, canary),
    )
    const doubt = mayWait ? '; the clients do not show their pools, so the lost ones may still wait there' : ''
    // Ids in another form than those of `submit` are never found.
    const mapping =
      mayWait && included + doubled === 0
        ? '; none was found, so check that `transactions` of a block lists the ids that `exec.submit` gives'
        : ''
    const hint =
      doubled > 0 && record.testnet.repeatsTransactions === false
        ? '; a chain that allows that says `promises.repeatsTransactions: true`'
        : ''
    return measured(false, { value: `${value}${doubt}${mapping}${hint}`, ...fields })
  }
  const holders = listed([...new Set(waiting.map(({ node }) => node))])
  if (waiting.some(isOverdue))
    return measured(false, {
      value: `${value}; those sent to ${holders} still wait ${span(observations.ended - faults!.to)} after the faults`,
      ...fields,
    })
  const tookMs = lastInclusionMs(observations)
  if (tookMs > (includedWithinMs ?? Number.POSITIVE_INFINITY))
    return measured(false, { value: `${value}; one waited for ${span(tookMs)} after the faults`, ...fields })
  if (refusing[0]) {
    const reason = refusing[0][1].at(-1)!.refused
    const text = `${value}; every one since the heal was refused by ${listed(refusing.map(([node]) => node))}: ${reason}`
    // A group of nodes that never took one may not be meant to.
    const groupOf = (node: string): string | undefined => observations.nodeOf(node)?.group
    const taking = new Set(sent.map(({ node }) => groupOf(node)))
    const deadline = faults!.to + record.experiment.heal.withinMs
    const hasStopped = refusing.some(
      ([node, own]) =>
        own.length >= CERTAIN_REFUSALS && own.at(-1)!.submittedAt >= deadline && taking.has(groupOf(node)),
    )
    return hasStopped ? measured(false, { value: text, ...fields }) : unmeasured(text, fields)
  }
  if (waiting.length > 0) return unmeasured(`${value}; those sent to ${holders} still wait`, fields)
  if (lostTransactions === undefined ? unclear > 0 : lost + unclear > allowed) {
    const doubt = sent.find(({ fate, doubt }) => fate === 'unknown' && doubt)?.doubt
    return unmeasured(`${value}, ${unclear} unclear${doubt ? `: ${doubt}` : ''}`, fields)
  }
  return included === 0 ? fail(value, fields) : measured(true, { value, ...fields })
}

/** A chain that grew by fewer blocks since the faults may not have had room, or a producer that knows the transaction. */
export const INCLUDING_BLOCKS = 20
/** Of a validator's blocks since the faults, the first may be on the losing branch, and the last may be too new. */
const OWN_BLOCKS = 3

/**
 * Whether the record reaches beyond the limit for inclusion. Without one, beyond that of the heal, on a chain that has grown. Some
 * clients do not offer a transaction twice, so one that a validator holds may wait for that validator's own block.
 */
function hadTimeToInclude(observations: Observations, { node, submittedAt }: Canary): boolean {
  const { record, faults, ended, rounds, nodes, blocks } = observations
  if (!faults) return false
  const { includedWithinMs, withinMs } = record.experiment.heal
  const since = Math.max(faults.to, submittedAt)
  if (includedWithinMs !== undefined) return ended - since >= includedWithinMs
  const recent = [...blocks.known.values()].filter(({ madeAt, maker }) => madeAt > since && maker !== undefined)
  // Where nothing is promised, a validator may leave all blocks to a leader.
  const hasTurns =
    record.testnet.blocks !== 'leader' &&
    nodes.some(({ name, weight }) => name === node && weight > 0) &&
    (record.testnet.blocks !== 'unknown' || blocks.known.values().some(({ maker }) => maker === node))
  const awaitsItsTurn =
    hasTurns && recent.length > 0 && recent.filter(({ maker }) => maker === node).length < OWN_BLOCKS
  return (
    !awaitsItsTurn &&
    ended - faults.to >= withinMs &&
    observations.blocksBetween(heightAt(rounds, since), heightAt(rounds, ended)) >= INCLUDING_BLOCKS
  )
}

/** Returns the longest time that a canary waited for its block after the faults, in milliseconds. */
const lastInclusionMs = ({ record, blocks, faults }: Observations): number =>
  Math.max(
    0,
    ...record.canaries.map(
      ({ blocks: [block], submittedAt }) =>
        (blocks.known.get(block?.hash ?? '')?.madeAt ?? 0) - Math.max(submittedAt, faults?.to ?? Infinity),
    ),
  )
