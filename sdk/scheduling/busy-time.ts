// Reads how much CPU time has been used on the cores that this process may use.

import { readFileSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { readProcFile } from '../../foundation/process/process-usage.ts'

/** A container sees its own control group at this place (Linux's cgroup-v2.rst). */
const CGROUP_STAT = '/sys/fs/cgroup/cpu.stat'

/**
 * Returns the CPU time of all processes on our cores so far, in milliseconds. In a container whose quota is less than
 * those cores, it counts only the container's processes, because the host's other work does not come out of that quota.
 */
export function readBusyMs(cores = availableParallelism(), statFile = CGROUP_STAT): number {
  const allowed = allowedCpus(cpus(), readProcFile(process.pid, 'status'))
  const ofContainer = cores < allowed.length ? readCgroupMs(statFile) : undefined
  return ofContainer ?? allowed.reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0)
}

/**
 * Returns the CPUs to which `taskset` or a cpuset confines a process, given the text of its /proc/PID/status. Returns
 * all of them if that names one which is not among them, as in a container that numbers its CPUs anew.
 */
export function allowedCpus<Cpu>(all: readonly Cpu[], status: string): readonly Cpu[] {
  const [, list] = /^Cpus_allowed_list:\s*([\d,-]+)$/m.exec(status) ?? []
  const ranges = list?.split(',').map(range => range.split('-').map(Number))
  if (!ranges || ranges.flat().some(index => index >= all.length)) return all
  return ranges.flatMap(([from = 0, to = from]) => all.slice(from, to + 1))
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
