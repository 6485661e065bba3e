// Measures the data directory by kind of content.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { Metrics } from '../../runtime/observe/metrics.ts'
import type { Store } from '../store/store.ts'

export async function measureStore(metrics: Metrics, store: Store, directory: string): Promise<void> {
  const sizes = { ...(await store.sizes()), log: await bytesBesideTables(directory) }
  for (const [part, bytes] of Object.entries(sizes)) {
    metrics.get('trellis_node_store_bytes').set({ part: part as keyof typeof sizes }, bytes)
  }
}

/**
 * Sums the bytes of the files in LevelDB's directory that are not tables, which are its write-ahead log and manifest.
 */
async function bytesBesideTables(directory: string): Promise<number> {
  let total = 0
  for (const name of await readdir(directory)) {
    if (name.endsWith('.ldb')) continue
    const entry = await stat(join(directory, name)).catch(() => undefined)
    total += entry?.size ?? 0
  }
  return total
}
