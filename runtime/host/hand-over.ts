// Passes the faults of disks and clocks from a process that exits to the next one. A client that exits because its disk
// is full would otherwise start again on a healthy disk, and the count of failed calls would be lost. A *lease* is a
// fault in force, with its start time and the counters at that time.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { HOST_FOLDER } from '../../api/configs/host-folder.ts'
import { type HostFault, hostCountersSchema, hostFaultSchema } from '../../api/control/host-faults.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import type { NodeProcess } from '../node-process.ts'
import { type HostLease, noCounters } from './host.ts'

const leasesSchema = z.array(z.object({ fault: hostFaultSchema, since: z.number(), before: hostCountersSchema }))

const fileIn = (dataDir: string): string => join(dataDir, HOST_FOLDER, 'leases.json')

function storeLeases(dataDir: string, leases: readonly HostLease[]): void {
  try {
    if (leases.length > 0) writeFileSync(fileIn(dataDir), JSON.stringify(leases))
    else rmSync(fileIn(dataDir), { force: true })
  } catch {
    // If the file cannot be written, the runner injects the faults again.
  }
}

/**
 * Stores the faults that survive a kill: the watches for a power loss, and the failpoints, which the next process may
 * need during its start. Other faults are not stored, because the runner may lift them while the node is down, and
 * could not reach them here.
 */
export function leaveWatches(dataDir: string, faults: readonly HostFault[]): void {
  const watches = faults.filter(({ kind }) => kind === 'powerLoss' || kind === 'failpoint')
  storeLeases(
    dataDir,
    watches.map(fault => ({ fault, since: Date.now(), before: noCounters })),
  )
}

/** Returns the leases that the last process left. */
export function readLeftLeases(dataDir: string): HostLease[] {
  const file = fileIn(dataDir)
  return (existsSync(file) && leasesSchema.safeParse(tryParseJson(readFileSync(file, 'utf8'))).data) || []
}

/**
 * Returns the leases that the last process has left. When this process exits, it stores the result of `atExit` for the
 * next one.
 */
export function inheritLeases(
  node: Pick<NodeProcess, 'onExit'>,
  dataDir: string,
  atExit: () => readonly HostLease[],
): HostLease[] {
  node.onExit(() =>
    storeLeases(
      dataDir,
      atExit().filter(({ fault }) => ['disk', 'powerLoss', 'clock', 'failpoint'].includes(fault.kind)),
    ),
  )
  const leases = readLeftLeases(dataDir)
  storeLeases(dataDir, [])
  // Only the totals of the disk outlast a process.
  return leases.map(lease => ({ ...lease, before: { ...lease.before, stoppedMs: 0, cpuMs: 0 } }))
}
