// Passes the faults of a disk from a process that exits to the next one. A client that exits because its disk is full would
// otherwise start again on a healthy disk, and the count of failed calls would be lost.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { MACHINE_FOLDER, machineCountersSchema, machineFaultSchema } from '../../api/machine-faults.ts'
import { tryParseJson } from '../../foundation/json.ts'
import type { MachineLease } from './machine.ts'

const leasesSchema = z.array(z.object({ fault: machineFaultSchema, since: z.number(), before: machineCountersSchema }))

/** Returns the leases that the last process left, and leaves those of `atExit`. A process that is killed leaves none. */
export function handOver(dataDir: string, atExit: () => readonly MachineLease[]): MachineLease[] {
  const file = join(dataDir, MACHINE_FOLDER, 'leases.json')
  process.once('exit', () => {
    const leases = atExit().filter(({ fault }) => fault.kind === 'disk' || fault.kind === 'powerLoss')
    try {
      if (leases.length > 0) writeFileSync(file, JSON.stringify(leases))
    } catch {
      // The runner injects them again.
    }
  })
  if (!existsSync(file)) return []
  const text = readFileSync(file, 'utf8')
  rmSync(file)
  const leases = leasesSchema.safeParse(tryParseJson(text)).data ?? []
  // Only the totals of the disk outlast a process.
  return leases.map(lease => ({ ...lease, before: { ...lease.before, stoppedMs: 0, cpuMs: 0 } }))
}
