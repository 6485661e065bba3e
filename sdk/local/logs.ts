// Reads the logs of a testnet on this machine from the files of its nodes.
import { appendFileSync, statSync } from 'node:fs'
import { type LogLine, parseLog } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { logCopies, readAt, sizeOf, tailLog } from '../../local/state/log-file.ts'
import { followLogs } from '../../local/state/log-follow.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { nodeLogFile, runTimesFile, supervisorLog } from '../../local/state/state-folder.ts'
import type { LogRequest, OnLines } from '../driver.ts'
import { byTime, mergeLogs, noticeAt, withoutRuns } from '../logs/merge.ts'
import { hasAllChosen, isFromSource, selectLines } from '../logs/select.ts'

/** The supervisor's own log is requested by this name. */
export const SUPERVISOR = 'supervisor'
/** This much of the end of a log is read first. The rest is read only if it is needed. */
const END_BYTES = 256 * 1024
const MAX_EARLIER_RUNS = 200

type LoggingTestnet = Pick<TestnetRecord, 'nodes'>

interface LogFile {
  readonly node: string
  readonly path: string
  /** This was the file's size when it was first examined. Later lines are not read. */
  readonly size: number
  parse(text: string): LogLine[]
}

/** Passes the requested lines to `onLines`. With `follow`, it goes on with new lines until the signal aborts. */
export async function localLogs(
  folder: string,
  record: LoggingTestnet,
  request: LogRequest,
  onLines: OnLines,
  signal: AbortSignal,
): Promise<void> {
  const files =
    request.node === SUPERVISOR
      ? [logFile(SUPERVISOR, supervisorLog(folder), request.source === 'client' ? 'client' : 'trellis')]
      : nodeLogs(folder, record).filter(({ node }) => request.node === undefined || node === request.node)
  const now = Date.now()
  const read = (file: LogFile): LogLine[] => {
    const end = readEnd(file)
    return selectLines(hasAllChosen(end, request, now) ? end : readWhole(file), request, now)
  }
  onLines(mergeLogs(files.map(file => ({ size: wholeSize(file), read: () => read(file) }))))
  if (!request.follow) return
  await followLogs(files, signal, added => {
    const lines = added.flatMap(({ file, text }) => file.parse(text))
    onLines(lines.filter(line => isFromSource(line, request)).sort(byTime))
  })
}

/**
 * Appends the start and the end of the run to the testnet's file of run times, so that later runs can leave out its
 * lines. Returns a function that reads the run's logs, from the start of the nodes and without earlier runs.
 */
export function noteRunAndPrepareLogs(
  folder: string,
  record: LoggingTestnet,
  run: RunRecord,
): () => Promise<LogLine[]> {
  const earlier = tailLog(runTimesFile(folder), MAX_EARLIER_RUNS).map(line => line.split(' ').map(Number))
  const now = Date.now()
  try {
    appendFileSync(runTimesFile(folder), `${run.phases[0]?.at ?? now} ${now}\n`)
  } catch {
    // The disk is full, or the testnet was taken down. The verdict must be shown in either case.
  }
  return async () =>
    mergeLogs(
      nodeLogs(folder, record).map(file => ({
        size: wholeSize(file),
        read: () => withoutRuns(readWhole(file), earlier),
      })),
      run,
    )
}

const nodeLogs = (folder: string, record: LoggingTestnet): LogFile[] =>
  record.nodes.map(({ name, address }) =>
    logFile(name, nodeLogFile(folder, name), address.client ? 'trellis' : 'client'),
  )

function logFile(node: string, path: string, source: LogLine['source']): LogFile {
  const lastWrite = (): number => Math.round(statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now())
  return {
    node,
    path,
    size: sizeOf(path),
    parse: text => parseLog(text, node, { source, endAt: lastWrite() }),
  }
}

const wholeSize = ({ path, size }: LogFile): number => size + sizeOf(logCopies(path).older)

/** Returns the whole lines among the last `END_BYTES` of the file. */
function readEnd({ path, size, parse }: LogFile): LogLine[] {
  const text = readAt(path, Math.max(0, size - END_BYTES), Math.min(size, END_BYTES)).toString()
  return parse(size > END_BYTES ? text.slice(text.indexOf('\n') + 1) : text)
}

/** Returns all lines that rotation has kept: the beginning of the log, the older file and the current one. */
function readWhole({ path, size, parse }: LogFile): LogLine[] {
  const textOf = (file: string, bytes = sizeOf(file)): string => readAt(file, 0, bytes).toString()
  const copies = logCopies(path)
  const beginning = textOf(copies.beginning)
  const first = parse(beginning.slice(0, beginning.lastIndexOf('\n') + 1))
  const gap = first.slice(-1).map(last => noticeAt(last, 'lines were deleted here: the log file grew too large'))
  return [...first, ...gap, ...parse(`${textOf(copies.older)}\n${textOf(path, size)}`)]
}
