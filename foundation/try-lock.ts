// A lock between processes: a folder with one file, whose name begins with the pid of the holder. A rename takes it,
// which succeeds only while the folder is absent or empty. No two holders have the same name, so a process that removes
// the file of a dead holder cannot remove that of the next one.
// tools/setup.mjs uses this file before any dependency is installed.

import { mkdir, readdir, rename, rm, stat, unlink, writeFile } from 'node:fs/promises'
import { uptime } from 'node:os'
import { join } from 'node:path'

/** The coarsest file systems round the times of files by this much. */
const FILE_TIME_STEP_MS = 2_000

/** Takes the lock under the name `own`, or returns the pid of its holder. The lock of a dead process is taken over. */
export async function tryLock(path: string, own: string): Promise<number | undefined> {
  const holders = await readdir(path).catch(async error => {
    // A file in place of the folder is nobody's lock.
    if (error.code === 'ENOTDIR') await unlink(path).catch(() => {})
    else if (error.code !== 'ENOENT') throw error
    return []
  })
  for (const holder of holders) {
    const pid = Number.parseInt(holder, 10)
    const takenAt = (await stat(join(path, holder)).catch(() => undefined))?.mtimeMs ?? 0
    // After a reboot, another process may have that pid. In a new container, it is often this one.
    const validSince = pid === process.pid ? performance.timeOrigin - FILE_TIME_STEP_MS : Date.now() - uptime() * 1_000
    if (pid > 0 && alive(pid) && takenAt >= validSince) return pid
    await rm(join(path, holder), { force: true })
  }
  const prepared = `${path}.${own}`
  await mkdir(prepared)
  try {
    await writeFile(join(prepared, own), '')
    await rename(prepared, path)
    return undefined
  } catch (error) {
    await rm(prepared, { recursive: true })
    if (!['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    return await tryLock(path, own)
  }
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
