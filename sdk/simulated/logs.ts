// Produces the logs of a simulated run. A run writes none, because most runs pass. Instead its seed is simulated again,
// which gives the same run.

import { join } from 'node:path'
import { readJsonLogLine } from '../../api/observing/json-log.ts'
import { gapText, isAboutFaults, jsonLogText, type LogLine } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { type SimulationJob, WITNESSED } from '../../chaos/runner/simulation-job.ts'
import { required } from '../../foundation/required.ts'
import { readAt, sizeOf } from '../../local/state/log-file.ts'
import { temporaryFolder } from '../../local/state/temporary.ts'
import { mergeLogs, noticeAt } from '../logs/merge.ts'
import { SimulationEnded, type Simulator } from './simulator.ts'

/** If the log is too long, Trellis reads only this many bytes from its beginning and this many from its end. */
const PART_BYTES = 64 * 1024 * 1024

/** Returns the lines of the job's nodes, up to the end of the run or to its crash. */
export async function simulateLogs(simulator: Simulator, job: SimulationJob, record?: RunRecord): Promise<LogLine[]> {
  using folder = temporaryFolder('logs')
  const logFile = join(folder.path, 'nodes.log')
  await simulator.run({ ...job, logFile }).catch(error => {
    if (!(error instanceof SimulationEnded && error.isDefect)) throw error
  })
  const logs = [...Map.groupBy(readLines(logFile), ({ node }) => node).values()]
  return mergeLogs(
    logs.map(lines => ({ size: lines.length, read: () => lines })),
    record,
  )
}

function readLines(path: string): LogLine[] {
  const size = sizeOf(path)
  if (size <= 2 * PART_BYTES) return parse(readAt(path, 0, size))
  const first = parse(readAt(path, 0, PART_BYTES))
  const last = parse(readAt(path, size - PART_BYTES, PART_BYTES))
  const { at } = required(last[0], 'the first line after the gap')
  const nodes = new Set([...first, ...last].map(({ node }) => node))
  return [...first, ...nodes.values().map(node => noticeAt({ at, node }, gapText('the logs are too long'))), ...last]
}

const parse = (bytes: Buffer): LogLine[] =>
  bytes
    .toString()
    .split('\n')
    .flatMap(text => {
      const line = readJsonLogLine(text)
      if (!line) return []
      const source = line.message === WITNESSED || isAboutFaults(line) ? 'trellis' : 'client'
      return { at: line.at, node: String(line.fields.node), source, text: jsonLogText(line) } satisfies LogLine
    })
