import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { readAnonymousBytes } from '../../foundation/process-usage.ts'

/** Returns the memory of a node's processes that counts for its limit. Without /proc that is all resident memory of its process group. */
export async function limitedMemoryBytes(pid: number, platform: NodeJS.Platform = process.platform): Promise<number> {
  if (platform === 'linux') return readAnonymousBytes(pid)
  const { stdout } = await promisify(execFile)('ps', ['-axo', 'pgid=,rss='])
  const rows = stdout.split('\n').map(line => line.trim().split(/\s+/).map(Number))
  return rows.reduce((sum, [group, kiB = 0]) => sum + (group === pid ? 1_024 * kiB : 0), 0)
}
