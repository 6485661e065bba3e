// Runs simulations in processes of their own, because these replace Node's clock.
import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseRunRecord, type RunRecord } from '../api/run.ts'
import type { SimulationJob } from '../api/simulation-job.ts'
import type { RunProgress } from '../chaos/runner/progress.ts'
import { UsageError } from './exit-codes.ts'

/**
 * More new space, because a simulation makes many objects that live for a moment. V8 would let the old space grow to four times
 * what is alive in it.
 */
const flags = ['--max-semi-space-size=64', '--heap-growing-percent=50']
/** The end of what the simulator says about a failure. */
const MAX_SAID_CHARS = 4_096

/** Only a bundle can simulate. A command that runs from source is newer than the one in dist/. */
function simulatorScript(here = import.meta.dirname): string {
  if (basename(here) === 'dist') return join(here, 'sim.js')
  throw new UsageError('the simulator is older than the source', 'run `npm run build`')
}

/**
 * The record of the run. `onProgress`: its times are from now on.
 * @throws UsageError with the reason when the run cannot begin, AbortError when the signal aborts
 */
export async function simulate(
  job: Omit<SimulationJob, 'recordFile'>,
  onProgress: (progress: RunProgress) => void,
  signal: AbortSignal,
): Promise<RunRecord> {
  const folder = mkdtempSync(join(tmpdir(), 'trellis-simulation-'))
  const [jobFile, recordFile] = [join(folder, 'job.json'), join(folder, 'record.json')]
  try {
    writeFileSync(jobFile, JSON.stringify({ ...job, recordFile } satisfies SimulationJob))
    const child = spawn(process.execPath, [...flags, simulatorScript(), jobFile], {
      stdio: ['ignore', 'pipe', 'pipe'],
      signal,
    })
    let said = ''
    child.stderr.setEncoding('utf8').on('data', text => {
      said = (said + text).slice(-MAX_SAID_CHARS)
    })
    createInterface({ input: child.stdout }).on('line', line => onProgress(progressOf(line)))
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject)
      child.once('close', resolve)
    })
    if (code === 0) return parseRunRecord(readFileSync(recordFile, 'utf8'))
    const reason = said.trim()
    if (code === 3) throw new UsageError(reason, 'correct the experiment, or run it without --simulated')
    throw new Error(`the simulation ended with code ${code}: ${reason}`)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** The simulator tells how long it waits, not until when. */
function progressOf(line: string): RunProgress {
  const { faults, ...progress } = JSON.parse(line) as RunProgress
  const later = (ms: number | null): number | null => (ms === null ? null : Date.now() + ms)
  return {
    ...progress,
    until: later(progress.until),
    faults: faults.map(fault => ({ ...fault, until: later(fault.until) })),
  }
}
