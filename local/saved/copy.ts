// The steps that `trellis save` (save.ts) and the saving of a failed run (failure.ts) share. Both keep the nodes
// stopped or paused, which is called a *hold*, copy their data into a staging folder, and pack the copies into a file.

import { join } from 'node:path'
import { withoutReferencedValues } from '../../api/testnet/references.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import type { TestnetRecord } from '../state/record.ts'
import { draftOf, type Temporary } from '../state/temporary.ts'
import { askRecord } from '../supervisor/control-client.ts'
import { measureFolder, packArchive, stagedData } from './archive.ts'
import { type TestnetData, testnetData } from './data.ts'
import type { SaveManifest } from './manifest.ts'

/** The lease of a hold on the nodes. If this process dies, the nodes continue this long after the last renewal. */
export const HOLD_LASTS_MS = 15_000
const RENEW_HOLD_MS = 3_000

/** A saved file may contain several testnets, and this is one of them. */
export interface SavedPart {
  readonly folder: string
  readonly record: TestnetRecord
  readonly data: TestnetData
  /** Returns the place of the copy of a node's data. */
  readonly staged: (node: string) => string
}

/** Returns the place at which the copies are collected. */
export const stagingOf = (folder: string): Temporary => draftOf(join(folder, 'saving'))

/**
 * Returns the part for a running testnet. `index` is its position in the file.
 * @throws LocalError
 */
export async function openPart(
  folder: string,
  index: number,
  staging: string,
  { isFailure = false } = {},
): Promise<SavedPart> {
  const record = await askRecord(folder)
  const staged = (node: string): string => stagedData(staging, node, index > 0 ? record.name : undefined)
  return { folder, record, data: testnetData(folder, record, isFailure), staged }
}

/** Renews a hold on the nodes until the work is done, and once more after that. */
export async function whileRenewing(renew: () => Promise<void>, work: () => Promise<void>): Promise<void> {
  const over = new AbortController()
  const working = work()
  working.catch(() => {}).finally(() => over.abort())
  do {
    await pause(RENEW_HOLD_MS, over.signal)
    await renew()
  } while (!over.signal.aborted)
  await working
}

/** Packs the copies into a new file. @throws the system's error */
export async function packParts(
  parts: readonly (SavedPart & Pick<SaveManifest, 'height' | 'block'>)[],
  staging: string,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const [first, ...others] = await Array.fromAsync(parts, async ({ record, data, staged, height, block }) => ({
    testnet: withoutReferencedValues(required(testnetsIn(record.testnet as Testnet)[0], 'testnet', record.name)),
    file: record.file,
    height,
    block,
    timeJumps: record.timeJumps,
    nodes: await Array.fromAsync(data.names, async node => ({ name: node, ...(await measureFolder(staged(node))) })),
  }))
  const manifest: SaveManifest = { ...required(first, 'the first testnet'), ...(others.length > 0 && { others }) }
  await packArchive(staging, { path, manifest }, signal)
}
