// The package's export: testnets and experiments inside your own tests (docs/guides/library.md). It prints nothing.

import type { SearchReport } from '../../api/results/search.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { TrellisError } from './error.ts'
import { openHost, withHost } from './host-process.ts'
import { withChecks } from './run-verdict.ts'
import { runningTestnet, toHostInput, withAbsolutePath } from './running-testnet.ts'
import type {
  AttachOptions,
  ExperimentInput,
  ExploreOptions,
  JudgeOptions,
  RunningTestnet,
  RunOnceOptions,
  RunVerdict,
  ShrinkOptions,
  StartOptions,
  TestnetInput,
} from './types.ts'
import { withWorkload } from './workload.ts'

export type { ApplicationAccount as Account, ChainParameters } from '../../api/access.ts'
export type { Find, SearchKind } from '../../api/results/search.ts'
export type { Finding, Remark } from '../../api/results/verdict.ts'
export { type ErrorCode, TrellisError } from './error.ts'
export type { ExperimentDocument, TestnetDocument } from './spec.ts'
export type * from './types.ts'
export type { RunRecord, SearchReport }

/**
 * Starts a testnet and resolves when its nodes are ready. It ends with `stop`, or with this process, even
 * after SIGKILL.
 *
 * @throws TrellisError `invalid-input` with the place and the fix, or `not-ready` with the end of a node's log
 * @example
 * await using net = await start('testnet.yaml')
 * await net.until({ height: 3 })
 * const verdict = await net.experiment(async chaos => {
 *   await using cut = await chaos.inject({ partition: { shape: 'halves' } })
 *   assert.equal(cut.sides.length, 2)
 *   await setTimeout(4_000)
 * })
 * assert.equal(verdict.result, 'passed', verdict.toString())
 */
export async function start(testnet: TestnetInput, { signal, ...options }: StartOptions = {}): Promise<RunningTestnet> {
  const request = { testnet: toHostInput(testnet), options }
  return await openHost(async host => runningTestnet(host, await host.call('start', request, signal)))
}

/**
 * Connects to a testnet that is already running, such as one of `trellis up`. `stop` leaves it running.
 *
 * @throws TrellisError `not-found`
 * @example
 * await using started = await start('testnet.yaml')
 * await using net = await attach(started.name)
 * assert.equal(net.chainId, started.chainId)
 * const { rpc } = net.node('miner-0').endpoints
 * const funded = await fetch(`${rpc}/v1/accounts/${net.accounts[0].address}`)
 * assert.match(await funded.text(), /"balance":1000000000/)
 */
export async function attach(name: string, { signal, ...options }: AttachOptions = {}): Promise<RunningTestnet> {
  return await openHost(async host => runningTestnet(host, await host.call('attach', { name, options }, signal)))
}

/**
 * Starts a testnet, runs an experiment on it, stops it and returns the verdict.
 *
 * @throws TrellisError when the run cannot begin. A run that fails is a verdict, not an error.
 * @example
 * const verdict = await run('experiment.yaml', { on: 'testnet.yaml', simulated: { seed: '7' } })
 * assert.equal(verdict.result, 'passed', verdict.toString())
 * await verdict.save({ report: 'out/report.html', record: 'out/run.json' })
 */
export async function run(
  experiment: ExperimentInput,
  { on, signal, checks, workload: body, ...options }: RunOnceOptions,
): Promise<RunVerdict> {
  return await withHost(async host => {
    await host.call('start', { testnet: toHostInput(on), options }, signal)
    const judged = await withWorkload(host, body, workload =>
      host.call('run', { experiment: toHostInput(experiment), workload }, signal),
    )
    return await withChecks(host, judged, { signal, checks })
  })
}

/**
 * Judges a recorded run again, for example with a new check. Takes the record or the path of its file.
 *
 * @throws TrellisError `invalid-input` when it is not a record
 * @example
 * const verdict = await judge('out/run.json', {
 *   checks: { 'No restarts': ({ notes }) => !notes.some(note => note.endsWith('restarted')) },
 * })
 * assert.equal(verdict.findings.at(-1)?.passed, true)
 */
export async function judge(record: RunRecord | string | URL, options: JudgeOptions = {}): Promise<RunVerdict> {
  const request = { record: withAbsolutePath(record), own: [] }
  return await withHost(async host => withChecks(host, await host.call('judge', request, options.signal), options))
}

/**
 * Searches for experiments that break the testnet, shrinks them, and writes a folder for each distinct
 * failure (docs/guides/search.md).
 *
 * @throws TrellisError when the search cannot begin. What it finds is in the report, and is no error.
 * @example
 * const report = await explore('testnet.yaml', {
 *   simulated: true,
 *   faults: ['kill'],
 *   runs: 2,
 *   seed: '7',
 *   out: 'out/found',
 * })
 * assert.deepEqual(report.finds, [])
 * assert.ok(report.tried.restarts > 0)
 * assert.ok(report.unreached.includes('a sync from scratch'))
 */
export async function explore(
  testnet: TestnetInput,
  { signal, limits, ...options }: ExploreOptions = {},
): Promise<SearchReport> {
  const request = { testnet: toHostInput(testnet), options: { ...options, limits: limits && toHostInput(limits) } }
  return await withHost(host => host.call('explore', request, signal))
}

/**
 * Makes an experiment that fails as small as possible. The report has one find, or none if the experiment does
 * not fail.
 *
 * @throws TrellisError when the experiment cannot run
 * @example
 * const { finds } = await shrink('experiment.yaml', { on: 'testnet.yaml', simulated: true, out: 'out/shrunk' })
 * assert.deepEqual(finds, [])
 */
export async function shrink(
  experiment: ExperimentInput,
  { on, signal, ...options }: ShrinkOptions,
): Promise<SearchReport> {
  if (on === undefined) throw new TrellisError('invalid-input', '`shrink` needs the testnet; add the option `on`')
  const request = { experiment: toHostInput(experiment), testnet: toHostInput(on), options }
  return await withHost(host => host.call('shrink', request, signal))
}
