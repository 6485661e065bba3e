// Saves testnets as they are at a failure (ADR 15). Unlike `trellis save`, it waits for no common head and shuts no
// node down, because a shutdown would change the data, and would end a hang. It freezes all nodes, so the copy is what
// a kill would leave.

import { statfs } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { NodeAction } from '../../api/control/node-action.ts'
import { byteText } from '../../foundation/text/format.ts'
import { LocalError } from '../errors.ts'
import { askRecord, controlNode } from '../supervisor/control-client.ts'
import { HOLD_LASTS_MS, openPart, packParts, type SavedPart, stagingOf, whileRenewing } from './copy.ts'

/**
 * The copy may take this share of the free space, so that the copy and its archive together take at most half. A full
 * disk would crash the nodes of other runs.
 */
const SHARE_OF_FREE_SPACE = 1 / 4

export interface FailureTerms {
  /** The limit of the data of all nodes together. */
  readonly maxBytes: number
  readonly signal: AbortSignal
}

/**
 * Writes a new file with the testnets in these folders, which the caller has claimed. The nodes continue afterwards.
 * @throws LocalError, such as `too-large`, or the system's error. A part of the file may then be left.
 */
export async function saveFailure(
  folders: readonly [string, ...string[]],
  path: string,
  { maxBytes, signal }: FailureTerms,
): Promise<void> {
  using staging = stagingOf(folders[0])
  const room = SHARE_OF_FREE_SPACE * Math.min(await freeBytes(folders[0]), await freeBytes(dirname(path)))
  let bytes = 0
  const onBytes = (more: number): void => {
    bytes += more
    if (bytes > maxBytes) throw new LocalError('too-large', `they have more than ${byteText(maxBytes)}`, 'allow more')
    if (bytes > room) throw new LocalError('disk-full', 'they would fill too much of the disk', 'free some space')
  }
  const parts = await Array.fromAsync(folders, (folder, index) =>
    openPart(folder, index, staging.path, { isFailure: true }),
  )
  await whileFrozen(parts, async () => {
    for (const { data, staged } of parts) await data.copy(staged, { signal, onBytes })
  })
  await packParts(parts, staging.path, path, signal)
}

async function freeBytes(folder: string): Promise<number> {
  const { bavail, bsize } = await statfs(folder)
  return bavail * bsize
}

/** Pauses the nodes, keeps crashed ones down, runs `work`, and then lets all nodes continue. */
async function whileFrozen(parts: readonly SavedPart[], work: () => Promise<void>): Promise<void> {
  const nodes = parts.flatMap(({ folder, data }) => data.writers.map(({ name }) => ({ folder, name, isDown: false })))
  const actOnAll = (ifUp: NodeAction, ifDown: NodeAction) =>
    nodes.map(({ folder, name, isDown }) =>
      controlNode(folder, name, isDown ? ifDown : ifUp, { until: Date.now() + HOLD_LASTS_MS }),
    )
  const hold = async (): Promise<void> => void (await Promise.all(actOnAll('pause', 'kill')))
  try {
    await hold()
    // A node that has just crashed has no process to freeze, and its next start must wait.
    for (const { folder } of parts) {
      const waiting = (await askRecord(folder)).nodes.filter(({ state }) => state === 'waiting')
      for (const node of nodes) node.isDown ||= node.folder === folder && waiting.some(({ name }) => name === node.name)
    }
    await hold()
    await whileRenewing(hold, work)
  } finally {
    await Promise.allSettled(actOnAll('resume', 'revive'))
  }
}
