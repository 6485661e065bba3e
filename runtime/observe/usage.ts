// What a node or a client uses of its machine, for GET /v1/usage.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/host-faults.ts'
import type { NodeUsage } from '../../api/observation.ts'
import { CpuWaits, readProcessUsage } from '../../foundation/process-usage.ts'

/** A database has some hundred files. Those beyond this number are not counted. */
const MAX_FILES = 20_000

/**
 * Returns a function that measures the usage of the processes with their descendants, and the size of their data. Its result is
 * undefined without a process or /proc.
 */
export function createUsageMeter(
  pidsOf: () => readonly number[],
  dataDir: string,
): () => Promise<NodeUsage | undefined> {
  const waits = new CpuWaits()
  return async () => {
    // This takes longest, so it comes first: the times are then those of the moment of the answer.
    const diskBytes = await bytesBelow(dataDir)
    const used = readProcessUsage(pidsOf())
    const waitMs = waits.read(pidsOf())
    return used && { ...used, ...(waitMs !== undefined && { waitMs }), diskBytes }
  }
}

async function bytesBelow(root: string): Promise<number> {
  const paths = [root]
  let bytes = 0
  // Files come and go meanwhile.
  for (const path of paths) {
    const entry = await stat(path).catch(() => undefined)
    if (!entry?.isDirectory()) bytes += entry?.size ?? 0
    // The shadows of files for a power loss are not the node's data.
    else
      for (const name of (await readdir(path).catch(() => [])).slice(0, MAX_FILES - paths.length))
        if (name !== HOST_FOLDER) paths.push(join(path, name))
  }
  return bytes
}
