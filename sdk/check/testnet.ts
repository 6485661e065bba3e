// Starts a testnet for the short trial run of `trellis check FILE`. The trial shows whether Trellis reads the clients
// correctly, and whether the chain keeps its promises, which are the guarantees that its file declares.

import type { Result } from '../../api/results/verdict.ts'
import { testnetFor } from '../../chaos/faults/testnet-for.ts'
import type { RunProgress } from '../../chaos/progress/progress.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { chainHistories } from '../../chaos/verdict/chains/upstream.ts'
import { gapWarnings } from '../../chaos/verdict/gaps.ts'
import { judgeChain } from '../../chaos/verdict/judge.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import { LocalError } from '../../local/errors.ts'
import { unsupportedHere } from '../../local/start/program.ts'
import { localEndpoints } from '../../local/target-nodes.ts'
import { expand } from '../../testnet/expand.ts'
import { lacksOf } from '../../testnet/experiments/abilities.ts'
import { testnetFacts } from '../../testnet/experiments/facts.ts'
import { experimentOn } from '../../testnet/experiments/heal-time.ts'
import { walletsOf } from '../../testnet/experiments/wallets.ts'
import type { RunDriver, RunRequest, StartedTestnet, StepListener, UpRequest } from '../driver.ts'
import { InterruptedError } from '../errors.ts'
import { endLine } from '../model/start-line.ts'
import { run } from '../run.ts'
import { clientFixes } from './client-fixes.ts'
import { NodeQuestions, watchFirstBlocks } from './first-blocks.ts'
import { type CheckRow, isFit, without } from './row.ts'
import { bridgeRows, nodeMistake, powerLossRows, refusalRow, testnetRows } from './testnet-rows.ts'
import { experimentWith, trialExperiment, trialPowerLoss } from './trial.ts'

export interface TestnetCheck {
  readonly rows: readonly CheckRow[]
  readonly result: Result
  /** This is false if a mistake has ended the check before it reached all its points. */
  readonly isComplete: boolean
  /** If a node cannot run, these are the lines that its client printed. */
  readonly log?: readonly string[]
}

export type CheckRequest = Pick<UpRequest, 'testnet' | 'file' | 'force'> & Pick<RunRequest, 'onProgress' | 'recordFile'>

/**
 * Checks the first testnet on this machine, and then deletes it with its data.
 * @throws InterruptedError, and the errors of `driver.up`
 */
export async function tryTestnet(
  driver: RunDriver,
  request: CheckRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<TestnetCheck> {
  const powerLoss = unsupportedHere(request.testnet.spec).powerLoss ? undefined : trialPowerLoss(request.testnet)
  const testnet = testnetFor(request.testnet, powerLoss ? [powerLoss] : [])
  return await onNewTestnet(driver, { ...request, testnet }, progress, signal, async started => {
    const checked = await checkStarted(driver, started, { ...request, testnet }, progress, signal)
    const more =
      powerLoss && checked.result === 'passed'
        ? await tryPowerLoss(driver, { ...request, testnet, experiment: powerLoss, on: started }, progress, signal)
        : []
    return { ...checked, rows: [...checked.rows, ...more] }
  })
}

/**
 * Starts all testnets as they are written, and sends transfers between them.
 * @throws the same errors as `tryTestnet`
 */
export async function tryBridges(
  driver: RunDriver,
  request: CheckRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<TestnetCheck> {
  progress.line('checking the bridges with all nodes')
  return await onNewTestnet(driver, request, progress, signal, async started => {
    await started.ready()
    const experiment = experimentWith(request.testnet, [])
    const { verdict } = await run(driver, { ...request, experiment, on: started, showsGaps: true }, progress, signal)
    const rows = bridgeRows(verdict)
    return { rows, result: isFit(rows) ? verdict.result : 'failed', isComplete: true }
  })
}

/**
 * Starts the testnet, runs the trial on it and stops it. A node that cannot run gives a failed row, and not an error.
 */
async function onNewTestnet(
  driver: RunDriver,
  request: CheckRequest,
  progress: StepListener,
  signal: AbortSignal,
  trial: (started: StartedTestnet) => Promise<TestnetCheck>,
): Promise<TestnetCheck> {
  const clients = clientFixes(request.testnet.spec)
  let started: StartedTestnet | undefined
  try {
    started = await driver.up({ ...request, lifetime: 'private' }, progress, signal)
    const checked = await trial(started)
    if (signal.aborted) throw new InterruptedError('interrupted', 'run it again')
    return checked
  } catch (error) {
    if (error instanceof PreflightFailed) return stoppedAt(refusalRow(firstProblemOf(error), clients))
    if (!(error instanceof LocalError) || (error.code !== 'node-failed' && error.code !== 'not-ready')) throw error
    return { ...stoppedAt(nodeMistake(error.message, clients)), log: error.detail }
  } finally {
    if (started) progress.update(endLine(request.testnet))
    await started?.stop()
  }
}

/**
 * Simulates a power loss, and returns a row if Trellis cannot see the client's writes. Whether the client survives a
 * power loss is left to an experiment.
 */
async function tryPowerLoss(
  driver: RunDriver,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<CheckRow[]> {
  const enough = new AbortController()
  const onProgress = ({ phase }: RunProgress): void => {
    if (phase === 'heal' || phase === 'observe') enough.abort(new Error('the check needs only the power loss itself'))
  }
  progress.update('trying a power loss')
  try {
    const stop = AbortSignal.any([signal, enough.signal])
    const { record } = await run(
      driver,
      { ...request, recordFile: undefined, needsFolder: () => false, showsGaps: true, onProgress },
      progress,
      stop,
    )
    return powerLossRows(required(record, 'the record of the trial'))
  } catch (error) {
    if (!(error instanceof PreflightFailed)) throw error
    return [without('power loss', firstProblemOf(error), 'see what `trellis check` says about this machine')]
  }
}

const firstProblemOf = ({ problems }: PreflightFailed): string => required(problems[0], 'the reason for the refusal')

const stoppedAt = (row: CheckRow): TestnetCheck => ({ rows: [row], result: 'failed', isComplete: false })

/**
 * Watches the first blocks of the started testnet, and then runs the trial experiment. It stops at the first mistake in
 * the file that the nodes' answers prove.
 */
async function checkStarted(
  driver: RunDriver,
  started: StartedTestnet,
  request: CheckRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<TestnetCheck> {
  const { testnet } = request
  const expanded = expand(testnet)
  const facts = testnetFacts(expanded, lacksOf(testnet, 'local'), () => '', Date.now())
  const clients = clientFixes(testnet.spec)
  const experiment = trialExperiment(testnet)
  progress.line(`checking ${testnet.metadata.name} with ${listed(facts.nodes.map(({ name }) => name))}`)
  for (const warning of gapWarnings(facts)) progress.line(warning)
  await started.ready()
  const { withinMs } = experimentOn(experiment, testnet).steadyState
  const local = required(started.local, 'the local state of the testnet')
  const questions = new NodeQuestions(local.record(), facts, clients, progress)
  const walletOf = walletsOf(expanded, localEndpoints(local.folder, local.record()))
  const mapped = expanded.nodes.filter(({ client }) => client?.settings.exec?.submit && !expanded.load.whyNoSending)
  const mappedWallet = (node: string) => (mapped.some(({ name }) => name === node) ? walletOf(node) : undefined)
  const parts = { record: local.record, questions, facts, clients, mappedWallet, withinMs }
  const mistake = await watchFirstBlocks(parts, progress, signal)
  if (mistake) return stoppedAt(mistake)
  if (signal.aborted) throw new InterruptedError('interrupted', 'run it again')
  const faultsBegin = new AbortController()
  const mistaken = new AbortController()
  const watching = questions.untilMistake(faultsBegin.signal).then(found => {
    if (found) mistaken.abort(new Error('the check has found a mistake'))
    return found
  })
  const onProgress = (now: RunProgress): void => {
    if (now.phase !== 'preflight' && now.phase !== 'steady-state') faultsBegin.abort()
    request.onProgress?.(now)
  }
  const stop = AbortSignal.any([signal, mistaken.signal])
  const [ran] = await Promise.allSettled([
    run(driver, { ...request, experiment, on: started, showsGaps: true, onProgress }, progress, stop),
  ])
  faultsBegin.abort()
  const late = await watching
  if (late) return stoppedAt(late)
  if (ran.status === 'rejected') throw ran.reason
  const record = required(ran.value.record, 'the record of the trial')
  // Only this chain is judged, because the others have trials of their own.
  const { name } = record.testnet
  const verdict = record.others
    ? judgeChain(required(chainHistories(record).get(name), 'the history of', name))
    : ran.value.verdict
  const rows = testnetRows(record, verdict, clients)
  return { rows, result: isFit(rows) ? verdict.result : 'failed', isComplete: record.steady }
}
