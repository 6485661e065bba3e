// Allows only one experiment at a time on a testnet. The process that runs it owns experiment.json in the testnet's
// folder. A claim is valid only while that process lives, so a killed one does not block others.

import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { z } from 'zod'
import { pause } from '../../foundation/async/pause.ts'
import { fromSystemError, LocalError } from '../errors.ts'
import { identityOf, isAlive, signalProcess } from './process-identity.ts'
import { experimentFile } from './state-folder.ts'

const POLL_MS = 250
/**
 * A claim is tried this often, because the old file may be in the middle of its release, or incomplete after a full
 * disk.
 */
const MAX_ATTEMPTS = 8

const claim = z.object({
  experiment: z.string(),
  pid: z.int().positive(),
  identity: z.string(),
  /** Milliseconds since the epoch. */
  since: z.number(),
})
export type ExperimentClaim = z.infer<typeof claim>

/** Returns the claim of the experiment that runs on the testnet, or undefined if none does. */
export function claimed(folder: string): ExperimentClaim | undefined {
  const found = read(experimentFile(folder))
  return found && isAlive(found) ? found : undefined
}

/**
 * Claims the testnet. Returns the function that releases it, or the present claim when there is one. Throws LocalError.
 */
export function claimTestnet(
  folder: string,
  experiment: string,
): { release: () => void } | { heldBy: ExperimentClaim } {
  const file = experimentFile(folder)
  const own: ExperimentClaim = {
    experiment,
    pid: process.pid,
    identity: identityOf(process.pid) ?? '',
    since: Date.now(),
  }
  const draft = `${file}.${process.pid}`
  try {
    writeFileSync(draft, JSON.stringify(own), { mode: 0o600 })
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      try {
        // Linking a complete file is atomic, so that no process reads half a claim.
        linkSync(draft, file)
        return { release: () => release(file, own) }
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
      }
      const other = claimed(folder)
      if (other) return { heldBy: other }
      setAside(file)
    }
    throw new LocalError('unreadable-state', `${file} comes back whenever it is removed`, 'see which program writes it')
  } catch (error) {
    throw fromSystemError(error, file)
  } finally {
    rmSync(draft, { force: true })
  }
}

/**
 * Waits until the testnet is free, claims it, and returns the function that releases it. Calls `onWait` once for each
 * claim that it waits for. Returns undefined if the signal aborts first.
 */
export async function queueForTestnet(
  folder: string,
  experiment: string,
  onWait: (holder: ExperimentClaim) => void,
  signal: AbortSignal,
): Promise<(() => void) | undefined> {
  let reportedPid = 0
  while (!signal.aborted) {
    const got = claimTestnet(folder, experiment)
    if ('release' in got) return got.release
    if (got.heldBy.pid !== reportedPid) onWait(got.heldBy)
    reportedPid = got.heldBy.pid
    await pause(POLL_MS)
  }
  return undefined
}

/**
 * Ends the experiment as Ctrl-C would. Resolves when it has ended, or with false when it still runs once
 * `giveUp` aborts.
 */
export async function abortExperiment(folder: string, running: ExperimentClaim, giveUp: AbortSignal): Promise<boolean> {
  signalProcess(running, 'SIGTERM')
  for (;;) {
    const now = claimed(folder)
    if (now === undefined || now.pid !== running.pid || now.since !== running.since) return true
    if (giveUp.aborted) return false
    await pause(POLL_MS)
  }
}

/** Removes the claim of a process that died, and restores it if another process has replaced it in the meantime. */
function setAside(file: string): void {
  const aside = `${file}.${process.pid}.old`
  try {
    renameSync(file, aside)
    if (isAlive(read(aside) ?? null)) linkSync(aside, file)
  } catch {
    // Another process has removed it, or has made a newer claim.
  } finally {
    rmSync(aside, { force: true })
  }
}

function read(file: string): ExperimentClaim | undefined {
  try {
    return claim.parse(JSON.parse(readFileSync(file, 'utf8')))
  } catch {
    // A file that is missing or invalid blocks nobody.
    return undefined
  }
}

function release(file: string, own: ExperimentClaim): void {
  const now = read(file)
  if (now?.pid === own.pid && now.since === own.since) rmSync(file, { force: true })
}
