// Reads how much CPU time has been used on the cores that this process may use.

import { readFileSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'

/** A container sees its own control group at this place (Linux's cgroup-v2.rst). */
const CGROUP_STAT = '/sys/fs/cgroup/cpu.stat'

/**
 * Returns the CPU time of all processes so far, in milliseconds. In a container that has only some cores of its host,
 * it counts only the container's processes, because the host's other work does not come out of that share.
 */
export function readBusyMs(cores = availableParallelism(), statFile = CGROUP_STAT): number {
  const all = cpus()
  const ofContainer = cores < all.length ? readCgroupMs(statFile) : undefined
  return ofContainer ?? all.reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0)
}

/** Returns undefined on a system without version 2 of control groups. */
function readCgroupMs(statFile: string): number | undefined {
  try {
    const [, microseconds] = /^usage_usec (\d+)$/m.exec(readFileSync(statFile, 'utf8')) ?? []
    return microseconds === undefined ? undefined : Number(microseconds) / 1_000
  } catch {
    return undefined
  }
}
