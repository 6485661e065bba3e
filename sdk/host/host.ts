// Carries out the calls of the library with a driver. This code runs in the host process, which the library starts
// beside the user's tests. sdk/library/protocol.ts describes the calls. A *script* is test code that injects faults one
// by one, and a *trial* is one run of a search.

import { join } from 'node:path'
import { stringify } from 'yaml'
import type { LogLine } from '../../api/observing/log-line.ts'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { SearchReport } from '../../api/results/search.ts'
import { seedOf, type Testnet } from '../../api/testnet/testnet.ts'
import { milliseconds } from '../../api/values/units.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { recordTexts } from '../../chaos/journal/record-pieces.ts'
import { countBegunFaults, type RunProgress } from '../../chaos/progress/progress.ts'
import { verdictJunit } from '../../chaos/report/formats/junit.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { verdictText } from '../../chaos/report/terminal/text.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { RecentMap } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import { continuing } from '../../local/saved/manifest.ts'
import { type Temporary, temporaryFolder } from '../../local/state/temporary.ts'
import { chosenWorld } from '../../testnet/experiments/abilities.ts'
import { type ExperimentFile, readTestnetFile, type TestnetFile } from '../documents.ts'
import type { Driver, RunDriver, StartedTestnet, StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { describeFailure } from '../failure.ts'
import type { HostCalls, HostSettings, JudgedRun, TestnetLayout } from '../library/protocol.ts'
import type { NodeHandle } from '../library/types.ts'
import { openSavedIfNamed } from '../local/saved.ts'
import { resolveWritten } from '../local/selections.ts'
import { openDriver } from '../open-driver.ts'
import { checkOutputs, createFolderOf, writeOutput } from '../output-file.ts'
import { parseRun, readRun, secondsOf, textsOfRun } from '../recorded-run.ts'
import { assertAble, assertFreeNames } from '../refusals.ts'
import { type EndedRun, run, worseOf } from '../run.ts'
import { readRunLogs, readRunScene, runFiles, shownScene } from '../run-folder/files.ts'
import type { KeptEvidence } from '../run-folder/keeper.ts'
import { simulatedDriver } from '../simulated/driver.ts'
import { withRandomSuffix } from '../testnet-copies.ts'
import { FunctionWorkload } from './function-workload.ts'
import { checkArguments, hostSettingsSchema, readHostInput, readSingleRun } from './inputs.ts'
import { ScriptedRun, type SingleRun } from './scripted-run.ts'
import { reachGoal } from './until.ts'

/** The host remembers this many ended runs, because the user's checks on them may still be running. */
const MAX_ENDED_RUNS = 16

const silent: StepListener = { update: () => {}, line: () => {} }

type Request<Method extends keyof HostCalls> = Parameters<HostCalls[Method]>[0]
type Handlers = {
  [Method in keyof HostCalls]: (request: Request<Method>, signal: AbortSignal) => Promise<ReturnType<HostCalls[Method]>>
}

export class LibraryHost implements Handlers {
  /**
   * `start` or `attach` sets these, and the library calls one of them first. A simulated testnet has only a `#runner`.
   */
  #testnet!: Testnet
  #driver!: Driver
  #runner: RunDriver | undefined
  /** This is the testnet's name in the user's file. */
  #writtenName = ''
  #settings: HostSettings = {}
  /** `stop` takes this testnet down. It is undefined if the testnet was only attached, or is kept. */
  #owned: StartedTestnet | undefined
  #ownRoot: Temporary | undefined
  #trialState = { faults: 0, isHealed: false }
  readonly #scripts = new Map<number, ScriptedRun>()
  /** Holds the latest runs by their folder, because the user's checks may still change their verdicts. */
  readonly #ended = new RecentMap<string, EndedRun>(MAX_ENDED_RUNS)
  readonly #workloads = new Map<number | undefined, FunctionWorkload>()
  readonly #running = new Set<AbortController>()
  /** The library prints nothing, so this passes on only warnings. */
  readonly #progress: StepListener

  constructor(warn: (text: string) => void) {
    this.#progress = { ...silent, warn }
  }

  async start({ testnet: input, options }: Request<'start'>, signal: AbortSignal): Promise<TestnetLayout> {
    this.#settings = checkArguments('options', hostSettingsSchema, options)
    const { simulated, cluster, within, keep } = this.#settings
    const { file, documents } = readHostInput(input, 'Testnet')
    const original = readTestnetFile(file, undefined, documents)
    if (options.from !== undefined) assertAble('save', original.testnet, chosenWorld(this.#settings))
    this.#writtenName = original.testnet.metadata.name
    if (simulated) {
      if (cluster)
        throw new UsageError('`simulated` works only on this machine', 'leave out `cluster`', 'invalid-input')
      this.#testnet = original.testnet
      this.#runner = simulatedDriver(process.env)
      await this.#runner.up({ ...original, file, lifetime: 'temporary' }, silent, signal)
      return { name: this.#writtenName, chainId: '', parameters: {}, accounts: [], nodes: [] }
    }
    // Several testnets refer to each other by name, so they cannot get a random one. A private state root keeps them
    // apart from other tests.
    const { others } = original.testnet
    if (others && (keep ?? 'never') === 'never') this.#ownRoot = temporaryFolder('own')
    const name = options.name ?? (others ? undefined : withRandomSuffix(this.#writtenName))
    const from = await openSavedIfNamed(options.from)
    const seed = seedOf(from && !others ? continuing(original.testnet, from.manifest.testnet) : original.testnet)
    const seeded = withSeedOfFile(readTestnetFile(file, name, documents), seed)
    const resolved = cluster ? seeded : await resolveWritten(seeded, file)
    this.#testnet = resolved.testnet
    this.#runner = this.#driver = await openDriver(options, resolved.written, this.#ownRoot?.path)
    await assertFreeNames(this.#driver, resolved.testnet, () => 'take it down, use `attach`, or leave out `name`')
    const timeoutMs = within === undefined ? undefined : milliseconds(within)
    const lifetime = keep === 'always' ? 'detached' : 'temporary'
    const started = await this.#driver.up({ ...resolved, file, from, timeoutMs, lifetime }, silent, signal)
    if (keep !== 'always') this.#owned = started
    try {
      await started.ready()
    } catch (error) {
      if (!signal.aborted) this.#noteFailure()
      throw error
    }
    return await this.#layout()
  }

  async attach({ name, options }: Request<'attach'>): Promise<TestnetLayout> {
    this.#settings = checkArguments('options', hostSettingsSchema.pick({ cluster: true }), options)
    this.#writtenName = name
    this.#runner = this.#driver = await openDriver(options, { metadata: {} })
    this.#testnet = await this.#driver.testnet(name)
    return await this.#layout()
  }

  async status(): Promise<ReturnType<HostCalls['status']>> {
    const { value: rows } = await this.#driver.nodes(this.#name)
    return rows.map(({ name, state, height, head, finalized, inbound, outbound }) => {
      return { name, state, height, head, finalized, peers: inbound === null ? null : inbound + (outbound ?? 0) }
    })
  }

  async logs({ node, tail }: Request<'logs'>, signal: AbortSignal): Promise<string[]> {
    let lines: readonly LogLine[] = []
    const request = { testnet: this.#name, node, source: 'client', tail, follow: false } as const
    await this.#driver.logs(
      request,
      all => {
        lines = all
      },
      signal,
    )
    return lines.map(({ text }) => text)
  }

  async until(request: Request<'until'>, signal: AbortSignal): Promise<void> {
    try {
      await reachGoal(async () => (await this.#driver.nodes(this.#name)).value, request, signal)
    } catch (error) {
      if (describeFailure(error).code === 'timeout') this.#noteFailure()
      throw error
    }
  }

  async run({ experiment: input, workload }: Request<'run'>, signal: AbortSignal): Promise<JudgedRun> {
    const request = readSingleRun(input, this.#writtenName)
    const judged = this.#toJudgedRun(await this.#run(request, signal, workload), signal, request.experiment)
    return { ...judged, ...(typeof input === 'string' && { input }) }
  }

  async exchange({ workload, ...news }: Request<'exchange'>): Promise<ReturnType<HostCalls['exchange']>> {
    return this.#workloads.get(workload)?.exchange(news) ?? 'waiting'
  }

  async trial(
    { experiment: input, endsBy }: Request<'trial'>,
    signal: AbortSignal,
  ): Promise<ReturnType<HostCalls['trial']>> {
    const onProgress = ({ phase, faults }: RunProgress): void => {
      this.#trialState = {
        faults: countBegunFaults(faults),
        isHealed: this.#trialState.isHealed || phase === 'observe',
      }
    }
    const terms = { needsFolder: () => false, isTrial: true, endsTestnet: true, endsBy, onProgress }
    const ended = await this.#run({ ...readSingleRun(input, this.#writtenName), ...terms }, signal)
    const { record, journal, verdict, threads, dataFile, readLogs } = ended
    return { record, journal, verdict, threads, dataFile, logs: verdict.result === 'failed' ? await readLogs() : [] }
  }

  async trialState() {
    return this.#trialState
  }

  async inject({ script, settings, fault, workload }: Request<'inject'>, signal: AbortSignal) {
    const start = (request: SingleRun, stop: AbortSignal) => this.#run(request, stop, workload)
    const executor = { testnet: this.#testnet, isLocal: !this.#settings.cluster, run: start }
    const scripted = this.#scripts.getOrInsertComputed(script, () => new ScriptedRun(executor, settings))
    return await scripted.inject(fault, signal)
  }

  async lift({ script, fault }: Request<'lift'>, signal: AbortSignal): Promise<void> {
    await this.#scripts.get(script)?.lift(fault, signal)
  }

  async finish({ script }: Request<'finish'>, signal: AbortSignal): Promise<JudgedRun> {
    const finished = await this.#scripts.get(script)?.finish(signal)
    this.#scripts.delete(script)
    if (finished) return this.#toJudgedRun(finished.result, signal, finished.experiment)
    throw new UsageError('the script injected no fault', 'await `chaos.inject(...)` in it', 'invalid-input')
  }

  async cancel({ script, hasFailed }: Request<'cancel'>): Promise<void> {
    if (hasFailed) this.#noteFailure()
    await this.#scripts.get(script)?.cancel()
    this.#scripts.delete(script)
  }

  async judge({ record: input, own, earlier, folder }: Request<'judge'>, signal: AbortSignal): Promise<JudgedRun> {
    const record =
      typeof input === 'string'
        ? readRun(input)
        : parseRun(recordTexts(input as RunRecord, JSON.stringify), 'the object')
    const verdict = worseOf(judge(record, own), earlier, silent)
    const ended = folder === undefined ? undefined : this.#ended.get(folder)
    const judged = this.#toJudgedRun((await ended?.revise(verdict)) ?? { record, verdict, folder }, signal)
    return { ...judged, ...(typeof input === 'string' && { input }) }
  }

  async reports({ record, verdict, folder }: Request<'reports'>): Promise<ReturnType<HostCalls['reports']>> {
    const logs = folder === undefined ? [] : readRunLogs(folder)
    const scene = folder === undefined ? {} : readRunScene(folder)
    return {
      report: record && verdictHtml(record, verdict, logs, shownScene(scene)),
      junit: verdictJunit(verdict, secondsOf(record?.phases ?? [])),
    }
  }

  async writeOutputs({ outputs, record, input }: Request<'writeOutputs'>): Promise<void> {
    const named = outputs.map(output => ({ ...output, option: `\`${output.kind}\`` }))
    for (const { file } of named) createFolderOf(file)
    checkOutputs(named, [input])
    for (const output of named) writeOutput(output, output.text ?? textsOfRun(required(record, 'the record')))
  }

  async explore({ testnet, options }: Request<'explore'>, signal: AbortSignal): Promise<SearchReport> {
    const { explore } = await import('../explore/explore.ts')
    return await explore(testnet, options, this.#progress, signal)
  }

  async shrink({ experiment, testnet, options }: Request<'shrink'>, signal: AbortSignal): Promise<SearchReport> {
    const { shrinkExperiment } = await import('../explore/shrink-experiment.ts')
    return await shrinkExperiment(experiment, testnet, options, this.#progress, signal)
  }

  async save({ path }: Request<'save'>, signal: AbortSignal): Promise<ReturnType<HostCalls['save']>> {
    return await this.#driver.save({ name: this.#name, path }, () => {}, signal)
  }

  /** @throws UsageError if the testnets have a private state root, in which `trellis down` would not find them */
  async keep(): Promise<void> {
    if (this.#ownRoot && !this.#settings.cluster)
      throw new UsageError(
        'several Testnets that were started without the option `keep` cannot be kept, because no later command would find them',
        "start them with `keep: 'on-failure'` or `keep: 'always'`",
      )
    this.#owned?.detach?.()
    this.#owned = undefined
  }

  /** Lifts the faults of scripts, and takes the testnet down unless it is kept. No other call may be in progress. */
  async stop(): Promise<void> {
    await Promise.all(this.#scripts.values().map(script => script.cancel()))
    try {
      await this.#owned?.stop()
      this.#ownRoot?.remove()
    } finally {
      this.#runner?.close()
    }
  }

  /** Aborts the experiments, which then return their verdicts. Returns false if none is running. */
  abortExperiments(): boolean {
    for (const each of this.#running) each.abort(new Error('by `trellis chaos abort` or a signal'))
    return this.#running.size > 0
  }

  get #name(): string {
    return this.#testnet.metadata.name
  }

  /**
   * Plans and carries out one run. `workload` is the number of the user's workload function, if there is one.
   * @throws UsageError if the run has no record, unless it has failed and is no script
   */
  async #run(
    { experiment: { parsed, written }, file, ...more }: SingleRun,
    signal: AbortSignal,
    workload?: number,
  ): Promise<EndedRun> {
    const ownWorkload = workload === undefined ? undefined : new FunctionWorkload()
    if (ownWorkload) assertAble('workloadFunction', this.#testnet, chosenWorld(this.#settings))
    if (ownWorkload && parsed.value.spec.workload)
      throw new UsageError(
        'a workload function cannot run beside `spec.workload`',
        'remove one of the two',
        'invalid-input',
      )
    if (ownWorkload) this.#workloads.set(workload, ownWorkload)
    const aborted = new AbortController()
    const either = AbortSignal.any([signal, aborted.signal])
    const { simulated } = this.#settings
    const seed = typeof simulated === 'object' ? simulated.seed : undefined
    this.#running.add(aborted)
    try {
      const runner = required(this.#runner, 'the driver of the testnet')
      const runs = await runner.plan({ document: parsed, file, on: simulated ? this.#testnet : this.#name }, either)
      const planned = required(runs[0], 'the planned run')
      const result = await run(runner, { ...planned, ...more, written, seed, ownWorkload }, this.#progress, either)
      if (result.folder) this.#ended.set(result.folder, result)
      // Without a record the user's checks cannot run, so only a failed verdict is valid.
      if (result.record || (result.verdict.result === 'failed' && !more.script)) return result
      throw new UsageError(result.verdict.reason, `there is no record: ${result.whyNoRecord}`)
    } finally {
      this.#running.delete(aborted)
      this.#workloads.delete(workload)
    }
  }

  /** Returns the nodes, endpoints and accounts that the user's handle on the testnet shows. */
  async #layout(): Promise<TestnetLayout> {
    const { value } = await this.#driver.access(this.#name, { forward: true })
    const { testnet: name, chainId, parameters, accounts } = value
    const nodes = value.nodes.map(({ name, group, role, endpoints }) => ({
      name,
      group,
      role,
      endpoints: endpoints as NodeHandle['endpoints'],
    }))
    return { name, chainId, parameters, accounts, nodes }
  }

  #toJudgedRun(
    { record, verdict, folder, logs, ...scene }: KeptEvidence,
    signal: AbortSignal,
    experiment?: ExperimentFile,
  ): JudgedRun {
    if (verdict.result !== 'passed' && !signal.aborted) this.#noteFailure()
    const report = record && folder && join(folder, runFiles.report)
    const judged = {
      record,
      verdict,
      folder,
      text: verdictText(verdict, { color: false, record, logs, folder, report, ...shownScene(scene) }),
    }
    if (!experiment) return judged
    const { metadata, spec: written } = experiment.written
    const named = experiment.parsed.value.spec.testnet
    const isOther = this.#testnet.others?.some(other => other.metadata.name === named)
    const spec = { ...(written as object), testnet: isOther ? named : this.#writtenName }
    return {
      ...judged,
      yaml: stringify({ apiVersion: API_VERSION, kind: 'ChaosExperiment', metadata, spec }, exactYaml),
    }
  }

  /** Lets the testnet keep running if the user has asked for `keep: 'on-failure'`. */
  #noteFailure(): void {
    if (this.#settings.keep === 'on-failure') void this.keep()
  }
}

/** Gives the testnet the seed of its file, because otherwise its keys would follow from the random name. */
const withSeedOfFile = ({ testnet, written }: TestnetFile, seed: string): TestnetFile => ({
  testnet: { ...testnet, spec: { ...testnet.spec, seed } },
  written: { ...written, spec: { ...(written.spec as object), seed } },
})
