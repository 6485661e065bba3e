// Reads the logs of a testnet on this machine from the files of its nodes.
import { appendFileSync, statSync } from 'node:fs'
import { gapText, type LogLine, parseLog } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { readAt, sizeOf, tailLog } from '../../local/state/log-file.ts'
import { endOfLog, followLogs, type LogPiece, type LogPlace, readLogUpTo } from '../../local/state/log-follow.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { nodeLogFile, runTimesFile, supervisorLog } from '../../local/state/state-folder.ts'
import { logCopies } from '../../runtime/observe/log-rotation.ts'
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
  /** This was the file's end when it was first examined. Later lines are not read. */
  readonly end: LogPlace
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
    const lines = added.flatMap(piece => linesOf(piece.file, piece))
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
    end: endOfLog(path),
    parse: text => parseLog(text, node, { source, endAt: lastWrite() }),
  }
}

const wholeSize = ({ end }: LogFile): number => end.offset + sizeOf(logCopies(end.path).older)

/** Returns the whole lines among the last `END_BYTES` of the file. */
function readEnd({ end: { path, offset }, parse }: LogFile): LogLine[] {
  const text = readAt(path, Math.max(0, offset - END_BYTES), Math.min(offset, END_BYTES)).toString()
  return parse(offset > END_BYTES ? text.slice(text.indexOf('\n') + 1) : text)
}

/** Returns all lines that rotation has kept. */
const readWhole = (file: LogFile): LogLine[] => readLogUpTo(file.end).flatMap(piece => linesOf(file, piece))

/** A gap has the time of the line after it, so that it is shown whenever that line is the first since some time. */
function linesOf({ node, parse }: LogFile, { text, isAfterGap }: LogPiece): LogLine[] {
  const lines = parse(text)
  if (!isAfterGap) return lines
  return [noticeAt({ at: lines[0]?.at ?? Date.now(), node }, gapText('the log file grew too large')), ...lines]
}
