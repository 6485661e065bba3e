// Tells the folder of a testnet from a copy of it, as in a backup of the state root. Both name the same objects in the
// engine, and only the original may use or remove them. A folder that was moved is still the original.

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { recordedEngine, type TestnetRecord } from '../state/record.ts'
import { engineFolder, isSameFolder, readJson, writeFileWhole } from '../state/state-folder.ts'

/** This file has the owner of the objects, and the folder from which they were last used. */
export const originalFile = (folder: string): string => join(engineFolder(folder), 'original.json')

const originalIn = (folder: string) => readJson(originalFile(folder)) as { owner: string; folder: string } | undefined

/** Notes that the testnet's objects in the engine belong to this folder. */
export function markAsOriginal(folder: string, record: TestnetRecord): void {
  mkdirSync(engineFolder(folder), { recursive: true })
  writeFileWhole(originalFile(folder), JSON.stringify({ owner: recordedEngine(record).owner, folder }))
}

/** Returns the folder of which this one is a copy, if that still has the testnet. */
export function findOriginal(folder: string, record: TestnetRecord): string | undefined {
  const { owner } = recordedEngine(record)
  const original = originalIn(folder)
  if (original?.owner !== owner || originalIn(original.folder)?.owner !== owner) return undefined
  return isSameFolder(folder, original.folder) ? undefined : original.folder
}
