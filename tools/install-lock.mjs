// The lock of foundation/exclusively.ts in plain JavaScript, because tools/setup.mjs runs on the machine's own Node.
import { mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

const POLL_MS = 200

/** Takes the lock until this process ends. Calls `onWait` with the pid of each other process that holds it. */
export async function takeLock(path, onWait) {
  const draft = mkdtempSync(`${path}-`)
  const own = `${process.pid}${basename(draft)}`
  writeFileSync(join(draft, own), '')
  process.on('exit', () => rmSync(join(path, own), { force: true }))
  for (let known; !tryRename(draft, path); await setTimeout(POLL_MS))
    for (const holder of readdirSync(path)) {
      const pid = Number.parseInt(holder, 10)
      // No name is used twice, so this cannot remove the file of a process that took the lock meanwhile.
      if (!isAnotherProcess(pid)) rmSync(join(path, holder), { force: true })
      else if (holder !== known) onWait(pid)
      known = holder
    }
}

/** A rename replaces a folder only if that is empty. */
function tryRename(from, to) {
  try {
    renameSync(from, to)
    return true
  } catch (error) {
    if (error.code === 'ENOTEMPTY' || error.code === 'EEXIST') return false
    throw error
  }
}

function isAnotherProcess(pid) {
  try {
    return pid !== process.pid && process.kill(pid, 0)
  } catch (error) {
    return error.code === 'EPERM'
  }
}
