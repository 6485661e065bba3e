// Reads how much memory a node has, and whether the kernel has killed a process for it.
import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { readAnonymousBytes } from '../../foundation/process/process-usage.ts'

/**
 * Returns the memory of a node's processes that counts for its limit. Without /proc that is all resident memory of its
 * process group.
 */
export async function limitedMemoryBytes(pid: number, platform: NodeJS.Platform = process.platform): Promise<number> {
  if (platform === 'linux') return readAnonymousBytes(pid)
  const { stdout } = await promisify(execFile)('ps', ['-axo', 'pgid=,rss='])
  const rows = stdout.split('\n').map(line => line.trim().split(/\s+/).map(Number))
  return rows.reduce((sum, [group, kiB = 0]) => sum + (group === pid ? 1_024 * kiB : 0), 0)
}

const CGROUPS = '/sys/fs/cgroup'
/** The limit of a pod is also shared by its sandbox, so the kernel may kill slightly below that of the container. */
const NEAR_LIMIT = 0.9

/** Returns the text of a file of the kernel, which is empty where that file does not exist. */
function readKernelFile(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}

/** Returns the folder of this process' memory cgroup. A container has that mounted in the place of the root. */
function findCgroup(): string {
  const memberships = readKernelFile('/proc/self/cgroup')
  const ofVersion1 = /^\d+:memory:(.*)$/m.exec(memberships)?.[1]
  const root = ofVersion1 ? `${CGROUPS}/memory` : CGROUPS
  const own = root + (ofVersion1 ?? /^0::(.*)$/m.exec(memberships)?.[1] ?? '')
  return existsSync(own) ? own : root
}

let cgroup: string | undefined

/** Reads a file that has different names in the two versions of cgroups. */
function readCgroup(version2: string, version1 = version2): string {
  cgroup ??= findCgroup()
  return readKernelFile(`${cgroup}/memory.${cgroup.startsWith(`${CGROUPS}/memory`) ? version1 : version2}`)
}

const numberIn = (text: string, pattern = /^(\d+)/): number => Number(pattern.exec(text)?.[1])

/** Returns how many processes of this cgroup the kernel has killed for memory; 0 where it does not say. */
export const oomKills = (): number => numberIn(readCgroup('events', 'oom_control'), /^oom_kill (\d+)$/m) || 0

/** Returns the memory of this cgroup and of its machine in bytes. A figure that the kernel does not give is NaN. */
export function readMemory() {
  const limit = numberIn(readCgroup('max', 'limit_in_bytes'))
  return {
    // Version 1 writes a huge number for no limit.
    limit: Number.isSafeInteger(limit) ? limit : Number.NaN,
    peak: numberIn(readCgroup('peak', 'max_usage_in_bytes')),
    used: numberIn(readCgroup('stat'), /^(?:anon|total_rss) (\d+)$/m),
    available: 1_024 * numberIn(readKernelFile('/proc/meminfo'), /^MemAvailable: +(\d+)/m),
  }
}
type Memory = ReturnType<typeof readMemory>

/**
 * Tells whether the machine would run out of memory before the cgroup reaches its limit. The answer stays the same
 * after a kill in the cgroup, because the freed memory only moves from `used` to `available`.
 */
export const isLimitOutOfReach = ({ limit, used, available }: Memory): boolean => used + available < NEAR_LIMIT * limit

/** Tells whether a kill came below the limit. A peak at the limit proves nothing, because it counts cached files. */
export const wasKilledBelowLimit = (memory: Memory): boolean =>
  memory.peak < NEAR_LIMIT * memory.limit || isLimitOutOfReach(memory)
