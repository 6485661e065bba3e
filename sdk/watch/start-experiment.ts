// Starts an experiment for the dashboard or the page, on this machine or in a cluster. It runs on the testnet that is
// shown, even if its file names another. This file also aborts experiments in a cluster.

import { spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { required } from '../../foundation/required.ts'
import { claimed } from '../../local/state/experiment-claim.ts'
import { testnetFolder } from '../../local/state/state-folder.ts'
import type { Cluster } from '../cluster/connect.ts'
import { type ExperimentFile, readExperimentFile } from '../documents.ts'

/** After this time the command that runs the experiment is assumed to be waiting for its turn. */
const STARTED_WITHIN_MS = 10_000
const POLL_MS = 100
const MAX_REASON_CHARS = 300

/**
 * Starts a process that outlives the dashboard. Returns a sentence about it.
 * @throws Error with the reason when it failed
 */
export async function startHere(root: string, testnet: string, file: string, env: NodeJS.ProcessEnv): Promise<string> {
  const { metadata } = readExperimentFile(file).written
  const folder = testnetFolder(root, testnet)
  const logFile = join(folder, 'experiment.log')
  const log = openSync(logFile, 'w', 0o600)
  const program = required(process.argv[1], 'the path of this program')
  const child = spawn(process.execPath, [program, 'chaos', 'run', resolve(file), '--on', testnet], {
    env: { ...env, NO_COLOR: '1' },
    detached: true,
    stdio: ['ignore', log, log],
  })
  closeSync(log)
  let ended: number | null | undefined
  child.once('error', () => {
    ended = null
  })
  child.once('exit', code => {
    ended = code
  })
  child.unref()
  for (const deadline = performance.now() + STARTED_WITHIN_MS; performance.now() < deadline; await delay(POLL_MS)) {
    if (claimed(folder)?.pid === child.pid) return `${metadata.name} runs on ${testnet}; it continues when you quit`
    if (ended !== undefined) throw new Error(`${metadata.name} did not start: ${failureIn(logFile)}`)
  }
  return `${metadata.name} is waiting; its output is in ${logFile}`
}

/** Returns the first error line in the command's log, or else its last line. */
function failureIn(file: string): string {
  try {
    const lines = readFileSync(file, 'utf8').trim().split('\n')
    return (lines.find(line => line.startsWith('✗')) ?? lines.at(-1) ?? '')
      .replace(/^✗ /, '')
      .slice(0, MAX_REASON_CHARS)
  } catch {
    return 'no output'
  }
}

/** Creates the experiment for the operator to run. Returns a sentence about it. @throws ApiError, UsageError */
export async function startInCluster(cluster: Cluster, testnet: string, file: string): Promise<string> {
  const { applyExperiment, listExperiments } = await import('../cluster/experiments/objects.ts')
  const { written }: ExperimentFile = readExperimentFile(file)
  const signal = AbortSignal.timeout(STARTED_WITHIN_MS)
  const taken = new Set((await listExperiments(cluster, cluster.namespace, signal)).map(each => each.metadata.name))
  // An existing experiment is the record of a run, so it is not replaced.
  const name = freeName(written.metadata.name, taken)
  const document = { metadata: { ...written.metadata, name }, spec: { ...(written.spec as object), testnet } }
  await applyExperiment(cluster, document, false, signal)
  return `${name} is created, and the operator runs it on ${testnet}`
}

/** Aborts the experiment. Returns a sentence about it. @throws ApiError */
export async function requestAbort(cluster: Cluster, name: string): Promise<string> {
  const { findExperiment, setAbort } = await import('../cluster/experiments/objects.ts')
  const signal = AbortSignal.timeout(STARTED_WITHIN_MS)
  const found = await findExperiment(cluster, name, signal)
  const asked = found !== undefined && (await setAbort(cluster, found, signal))
  return asked ? `${name} is ending, and its faults are lifted` : `${name} no longer exists`
}

/** Returns `name` if it is free, or else the first free one of `name-2`, `name-3` and so on. */
function freeName(name: string, taken: ReadonlySet<string>): string {
  if (!taken.has(name)) return name
  for (let number = 2; ; number++) if (!taken.has(`${name}-${number}`)) return `${name}-${number}`
}
