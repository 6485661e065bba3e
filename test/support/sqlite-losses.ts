// Simulates repeated power losses for a real SQLite that runs under the tracer, without a testnet.
import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { FolderModel } from '../../api/control/host-faults.ts'
import { applyFileLoss } from '../../runtime/host/lose-data.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

interface SqliteSettings {
  readonly journal: 'DELETE' | 'WAL'
  readonly synchronous: 'EXTRA' | 'OFF'
  readonly folders: FolderModel
}

export const sqliteCases = (['DELETE', 'WAL'] as const).flatMap(journal =>
  (['ordered', 'strict'] as const).map(folders => ({ journal, folders })),
)

const USER = join(import.meta.dirname, '../fixtures/sqlite-user.py')
const WATCHED = `ask() { echo "$1" >&$TRELLIS_NATIVE_FD; read ok <&$TRELLIS_NATIVE_FD; [ "$ok" = ok ] || exit; }
  ask "open 1 ${HOST_FOLDER}"; ask "unsynced 9e15"; exec python3 -IS "$@"`

/** Kills SQLite at a random moment after its first commit, and returns its lines. */
async function runUntilKilled(tracer: string, cwd: string, { journal, synchronous }: SqliteSettings) {
  const words = ['above', 'sh', '-c', WATCHED, 'sh', USER, journal, synchronous]
  const child = spawn(tracer, words, { cwd, detached: true, stdio: ['ignore', 'pipe', 'inherit'] })
  const closed = new Promise(resolve => child.on('close', resolve))
  const lines: string[] = []
  for await (const line of createInterface(child.stdout))
    if (lines.push(line) === 2) setTimeout(() => process.kill(-child.pid!, 'SIGKILL'), randomInt(12))
  await closed
  return lines
}

/**
 * Returns how many power losses the database survived with all its commits, how many of them discarded unsynced data,
 * and what the first loss that it did not survive broke. Every second loss tears writes, and every fifth follows a
 * plain kill and a restart.
 */
export async function cutPowerOfSqlite(tracer: string, settings: SqliteSettings, count: number) {
  const { root, remove } = temporaryRoot()
  mkdirSync(join(root, HOST_FOLDER))
  let committed = 0
  let losses = 0
  let withEffect = 0
  try {
    for (let life = 1; ; life++) {
      const lines = await runUntilKilled(tracer, root, settings)
      if (lines.length === 0) throw new Error('SQLite did not start under the tracer')
      if (!(Number(lines[0]) >= committed))
        return { survived: losses - 1, withEffect, failure: `after commit ${committed} it found: ${lines[0]}` }
      if (losses === count) return { survived: losses, withEffect }
      committed = Number(lines.at(-1))
      if (life % 6 === 0) continue
      const torn = losses++ % 2 === 1 || undefined
      const lost = applyFileLoss(root, { kind: 'powerLoss', folders: settings.folders, torn }, Date.now())
      if (!lost?.unsynced) throw new Error(`SQLite was not watched: ${lost?.blind}`)
      if (lost.unsynced.length > 0) withEffect++
    }
  } finally {
    remove()
  }
}
