// Gives one finding for each bridge: once both chains have healed, every transfer has arrived once or was refunded, and
// the money that one chain holds equals what the other has issued. A *route* is one direction of a bridge, and a
// *reading* is one poll of its transfers on both chains. A *payment* is the credit of a transfer on the destination, or
// its refund on the source. A *probe* is a transfer that is sent to show that the route works.
//
// Two chains cannot be read at the same moment, and a reorg may take back a credit. So a wrong state counts only if two
// consecutive readings show it, and if it outlasts the bridge's time limit. A second payment or an unpaid transfer that
// disappears again is still a problem, unless the chain has dropped the block that contained it.

import type { Transfer } from '../../../api/testnet/bridge.ts'
import { mayForgetBlocks } from '../../../api/testnet/promises.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { serviceHistoryOf } from '../../faults/history-of.ts'
import { lastCrossedAt } from '../../history/chain/boundaries.ts'
import { deepestReorgs } from '../../history/chain/reorgs.ts'
import { DEEP_BLOCKS, RESPONDS_WITHIN_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { groupByKey } from '../../history/groups.ts'
import { followsWithinMs, healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { heightAt } from '../../history/rounds.ts'
import { isWithin } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { isInFlight, isPaid, type SeenTransfer, transfersOf } from '../../history/workload/transfers.ts'
import type { RouteRecord } from '../../journal/record.ts'
import {
  type Answer,
  doubts,
  fails,
  missedLimit,
  type NamedResult,
  passes,
  type Statement,
  unlessExcused,
} from '../answer.ts'
import { hasEndedProcess } from '../durability/lost-blocks.ts'
import { droppedWith } from './dropped-blocks.ts'
import { connectorsOf, explainExpiry, testnetsOnRoute, trustedSpan } from './expiry.ts'

/** Returns the results of all bridges. `chains` has the histories of all testnets of the run. */
export function checkBridges(routes: readonly RouteRecord[], chains: ReadonlyMap<string, RunHistory>): NamedResult[] {
  return [...groupByKey(routes, ({ bridge }) => bridge)].map(([name, ofBridge]) => {
    const { from, to, withinMs } = ofBridge[0]
    const ends = [from, to].map(testnet => required(chains.get(testnet), 'the history of testnet', testnet))
    const answers = ofBridge.flatMap(route => judgeRoute(route, ends, [...chains.values()]))
    const transfers = ofBridge.flatMap(transfersOf)
    const count = (has: (transfer: SeenTransfer) => unknown): number => transfers.filter(has).length
    const paidOnce = (how: 'arrived' | 'refunded'): number =>
      count(it => it[how].length === 1 && it.arrived.length + it.refunded.length === 1)
    const figures = { arrived: paidOnce('arrived'), refunded: paidOnce('refunded') }
    const refunds =
      figures.refunded > 0 ? ` and ${figures.refunded} ${figures.refunded > 1 ? 'were' : 'was'} refunded` : ''
    const way = ofBridge.length > 1 ? `between ${from} and ${to}` : `from ${from} to ${to}`
    return {
      id: `bridge-${name}`,
      group: 'safety',
      title: `No money lost in ${name}`,
      answers: [passes(`${plural(figures.arrived, 'transfer')} ${way} arrived once${refunds}`), ...answers],
      limit: `within ${span(withinMs)} of the heal (\`within\` of the bridge), each transfer has arrived once or was refunded`,
      checked: { count: count(isPaid), unit: 'transfer' },
      figures,
    }
  })
}

/** Returns since when both chains of a route have been healed; undefined while one is not. */
export function healedSince(ends: readonly RunHistory[]): number | undefined {
  const times = ends.map(history =>
    history.record.experiment.expect === 'apart' ? history.faults?.to : healOf(history)?.last.at,
  )
  return times.every(at => at !== undefined) ? Math.max(...times) : undefined
}

/**
 * Returns since when a transfer shows that the route works: after the heal, and after the boundaries that its chains
 * have waited for.
 */
export const probedSince = (ends: readonly RunHistory[], healedAt: number): number =>
  Math.max(healedAt, ...ends.map(lastCrossedAt))

/**
 * Returns the probes: the transfers that were sent after this time, and so show whether the route has worked since
 * then. A chain may list a transfer long after it was sent, so the time at which it appeared does not tell. Each send
 * has its own amount, by which its transfer is found. If no amount matches, as with a bridge that lists none, the
 * transfers are matched with the sends by their order.
 */
export function probesOf(route: RouteRecord, since: number): SeenTransfer[] {
  const sends = route.sends.filter(({ failure }) => !failure)
  const later = sends.filter(({ at }) => at >= since)
  const firstReadAt = route.readings.find(({ failure }) => !failure)?.at ?? 0
  const ofRun = transfersOf(route).filter(({ seenAt }) => seenAt > firstReadAt)
  const withAmountOf = (selected: typeof sends): SeenTransfer[] => {
    const amounts = new Set(selected.map(({ amount }) => amount))
    return ofRun.filter(({ sent }) => amounts.has(Number(sent)))
  }
  const found = withAmountOf(sends).length > 0 ? withAmountOf(later) : ofRun.slice(sends.length - later.length)
  return found.filter(({ seenAt, sent }) => seenAt > (later[0]?.at ?? Infinity) && sent !== undefined)
}

/**
 * Returns whether a later reading shows that all transfers up to this time are complete. `source` is the history of the
 * route's source chain.
 */
export function isSettledUpTo(route: RouteRecord, until: number, source: RunHistory): boolean {
  const last = route.readings.findLast(({ at, failure }) => at > until && !failure)
  // Once a light client has expired, no transfer can be relayed any more, so those in flight are not waited for.
  const isOpen = (transfer: SeenTransfer) =>
    (isInFlight(transfer) && !last?.expired?.length) || whyWrong(transfer, route, source)
  return last !== undefined && !transfersOf(route).some(transfer => transfer.seenAt <= until && isOpen(transfer))
}

/** Returns why no transfer has crossed the route since this time. */
export function whyNoTransfer(route: RouteRecord, since: number): string {
  const { from, to, sends, readings } = route
  const unread = readings.at(-1)?.failure
  if (unread) return `the transfers from ${from} to ${to} cannot be read: ${unread}`
  if (probesOf(route, since).length > 0) return `no new transfer from ${from} has arrived on ${to}`
  const refusal = sends.at(-1)?.failure
  return refusal
    ? `no transfer to ${to} could be sent on ${from}: ${refusal}`
    : `${from} shows no new transfer to ${to}`
}

/** Returns the history of the chain at one end of a route. */
function endNamed(ends: readonly RunHistory[], name: string): RunHistory {
  const end = ends.find(({ record }) => record.testnet.name === name)
  return required(end, 'the history of testnet', name)
}

/**
 * Returns the failures and doubts of one route: wrong, late or vanished transfers, wrong totals, expired light clients,
 * and a lack of evidence. `ends` are the histories of its two chains, and `all` those of the whole run.
 */
function judgeRoute(route: RouteRecord, ends: readonly RunHistory[], all: readonly RunHistory[]): Answer[] {
  const { from, to, sends, withinMs } = route
  const since = healedSince(ends)
  if (since === undefined)
    return [doubts('too-short', `the transfers cannot be judged before ${from} and ${to} have healed`)]
  const readings = route.readings.filter(({ at, failure }) => at >= since && !failure)
  const probedAt = probedSince(ends, since)
  const unproven = doubts(
    'missing-data',
    `after the ${probedAt > since ? 'boundary' : 'heal'} ${whyNoTransfer(route, probedAt)}`,
    (route.readings.at(-1)?.at ?? 0) < probedAt + withinMs,
  )
  if (readings.length < 2) return [unproven]
  const { at, expired = [] } = required(readings.at(-1), 'the last reading of the route from', from)
  const onRoute = testnetsOnRoute(route, all)
  /**
   * Returns the answer on something that is wrong in the last reading, and that first showed at `seenAt`. `isLate`
   * means that the transfer is only overdue, which a late machine or a stopped relayer can excuse.
   */
  const judgeProblem = (
    said: Statement,
    { seenAt, changedAt }: Pick<SeenTransfer, 'seenAt' | 'changedAt'>,
    isLate: boolean,
  ): Answer => {
    const begun = Math.max(since, seenAt)
    // It is too early if only the last reading shows this state, or if the bridge still has time to correct it.
    if (changedAt === at || at < begun + withinMs) return doubts('too-short', said)
    if (!isLate) return unlessDataWasTaken(fails('proof', said), ends, onRoute)
    const down = keptDown(route, all)
    if (down.length > 0) return doubts('missing-data', `${said.text}, but a fault keeps ${listed(down)} down`)
    const answers = onRoute.map(({ history }) =>
      missedLimit(history, { from: begun, to: at, missedMs: at - begun - withinMs }, said),
    )
    // A longer wait makes up for the time that the machine has lost.
    const doubt = answers.find(({ holds }) => holds === null)
    return doubt ? { ...doubt, isOpen: true } : required(answers[0], 'a testnet on the route from', from)
  }
  const transfers = transfersOf(route)
  const source = endNamed(ends, from)
  // Other programs may go on sending transfers, so that some are always in flight. The run waits only for those that
  // had appeared shortly after its own last send, or after the heal if that is later.
  const lastOwnAt =
    Math.max(since, sends.at(-1)?.at ?? 0) + Math.max(...ends.map(({ record }) => followsWithinMs(record.testnet)))
  const waiting = transfers.filter(transfer => isInFlight(transfer) && transfer.seenAt <= lastOwnAt)
  const named = ({ id, sent, arrived }: SeenTransfer): string =>
    `transfer ${id}${(sent ?? arrived[0]) ? ` of ${sent ?? arrived[0]}` : ''} from ${from} to ${to}`
  const wrong = transfers.flatMap(transfer => {
    const why = whyWrong(transfer, route, source)
    const at = transfer.overpaidAt ?? transfer.changedAt
    return why ? judgeProblem({ text: `${named(transfer)} ${why}`, at }, { seenAt: at, changedAt: at }, false) : []
  })
  // A wrong transfer also makes the totals wrong, but its message is more useful, because it names the transfer. While
  // it is still only a doubt, the totals are not judged, or their failure would end the run first.
  const isExplained = wrong.length > 0 && wrong.every(({ holds }) => holds === null)
  const ofTotals = isExplained
    ? []
    : judgeTotals(route, readings, transfers, (said, seenAt) =>
        judgeProblem(said, { seenAt, changedAt: seenAt }, false),
      )
  wrong.push(...transfers.flatMap(transfer => judgeTakenBack(transfer, named(transfer), route, ends, onRoute)))
  wrong.push(...transfers.flatMap(transfer => judgeVanished(transfer, named(transfer), route, source)))
  const changed = transfers.find(({ changedAt, seenAt }) => changedAt === at && seenAt <= lastOwnAt)
  const unsettled = changed ? [doubts('too-short', `${named(changed)} was read only once in its last state`)] : []
  if (route.readings.slice(-2).every(({ failure }) => failure)) unsettled.push(unproven)
  if (expired.length > 0) {
    const trusted = expired.map(client => trustedSpan(client, source.record.timeJumps))
    // The expiry excuses the transfers that are stuck, except one that was overdue while the client still got headers.
    const skipped = waiting.find(({ seenAt }) => trusted.every(({ from }) => seenAt + withinMs < from))
    if (skipped)
      unsettled.push(
        doubts('missing-data', `${named(skipped)} was overdue before the light client got its last header`),
      )
    const ids = waiting.map(({ id }) => id)
    const stuck = `${plural(ids.length, 'packet')} from ${from} cannot be relayed${ids[0] ? ` (${listed(ids, 3)})` : ''}`
    return [
      ...wrong,
      ...ofTotals,
      ...unsettled,
      ...expired.map(client => explainExpiry(client, route, all)),
      passes(stuck),
    ]
  }
  const late = waiting.map(transfer => {
    const state =
      isPaid(transfer) || transfer.sent === undefined
        ? `was still pending on ${from}`
        : 'had neither arrived nor been refunded'
    return judgeProblem(
      { text: `${named(transfer)} ${state} ${span(at - since)} after the heal`, at: transfer.seenAt },
      transfer,
      true,
    )
  })
  const works = probesOf(route, probedAt).some(({ arrived }) => arrived.length > 0)
  return [
    ...wrong,
    ...late,
    ...ofTotals,
    ...unsettled,
    ...(works ? [] : [unproven]),
    ...unlessSentInFaults(route, source),
  ]
}

/**
 * Returns the answers on the double payments that a transfer no longer has. One that vanished together with its block
 * is fine. It is a doubt if a chain may have dropped blocks unseen, or if only one reading showed it. Otherwise it
 * fails.
 */
function judgeTakenBack(
  { takenBack }: SeenTransfer,
  name: string,
  route: RouteRecord,
  ends: readonly RunHistory[],
  onRoute: ReturnType<typeof testnetsOnRoute>,
): Answer[] {
  const { readings } = route
  return takenBack.flatMap(({ from, to, lost, ...payments }) => {
    const payerOf = (kind: (typeof lost)[number]['kind']): RunHistory =>
      endNamed(ends, kind === 'arrived' ? route.to : route.from)
    if (lost.every(payment => droppedWith(payerOf(payment.kind), route, payment) === 'all')) return []
    const unsure = ends.find(history => mayDropBlocks(history) || history.record.experiment.expect === 'apart')
    const text = `${name} ${whyOverpaid(payments)}, until that was taken back ${moment(required(ends[0], 'the first chain of bridge', route.bridge), to)}`
    if (unsure) return doubts('missing-data', `${text}, perhaps with a block of ${unsure.record.testnet.name}`)
    if (!readings.some(({ at, failure }) => at > from && at < to && !failure))
      return doubts('missing-data', `${text}, but only one reading showed it`)
    return unlessDataWasTaken(fails('proof', { text, at: from }), ends, onRoute)
  })
}

/**
 * Returns a doubt if an unpaid transfer is gone from a chain that may drop blocks, unless the chain dropped a block
 * that can have contained it. Certainty is not required here, unlike for a double payment. Ordinary forks drop
 * transfers all the time, and for one in a fork's first block the samples cannot rule out that it was in the block
 * before.
 */
function judgeVanished(transfer: SeenTransfer, name: string, route: RouteRecord, source: RunHistory): Answer[] {
  const { sentAt: from, goneAt: to } = transfer
  if (from === undefined || to === undefined || isPaid(transfer) || !mayDropBlocks(source)) return []
  if (droppedWith(source, route, { from, to }) !== 'none') return []
  const text = `${name} vanished unpaid ${moment(source, to)}, and the record does not show that ${route.from} dropped its block`
  return [doubts('missing-data', text)]
}

/**
 * Turns a proof into a doubt if data was lost outside of the experiment. A chain that has lost its data may lack
 * transfers, and a relayer that has lost its data may repeat them.
 */
function unlessDataWasTaken(
  proof: Answer,
  ends: readonly RunHistory[],
  onRoute: ReturnType<typeof testnetsOnRoute>,
): Answer {
  const answers = [
    ...ends.map(history => unlessExcused(history, proof, ['chain'])),
    ...onRoute.flatMap(({ history, services }) =>
      services[0] ? unlessExcused(history, { ...proof, suspects: services }, ['disk']) : [],
    ),
  ]
  return answers.find(({ holds }) => holds === null) ?? proof
}

/**
 * Returns a doubt if the source made blocks during the faults, but accepted no transfer. The faults have then hardly
 * tested the route.
 */
function unlessSentInFaults(route: RouteRecord, source: RunHistory): Answer[] {
  const { rounds, blocksBetween } = source
  const faults = faultSpanOf(source)
  const { from, to, sends } = route
  const during = sends.filter(({ at }) => isWithin([faults], at))
  const blocks = blocksBetween(heightAt(rounds, faults.from), heightAt(rounds, faults.to))
  // The source must also have shown a transfer from that time, even if a reorg has dropped it since.
  const isListed =
    probesOf(route, faults.from).length > probesOf(route, faults.to).length ||
    transfersOf(route).some(({ goneAt, seenAt }) => goneAt && isWithin([faults], seenAt))
  const wasTaken = isListed && during.some(({ failure }) => !failure)
  if (blocks < DEEP_BLOCKS || faults.to - faults.from < RESPONDS_WITHIN_MS || wasTaken) return []
  const why =
    during.at(-1)?.failure ?? (during[0] ? `${from} lists none of them` : 'one `send` took longer than they did')
  return [doubts('missing-data', `no transfer from ${from} to ${to} was sent during the faults: ${why}`)]
}

/** Tells whether a chain may have given up a block, with the transfers in it. */
function mayDropBlocks(history: RunHistory): boolean {
  const { testnet, experiment } = history.record
  const keepsAll = testnet.finality === 'instant' && !mayForgetBlocks(testnet) && experiment.heal.lostBlocks === 0
  return !keepsAll && (hasEndedProcess(history) || deepestReorgs(history, { from: 0, to: Infinity }).size > 0)
}

/**
 * Returns how a transfer has created or lost money, as words that follow its name. Returns undefined if it has done
 * neither.
 */
function whyWrong(transfer: SeenTransfer, { from }: RouteRecord, history: RunHistory): string | undefined {
  const { sent, arrived, refunded, goneAt } = transfer
  const [verb, payments] = arrived.length > 0 ? ['credited', arrived] : ['refunded', refunded]
  if (!isPaid(transfer) && sent === undefined)
    return goneAt === undefined || mayDropBlocks(history) ? undefined : `is gone from ${from}, and is not paid`
  if (!isPaid(transfer))
    return isInFlight(transfer) ? undefined : `is settled on ${from}, but was neither credited nor refunded`
  if (goneAt !== undefined)
    return `was ${verb}, but no longer exists: ${from} had dropped it ${moment(history, goneAt)}`
  if (sent === undefined) return `was ${verb}, but does not exist on ${from}`
  if (arrived.length + refunded.length > 1) return whyOverpaid(transfer)
  return sent && payments[0] && payments[0] !== sent ? `was ${verb} with ${payments[0]}` : undefined
}

function whyOverpaid({ arrived, refunded }: Pick<Transfer, 'arrived' | 'refunded'>): string {
  if (arrived.length > 0 && refunded.length > 0) return 'was both credited and refunded'
  return `was ${arrived.length > 0 ? 'credited' : 'refunded'} ${arrived.length + refunded.length} times`
}

/**
 * Checks that the source holds in escrow what the destination has issued, plus what is on its way. The two chains are
 * read at different moments, so this needs a last reading in which nothing has changed since the one before.
 */
function judgeTotals(
  route: RouteRecord,
  readings: RouteRecord['readings'],
  transfers: readonly SeenTransfer[],
  judgeProblem: (said: Statement, wrongSince: number) => Answer,
): Answer[] {
  const { from, to, hasTotals, sends, withinMs } = route
  if (!hasTotals) return []
  const before = required(readings.at(-2), 'the reading before the last')
  const last = required(readings.at(-1), 'the last reading')
  const { locked = '', issued = '' } = last.totals ?? {}
  const unpaid = transfers.filter(transfer => !isPaid(transfer) && (transfer.sent !== undefined || transfer.isPending))
  const isStill = last.transfers.length === 0 && before.totals?.locked === locked && before.totals.issued === issued
  // If no transfer has changed for the whole time limit, the totals are compared even if they still change. Otherwise a
  // bridge that keeps issuing money without any transfer would never be judged.
  const isIdle = transfers.every(({ changedAt }) => changedAt + withinMs <= last.at) && last.totals !== undefined
  if (!(isStill || isIdle) || unpaid.some(({ sent }) => !sent))
    return [
      doubts('too-short', `the totals of ${from} and ${to} could not be compared, because transfers were on their way`),
    ]
  const inFlight = unpaid.reduce((sum, { sent }) => sum + BigInt(required(sent, 'the amount of a transfer')), 0n)
  if (BigInt(locked) === BigInt(issued) + inFlight) return []
  // The time limit counts from the last reading in which the totals were right, or from the last send if that is later.
  const equalAt = readings.findLast(
    ({ totals }) => totals && BigInt(totals.locked) === BigInt(totals.issued) + inFlight,
  )?.at
  return [
    judgeProblem(
      {
        text: `${from} holds ${locked} in escrow, but ${to} has issued ${issued}${inFlight ? `, and ${inFlight} are on their way` : ''}`,
      },
      Math.max(equalAt ?? 0, sends.findLast(({ failure }) => !failure)?.at ?? 0),
    ),
  ]
}

/** Returns the nodes and services that connect the two chains, and that a fault keeps down until the end. */
function keptDown({ from, to }: RouteRecord, all: readonly RunHistory[]): string[] {
  const stopped = all.flatMap(history =>
    [...history.stopped, ...(history.record.services ? serviceHistoryOf(history).stopped : [])].map(
      name => `${history.record.testnet.name}/${name}`,
    ),
  )
  const connecting = connectorsOf({ from, to }, all)
  return stopped.filter(name => connecting.has(name))
}
