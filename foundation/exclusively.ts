// Runs work in one process of this machine at a time.

import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readdir, rename, rm, rmdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { alive, tryLock } from './try-lock.ts'

const POLL_EVERY_MS = 200
/** The name of a holder is its pid and a UUID. */
const HOLDER = /^(\d+)-[0-9a-f-]{36}$/

export class LockBusy extends Error {
  override readonly name = 'LockBusy'
}

/**
 * Runs `work` while this process holds the lock, which is the folder `path` with one entry that names its holder.
 * @throws LockBusy if the lock is not free within `withinMs`
 */
export async function exclusively<T>(path: string, withinMs: number, work: () => Promise<T>): Promise<T> {
  const own = `${process.pid}-${randomUUID()}`
  const deadline = performance.now() + withinMs
  for (let holder = await tryLock(path, own); holder !== undefined; holder = await tryLock(path, own)) {
    if (performance.now() > deadline)
      throw new LockBusy(`the lock ${path} is not free after ${withinMs} ms: process ${holder} holds it`)
    await delay(POLL_EVERY_MS)
  }
  try {
    return await work()
  } finally {
    await rm(join(path, own), { force: true })
    // This fails if another process has already taken the lock, which is harmless.
    await rmdir(path).catch(() => {})
  }
}

/** Removes what killed processes have left of a lock: their entry in it, or the folder that was to become it. */
export async function removeDeadLock(path: string): Promise<void> {
  const removeDead = async (folder: string, prefix: string): Promise<void> => {
    for (const name of await readdir(folder).catch(() => [])) {
      const pid = name.startsWith(prefix) && HOLDER.exec(name.slice(prefix.length))?.[1]
      if (pid && !alive(Number(pid))) await rm(join(folder, name), { recursive: true, force: true })
    }
  }
  await removeDead(dirname(path), `${basename(path)}.`)
  await removeDead(path, '')
  await rmdir(path).catch(() => {})
}

/**
 * Creates a folder once for this machine. `fill` gets the path of a folder that does not exist yet, which becomes
 * `folder` when it is complete. Resolves with undefined if the folder exists afterwards, and otherwise with the reason
 * for the failure.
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
      // Only the holder of the lock fills a partial folder, so any other is that of a killed process.
      for (const name of await readdir(dirname(folder)))
        if (name.startsWith(`${basename(folder)}.partial-`))
          await rm(join(dirname(folder), name), { recursive: true, force: true })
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
