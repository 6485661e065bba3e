// Finding: the canary transactions that were sent to every side during the faults, and after the heal, are in the chain.

import { shortHash } from '../../../api/hash.ts'
import type { Gap } from '../../../api/verdict.ts'
import { plural, span } from '../../../foundation/format.ts'
import { listed } from '../../../foundation/listed.ts'
import { INCLUDING_BLOCKS, REPEATS, RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { heightAt } from '../../history/rounds.ts'
import { wasEndedSince } from '../../history/timeline.ts'
import { moment } from '../../history/wording.ts'
import type { Canary } from '../../journal/record.ts'
import { type Answer, type CheckResult, doubts, fails, missedLimit, passes, type Statement } from '../answer.ts'

export function checkCanaries(history: RunHistory): CheckResult {
  const { record, faults } = history
  if (!faults) return { answers: [] }
  const { lostTransactions, includedWithinMs } = record.experiment.heal
  const { repeatsTransactions = false, guessesTransactions } = record.testnet
  const within = includedWithinMs === undefined ? '' : ` within ${span(includedWithinMs)}`
  const limit = `at most ${lostTransactions ?? 0} lost, ${repeatsTransactions ? '' : 'none twice, '}the others included${within} (\`heal.lostTransactions\`, \`heal.includedWithin\`)`
  // A limit of the user must be measured for a pass.
  const untested = (gap: Gap, isOpen = false): CheckResult =>
    lostTransactions === undefined && !isOpen
      ? { answers: [], gaps: [gap] }
      : { answers: [doubts('missing-data', gap.reason, isOpen)], limit }
  const sent = record.canaries.filter(({ fate }) => fate !== 'refused')
  const refusals = refusalsSinceHeal(history, sent)
  const unsendable = record.canaries.find(({ isUnsendable }) => isUnsendable)?.refused
  if (record.canaryAccounts === 0 || (sent.length === 0 && unsendable)) {
    const reason = `Trellis cannot create transactions for these clients${unsendable ? `: ${unsendable}` : ''}`
    return untested({ reason, fix: 'add `exec.submit`', isPromised: false })
  }
  if (sent.length === 0 && refusals.length > 0) return { answers: refusals, limit }
  if (sent.length === 0)
    return untested({
      reason: 'no node took a canary transaction',
      fix: 'see with `trellis check FILE` why they refuse',
    })
  const found = sent.filter(
    ({ blocks, duringFault, fate }) => blocks.length > 0 || duringFault === 'included' || fate === 'included',
  )
  if (guessesTransactions && found.length === 0)
    return untested(
      {
        reason: 'the application may have no use for the canary transactions',
        fix: 'write `exec.submit`',
        isPromised: false,
      },
      sent.some(canary => !hadTime(history, canary)),
    )
  const count = (fate: Canary['fate']): number => sent.filter(canary => canary.fate === fate).length
  const included = count('included') + (repeatsTransactions ? count('doubled') : 0)
  const lost = sent.filter(({ fate }) => fate === 'lost' || fate === 'missing')
  // Nodes keep waiting transactions in memory. Without a limit, those that ended with their node are no fault of the network.
  const withNode = lost.filter(canary => hasEndedWithNode(history, canary))
  const isExcused = (canary: Canary): boolean =>
    withNode.includes(canary) || (canary.fate === 'missing' && mayNotReachValidator(history, canary))
  const owed = lostTransactions === undefined ? lost.filter(canary => !isExcused(canary)) : lost
  const unclear = sent.filter(({ fate }) => fate === 'unknown')
  const allowed = lostTransactions ?? 0
  // A limit also covers those that stay in a pool, because some clients do not offer a transaction twice.
  const mayWait = (canary: Canary): boolean =>
    owed.length + unclear.length + count('pool') <= allowed || mayNotReachValidator(history, canary)
  const each = (some: readonly Canary[], judge: (canary: Canary) => Answer[]): Answer[] =>
    some.flatMap(canary => judge(canary).map(answer => ({ at: canary.submittedAt, nodes: [canary.node], ...answer })))
  const answers = [
    ...each(sent, canary => (canary.fate === 'pool' && mayWait(canary) ? [] : judgeInclusion(history, canary))),
    ...each(owed.length > allowed ? owed : [], canary => [judgeLoss(history, canary, withNode.includes(canary))]),
    ...each(owed.length + unclear.length > allowed ? unclear : [], canary => [unclearFate(history, canary)]),
    ...refusals,
  ]
  if (answers.length === 0 && included === 0)
    return untested({
      reason: 'no canary transaction was included',
      fix: 'set `heal.lostTransactions` to excuse fewer',
    })
  const refused = record.canaries.length - sent.length
  const summary = [
    `${included} of ${sent.length} included`,
    withNode.length > 0 && `${withNode.length} lost with a node that a fault stopped`,
    lost.length > withNode.length && `${lost.length - withNode.length} lost`,
    count('pool') > 0 && `${count('pool')} in a pool`,
    count('doubled') > 0 && `${count('doubled')} duplicated`,
    refused > 0 && `${refused} more refused`,
  ]
  return {
    answers: [...answers, passes(summary.filter(Boolean).join(', '))],
    limit,
    checked: { count: sent.length, unit: 'transaction' },
    passTitle: included < sent.length && `${plural(sent.length - included, 'missing transaction')} excused`,
    // Ids in another form than those of `submit` are never found.
    remarks:
      found.length > 0 ? [] : ['no canary transaction was found: a block must list the ids that `exec.submit` gives'],
    figures: { sent: sent.length, included, lost: lost.length, doubled: count('doubled'), refused },
  }
}

const hasEndedWithNode = (history: RunHistory, { node, submittedAt }: Canary): boolean =>
  history.stopped.has(node) || wasEndedSince(history, node, submittedAt)

/** A fault may have taken the only offer of the transaction. A limit of the user demands its inclusion all the same. */
function mayNotReachValidator(history: RunHistory, canary: Canary): boolean {
  const { testnet, experiment } = history.record
  if (!testnet.offersTransactionsOnce || canary.submittedAt > history.faults!.to) return false
  if ((experiment.heal.lostTransactions ?? experiment.heal.includedWithinMs) !== undefined) return false
  return history.nodeOf(canary.node)!.weight === 0 || hasEndedWithNode(history, canary)
}

const nameOf = (history: RunHistory, { id, node, submittedAt }: Canary): string =>
  `transaction ${shortHash(id ?? '?')}, which ${node} took ${moment(history, submittedAt)},`

function judgeInclusion(history: RunHistory, canary: Canary): Answer[] {
  const { record, faults, blocks } = history
  const name = nameOf(history, canary)
  const heights = listed(canary.blocks.map(({ height }) => `${height}`))
  const at = blocks.known.get(canary.blocks.at(-1)?.hash ?? '')?.madeAt ?? history.ended
  if (canary.fate === 'failed')
    return [fails('proof', { text: `${name} failed in block ${heights}: ${canary.failure}`, at })]
  const limit = 'a chain that allows that says `promises.repeatsTransactions: true`'
  if (canary.fate === 'doubled' && !record.testnet.repeatsTransactions)
    return [fails('proof', { text: `${name} was included twice: it is in the blocks ${heights}`, at, limit })]
  if (canary.fate === 'pool')
    return [judgeWait(history, canary, `${name} still waits in a pool${returnedText(canary)}`)]
  const from = Math.max(canary.submittedAt, faults!.to)
  const to = blocks.known.get(canary.blocks[0]?.hash ?? '')?.notBefore ?? from
  const missedMs = to - from - (record.experiment.heal.includedWithinMs ?? Infinity)
  const text = `${name} waited ${span(to - from)} for block ${heights} (\`heal.includedWithin\`)`
  return missedMs > 0 ? [missedLimit(history, { from, to, missedMs }, text)] : []
}

function unclearFate(history: RunHistory, canary: Canary): Answer {
  const why = canary.doubt ? `: ${canary.doubt}` : ''
  return doubts('missing-data', `the fate of ${nameOf(history, canary)} is unclear${why}`, true)
}

const returnedText = ({ duringFault }: Canary): string =>
  duringFault === 'included' ? ', although it was in a block during the faults' : ''

/** One that is in no block may wait in a pool that cannot be read. One that is in no pool either may still be on its way back. */
function judgeLoss(history: RunHistory, canary: Canary, isWithNode: boolean): Answer {
  const name = nameOf(history, canary)
  if (canary.fate === 'missing' && !isWithNode)
    return judgeWait(history, canary, `${name} is in no block${returnedText(canary)}`)
  const isOpen = history.lastRoundAt < Math.max(history.deadline, canary.submittedAt + RESPONDS_WITHIN_MS)
  const text = `${name} is lost${returnedText(canary)}`
  return fails('promise', { text, ...whatCanLose(history, canary) }, isOpen)
}

/** Returns what can excuse a missing transaction: it may have gone with its node, its only receiver or its block. */
const whatCanLose = ({ record, lastRoundAt }: RunHistory, { node, submittedAt }: Canary): Omit<Statement, 'text'> => ({
  arose: { from: submittedAt, to: lastRoundAt },
  premises: ['calm', 'chain'],
  suspects: record.testnet.offersTransactionsOnce ? [] : [node],
})

function judgeWait(history: RunHistory, canary: Canary, text: string): Answer {
  const { record, faults, lastRoundAt: to } = history
  if (!hadTime(history, canary)) return doubts('too-short', text)
  const { includedWithinMs } = record.experiment.heal
  // Without a limit it has the longest observation, which counts blocks and not time.
  if (includedWithinMs === undefined)
    return fails(
      'promise',
      { text: `${text}, ${span(to - faults!.to)} after the faults`, ...whatCanLose(history, canary) },
      true,
    )
  const from = Math.max(faults!.to, canary.submittedAt)
  const miss = { from, to, missedMs: to - from - includedWithinMs }
  return missedLimit(history, miss, `${text} after ${span(to - from)} (\`heal.includedWithin\`)`)
}

/**
 * Whether the record reaches beyond the limit for inclusion. Without one, beyond that of the heal, on a chain that has grown. Some
 * clients do not offer a transaction twice, so one that a validator holds may wait for that validator's own block.
 */
function hadTime(history: RunHistory, { node, submittedAt }: Canary): boolean {
  const { record, faults, ended, deadline, rounds, blocks } = history
  const { includedWithinMs } = record.experiment.heal
  const since = Math.max(faults!.to, submittedAt)
  if (includedWithinMs !== undefined) return ended - since >= includedWithinMs
  const makers = [...blocks.known.values()].flatMap(({ madeAt, maker }) => (madeAt > since ? (maker ?? []) : []))
  const { blocks: schedule } = record.testnet
  // Where nothing is promised, a validator may leave all blocks to a leader.
  const hasTurns =
    schedule !== 'leader' &&
    history.nodeOf(node)!.weight > 0 &&
    (schedule !== 'unknown' || blocks.known.values().some(({ maker }) => maker === node))
  if (hasTurns && makers.length > 0 && makers.filter(maker => maker === node).length < REPEATS) return false
  const grown = history.blocksBetween(heightAt(rounds, since), heightAt(rounds, ended))
  return ended >= deadline && grown >= INCLUDING_BLOCKS
}

/** A node must take a canary again within `heal.within`. A group of nodes that never took one may not be meant to. */
function refusalsSinceHeal(history: RunHistory, sent: readonly Canary[]): Answer[] {
  const { record, expected, deadline, nodeOf } = history
  const observedAt = record.phases.find(({ phase }) => phase === 'observe')?.at ?? Infinity
  const late = record.canaries.filter(
    ({ node, submittedAt, isUnsendable }) => submittedAt >= observedAt && expected.includes(node) && !isUnsendable,
  )
  const taking = new Set(sent.map(({ node }) => nodeOf(node)?.group))
  return [...Map.groupBy(late, ({ node }) => node)].flatMap(([node, own]) => {
    if (own.some(({ fate }) => fate !== 'refused')) return []
    const [{ submittedAt: from }, { submittedAt: to, refused }] = [own[0]!, own.at(-1)!]
    const text = `${node} refused all ${plural(own.length, 'transaction')} since the heal, the last ${moment(history, to)}: ${refused}`
    if (own.length < REPEATS || to < deadline) return doubts('too-short', text)
    if (!taking.has(nodeOf(node)?.group)) return doubts('missing-data', text)
    return missedLimit(history, { from, to, node, missedMs: (to - from) / 2 }, text)
  })
}
