// A file in the data directory that says until when a killed node stays down, even if a supervisor starts it again.
import { readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { WIPE_FILE } from '../../api/wipe.ts'
import { termsIn } from './requests.ts'

/** native/disk.c exempts this name from faults. */
export const STANDBY_FILE = 'held.json'

/** Milliseconds since the epoch; undefined when the node may start at `now`. An unreadable file is ignored. */
export async function standbyUntil(folder: string, now: number): Promise<number | undefined> {
  const until = termsIn(await readFile(join(folder, STANDBY_FILE), 'utf8').catch(() => ''))?.until
  return until !== undefined && until > now ? until : undefined
}

/** With `wipe` the node starts without its chain afterwards. @throws the system's error when the file cannot be written */
export async function requestStandby(folder: string, until: number, wipe: boolean): Promise<void> {
  if (wipe) await writeFile(join(folder, WIPE_FILE), '')
  const file = join(folder, STANDBY_FILE)
  await writeFile(`${file}.new`, JSON.stringify({ until }))
  await rename(`${file}.new`, file)
}

export async function endStandby(folder: string): Promise<void> {
  await rm(join(folder, STANDBY_FILE), { force: true })
}
