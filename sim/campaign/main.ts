// `npm run campaign`: simulates random experiments on random testnets. A healthy network passes each of them, so every failure
// is a defect of the nodes or of the judge.
import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { stringify } from 'yaml'
import { readLogLine } from '../../api/log-line.ts'
import { parseRunRecord } from '../../api/run.ts'
import type { Result, Verdict } from '../../api/verdict.ts'
import { withoutNames } from '../../chaos/adversary/tally.ts'
import { sometimes, violationIn } from './checks.ts'
import { drawCase } from './draw.ts'

const USAGE = `usage: npm run campaign -- [--seeds COUNT] [--from SEED] [--jobs COUNT] [--out FOLDER]`
const MAX_OUTPUT_BYTES = 64 * 1_024 * 1_024
/** A campaign of this many runs in which one of `sometimes` never happened tests less than it should. */
const ENOUGH_RUNS = 100

interface Outcome {
  readonly seed: number
  /** `error`: the run could not begin or did not end. */
  readonly result: Result | 'error'
  readonly reason: string
  readonly command: string
  readonly seen: readonly string[]
}

async function run(seed: number, out: string): Promise<Outcome> {
  const { testnet, experiment } = drawCase(seed)
  const [testnetFile, file, recordFile, logFile] = ['testnet.yaml', 'experiment.yaml', 'run.json', 'nodes.log'].map(
    name => join(out, `${seed}-${name}`),
  ) as [string, string, string, string]
  writeFileSync(testnetFile, stringify(testnet))
  writeFileSync(file, stringify(experiment))
  const args = ['chaos', 'run', file, '--on', testnetFile, '--simulated', '--seed', `${seed}`]
  const command = ['bin/trellis', ...args].join(' ')
  const { stdout, stderr } = await new Promise<{ stdout: string; stderr: string }>(resolve =>
    execFile(
      'bin/trellis',
      [...args, '-o', 'json', '--record', recordFile, '--log', logFile],
      { maxBuffer: MAX_OUTPUT_BYTES },
      (_, ...said) => resolve({ stdout: said[0], stderr: said[1] }),
    ),
  )
  if (stdout === '') return { seed, command, result: 'error', reason: stderr.trim(), seen: [] }
  const violation = violationIn(
    readFileSync(logFile, 'utf8')
      .split('\n')
      .flatMap(line => readLogLine(line) ?? []),
  )
  const { result, reason } = violation
    ? { result: 'failed' as const, reason: violation }
    : (JSON.parse(stdout) as Verdict)
  const record = parseRunRecord(readFileSync(recordFile, 'utf8'))
  if (result === 'passed') for (const path of [testnetFile, file, recordFile, logFile]) rmSync(path)
  return { seed, command, result, reason, seen: Object.keys(sometimes).filter(what => sometimes[what]!(record)) }
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '20' },
      from: { type: 'string', default: '1' },
      jobs: { type: 'string', default: `${availableParallelism()}` },
      out: { type: 'string', default: 'dist/campaign' },
    },
  })
  const [count, from, jobs] = [values.seeds, values.from, values.jobs].map(Number) as [number, number, number]
  if (![count, from, jobs].every(Number.isInteger) || count < 1 || jobs < 1) {
    console.error(USAGE)
    return 2
  }
  mkdirSync(values.out, { recursive: true })
  const outcomes: Outcome[] = []
  let next = from
  const work = async (): Promise<void> => {
    while (next < from + count) {
      const outcome = await run(next++, values.out)
      outcomes.push(outcome)
      const { result, seed, reason, command } = outcome
      if (result !== 'passed') console.log(`seed ${seed}: ${result}: ${reason}\n    ${command}`)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))

  const reasons = Map.groupBy(
    outcomes.filter(({ result }) => result !== 'passed'),
    ({ result, reason }) => `${result}: ${withoutNames(reason)}`,
  )
  console.log('')
  for (const [reason, { length }] of [...reasons].sort(([, a], [, b]) => b.length - a.length))
    console.log(`${`${length}`.padStart(6)} ${reason}`)
  for (const what of Object.keys(sometimes))
    console.log(`${`${outcomes.filter(({ seen }) => seen.includes(what)).length}`.padStart(6)} runs with ${what}`)
  const wrong = outcomes.filter(({ result }) => result === 'failed' || result === 'error')
  const missing = Object.keys(sometimes).filter(what => !outcomes.some(({ seen }) => seen.includes(what)))
  console.log(`${outcomes.length} runs, ${wrong.length} failed`)
  return wrong.length > 0 || (count >= ENOUGH_RUNS && missing.length > 0) ? 1 : 0
}

process.exitCode = await main()
