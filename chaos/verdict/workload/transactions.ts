// The finding `transactions`: the final chain executes each transaction that a node accepted, and none that it must not
// (ADR 12). A transaction that was accepted but is in no block has a *fate*, such as lost or still waiting (fates.ts).

import type { Gap } from '../../../api/results/verdict.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { REPEATS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { type FilledGroup, groupByKey } from '../../history/groups.ts'
import { healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment, timePhrasesOf } from '../../history/wording.ts'
import { blocksByKey, workloadOf } from '../../history/workload/workload.ts'
import { firstSendOf } from '../../history/workload/workload-log.ts'
import { type Answer, type CheckResult, doubts, fails, missedLimit, passes, proofsOf } from '../answer.ts'
import { judgeSendErrors, offersTooLittle } from './errors.ts'
import { forbiddenExecutions, transactionName } from './executions.ts'
import { type Fate, findFate, isAboutToBeRead, type MissingTransaction, unreadPart } from './fates.ts'
import { findUnusedNodes, strandedRemarks } from './unused.ts'
import { isDraining, mayStayFull } from './waiting.ts'

type Send = OperationOf<'send'>

/** What the summary says after the number of transactions with each fate. */
const fateTexts: Readonly<Record<Fate, string>> = {
  restart: 'lost with a node that a fault stopped',
  'full-mempool': 'lost to a full mempool',
  reorg: 'lost in a reorg',
  expiry: 'expired during a fault',
  'offered-once': 'not offered again after a fault',
  lost: 'lost',
  overdue: 'in no block',
  waiting: 'still waiting',
  unclear: 'unclear',
  outbid: 'beaten in a conflict',
  underpriced: 'below the risen base fee',
  blocked: 'behind one that was not executed',
  recent: 'sent too late to judge',
}
const RAISE_FEE = 'let the workload offer a higher fee, for example with `spec.chain.cosmos.gasPrice`'
/** The fates that do not count as a missing transaction at all. */
const harmless: readonly Fate[] = ['outbid', 'blocked', 'recent']
const failing: readonly Fate[] = ['lost', 'overdue']
/** The excused losses after which the workload has to send a replacement. */
const replaced: readonly Fate[] = ['full-mempool', 'restart', 'expiry']
const undecided: readonly Fate[] = ['waiting', 'unclear']

export function checkTransactions(history: RunHistory): CheckResult {
  const { record, faults } = history
  const { violations, doubled } = forbiddenExecutions(history)
  const proofs = proofsOf(violations)
  if (!faults) return { answers: proofs }
  const { lostTransactions, includedWithinMs } = record.experiment.heal
  const within = includedWithinMs === undefined ? '' : ` within ${span(includedWithinMs)}`
  const once = record.testnet.repeatsTransactions ? '' : 'none twice, '
  const fields = '(`heal.lostTransactions`, `heal.includedWithin`, `promises.losesTransactionsOn`)'
  const limit = `at most ${lostTransactions ?? 0} lost, ${once}the others included${within} ${fields}`
  const counts = countTransactions(history)
  const { included, failed, refused, unanswered, missing } = counts
  const sent = included + missing.length
  const byFate = Map.groupBy(missing, ({ fate }) => fate)
  const count = (fates: readonly Fate[]) => fates.reduce((sum, fate) => sum + (byFate.get(fate)?.length ?? 0), 0)
  const wasAnyFound = included > 0 || missing.some(({ transaction }) => transaction.executions.length > 0)
  // Trellis has only guessed what transactions this application takes, and none has succeeded. Losses prove nothing
  // then.
  const isUseless = record.testnet.guessesTransactions && sent > 0 && included === failed
  const losses = isUseless ? [] : [...judgeLosses(history, missing), ...failuresSinceFaults(history, counts)]
  const refusals = refusalsSinceHeal(history)
  const answers = [...proofs, ...losses, ...lateInclusions(history), ...refusals.answers, ...judgeSendErrors(history)]
  const gap = answers.every(({ holds }) => holds) && (isUseless ? uselessTransactions : findGap(history, counts))
  if (gap) {
    const isOpen = count(undecided) > 0
    // The workload's accounts may all be waiting behind transactions that a mempool has lost. It replaces those after a
    // while, so the run goes on until one from after the faults has succeeded.
    const isJammed = count(replaced) > 0 && counts.lastSuccessSentAt < faults.to && !record.workload?.stopped
    // The gap becomes a doubt if the user has set `heal.lostTransactions`, or if the Testnet asks for a load and no
    // transaction was accepted.
    const isOwed = lostTransactions !== undefined || (sent === 0 && record.testnet.load.rate && record.workload?.rate)
    if (!isOwed && !isOpen) return { answers: [...answers, passes(gap.reason, isJammed)], gaps: [gap] }
    return { answers: [...answers, doubts('missing-data', gap.reason, isOpen)], limit }
  }
  const parts: (readonly [number, string])[] = [
    [failed, 'of them failed'],
    ...Object.entries(fateTexts).map(([fate, text]) => [count([fate as Fate]), text] as const),
    [doubled, 'duplicated'],
    [refused, 'more refused'],
    [unanswered, 'more without a clear answer'],
    [record.workload?.unchecked ?? 0, 'more not recorded'],
    [record.workload?.skipped ?? 0, 'more due and not sent'],
  ]
  const summary = [`${included} of ${sent} included`, ...parts.flatMap(part => (part[0] > 0 ? part.join(' ') : []))]
  const excused = missing.length - count(harmless)
  return {
    answers: [...answers, passes(summary.join(', '), byFate.has('recent'))],
    limit,
    checked: { count: sent - count(['recent']), unit: 'transaction' },
    passTitle: excused > 0 && `${plural(excused, 'missing transaction')} excused`,
    gaps: findUnusedNodes(history),
    remarks: [
      ...refusals.remarks,
      ...strandedRemarks(history),
      // Ids in another form than those of `submit` are never found.
      ...(wasAnyFound || sent === 0
        ? []
        : ['no transaction was found: a block must list the ids that `exec.submit` gives']),
    ],
    figures: { sent, included, failed, lost: excused - count(undecided), doubled, refused },
  }
}

const isAccepted = ({ outcome }: Send): boolean => outcome === 'ok'

/** Counts the transactions by what happened to them. Only the few that are missing need a closer look. */
function countTransactions(history: RunHistory) {
  const { log, keptExecutions, includedIn } = workloadOf(history)
  const counts = { included: 0, refused: 0, unanswered: 0, lastSuccessSentAt: -Infinity }
  const failures: { send: Send; reason: string; at: number }[] = []
  const missing: MissingTransaction[] = []
  for (const transaction of log.sent) {
    const { sends } = transaction
    const executions = keptExecutions(transaction)
    if (executions.length > 0) counts.included++
    if (executions.some(({ result }) => result.failure === undefined))
      counts.lastSuccessSentAt = Math.max(counts.lastSuccessSentAt, firstSendOf(transaction).end)
    else if (executions[0]) {
      const reason = required(executions[0].result.failure, 'the failure of a transaction')
      const { seenAt } = required(includedIn(transaction), 'the block of a transaction')
      failures.push({ send: firstSendOf(transaction), reason, at: seenAt })
    } else if (sends.some(isAccepted)) missing.push(findFate(history, transaction))
    else counts[sends.every(({ outcome }) => outcome === 'failed') ? 'refused' : 'unanswered']++
  }
  return { ...counts, failed: failures.length, failures, missing }
}

type Counts = ReturnType<typeof countTransactions>

/** Returns a failure if Trellis' transactions succeeded until the faults, and since then only fail in their blocks. */
function failuresSinceFaults(history: RunHistory, { failures, lastSuccessSentAt, missing }: Counts): Answer[] {
  const { record, lastRoundAt, deadline } = history
  const faults = faultSpanOf(history)
  const didWork = lastSuccessSentAt > -Infinity && failures.every(({ at }) => at > faults.from)
  const since = failures.filter(({ send }) => send.start >= faults.to)
  // Without a `rate`, all transactions are the user's own. Those may be meant to fail, so `findGap` reports them.
  if (!record.workload?.rate || !didWork || lastSuccessSentAt >= faults.to || since.length < REPEATS) return []
  const { at, reason } = required(since[0], 'the first failure after the faults')
  const { after } = timePhrasesOf(history)
  const text = `all ${since.length} transactions from ${after} failed in their blocks, and none before: ${reason}`
  const operations = since.slice(0, REPEATS).map(({ send }) => send)
  const isOpen = lastRoundAt < deadline || missing.some(({ fate }) => fate === 'waiting')
  return [fails('promise', { text, at, operations, limit: `transactions still succeed ${after}` }, isOpen)]
}

const uselessTransactions: Gap = {
  reason: "the application may have no use for Trellis' transactions",
  fix: 'write `exec.submit`',
  isPromised: false,
}

/** Returns why a run in which nothing went wrong has not tested the promise. */
function findGap(history: RunHistory, counts: Counts): Gap | undefined {
  const { included, failed, failures, missing, lastSuccessSentAt } = counts
  const failure = failures.at(-1)?.reason
  const { rate, whyNoSending, whyUnsent, stopped } = history.record.workload ?? {}
  const because = (why: string | undefined): string => (why ? `: ${why}` : '')
  const fix = 'see why with `trellis check FILE`'
  if (workloadOf(history).log.sent.length === 0 && (whyNoSending || rate === 0)) {
    const [why, ...advice] = (whyNoSending ?? 'the workload is off; set `spec.load.rate`').split('; ')
    const fix = advice.join('; ') || 'add `exec.submit`, or a workload of your own'
    return { reason: `Trellis sent no transactions: ${why}`, fix, isPromised: false }
  }
  if (included + missing.length === 0) return { reason: `no node took a transaction${because(whyUnsent)}`, fix }
  if (included === 0)
    return { reason: 'no transaction was included', fix: 'set `heal.lostTransactions` to excuse fewer' }
  if (included === failed) return { reason: `all transactions failed in their blocks${because(failure)}`, fix }
  const hasTried = rate || failures.some(({ send }) => send.start >= faultSpanOf(history).to)
  // In a run without faults, a workload that has stopped early has missed nothing.
  const isComplete = stopped && history.windows.length === 0
  if (hasTried && !isComplete && lastSuccessSentAt < faultSpanOf(history).to) {
    const reason = `no transaction from ${timePhrasesOf(history).after} succeeded${because(stopped?.reason ?? (failure || whyUnsent))}`
    return { reason, fix: 'see `spec.load`, and the errors in the report' }
  }
  const { holes } = unreadPart(history)
  return (
    holes[0] && {
      reason: `the results of ${plural(holes.length, 'block')} were not read, the first at height ${holes[0].height}`,
      fix: 'let the nodes keep the results of blocks for longer, or lower `spec.load.rate`',
    }
  )
}

/** Returns one answer for all transactions of a node that have the same fate, the largest group first. */
function judgeLosses(history: RunHistory, missing: readonly MissingTransaction[]): Answer[] {
  const allowed = history.record.experiment.heal.lostTransactions ?? 0
  const lost = missing.filter(({ fate }) => failing.includes(fate))
  const open = missing.filter(({ fate }) => undecided.includes(fate))
  if (lost.length + open.length <= allowed) return []
  const owed = lost.length > allowed ? [...lost, ...open] : open
  const groups = groupByKey(owed, ({ fate, isPooled, send }) => `${fate} ${isPooled} ${send.node}`)
  return [...groups.values()].sort((a, b) => b.length - a.length).map(group => judgeGroup(history, group))
}

/** Returns the answer on missing transactions that have the same fate and were sent to the same node. */
function judgeGroup(history: RunHistory, group: FilledGroup<MissingTransaction>): Answer {
  const { record, lastRoundAt, deadline } = history
  const { transaction, send, fate, isPooled, replacement } = group[0]
  const operations = group
    .slice(0, REPEATS)
    .flatMap(it => [it.send, it.replacement ?? it.transaction.absences?.get(send.node) ?? []].flat())
  const others = group.length > 1 ? `; the same goes for ${group.length - 1} more that ${send.node} took` : ''
  const say = (what: string) => {
    const text = `${transactionName(history, send)} ${what}${others}`
    return { text, at: send.start, nodes: [send.node], operations }
  }
  // The workload goes on between two stages of faults, so some transactions always wait. Only those from before the
  // heal delay the next stage.
  const healedAt = healOf(history)?.at ?? Infinity
  if (fate === 'unclear') {
    const why = replacement ? 'it was replaced before it was overdue' : 'it may be in a block that was not read'
    const text = `has an unclear fate: ${send.id === undefined ? (send.reason ?? 'it cannot be looked for') : why}`
    const sought = group.filter(({ send, replacement }) => send.id !== undefined && !replacement)
    const delaysStage = sought.some(({ send }) => send.start < healedAt && isAboutToBeRead(history, send.start))
    return { ...doubts('missing-data', say(text), sought.length > 0), delaysStage }
  }
  const height = transaction.executions[0]?.block.height ?? send.height
  const place = isPooled ? 'still waits in a pool' : 'is in no block'
  const where = fate === 'lost' ? 'is lost' : place
  const state = height === undefined ? where : `${where}, although a node had executed it at height ${height}`
  const to = unreadPart(history).readUntil
  if (fate === 'waiting') {
    const said = say(isDraining(history, to) ? `${state}, and a backlog is still draining` : state)
    return { ...doubts('too-short', said), delaysStage: send.start < healedAt }
  }
  const { includedWithinMs } = record.experiment.heal
  if (fate === 'overdue' && includedWithinMs !== undefined) {
    const from = Math.max(history.calm.from, send.end)
    const miss = { from, to, missedMs: to - from - includedWithinMs }
    return missedLimit(history, miss, say(`${state} after ${span(to - from)} (\`heal.includedWithin\`)`))
  }
  const lastSentAt = required(group.at(-1), 'the last transaction of a group').send.start
  // An interruption may have lost the transaction with its node, with the only peer that got it, or with its block. It
  // must explain the whole group, so it counts only if it came after the last send.
  const causes = {
    arose: { from: lastSentAt, to: lastRoundAt },
    premises: ['calm', 'chain'] as const,
    lastAt: lastSentAt,
    symptom: isPooled ? ('stuck-transaction' as const) : ('lost-transaction' as const),
    suspects: record.testnet.offersTransactionsOnce ? [] : [send.node],
  }
  const said = say(
    fate === 'lost' ? state : `${state}, ${span(to - faultSpanOf(history).to)} ${timePhrasesOf(history).after}`,
  )
  // A node may put a transaction that it no longer shows back into its mempool. So the run goes on until more losses
  // are certain than `heal.lostTransactions` allows.
  const certain = group.filter(it => it.isSettled || ((it.replacement || it.isFinal) && lastRoundAt >= deadline))
  return fails('promise', { ...said, ...causes }, certain.length <= (record.experiment.heal.lostTransactions ?? 0))
}

/** Returns the answer on the transaction that missed `heal.includedWithin` by the most. */
function lateInclusions(history: RunHistory): Answer[] {
  const { includedWithinMs } = history.record.experiment.heal
  if (includedWithinMs === undefined) return []
  const { log, includedIn } = workloadOf(history)
  const late = log.sent.flatMap(transaction => {
    const block = includedIn(transaction)
    const send = transaction.sends.find(isAccepted)
    if (!block || !send) return []
    const from = Math.max(send.end, history.calm.from)
    const to = blocksByKey(history).get(block.hash)?.notBefore ?? -Infinity
    const missedMs = to - from - includedWithinMs
    return missedMs > 0 ? { transaction, send, height: block.height, miss: { from, to, missedMs } } : []
  })
  // A transaction whose predecessor was lost had to wait until its sender replaced that one. That is not the chain's
  // delay, and the same goes for the transactions that follow it.
  const held = new Set<unknown>()
  for (const { transaction, send } of late) {
    const parent = send.follows === undefined ? undefined : log.find(send.follows)
    if (parent && (!includedIn(parent) || held.has(parent))) held.add(transaction)
  }
  const owed = late.filter(({ transaction }) => !held.has(transaction))
  if (owed.length === 0) return []
  const { send, height, miss } = owed.reduce((a, b) => (b.miss.missedMs > a.miss.missedMs ? b : a))
  const others = owed.length > 1 ? `, and ${owed.length - 1} more also waited too long` : ''
  const waited = `waited ${span(miss.to - miss.from)} for block ${height}${others} (\`heal.includedWithin\`)`
  const text = `${transactionName(history, send)} ${waited}`
  return [missedLimit(history, miss, { text, nodes: [send.node], operations: [send] })]
}

/**
 * Judges the nodes that have refused every transaction since the heal. A node must accept one again within
 * `heal.within`. A group of nodes that never accepted one may not be meant to.
 */
function refusalsSinceHeal(history: RunHistory): { answers: Answer[]; remarks: string[] } {
  const { record, expected, deadline, nodeOf } = history
  const observedAt = record.phases.find(({ phase }) => phase === 'observe')?.at ?? healOf(history)?.last.at ?? Infinity
  const tookAt = new Map<string, number>()
  const refusals = new Map<string, Send[]>()
  for (const { sends, executions } of workloadOf(history).log.sent) {
    const wasTaken = sends.some(isAccepted)
    for (const send of sends) {
      const { node, start, isReplacement } = send
      if (isAccepted(send) || (sends.length === 1 && executions.length > 0))
        tookAt.set(node, Math.max(start, tookAt.get(node) ?? start))
      // A refusal does not count if some node has accepted the same transaction, or if it was meant to replace one. The
      // node may rightly refuse a duplicate or a rival.
      else if (start >= observedAt && !isReplacement && !wasTaken) refusals.getOrInsert(node, []).push(send)
    }
  }
  const taking = new Set(tookAt.keys().map(node => nodeOf(node)?.group))
  const remarks: string[] = []
  const answers = [...refusals].flatMap(([node, refused]) => {
    if (!expected.includes(node) || (tookAt.get(node) ?? -Infinity) >= observedAt) return []
    const first = required(refused[0], 'the first refusal of node', node)
    const last = required(refused.at(-1), 'the last refusal of node', node)
    const { start: from } = first
    const { start: to, reason = 'no reason', isPoolFull } = last
    const all = `all ${plural(refused.length, 'transaction')} ${record.experiment.faults.length > 0 ? 'since the heal' : timePhrasesOf(history).after}`
    const text = `${node} refused ${all}, the last ${moment(history, to)}: ${reason}`
    if (isPoolFull && mayStayFull(history, node)) {
      remarks.push(
        `the mempool of ${node} stayed full: it makes no blocks, and its peers had no room for what it holds`,
      )
      return []
    }
    const said = { text, operations: [first, last] }
    const mustTake = taking.has(nodeOf(node)?.group)
    if (refused.length < REPEATS || to < deadline || (isPoolFull && isDraining(history, to)))
      return { ...doubts('too-short', said), delaysStage: mustTake }
    if (offersTooLittle(last)) return doubts('missing-data', { ...said, text: `${text}; ${RAISE_FEE}` })
    if (!mustTake) return doubts('missing-data', said)
    return missedLimit(history, { from, to, node, missedMs: (to - from) / 2 }, said)
  })
  return { answers, remarks }
}
