// Runs each planted bug of test/mutants against an experiment of the library, and the sound chain of each style `--trials` times,
// every second time with nodes that prune.
// `--only` selects by name, such as `stale-head` or `sound-slots`. `--long` tries all these experiments on each bug.
// With RECORDS=FOLDER it keeps the recorded runs there.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Verdict } from '../../api/results/verdict.ts'
import { bugs } from '../mutants/bugs.ts'
import { styles } from '../mutants/planting.ts'
import { runTrial, type Trial, type TrialOutcome } from '../mutants/trial.ts'
import type { Bench, BenchOptions, Row } from './row.ts'

/** This many testnets run at the same time. */
const JOBS = 2
const MAX_ATTEMPTS = 3

const experiments = [...new Set(Object.values(bugs).map(({ caught: [experiment] }) => experiment))]

type NamedTrial = Trial & { readonly name: string }
type Finished = NamedTrial & TrialOutcome

export const mutants: Bench = async options => {
  const finished = new Map<NamedTrial, Finished>()
  const trials = trialsOf(options)
  const queue = trials.values()
  const work = async (): Promise<void> => {
    for (const trial of queue) finished.set(trial, { ...trial, ...(await attempt(trial, options)) })
  }
  // A job that throws must not leave the testnet of the other one running.
  const jobs = Array.from({ length: JOBS }, work)
  await Promise.allSettled(jobs)
  await Promise.all(jobs)
  const byName = Map.groupBy(
    trials.map(trial => finished.get(trial)!),
    ({ name }) => name,
  )
  return [...byName].flatMap(([name, runs]) => cellsOf(runs).map(cell => ({ name, unit: '', ...cell })))
}

function trialsOf({ only, long, trials = 3 }: BenchOptions): NamedTrial[] {
  const planted = Object.entries(bugs).flatMap(([bug, { style, caught }]) =>
    (long ? experiments : [caught[0]]).map(experiment => ({ name: bug, bug, style, experiment })),
  )
  const sound = Array.from({ length: trials }).flatMap((_, trial) =>
    styles.map((style, index) => {
      const prunes = trial % 2 === 1
      const experiment = experiments[(Math.floor(trial / 2) + 3 * index) % experiments.length]!
      return { name: `sound-${style}${prunes ? '-pruned' : ''}`, style, prunes, experiment }
    }),
  )
  return [...planted, ...sound].filter(({ name }) => only.test(name))
}

/**
 * Runs a trial. It is repeated if an overloaded machine made it inconclusive, or if chance kept the bug from taking
 * effect.
 */
async function attempt(trial: NamedTrial, { say, long }: BenchOptions): Promise<TrialOutcome> {
  for (let count = 1; ; count++) {
    const outcome = await runTrial(trial)
    const { result, reason, cause } = outcome.verdict
    const wasIdle = trial.bug !== undefined && !outcome.tookEffect
    say(`${trial.name}, ${trial.experiment}${wasIdle ? ', without effect' : ''}: ${result}: ${reason}`)
    if (process.env.RECORDS)
      writeFileSync(
        join(process.env.RECORDS, `${trial.name}.${trial.experiment}.json.gz`),
        gzipSync(JSON.stringify(JSON.parse(outcome.record)), { level: 9 }),
      )
    const wasOverloaded = cause?.kind === 'late-machine'
    if (count === MAX_ATTEMPTS || !(wasOverloaded || (wasIdle && !long))) return outcome
  }
}

const failedIn = ({ findings }: Verdict): string =>
  findings.flatMap(({ id, passed }) => (passed === false ? [id] : [])).join(', ')

function cellsOf(runs: readonly Finished[]): Pick<Row, 'column' | 'value' | 'text'>[] {
  const { bug, style } = runs[0]!
  const right = runs.filter(({ verdict, tookEffect }) =>
    bug ? verdict.result === 'failed' && tookEffect : verdict.result === 'passed',
  )
  const catches = right.map(({ experiment, verdict }) => `${experiment}: ${failedIn(verdict)}`).join('; ')
  const missed = `**not caught** (${[...new Set(runs.map(({ verdict }) => verdict.result))].join(', ')})`
  return [
    { column: 'style', value: styles.indexOf(style), text: style },
    { column: 'bug', value: Number(bug !== undefined), text: bug ? bugs[bug]!.what : 'none' },
    {
      column: 'experiment and failed findings',
      value: right.length,
      text: bug ? catches || missed : `${right.length} of ${runs.length} runs passed`,
    },
  ]
}
