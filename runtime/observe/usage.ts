// What a node or a client uses of its machine, for GET /v1/usage.

import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import type { MetricsQuery, NodeUsage } from '../../api/observing/usage.ts'
import { readDescriptors } from '../../foundation/process/descriptors.ts'
import { CpuWaits, countedProcesses, readProcessUsage } from '../../foundation/process/process-usage.ts'
import { selectMetrics } from './read-metrics.ts'

/** A database has some hundred files. Those beyond this number are not counted. */
const MAX_FILES = 20_000
/**
 * The loop yields to other work after this many files. It uses synchronous calls, because the thread pool would take
 * several times the CPU time.
 */
const FILES_AT_ONCE = 200

/**
 * Returns a function that measures the usage of the processes with their descendants, and the size of their data. Its
 * result is undefined without a process or /proc. `scrape` returns their metrics, and is called only when some are
 * asked for.
 */
export function createUsageMeter(
  pidsOf: () => readonly number[],
  data: string | readonly string[],
  scrape: () => Promise<string>,
): (query: MetricsQuery) => Promise<NodeUsage | undefined> {
  const waits = new CpuWaits()
  return async query => {
    // The metrics and the disk take longest, so they come first. The CPU times are then those of the moment of the
    // answer.
    const scraped = (query.withGauges || query.selectors.length > 0) && (await scrape())
    const metrics = scraped && selectMetrics(scraped, query)
    const diskBytes = await bytesBelow([data].flat())
    const pids = countedProcesses(pidsOf())
    const used = readProcessUsage(pids)
    const waitMs = waits.read(pids)
    const open = readDescriptors(pids)
    const counts = open && { openFiles: open.count, sockets: open.sockets?.size }
    return used && { ...used, ...counts, waitMs, diskBytes, ...(metrics && { metrics }) }
  }
}

async function bytesBelow(roots: readonly string[]): Promise<number> {
  const paths = [...roots]
  let bytes = 0
  for (const [index, path] of paths.entries()) {
    if (index % FILES_AT_ONCE === FILES_AT_ONCE - 1) await new Promise(resolve => setImmediate(resolve))
    try {
      const entry = statSync(path)
      if (!entry.isDirectory()) bytes += entry.size
      // Trellis' own files, such as those that simulate a power loss, are not the node's data.
      else
        for (const name of readdirSync(path).slice(0, MAX_FILES - paths.length))
          if (!name.startsWith(HOST_FOLDER) && !roots.includes(join(path, name))) paths.push(join(path, name))
    } catch {
      // Files come and go meanwhile.
    }
  }
  return bytes
}
