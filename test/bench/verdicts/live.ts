// Live runs of sound real clients, each on a new testnet, on a quiet machine or while all cores are kept busy. Needs Linux.
//   RECORDS=FOLDER  keeps each run there: NAME.json.gz, NAME.outcome.json and NAME.logs. A run with an outcome is not run again,
//                   and the table judges all records of the folder with the judge of this checkout.
//                   To repeat a run, delete its outcome.
//   CLIENTS=A,B     runs only these of the clients in schedule.ts.
//   JOBS=N          runs so many testnets at a time.
//   BURN=idle       says that other work loads the machine, so that the burners only use the time that it leaves.

import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Verdict } from '../../../api/results/verdict.ts'
import { historyOf } from '../../../chaos/faults/history-of.ts'
import { timelinesOf } from '../../../chaos/history/nodes/timeline.ts'
import type { RunRecord } from '../../../chaos/journal/record.ts'
import { parseRunRecord } from '../../../chaos/journal/record-file.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { type CommandLine, commandLine, realNodes } from '../../local/command-line.ts'
import { temporaryRoot } from '../../local/testnet-folder.ts'
import { withoutLocalPaths } from '../../mutants/trial.ts'
import { commit } from '../machine.ts'
import type { Bench, BenchOptions, Row } from '../row.ts'
import { type CpuUse, measureCpuUse, startBurners } from './busy.ts'
import { runUntil, untilInterrupted, upUntil } from './commands.ts'
import { type CountedAs, countsOf } from './counts.ts'
import { findOwnFailure } from './own-failures.ts'
import { type Half, libraryFile, type ScheduledRun, scheduleOf } from './schedule.ts'
import { type AnswerCount, countAnswers, unjudgedRows } from './unjudged.ts'

const RUN_LIMIT_MS = 10 * 60_000
/** The first runs of two jobs start this far apart, because the start of a testnet takes the most CPU time. */
const STAGGER_MS = 5_000
const defaultJobs = { quiet: 3, busy: 6 }

interface LiveRun extends Omit<ScheduledRun, 'number' | 'half'> {
  /** This is set for an experiment that is not one of the ready-made ones. */
  readonly experimentFile?: string
}

/** What is kept of a run beside its record. */
interface LiveOutcome extends Pick<ScheduledRun, 'client' | 'experiment'>, CpuUse {
  readonly commit: string
  readonly seconds: number
  /** This is the verdict as the command printed it. */
  readonly verdict?: Verdict
  /** Why there is no verdict. */
  readonly error?: string
}

export const soundClients =
  (half: Half): Bench =>
  options =>
    untilInterrupted(async stop => {
      const { root, remove } = temporaryRoot()
      const folder = process.env.RECORDS ?? root
      try {
        mkdirSync(folder, { recursive: true })
        await runMissing(half, folder, options, stop)
        return stop.aborted ? [] : rowsOf(half, folder, options)
      } finally {
        remove()
      }
    })

async function runMissing(half: Half, folder: string, { trials = 100, say }: BenchOptions, stop: AbortSignal) {
  const { JOBS = `${defaultJobs[half]}`, BURN } = process.env
  if (!/^[1-9]\d*$/.test(JOBS)) throw new Error(`JOBS: expected a whole number from 1, not ${JOBS}`)
  if (BURN !== undefined && BURN !== 'idle') throw new Error(`BURN: expected idle, not ${BURN}`)
  const schedule = await scheduleOf(half, trials, say)
  const queue = schedule.values()
  const isKept = ({ number }: ScheduledRun) => globSync(`*.${number}.${half}.outcome.json`, { cwd: folder }).length > 0
  if (schedule.every(isKept)) return
  const testedCommit = commit()
  const work = async (job: number): Promise<void> => {
    await delay(job * STAGGER_MS, undefined, { signal: stop }).catch(() => {})
    for (const scheduled of queue) {
      if (stop.aborted) return
      if (isKept(scheduled)) continue
      // A run that is repeated keeps its experiment, also if the schedule has changed since.
      const [logs] = globSync(`${scheduled.client}.*.${scheduled.number}.${half}.logs`, { cwd: folder })
      const run = { ...scheduled, experiment: logs?.split('.')[1] ?? scheduled.experiment }
      const name = `${run.client}.${run.experiment}.${run.number}.${half}`
      const outcome = await runLive(run, join(folder, name), testedCommit, stop)
      if (outcome) say(`${name}, ${progressOf(outcome)}`)
    }
  }
  const stopBurners = half === 'busy' ? startBurners(BURN === 'idle') : undefined
  // One job that throws must not end the process while the testnets of the others run.
  const jobs = await Promise.allSettled(Array.from({ length: Number(JOBS) }, (_, job) => work(job)))
  await stopBurners?.()
  for (const job of jobs) if (job.status === 'rejected') throw job.reason
}

export function progressOf({ seconds, utilization, verdict, error }: LiveOutcome): string {
  const said = verdict ? `${verdict.result}: ${verdict.reason}` : `no verdict: ${error!.replaceAll('\n', ' ')}`
  return `${Math.round(seconds)} s, CPU ${Math.round(100 * utilization)} %: ${said}`
}

/** Makes the run, and keeps it in files whose paths begin with `stem`. A run that `stop` has interrupted is not kept. */
export async function runLive(run: LiveRun, stem: string, commit: string, stop: AbortSignal) {
  const cli = commandLine(realNodes)
  try {
    const began = performance.now()
    const cpuUse = measureCpuUse()
    const ending = await verdictOf(cli, run, AbortSignal.any([stop, AbortSignal.timeout(RUN_LIMIT_MS)])).then(
      verdict => ({ verdict }),
      (error: unknown) => ({ error: String(error) }),
    )
    if (stop.aborted) return undefined
    const seconds = (performance.now() - began) / 1_000
    const { client, experiment } = run
    const outcome: LiveOutcome = { client, experiment, commit, seconds, ...cpuUse(), ...ending }
    if (existsSync(join(cli.folder, 'run.json')))
      writeFileSync(
        `${stem}.json.gz`,
        gzipSync(JSON.stringify(JSON.parse(withoutLocalPaths(cli.read('run.json'), cli)))),
      )
    // The logs are kept even if the run passed, because a later version of the judge may fail it.
    copyLogs(join(cli.home, run.testnetName), `${stem}.logs`)
    writeFileSync(`${stem}.outcome.json`, JSON.stringify(outcome, null, 2))
    return outcome
  } finally {
    await cli.remove()
  }
}

/** @throws Error with the output of the command when there is no verdict */
async function verdictOf(cli: CommandLine, run: LiveRun, stop: AbortSignal): Promise<Verdict> {
  await upUntil(cli, run.testnet, stop)
  const file = run.experimentFile ?? libraryFile(run.experiment)
  const args = ['chaos', 'run', file, '--on', run.testnetName, '--record', 'run.json']
  const { stdout, stderr } = await runUntil(cli, [...args, '-o', 'json'], stop)
  if (stdout === '') throw new Error(`trellis chaos run printed no verdict:\n${stderr}`)
  return JSON.parse(stdout)
}

function copyLogs(testnetFolder: string, target: string): void {
  mkdirSync(target, { recursive: true })
  // Databases deeper in the folder have files with such names too.
  for (const log of globSync(['*.log*', 'nodes/*/*.log*'], { cwd: testnetFolder }))
    copyFileSync(join(testnetFolder, log), join(target, log.replace('nodes/', '').replaceAll('/', '.')))
}

/** These circumstances make transactions hard to judge. The table says how many runs really had each. */
const hardships: Readonly<Record<string, (record: RunRecord) => boolean>> = {
  'a reorg': ({ events }) => events.some(({ event }) => event.kind === 'reorg'),
  'a restart': record => [...timelinesOf(historyOf(record)).values()].some(({ processes }) => processes.length > 1),
  'a full mempool': ({ operations = [] }) => operations.some(each => each.kind === 'send' && each.isPoolFull),
}

function rowsOf(half: Half, folder: string, { say }: BenchOptions): Row[] {
  const files = globSync(`*.${half}.outcome.json`, { cwd: folder }).sort()
  const seen: string[] = []
  const answers: AnswerCount[] = []
  const results = files.map((file): CountedAs => {
    const name = file.replace('.outcome.json', '')
    const { client, experiment, verdict }: LiveOutcome = JSON.parse(readFileSync(join(folder, file), 'utf8'))
    if (!verdict) return 'without a verdict'
    const text = gunzipSync(readFileSync(join(folder, `${name}.json.gz`))).toString('utf8')
    const record = parseRunRecord(text)
    seen.push(...Object.keys(hardships).filter(what => hardships[what]!(record)))
    const { result, reason, findings } = judge(record)
    answers.push(...countAnswers(name, findings))
    const own = findOwnFailure({ client, experiment }, { findings })
    if (result !== 'passed') say(`${name}, judged again: ${result}: ${own?.what ?? reason}`)
    return own ? "the client's own failures" : result
  })
  const title = `sound real clients, ${half} machine`
  const had = Object.keys(hardships).map(what => ({
    name: `${title}: with ${what}`,
    value: seen.filter(each => each === what).length,
    unit: 'runs',
  }))
  const counts = countsOf(title, results, ["the client's own failures", 'without a verdict'])
  const target = (result: CountedAs, aim: string): Row => {
    const value = results.filter(each => each === result).length
    return { name: `${title}: ${result}`, value, unit: 'runs', aim }
  }
  const targets = half === 'quiet' ? [target('failed', '0'), target('inconclusive', '<= 2 in 60')] : []
  return [...counts, ...targets, ...had, ...unjudgedRows(title, answers, say)]
}
