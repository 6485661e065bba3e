// A lock between processes: a folder with the pid of its holder, by which a dead holder is recognized. Two processes that find
// the same dead holder at one moment may both get the lock, so running the work twice must be harmless.

import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { uptime } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

const POLL_EVERY_MS = 200
/** A holder writes its pid within this time. */
const CREATING_MS = 10_000

export class LockBusy extends Error {
  override readonly name = 'LockBusy'
}

/** Runs `work` while no other process on this machine holds the lock. Throws LockBusy when it is not free in time. */
export async function exclusively<T>(path: string, withinMs: number, work: () => Promise<T>): Promise<T> {
  const holder = join(path, 'pid')
  const deadline = performance.now() + withinMs
  while (!(await tryLock(path, holder))) {
    if (performance.now() > deadline)
      throw new LockBusy(
        `the lock ${path} is not free after ${withinMs} ms: process ${await readFile(holder, 'utf8').catch(() => 'unknown')} holds it`,
      )
    await delay(POLL_EVERY_MS)
  }
  try {
    return await work()
  } finally {
    await rm(path, { recursive: true, force: true })
  }
}

/** False when another process holds the lock. The lock of a dead process is taken over. */
async function tryLock(path: string, holder: string): Promise<boolean> {
  try {
    await mkdir(path)
    await writeFile(holder, String(process.pid))
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
  const pid = Number(await readFile(holder, 'utf8').catch(() => ''))
  const ageMs = Date.now() - ((await stat(path).catch(() => undefined))?.mtimeMs ?? Date.now())
  // After a reboot, another process may have that pid.
  const isDead = pid > 0 ? !alive(pid) || ageMs > uptime() * 1_000 : ageMs > CREATING_MS
  if (!isDead) return false
  await rm(path, { recursive: true, force: true })
  return await tryLock(path, holder)
}

/** Whether a process with this pid runs. */
export function alive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/**
 * Creates a folder once for this machine. `fill` gets the path of a folder that does not exist yet, which becomes `folder` when
 * it is complete. Resolves with the reason when that fails.
 */
export async function createOnce(
  folder: string,
  withinMs: number,
  fill: (partial: string) => Promise<unknown>,
): Promise<string | undefined> {
  if (existsSync(folder)) return undefined
  const partial = `${folder}.partial-${process.pid}`
  try {
    await mkdir(dirname(folder), { recursive: true })
    await exclusively(`${folder}.lock`, withinMs, async () => {
      if (existsSync(folder)) return
      try {
        await fill(partial)
        await rename(partial, folder)
      } finally {
        await rm(partial, { recursive: true, force: true })
      }
    })
    return undefined
  } catch (error) {
    return (error as Error).message.slice(0, 500)
  }
}
