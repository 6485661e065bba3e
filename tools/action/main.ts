// The program behind the GitHub Action (action.yml). It runs the `trellis` command from PATH, writes the job's summary
// and the step's outputs, and ends with the command's exit code. step.ts makes the decisions.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, cpSync, existsSync, globSync, mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { markdownText } from '../../chaos/report/formats/comparison-markdown.ts'
import { exitCode } from '../../cli/exit-codes.ts'
import { required } from '../../foundation/required.ts'
import { printable } from '../../foundation/text/printable.ts'
import { findObstacle } from '../../local/network/support.ts'
import {
  ACTION_JUNIT_FILE,
  ACTION_RESULT_FILE,
  actionArguments,
  describeActionError,
  describeActionReport,
  formatActionOutputs,
  formatActionSummary,
  formatActionWarning,
} from './step.ts'

/** Only this much of the end of the command's stderr is kept, to explain a run that ended without a result. */
const MAX_STDERR_CHARS = 20_000

const { env } = process
const folder = mkdtempSync(join(env.RUNNER_TEMP ?? tmpdir(), 'trellis-results-'))

async function runTrellis(args: readonly string[]): Promise<{ code: number; stderr: string }> {
  const child = spawn('trellis', args, {
    env: { ...env, TRELLIS_RUNS: join(folder, 'runs'), NO_COLOR: '1' },
    stdio: ['ignore', 'inherit', 'pipe'],
  })
  // When a job is cancelled, GitHub signals only this process, so the signal has to be passed on.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal))
  let stderr = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text)
    stderr = (stderr + text).slice(-MAX_STDERR_CHARS)
  })
  const [code] = await once(child, 'close')
  return { code: code ?? exitCode.interrupted, stderr }
}

function refuse(problem: string): { code: number; stderr: string } {
  console.error(printable(`✗ ${problem}`))
  return { code: exitCode.usage, stderr: problem }
}

// When the results of shards are merged, their files are copied into the new artifact, so that its page can link to
// their reports.
const shards = join(folder, 'shards')
if (env.INPUT_MERGE && existsSync(env.INPUT_MERGE)) cpSync(env.INPUT_MERGE, shards, { recursive: true })
const shardResults = globSync(`{,*/}${ACTION_RESULT_FILE}`, { cwd: shards }).map(path => join(shards, path))
const args = actionArguments(env, folder, shardResults)
const { code, stderr } = 'problem' in args ? refuse(args.problem) : await runTrellis(args)
const resultFile = join(folder, ACTION_RESULT_FILE)
const hasResult = code <= exitCode.inconclusive && existsSync(resultFile)
const outcome = hasResult
  ? describeActionReport(JSON.parse(readFileSync(resultFile, 'utf8')), folder)
  : describeActionError(stderr)

const summaryFile = required(env.GITHUB_STEP_SUMMARY, 'the variable GITHUB_STEP_SUMMARY')
const subject = env.INPUT_EXPERIMENT || env.INPUT_MERGE || `search on ${env.INPUT_TESTNET || 'no testnet'}`
const junit = hasResult ? join(folder, ACTION_JUNIT_FILE) : ''
const { result, sentence } = outcome
appendFileSync(summaryFile, formatActionSummary(outcome, subject))
const obstacle = await findObstacle()
if (obstacle) {
  const loss = `On this runner, clients outside containers get TCP relays instead of real packets and UDP, because ${obstacle.reason}; ${obstacle.fix}.`
  console.log(formatActionWarning(loss))
  appendFileSync(summaryFile, `\n${markdownText(loss)}\n`)
}
const outputFile = required(env.GITHUB_OUTPUT, 'the variable GITHUB_OUTPUT')
appendFileSync(outputFile, formatActionOutputs({ result, sentence, folder, junit }))
// With `options: --help` or `--detach` the command succeeds without a verdict.
process.exitCode = hasResult ? code : code || exitCode.usage
