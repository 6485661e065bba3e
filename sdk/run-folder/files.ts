// Writes and reads the files in the folder of a run (docs/guides/reports.md). A find of a search has the same files.

import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { Document, isCollection, visit } from 'yaml'
import { z } from 'zod'
import type { Coverage } from '../../api/observing/coverage.ts'
import { formatLog, type LogLine, parseLog } from '../../api/observing/log-line.ts'
import type { ThreadDump } from '../../api/observing/thread-dump.ts'
import { resultFormat } from '../../api/results/format.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Candidate } from '../../chaos/explore/candidate.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { coverageOfAll } from '../../chaos/model/run-coverage.ts'
import type { ShownScene } from '../../chaos/report/evidence/scene.ts'
import { verdictJson } from '../../chaos/report/formats/json.ts'
import { lcovOf } from '../../chaos/report/formats/lcov.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { soakHtml } from '../../chaos/report/html/soak-page.ts'
import { verdictText } from '../../chaos/report/terminal/text.ts'
import { REDACTED } from '../../foundation/secrets/redaction.ts'
import { trellis } from '../../foundation/text/command-line.ts'
import { exactYaml } from '../../foundation/text/yaml-options.ts'
import { sizeOf } from '../../local/state/log-file.ts'
import { replaceFile } from '../output-file.ts'
import { readRun, textsOfRun } from '../recorded-run.ts'

export const runFiles = {
  testnet: 'testnet.yaml',
  experiment: 'experiment.yaml',
  journal: 'journal.jsonl',
  /** A very large find has this in place of a journal. */
  record: 'run.json',
  logs: 'logs',
  threads: 'threads',
  /** A soak test has the folders of its latest rounds here, in place of a journal. */
  rounds: 'rounds',
  /** This file holds the path of the saved node data. */
  dataPath: 'data-path.txt',
  /** This file says which of the clients' code has run. A search also has one for all its runs. */
  coverage: 'coverage.lcov',
  report: 'report.html',
  text: 'verdict.txt',
  verdict: 'verdict.json',
} as const

/** A record can be read from either of these files. */
export const recordFiles: readonly string[] = [runFiles.journal, runFiles.record]

/** A result that has one of these can be shown. */
export const evidenceFiles: readonly string[] = [...recordFiles, runFiles.rounds]

/** A journal up to this size is held as text until it gets a folder. For a longer one, the record is stored instead. */
export const MAX_CARRIED_JOURNAL = 128 * 1_024 ** 2

/** No first line of a journal is this long. */
const MAX_FIRST_LINE_BYTES = 4 * 1_024 ** 2

/** Holds the verdict of a run and the evidence for it. */
export interface RunEvidence {
  readonly verdict: Verdict
  /** This is absent if the run was lost, or if a node ended the simulation. */
  readonly record?: RunRecord | undefined
  /** This is the text of the journal, if that has not been written into a folder yet. */
  readonly journal?: string | undefined
  /** These are the log lines of all nodes. A run that has passed has them only on request. */
  readonly logs?: readonly LogLine[] | undefined
  /** These stacks show what the threads of the nodes were doing after a hang. */
  readonly threads?: readonly ThreadDump[] | undefined
  /** This is the absolute path of the node data that was saved at a failure (failure-data.ts). */
  readonly dataFile?: string | undefined
}

/** The scene of a failure is what Trellis keeps of the nodes besides their logs: their stacks and their data. */
export type FailureScene = Pick<RunEvidence, 'threads' | 'dataFile'>

/** Prepares the scene for a report. */
export const shownScene = ({ threads, dataFile }: FailureScene): ShownScene => ({
  threads,
  restore: dataFile && trellis`up --from ${dataFile}`,
})

/** Writes the input files and the journal, which are known before the judge begins. @throws the system's error */
export function writeRecording(folder: string, documents: Candidate, { record, journal }: Partial<RunEvidence>): void {
  mkdirSync(folder, { recursive: true })
  replaceFile(join(folder, runFiles.experiment), [yamlOf(documents.experiment)])
  replaceFile(join(folder, runFiles.testnet), [testnetsIn(documents.testnet).map(yamlOf).join('---\n')])
  if (journal) writeFileSync(join(folder, runFiles.journal), journal)
  else if (record) replaceFile(join(folder, runFiles.record), textsOfRun(record))
}

/** Returns the HTML report; undefined for a run without a record, unless it is a soak. */
export const reportPageOf = ({ record, verdict, logs }: RunEvidence, scene: ShownScene): string | undefined =>
  verdict.soak ? soakHtml(verdict, verdict.soak) : record && verdictHtml(record, verdict, logs, scene)

/**
 * Writes the logs, the stacks, the report and the verdict. A folder is complete when it has verdict.json.
 * @throws the system's error
 */
export function writeEvidence(folder: string, evidence: RunEvidence): void {
  const { verdict, record, logs = [], threads = [] } = evidence
  const scene = shownScene(evidence)
  try {
    writeLogs(folder, logs)
    if (threads.length > 0) mkdirSync(join(folder, runFiles.threads), { recursive: true })
    for (const { node, text } of threads) writeFileSync(join(folder, runFiles.threads, fileOfNode(node, '.txt')), text)
    writeCoverage(folder, coverageOfAll([record]))
    const report = reportPageOf(evidence, scene)
    if (report) replaceFile(join(folder, runFiles.report), [report])
  } finally {
    writeFileSync(
      join(folder, runFiles.text),
      verdictText(verdict, { color: false, verbose: true, record, logs, ...scene }),
    )
    // The file is replaced atomically, because another process may be reading a soak test's verdict so far.
    replaceFile(join(folder, runFiles.verdict), [verdictJson(verdict)])
  }
}

/** Writes the coverage file, unless no client's coverage was measured. @throws the system's error */
export function writeCoverage(folder: string, coverage: Coverage | undefined): void {
  if (coverage?.programs.length) writeFileSync(join(folder, runFiles.coverage), lcovOf(coverage))
}

/**
 * Returns the file name for a node. That of `hub/validator-0`, a node of another testnet, begins with
 * `hub+validator-0`.
 */
const fileOfNode = (node: string, ending: string): string => `${node.replaceAll('/', '+')}${ending}`

/** Returns the text of each node in a folder, which need not exist. */
const readNodeFiles = (folder: string, ending: string): { node: string; text: string }[] =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .filter(file => file.endsWith(ending))
    .map(file => ({ node: basename(file, ending).replace('+', '/'), text: readFileSync(join(folder, file), 'utf8') }))

/** Writes one file for each node. @throws the system's error */
export function writeLogs(folder: string, logs: readonly LogLine[]): void {
  if (logs.length > 0) mkdirSync(join(folder, runFiles.logs), { recursive: true })
  for (const [node, lines] of Map.groupBy(logs, ({ node }) => node))
    writeFileSync(join(folder, runFiles.logs, fileOfNode(node, '.log')), formatLog(lines))
}

/** Runs are listed and pruned by these fields. */
const storedVerdictSchema = z.looseObject({
  experiment: z.string(),
  testnet: z.string(),
  result: z.enum(['passed', 'failed', 'inconclusive']),
  reason: z.string(),
  findings: z.array(z.object({}).loose()),
})

/** Returns the verdict in a folder; undefined when it has none that can be read (stored-run.ts says why). */
export function readRunVerdict(folder: string): Verdict | undefined {
  try {
    const stored = resultFormat.open(JSON.parse(readFileSync(join(folder, runFiles.verdict), 'utf8')))
    return storedVerdictSchema.parse(stored) as unknown as Verdict
  } catch {
    return undefined
  }
}

/** Returns the lines of all nodes in a folder, merged by time. */
export function readRunLogs(folder: string): LogLine[] {
  return readNodeFiles(join(folder, runFiles.logs), '.log')
    .flatMap(({ node, text }) => parseLog(text, node))
    .sort((a, b) => a.at - b.at)
}

/** Returns the scene that a folder holds. It names the node data only as long as that file exists. */
export function readRunScene(folder: string): FailureScene {
  const threads = readNodeFiles(join(folder, runFiles.threads), '.txt')
  const pathFile = join(folder, runFiles.dataPath)
  const dataFile = existsSync(pathFile) ? readFileSync(pathFile, 'utf8').trim() : ''
  return { ...(threads.length > 0 && { threads }), ...(existsSync(dataFile) && { dataFile }) }
}

/** Returns the journal in a folder, unless it is too long to pass on as text. @throws the system's error */
export function readShortJournal(folder: string): string | undefined {
  const file = join(folder, runFiles.journal)
  return existsSync(file) && statSync(file).size <= MAX_CARRIED_JOURNAL ? readFileSync(file, 'utf8') : undefined
}

/** Returns what the folder has. @throws UsageError when its record is damaged */
export function readRunFolder(folder: string): Partial<RunEvidence> {
  const record = recordFiles.map(file => join(folder, file)).find(existsSync)
  const verdict = readRunVerdict(folder)
  return {
    ...(verdict && { verdict }),
    record: record && hasEntry(record) ? readRun(record) : undefined,
    logs: readRunLogs(folder),
    ...readRunScene(folder),
  }
}

/** The journal of a run that was killed at its very beginning has no whole line. */
const hasEntry = (file: string): boolean =>
  basename(file) !== runFiles.journal || sizeOf(file) > MAX_FIRST_LINE_BYTES || readFileSync(file).includes('\n')

/** Returns the text of a YAML file. Short lists and mappings take one line, as in the examples. */
function yamlOf(value: object): string {
  const document = new Document(value, { ...exactYaml, aliasDuplicateObjects: false })
  visit(document, (_key, node, path) => {
    if (isCollection(node) && path.length > 5 && JSON.stringify(node).length < 70) node.flow = true
  })
  const text = document.toString({ lineWidth: 0 })
  return text.includes(REDACTED)
    ? `# Write your secrets in place of ${REDACTED} before you run this again.\n${text}`
    : text
}
