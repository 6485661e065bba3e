// Builds the rows of `trellis check FILE`. They restate the verdict of the trial run in terms of the testnet's file,
// and each names the field that the user has to change. A row is `ok`, `missing` for a failure, or `without` for
// something that cannot be measured. A *gap* is a rule that the run did not test.

import { can } from '../../api/abilities.ts'
import { isCrash, stopSignalOf } from '../../api/observing/node-exit.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { Finding, FindingId, Gap, JudgedGap, Verdict } from '../../api/results/verdict.ts'
import { mayForgetBlocks } from '../../api/testnet/promises.ts'
import { shortHash } from '../../api/values/hash.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { unseenWrites } from '../../chaos/faults/host/unseen-writes.ts'
import { blockTimeLagMs } from '../../chaos/history/chain/block-interval.ts'
import { INCLUDING_BLOCKS } from '../../chaos/history/constants.ts'
import type { RunHistory } from '../../chaos/history/history.ts'
import { highestFinalized, problemTexts } from '../../chaos/history/rounds.ts'
import { workloadOf } from '../../chaos/history/workload/workload.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { isOneHead } from '../../chaos/model/chain/convergence.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { restartPromises } from '../../chaos/model/traits.ts'
import { foreseeHiddenLoss } from '../../chaos/verdict/durability/coverage.ts'
import { lostStretches } from '../../chaos/verdict/durability/lost-blocks.ts'
import { judgeGap } from '../../chaos/verdict/gaps.ts'
import { plural, span } from '../../foundation/text/format.ts'
import type { ClientFixes } from './client-fixes.ts'
import { type CheckRow, missing, ok, without } from './row.ts'

/** A client that has just started may refuse transactions, or leave them pending, for this long. */
const TRANSACTION_MS = 10_000

const fixes = {
  blocks:
    'report the main chain from any height on, the same each time; a client that deletes old blocks needs `promises.prunes: true`',
  order: 'the query must give the same block for a height each time, so check how it orders and numbers them',
  answers: 'fix the client, or let `value` of a request in `api.compare` take out a field that may differ',
  times: 'report as `time` when a block was produced, or write `promises.blockTimes: other`',
  finality: 'report `finalized`, or correct `promises.finality`',
  bridge: 'correct `bridges`, or what relays the transfers (docs/guides/several-chains.md)',
  crash: 'let the client store each block before it reports it, or promise less in `promises.survivesCrash`',
  crashOutsideHome: 'let the client keep its chain in `{home}`, or promise less in `promises.survivesCrash`',
  fork: 'correct `promises.finality` or `chain.finality.quorum`',
  afterLoss: 'look at `crash` first, because the lost blocks may explain this',
  inclusion: 'see in the logs why the nodes left them out, or correct `promises.losesTransactionsOn`',
  promiseCrash: 'if the nodes keep their blocks, say so in `promises.survivesCrash`',
} as const

type FixFacts = Pick<TestnetFacts, 'finality'> & Partial<Pick<TestnetFacts, 'blocks' | 'lacks'>>

/** Returns the fixes whose wording depends on the testnet, because they name fields that not every testnet accepts. */
export function fittingFixes({ finality, blocks = 'unknown', lacks = {} }: FixFacts, clients: ClientFixes) {
  const startsNodes = can({ lacks }, 'supervisor')
  const runsOwnCommand = startsNodes && clients.hasOwnCommand
  const canProduce = startsNodes && clients.hasOwnClient && ['unknown', 'lottery', 'leader'].includes(blocks)
  const hasDistance = finality === 'checkpoints' || finality === 'reported'
  return {
    growth: `a client that makes blocks only for transactions needs \`promises.emptyBlocks: false\`${canProduce ? ', and one that makes none by itself `exec.produce`' : ''}`,
    agreement: `each node must have the same genesis, ${runsOwnCommand ? 'listen on `{host}:{port.p2p}` and dial `{peers}`' : 'and be connected to the others'}`,
    finalizing: `${fixes.finality}${hasDistance ? ' and `promises.finalityDistance`' : ''}`,
  }
}

/**
 * Returns the row for a node that cannot run, or whose answers are not in the expected form. `reason` names the field.
 */
export const nodeMistake = (reason: string, clients: ClientFixes): CheckRow => missing('answers', reason, clients.node)

/** Returns the row for a run that the runner has refused before its first fault. */
export function refusalRow(problem: string, clients: ClientFixes): CheckRow {
  const [, found, fix] = /^(spec\.chain\.blockInterval .*): (write .*)$/.exec(problem) ?? []
  return found && fix ? missing('block interval', found, fix) : nodeMistake(problem, clients)
}

/** Describes the first transaction while the node refuses it, has it in no block, or gives a wrong answer about it. */
export interface FirstTransaction {
  readonly id: string | undefined
  /**
   * `isMistake` means that the request or its answer does not fit the file. Other refusals may be temporary, for
   * example while funds mature.
   */
  readonly refusal: { readonly text: string | undefined; readonly isMistake: boolean } | undefined
  /** `field` names the part of `exec` that gave the wrong answer. */
  readonly wrongAnswer?: { readonly field: string; readonly text: string } | undefined
  /** This many blocks have appeared since the node accepted the transaction. */
  readonly blocks: number
  /** This much time has passed since the node accepted the transaction, or since its first refusal. */
  readonly forMs: number
}

interface FirstAnswers {
  readonly statuses: readonly Pick<NodeStatus, 'name' | 'recent' | 'finalized' | 'problem'>[]
  readonly transaction: FirstTransaction | undefined
  readonly elapsedMs: number
  /** The first block must appear within this time. */
  readonly withinMs: number
}

/** Returns the row for a node that has had a reorg before any fault, although the chain promises instant finality. */
export function reorgMistake(
  statuses: readonly Pick<NodeStatus, 'name' | 'reorgs'>[],
  { finality }: Pick<TestnetFacts, 'finality'>,
): CheckRow | undefined {
  const node = finality === 'instant' ? statuses.find(({ reorgs }) => reorgs.count > 0) : undefined
  if (!node) return undefined
  const found = `\`promises.finality\` is \`instant\`, but ${node.name} now reports another block for a height than before (${plural(node.reorgs.count, 'reorg')}, depth ${node.reorgs.deepest})`
  return missing('old blocks', found, `${fixes.order}, or correct \`promises.finality\``)
}

/** Returns a mistake in the file that the nodes' first answers already prove, if there is one. */
export function earlyMistake(
  { statuses, transaction, elapsedMs, withinMs }: FirstAnswers,
  facts: FixFacts & Pick<TestnetFacts, 'emptyBlocks'>,
  clients: ClientFixes,
): CheckRow | undefined {
  const { finality, emptyBlocks } = facts
  const unfinal = statuses.find(({ recent, finalized }) => recent.length >= 2 && finalized.height === 0)
  if (finality === 'instant' && unfinal) {
    const found = `\`promises.finality\` is \`instant\`, but ${unfinal.name} names none of its ${unfinal.recent.length} blocks as final`
    return missing('finality', found, fixes.finality)
  }
  if (transaction && transaction.forMs >= TRANSACTION_MS) {
    const { id, refusal, wrongAnswer, blocks } = transaction
    if (wrongAnswer)
      return missing(
        'transactions',
        wrongAnswer.text,
        `correct \`exec.${wrongAnswer.field}\` (docs/guides/workload.md)`,
      )
    // A chain that makes no empty blocks cannot let funds mature, so its refusal will not go away.
    if (id === undefined && (refusal?.isMistake || !emptyBlocks))
      return missing('transactions', `the node refuses them: ${refusal?.text}`, 'correct `exec.submit`')
    if (id !== undefined && blocks >= INCLUDING_BLOCKS)
      return missing('transactions', `none of the next ${blocks} blocks lists the id ${shortHash(id)}`, clients.submit)
  }
  const isStill = emptyBlocks && elapsedMs >= withinMs && statuses.every(({ recent }) => recent.length === 0)
  if (!isStill) return undefined
  const troubled = statuses.find(({ problem }) => problem !== undefined)
  return troubled
    ? nodeMistake(`${troubled.name}: ${troubled.problem}`, clients)
    : missing('growth', `no block in ${span(withinMs)}`, fittingFixes(facts, clients).growth)
}

const unmeasured = (name: string, why: string, fix: string): CheckRow => without(name, `not measured: ${why}`, fix)

const gapRow = (name: string, { reason, fix, status }: JudgedGap): CheckRow =>
  without(name, `not tested${status === 'accepted' ? ' (accepted)' : ''}: ${reason}`, fix)

/**
 * Returns a row for a gap in durability that a later experiment would have, with other faults than those of the check.
 */
const laterGapRows = (name: string, { testnet }: RunRecord, gap: Gap | undefined): CheckRow[] =>
  gap ? [gapRow(name, judgeGap('durability', gap, testnet, [{ tests: restartPromises }]))] : []

export const powerLossRows = (record: RunRecord): CheckRow[] =>
  laterGapRows('power loss', record, unseenWrites(historyOf(record))[0])

/** Returns the rows of the check. Points that the run did not reach get no row. */
export function testnetRows(record: RunRecord, verdict: Verdict, clients: ClientFixes): CheckRow[] {
  const history = historyOf(record)
  const start = ok('answers', `${plural(history.names.length, 'node')} reported a head as the contract says`)
  if (!record.steady) return [start, unsteadyRow(history, clients)]
  const { gaps = [] } = verdict
  const shown = new Set<Finding['id']>()
  /** Restates the gaps of one rule, or its finding if it has no gap. `fix` is shown if the finding has not passed. */
  const restate = (name: string, id: FindingId, fix: string): CheckRow[] => {
    shown.add(id)
    const finding = verdict.findings.find(each => each.id === id)
    const ruleGaps = gaps.filter(gap => gap.id === id)
    if (!finding || ruleGaps.length > 0) return ruleGaps.map(gap => gapRow(name, gap))
    const { passed, value } = finding
    if (passed) return [ok(name, value)]
    return [passed === false ? missing(name, value, fix) : unmeasured(name, value, fix)]
  }
  const stop = stopRow(record, clients)
  const loading = loadingRow(history, clients)
  const hasLost = verdict.findings.some(({ id, passed }) => id === 'durability' && passed === false)
  const hasStopped = can(record.testnet, 'supervisor') && record.experiment.faults.length > 0
  const rows = [
    start,
    ...restate('old blocks', 'history', fixes.blocks),
    agreementRow(history),
    ...intervalRow(record, verdict),
    timesRow(history),
    ...restate('producers', 'validators', 'correct `producer` of the blocks, or `promises.blocks`'),
    ...(finalityRow(history) ?? restate('finality', 'fork', hasLost ? fixes.afterLoss : fixes.fork)),
    ...restate('transactions', 'transactions', transactionsFix(history, hasLost, clients)),
    ...restate('lookups', 'lookups', clients.lookups),
    ...restate('reads', 'reads', clients.reads),
    ...restate('state', 'state', 'report as `stateRoot` the state after the head'),
    ...restate('same answers', 'answers', fixes.answers).filter(({ state }) => state !== 'ok'),
    ...restate('alarms', 'alarms', clients.alarms).filter(({ state }) => state === 'missing'),
    ...stop,
    ...loading,
    ...(hasStopped || hasLost ? restate('crash', 'durability', crashFix(history, clients)) : []),
    ...storedRow(history),
    ...laterGapRows('crash of one', record, foreseeHiddenLoss(history)),
    ...gaps.flatMap(gap => (shown.has(gap.id) ? [] : gapRow(gap.id, gap))),
  ]
  // A failed shutdown, a height of 0 or lost blocks would explain any other problem after a restart, so recovery gets
  // no row.
  if (hasLost || [...stop, ...loading].some(({ state }) => state === 'missing')) return rows
  const others = verdict.findings.filter(({ id, passed }) => passed === false && !shown.has(id))
  if (verdict.result === 'inconclusive' && verdict.cause?.kind !== 'untested')
    return [...rows, unmeasured('recovery', verdict.reason, 'run it again')]
  if (others.length === 0 && !can(record.testnet, 'supervisor'))
    return [...rows, unmeasured('recovery', 'a check stops no attached node', 'run an experiment with `commands`')]
  if (others.length === 0 && !hasStopped)
    return [...rows, unmeasured('recovery', 'the chain need not survive the stop of a node', fixes.promiseCrash)]
  if (others.length === 0) return [...rows, ok('recovery', 'one growing chain again after a restart and a kill')]
  const found = others.map(({ value }) => value).join('; ')
  return [...rows, missing('recovery', found, 'look into it with `trellis up` and examples/chaos/restart-all.yaml')]
}

/** Chooses the fix for lost transactions. If any block has listed one of their ids, `exec.submit` is correct. */
function transactionsFix(history: RunHistory, hasLost: boolean, clients: ClientFixes): string {
  const { log } = workloadOf(history)
  const hasListed = log.sent.some(({ executions }) => executions.length > 0)
  if (!hasListed) return clients.submit
  return hasLost ? fixes.afterLoss : fixes.inclusion
}

/**
 * Chooses the fix for lost blocks. Only nodes that Trellis configures have a `{home}`, and a preset already uses it.
 */
const crashFix = ({ record }: RunHistory, { hasOwnCommand }: ClientFixes): string =>
  hasOwnCommand && can(record.testnet, 'members') ? fixes.crashOutsideHome : fixes.crash

/**
 * Returns the rows for a run without faults on all testnets. That run reaches its steady state only once a transfer has
 * crossed each bridge.
 */
export function bridgeRows({ result, reason, cause, findings }: Verdict): CheckRow[] {
  if (result === 'failed' || cause?.kind === 'no-steady-state') return [missing('bridges', reason, fixes.bridge)]
  if (cause?.kind === 'untested') return [unmeasured('bridges', reason, 'close or accept that gap first')]
  if (result === 'inconclusive') return [unmeasured('bridges', reason, 'run it again')]
  return findings.filter(({ id }) => id.startsWith('bridge-')).map(({ id, value }) => ok(id, value))
}

/** Returns the row that explains why the nodes never reached a steady state before the faults. */
function unsteadyRow({ record, rounds, events }: RunHistory, clients: ClientFixes): CheckRow {
  const [problem] = rounds.slice(-1).flatMap(problemTexts)
  if (problem) return nodeMistake(problem, clients)
  const why = record.notes.at(-1) ?? 'the nodes reach no steady state'
  const fitting = fittingFixes(record.testnet, clients)
  const heights = new Set(rounds.flatMap(({ views }) => views.map(({ height }) => height)))
  if (heights.size <= 1) return missing('growth', why, fitting.growth)
  if (!rounds.slice(-record.experiment.steadyState.samples).some(isOneHead)) {
    const reorgs = events('reorg').length
    if (reorgs === 0) return missing('agreement', why, fitting.agreement)
    const found = `${why}; the block at a height has changed in ${plural(reorgs, 'reorg')}`
    return missing('agreement', found, `unless the chain forks, ${fixes.order}; ${fitting.agreement}`)
  }
  if (record.experiment.steadyState.finalizing) return missing('finality', why, fitting.finalizing)
  return missing('block interval', why, 'write the mean time between blocks into `chain.blockInterval`')
}

function agreementRow({ before, names }: RunHistory): CheckRow {
  if (names.length < 2) return unmeasured('agreement', 'the testnet has only one node', 'add a second one')
  const found = 'all nodes follow one growing chain'
  const hasPeerCounts = before
    .at(-1)
    ?.digests.values()
    .every(({ peers }) => peers !== undefined)
  return hasPeerCounts
    ? ok('agreement', `${found}, and their peers are known`)
    : without('agreement', `${found}, but their peers are not measured`, 'report `peers`')
}

/**
 * Reports the measured block interval. This row cannot fail, because the runner has already refused an interval that
 * the chain contradicts.
 */
function intervalRow({ testnet }: RunRecord, { phases }: Verdict): CheckRow[] {
  const rate = phases.find(({ name }) => name === 'before')?.blockRate
  if (!rate) return []
  const { blockIntervalMs, triggersBlocks } = testnet
  const source = triggersBlocks ? 'Trellis asks for one every' : 'runs expect one every'
  return [
    ok('block interval', `a block came every ${span(blockIntervalMs / rate)}; ${source} ${span(blockIntervalMs)}`),
  ]
}

/** Reports whether the timestamps of blocks are close to the time at which the blocks appear. */
function timesRow(history: RunHistory): CheckRow {
  const lagMs = blockTimeLagMs(history.record)
  if (lagMs !== undefined)
    return missing('block times', `each block is ${span(lagMs)} or more old when it appears`, fixes.times)
  const isDated =
    history.record.testnet.blockTimes !== 'other' &&
    history.record.historyBefore?.blocks.every(({ timestamp }) => !timestamp) !== true
  return ok(
    'block times',
    isDated ? 'blocks are new when they appear' : 'Trellis dates each block by when it first sees it',
  )
}

/**
 * Returns the row for a chain that promises no finality. For any other chain it returns undefined, and the verdict
 * decides.
 */
function finalityRow({ rounds, record: { testnet } }: RunHistory): CheckRow[] | undefined {
  const height = highestFinalized(rounds)
  if (testnet.finality !== 'none') return undefined
  if (height === 0) return [ok('finality', 'no block is ever final, as promised')]
  return [
    unmeasured('finality', 'the nodes name final blocks, but the chain promises none', 'correct `promises.finality`'),
  ]
}

/** Reports whether the nodes ended cleanly after their stop signal. Returns no row if none was stopped. */
function stopRow({ exits = [] }: RunRecord, clients: ClientFixes): CheckRow[] {
  const stops = exits.filter(stopSignalOf)
  const failed = stops.find(isCrash)
  if (failed) {
    const fix = failed.sent?.includes('SIGKILL') ? clients.slowStop : clients.uncleanStop
    return [missing('stop', `${failed.node} ${failed.reason}`, fix)]
  }
  const [firstStop] = stops
  if (!firstStop) return []
  const slowestMs = Math.max(...stops.map(({ tookMs = 0 }) => tookMs))
  return [ok('stop', `a clean end within ${span(slowestMs)} of ${stopSignalOf(firstStop)}`)]
}

/** Returns a row if `exec.stored` has failed. The trial stops all nodes together, so its verdict may not show that. */
function storedRow({ events }: RunHistory): CheckRow[] {
  const problem = events('start').find(({ event }) => event.stored?.problem)?.event.stored?.problem
  return problem ? [missing('stored', `\`exec.stored\` failed: ${problem}`, 'correct that command')] : []
}

/**
 * Finds a node that reports height 0 while it is still loading its chain. All nodes were down together. So if the
 * blocks are back, a node that first reported height 0 had them on its disk all along.
 */
function loadingRow(history: RunHistory, clients: ClientFixes): CheckRow[] {
  const { testnet, samples, windows } = history.record
  if (mayForgetBlocks(testnet) || lostStretches(history).length > 0) return []
  const since = Math.min(...windows.map(({ plannedStart }) => plannedStart))
  // A chain without empty blocks may have had none before the stop.
  const firstWithBlock = new Map<string, number>()
  for (const { node, status } of samples)
    if (status && status.head.height > 0) firstWithBlock.getOrInsert(node, status.startedAt)
  const starts = samples.flatMap(({ node, status }) =>
    status?.startedWith && status.startedAt >= since && status.startedAt > (firstWithBlock.get(node) ?? Infinity)
      ? { node, ...status.startedWith }
      : [],
  )
  if (starts.length === 0) return []
  const hadFinal = testnet.finality !== 'none' && highestFinalized(history.before) > 0
  const empty = starts.find(({ head, finalized }) => head.height === 0 || (hadFinal && finalized.height === 0))
  if (!empty) return [ok('loading', 'the first answer after a start has the stored chain')]
  const what = empty.head.height === 0 ? 'height 0' : 'no final block'
  return [
    missing(
      'loading',
      `${empty.node} reports ${what} after a start, which says that it has lost its blocks`,
      clients.loading,
    ),
  ]
}
