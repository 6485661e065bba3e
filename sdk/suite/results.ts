// Writes and reads the results of suites. A suite is a command with several runs. Each suite writes a folder, and
// `--rerun` and `chaos merge` read earlier results.

import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { z } from 'zod'
import { resultFormat } from '../../api/results/format.ts'
import type { SuiteResult } from '../../api/results/verdict.ts'
import { compare } from '../../chaos/report/comparison.ts'
import { comparisonMarkdown } from '../../chaos/report/formats/comparison-markdown.ts'
import { verdictJson } from '../../chaos/report/formats/json.ts'
import { comparisonJunit } from '../../chaos/report/formats/junit.ts'
import { comparisonHtml } from '../../chaos/report/html/comparison-page.ts'
import { plural } from '../../foundation/text/format.ts'
import { UsageError } from '../errors.ts'
import { kindOfFile, wrongKindError } from '../file-kind.ts'
import { replaceFile } from '../output-file.ts'
import { statIfPossible } from '../output-stream.ts'
import { isBeingWritten, markFolder, sizeIfUnchanged } from '../run-folder/mark.ts'
import { deleteFolder } from '../run-folder/prune.ts'
import { createRunFolder, datedNamesIn } from '../run-folder/store.ts'
import { shownPath } from '../shown-path.ts'
import { isOfNewerRelease } from '../stored-header.ts'

const SUITES_FOLDER = 'suites'
const KEPT_SUITES = 20
/** This file has the paths of a suite's files. They are not in its result, which is also read on other machines. */
const ORIGIN_FILE = '.origin'
/** A larger result file is refused. The verdict of one run takes about 20 kB, so this allows over 10,000 runs. */
const MAX_RESULT_BYTES = 256 * 2 ** 20

/** Lists the formats of a result by the option that writes each, with the file's name in the folder of a suite. */
export const suiteFiles = {
  reportJson: { name: 'result.json', textOf: verdictJson },
  junit: { name: 'junit.xml', textOf: comparisonJunit },
  summary: { name: 'summary.md', textOf: comparisonMarkdown },
  report: { name: 'report.html', textOf: comparisonHtml },
} as const

const withReports = (suiteResult: SuiteResult, change: (path: string) => string): SuiteResult => ({
  ...suiteResult,
  runs: suiteResult.runs.map(run => (run.report === undefined ? run : { ...run, report: change(run.report) })),
})

/**
 * Returns the result for a file in this folder. The paths of its reports are then relative, so that both can be
 * moved together.
 */
export const seenFrom = (folder: string, suiteResult: SuiteResult): SuiteResult =>
  withReports(suiteResult, path => relative(folder, path))

/** Returns the folders of the earlier suites, the newest first. */
function pastSuites(runsFolder: string): string[] {
  const root = join(runsFolder, SUITES_FOLDER)
  return datedNamesIn(root).map(name => join(root, name))
}

/** Creates the folder of a new suite, and returns it. @throws the system's error */
export const createSuiteFolder = (runsFolder: string, name: string): string =>
  createRunFolder(join(runsFolder, SUITES_FOLDER), name, Date.now())

/**
 * Deletes the folders of the oldest suites, unless the user has changed them. Returns the sentence that tells the user,
 * if it has deleted any.
 * @throws the system's error
 */
export function pruneSuiteFolders(runsFolder: string): string | undefined {
  const deleted = pastSuites(runsFolder)
    .filter(folder => sizeIfUnchanged(folder) !== undefined && !isOfNewerRelease(resultFileOf(folder), resultFormat))
    .slice(KEPT_SUITES)
    .filter(folder => !isBeingWritten(folder) && deleteFolder(folder))
  if (deleted.length === 0) return undefined
  const where = shownPath(join(runsFolder, SUITES_FOLDER))
  return `deleted the results of ${plural(deleted.length, 'old suite')} in ${where}, which keeps ${KEPT_SUITES}; rename a folder to keep it`
}

/**
 * Writes the result in all formats into the folder of its suite. `origin` has the paths of the suite's files.
 * @throws the system's error
 */
export function writeSuiteFolder(folder: string, suiteResult: SuiteResult, origin: string, isOver: boolean): void {
  // The user may have moved the folder while the suite ran.
  mkdirSync(folder, { recursive: true })
  const files = Object.values(suiteFiles)
  replaceFile(join(folder, ORIGIN_FILE), [origin])
  for (const { name, textOf } of files) replaceFile(join(folder, name), [textOf(seenFrom(folder, suiteResult))])
  markFolder(folder, [ORIGIN_FILE, ...files.map(({ name }) => name)], isOver ? undefined : {})
}

const values = z.record(z.string(), z.union([z.string(), z.number()]))
const items = z.array(z.looseObject({}))
const count = z.int().min(0)

/** A merge and its reports rely on these fields. */
const suiteResultSchema = z.looseObject({
  experiment: z.string(),
  testnet: z.string(),
  combinations: count,
  options: z.array(z.string()).optional(),
  shard: z.object({ number: count, of: count, suite: z.string(), suiteRuns: count }).optional(),
  passedBefore: z.array(values).optional(),
  runs: z.array(
    z.looseObject({
      number: count.optional(),
      values,
      seconds: z.number(),
      report: z.string().optional(),
      verdict: z.looseObject({
        result: z.enum(['passed', 'failed', 'inconclusive']),
        reason: z.string(),
        findings: items,
        phases: items,
        remarks: items,
      }),
    }),
  ),
})

/** Returns the file with the result, given that file or the folder of its suite. */
export const resultFileOf = (path: string): string =>
  statIfPossible(path)?.isDirectory() ? join(path, suiteFiles.reportJson.name) : path

/**
 * Reads what `--report-json` wrote for several runs, or the folder of a suite.
 * @throws UsageError or NewerFormatError
 */
export function readSuiteResult(path: string): SuiteResult {
  const fix = 'name a file that `chaos run --report-json` wrote for several runs, or the folder of a suite'
  const file = resultFileOf(path)
  const kind = kindOfFile(file)
  if (kind && kind.id !== 'suite-result') throw wrongKindError(file, kind, 'the result of a suite')
  let parsed: unknown
  try {
    if (statSync(file).size > MAX_RESULT_BYTES) throw new Error(`it has more than ${MAX_RESULT_BYTES / 2 ** 20} MiB`)
    parsed = JSON.parse(readFileSync(file, 'utf8'))
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`, fix)
  }
  parsed = resultFormat.open(parsed, file)
  const { error } = suiteResultSchema.safeParse(parsed)
  const [issue] = error?.issues ?? []
  if (issue)
    throw new UsageError(`${file} is not the result of a suite: ${issue.path.join('.')}: ${issue.message}`, fix)
  return withReports(parsed as SuiteResult, report => resolve(dirname(file), report))
}

export type SuiteIdentity = Pick<SuiteResult, 'experiment' | 'testnet' | 'options'>

/**
 * Returns `chaos on mynet`, or `halves on mynet with --simulated`. Results with the same text are of the same suite.
 */
export const suiteText = ({ experiment, testnet, options = [] }: SuiteIdentity): string =>
  `${experiment} on ${testnet}${options.length > 0 ? ` with ${options.join(' ')}` : ''}`

/**
 * Returns the last result of this suite that came from the same files, because two projects may use the same names.
 * @throws UsageError
 */
export function lastSuiteResult(runsFolder: string, about: SuiteIdentity, origin: string): SuiteResult {
  const last = pastSuites(runsFolder)
    .values()
    .filter(folder => [suiteFiles.reportJson.name, ORIGIN_FILE].every(name => existsSync(join(folder, name))))
    .filter(folder => readFileSync(join(folder, ORIGIN_FILE), 'utf8') === origin)
    .map(readSuiteResult)
    .find(result => suiteText(result) === suiteText(about))
  if (last) return last
  throw new UsageError(
    `no suite ${suiteText(about)} from these files has left its result on this machine`,
    'name the file of its --report-json after --rerun',
  )
}

/**
 * Returns the result of the whole suite, and the numbers of the missing shards, whose runs count as not run.
 * @throws UsageError unless the files are different shards of one suite
 */
export function mergeShards(files: readonly string[]): { suiteResult: SuiteResult; missing: number[] } {
  const parts = files.map(file => {
    const result = readSuiteResult(file)
    const { shard } = result
    if (!shard) throw new UsageError(`${file} is not the result of a shard`, 'run each part with --shard, such as 2/4')
    return { file, result, shard }
  })
  const [first] = parts
  if (!first) throw new UsageError('there is nothing to merge', 'name the result of each shard')
  const identityOf = ({ result, shard }: typeof first): string => `${suiteText(result)} ${shard.suite} ${shard.of}`
  for (const part of parts) {
    if (identityOf(part) !== identityOf(first))
      throw new UsageError(
        `${part.file} and ${first.file} are shards of different suites`,
        'give all shards the same files, options and number of shards, and machines that can run the same experiments',
      )
    const firstWithNumber = parts.find(({ shard }) => shard.number === part.shard.number)
    if (firstWithNumber !== part)
      throw new UsageError(`${firstWithNumber?.file} and ${part.file} are the same shard`, 'leave one out')
  }
  const { result: _result, runs: _runs, shard: _shard, ...whole } = first.result
  const passedBefore = parts.flatMap(({ result }) => result.passedBefore ?? [])
  const runs = parts.flatMap(({ result }) => result.runs).sort((a, b) => (a.number ?? 0) - (b.number ?? 0))
  const combinations = first.shard.suiteRuns - passedBefore.length
  const about = { ...whole, combinations, ...(passedBefore[0] && { passedBefore }) }
  const numbers = Array.from({ length: first.shard.of }, (_, index) => index + 1)
  return {
    suiteResult: compare(about, runs),
    missing: numbers.filter(number => parts.every(({ shard }) => shard.number !== number)),
  }
}
