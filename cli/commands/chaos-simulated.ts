// trellis chaos run --simulated: the same experiment on the same node code, in virtual time, once or for many seeds.
import { globSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { isDocument, parseAllDocuments } from 'yaml'
import { valuesOf } from '../../api/experiment-matrix.ts'
import { MAX_INPUT_CHARS } from '../../api/parse.ts'
import { seedOf, type Testnet } from '../../api/testnet.ts'
import type { ComparedRun, Verdict } from '../../api/verdict.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import { compare, figureOf, valuesText } from '../../chaos/report/comparison.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { resultWords } from '../../chaos/verdict/wording.ts'
import { rootOfStateFolders } from '../../local/state-folder.ts'
import { findTestnet } from '../../local/testnets.ts'
import { assertNoNamespace, readExperiment, readTestnet } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { isFile, type PlannedRun, planRuns } from '../../sdk/experiment-plan.ts'
import { type Interrupts, listenForInterrupts } from '../../sdk/interrupts.ts'
import type { RunResult } from '../../sdk/recorded-run.ts'
import { secondsOf } from '../../sdk/recorded-run.ts'
import { shellLine } from '../../sdk/shell-line.ts'
import { assertSimulated, assertSimulatedFaults } from '../../sdk/simulated/driver.ts'
import { SimulationCrashed, type Simulator } from '../../sdk/simulated/simulator.ts'
import { withSimulator } from '../../sdk/simulated/with-simulator.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { type ProgressDisplay, stderrProgress } from '../progress.ts'
import { RunDisplay } from '../run-display.ts'
import { warn } from '../run-experiment.ts'
import type { Terminal } from '../terminal.ts'
import type { RunHereOptions } from './chaos-here.ts'
import { checkReports, report, reportComparison } from './chaos-reports.ts'

export interface SimulatedOptions extends RunHereOptions {
  /** The testnet's own seed when absent. */
  readonly seed?: string
  /** Number of runs, each with a seed of its own. */
  readonly seeds?: number
  /** Runs at the same time. */
  readonly jobs?: number
  /** File for the nodes' log lines. */
  readonly log?: string
}

interface SimulatedRun {
  readonly planned: PlannedRun
  readonly seed: string
  readonly values: ComparedRun['values']
}

interface CrashedRun {
  readonly values: ComparedRun['values']
  readonly error: SimulationCrashed
}

export async function runSimulated(
  file: string,
  options: SimulatedOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<void> {
  const document = readExperiment(file)
  const experiment = document.value
  assertSimulatedFaults(document)
  const testnet = testnetOf(options.on, experiment, file, terminal.env)
  assertNoNamespace(experiment, testnet)
  assertSimulated(testnet)
  const planned = planRuns(document, { testnet, file, isSimulated: true }, Date.now())
  const { seed: first = seedOf(testnet), seeds } = options
  const all = planned.flatMap((planned): SimulatedRun[] => {
    const values = valuesOf(planned.assignments)
    if (seeds === undefined) return [{ planned, seed: first, values }]
    return Array.from({ length: seeds }, (_, index) => {
      const seed = `${first}-${index + 1}`
      return { planned, seed, values: { ...values, seed } }
    })
  })
  const isSingle = all.length === 1 && seeds === undefined && !experiment.spec.matrix
  for (const flag of ['record', 'log'] as const)
    if (!isSingle && options[flag] !== undefined)
      throw new UsageError(
        `--${flag} is for a single run, and this command simulates several`,
        'leave it out; `--seed SEED` runs one of them again',
      )
  checkReports(options)
  const progress = stderrProgress(terminal.live)
  warn(planned, progress)
  const interrupts = listenForInterrupts()
  try {
    if (isSingle) {
      const result = await runOne(all[0]!, options.log, progress, terminal, interrupts)
      report(result, options, terminal, setExit)
      return
    }
    const jobs = options.jobs ?? availableParallelism()
    const { runs, crashes } = await runAll(all, jobs, progress, interrupts)
    const again = `${terminal.program} chaos run ${shellLine(file, ...(options.on ? ['--on', options.on] : []))} --simulated`
    for (const { values, error } of crashes) progress.line(`${error.message}\n${replay('Crashed', values, again)}`)
    if (runs.length === 0) throw new SimulationCrashed('every run crashed')
    const given = { experiment: experiment.metadata.name, testnet: testnet.metadata.name, combinations: all.length }
    reportComparison(compare(given, runs), options, terminal, setExit)
    if (seeds !== undefined) for (const line of replays(runs, again)) terminal.err(line)
  } catch (error) {
    if (!interrupts.stop.aborted) throw error
    setExit(exitCode.interrupted)
  } finally {
    progress.clear()
    interrupts.release()
  }
}

async function runOne(
  { planned, seed }: SimulatedRun,
  logFile: string | undefined,
  progress: ProgressDisplay,
  terminal: Terminal,
  { stop }: Interrupts,
): Promise<RunResult> {
  const display = new RunDisplay(progress, terminal, { isSimulated: true })
  try {
    const { testnet, experiment } = planned
    const job = { testnet, experiment, seed, ...(logFile !== undefined && { logFile }) }
    const record = await withSimulator(simulator => simulator.run(job, stop, now => display.update(now)))
    return { record, verdict: judge(record) }
  } finally {
    display.close()
  }
}

/** Up to `jobs` at a time. `runs` are in their order, without those that crashed. */
async function runAll(
  all: readonly SimulatedRun[],
  jobs: number,
  progress: ProgressDisplay,
  { stop }: Interrupts,
): Promise<{ runs: ComparedRun[]; crashes: CrashedRun[] }> {
  const done: ComparedRun[] = []
  const crashes: CrashedRun[] = []
  const waiting = [...all.entries()]
  const failed = new AbortController()
  const signal = AbortSignal.any([stop, failed.signal])
  const work = async (simulator: Simulator): Promise<void> => {
    for (let next = waiting.shift(); next && !signal.aborted; next = waiting.shift()) {
      const [index, { planned, seed, values }] = next
      try {
        const { testnet, experiment } = planned
        const record = await simulator.run({ testnet, experiment, seed }, signal)
        done[index] = { values, seconds: secondsOf(record.phases), verdict: judge(record) }
      } catch (error) {
        if (!(error instanceof SimulationCrashed)) throw error
        crashes.push({ values: { ...values, seed }, error })
      }
      progress.update(`${done.filter(Boolean).length + crashes.length} of ${all.length} runs simulated`)
    }
  }
  // All have ended when this does, and so have their simulators.
  const workers = Array.from({ length: Math.min(jobs, all.length) }, () =>
    withSimulator(work).catch(error => {
      failed.abort(error)
    }),
  )
  await Promise.all(workers)
  signal.throwIfAborted()
  return { runs: done.filter(Boolean), crashes }
}

/** How to repeat the slowest run, and each that did not pass. `command`: without the seed. */
function replays(runs: readonly ComparedRun[], command: string): string[] {
  const tookMs = (verdict: Verdict): number => figureOf(verdict, 'one-head', 'tookMs') ?? 0
  const slowest = runs.reduce((a, b) => (tookMs(b.verdict) > tookMs(a.verdict) ? b : a))
  const shown = runs.filter(run => run === slowest || run.verdict.result !== 'passed')
  return shown.map(({ values, verdict }) => {
    const why = verdict.result === 'passed' ? 'the slowest to heal' : resultWords[verdict.result]
    return replay(why, values, command)
  })
}

/** The command runs every combination of a matrix, so the line names this one. */
function replay(why: string, { seed, ...combination }: ComparedRun['values'], command: string): string {
  const which = Object.keys(combination).length > 0 ? ` with ${valuesText(combination)}` : ''
  return `${why}${which}: \`${command} --seed ${shellLine(String(seed))}\``
}

/** A file, a testnet of this machine, or the one of that name in a file beside the experiment or one folder up. */
function testnetOf(on: string | undefined, { spec }: ChaosExperiment, file: string, env: NodeJS.ProcessEnv): Testnet {
  if (on !== undefined && isFile(on)) return readTestnet(on, undefined)
  const name = on ?? spec.testnet
  const local = findTestnet(rootOfStateFolders(env), name)?.record?.testnet as Testnet | undefined
  if (local) return local
  for (const folder of [dirname(file), join(dirname(file), '..')]) {
    const found = globSync('*.{yaml,yml}', { cwd: folder })
      .sort()
      .find(other => declares(join(folder, other), name))
    if (found) return readTestnet(join(folder, found), undefined)
  }
  throw new UsageError(
    `there is no testnet ${name} on this machine, nor in a file beside ${file} or one folder up`,
    'name its file with --on',
  )
}

/** False for a file that cannot be read: it may be anybody's. */
function declares(file: string, name: string): boolean {
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch {
    return false
  }
  if (!text.includes(name) || text.length > MAX_INPUT_CHARS) return false
  return parseAllDocuments(text).some(document => {
    if (!isDocument(document) || document.errors.length > 0) return false
    return document.get('kind') === 'Testnet' && document.getIn(['metadata', 'name']) === name
  })
}
