// `trellis up --from`: gives the nodes of a new testnet the data of a saved one, and checks that they have its chain.

import { mkdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MOVED_FILE } from '../../api/control/wipe.ts'
import { followsChain } from '../../api/testnet/roles.ts'
import { NodeClient } from '../../chaos/target/node-client.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { LocalError } from '../errors.ts'
import { tailLog } from '../state/log-file.ts'
import type { TestnetRecord } from '../state/record.ts'
import { engineFolder, nodeDataFolder, nodeFolder, nodeLogFile, removalOptions } from '../state/state-folder.ts'
import { stagedData, unpackArchive } from './archive.ts'
import { ENGINE_DATA, type SavedFile } from './manifest.ts'

/** The nodes have this long to show the saved chain, because a client may answer before it has read its data. */
const READ_WITHIN_MS = 10_000
const POLL_EVERY_MS = 200
const LOG_LINES = 10

/**
 * Unpacks the saved data into the folder of a new testnet. A node that was not saved starts empty.
 * @throws LocalError if the file is damaged.
 */
export async function restoreData(
  saved: SavedFile,
  folder: string,
  { restored, engine }: TestnetRecord,
): Promise<void> {
  const staging = join(folder, 'restoring')
  await mkdir(staging)
  await unpackArchive(saved, staging)
  for (const name of required(restored, 'the record of the restore').nodes) {
    await mkdir(nodeFolder(folder, name), { recursive: true, mode: 0o700 })
    await rename(stagedData(staging, name, saved.other), nodeDataFolder(folder, name))
    const moved = join(nodeDataFolder(folder, name), MOVED_FILE)
    // The data may have a symbolic link of that name.
    await rm(moved, { force: true })
    await writeFile(moved, '')
  }
  if (engine) await rename(stagedData(staging, ENGINE_DATA, saved.other), engineFolder(folder))
  await rm(staging, removalOptions)
}

/** Resolves when each restored node that is ready has shown the saved chain. @throws LocalError when one has another */
export async function checkRestored(
  folder: string,
  { nodes, restored }: TestnetRecord,
  signal: AbortSignal,
): Promise<void> {
  const { block, path, nodes: names } = required(restored, 'the record of the restore')
  // The nodes of a failure need not agree on any block.
  if (!block) return
  const whyNot = async (client: NodeClient): Promise<string | undefined> => {
    const { head } = await client.status({ signal })
    if (head.height < block.height) return `it is at height ${head.height}, below the saved ${block.height}`
    const [served] = await client.blocks(block.height, 1, { signal })
    // The node may have pruned the block.
    return served && served.hash !== block.hash ? `it has another block at height ${block.height}` : undefined
  }
  const deadline = Date.now() + READ_WITHIN_MS
  for (const { name, address } of nodes
    .filter(followsChain)
    .filter(node => node.state === 'ready' && names.includes(node.name))) {
    const client = new NodeClient({ name, statusUrl: `http://${address.host}:${address.http}`, adminUrl: '' })
    for (; !signal.aborted; await pause(POLL_EVERY_MS, signal)) {
      const why = await whyNot(client).catch((error: Error) => `it does not answer (${error.message})`)
      if (why === undefined) break
      if (Date.now() < deadline) continue
      throw new LocalError(
        'refused',
        `${name} has not started with the chain of ${path}: ${why}`,
        'a client must keep all its data in {home}, or in a container in its volumes; its log ends with:',
        tailLog(nodeLogFile(folder, name), LOG_LINES),
      )
    }
  }
}
