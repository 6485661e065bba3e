// The faults of a node's machine. Faults of the clock, the CPU and the disk have a lease, so they end unless the runner
// renews them. The file also describes what a power loss or damage does to the data of a killed node.
// A power loss needs a *watch*: the tracer, which intercepts the node's system calls, notes the writes that are not
// synced.
import { z } from 'zod'
import type { Lacks } from '../abilities.ts'
import { countedCallsSchema, failpointFields } from '../experiment/failpoints.ts'

/** Largest offset of one clock fault, ahead or behind. */
const MAX_SKEW_MS = 24 * 3_600_000
/** The most files that a report names among those that a kill changed. */
export const MAX_NAMED_FILES = 8
/** The most files with lost writes that the record of a power loss has, and the most with a lost name. */
export const MAX_UNSYNCED_FILES = 32

const lease = {
  id: z.string().min(1).max(253),
  /** When the lease ends, in milliseconds since the epoch by the true clock. */
  endsAt: z.int().positive(),
}

/** Body of PUT /v1/host/:id on the administration port. Faults of different ids combine (runtime/host/host.ts). */
export const hostFaultSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    ...lease,
    kind: z.literal('clock'),
    /** A positive offset sets the clock ahead, and a negative one sets it back. */
    offsetMs: z.number().min(-MAX_SKEW_MS).max(MAX_SKEW_MS),
  }),
  z.strictObject({ ...lease, kind: z.literal('cpu'), milliCores: z.int().positive() }),
  z.strictObject({
    ...lease,
    kind: z.literal('disk'),
    /** Writes fail with ENOSPC. */
    full: z.boolean(),
    /** This delay is added to each write and sync. */
    delayMs: z.number().min(0),
    /** Share of the writes and syncs that fail with EIO. */
    errors: z.number().min(0).max(1),
  }),
  /** The node produces blocks only at these heights. A `reorg` sets it. */
  z.strictObject({ ...lease, kind: z.literal('production'), from: z.int().optional(), to: z.int().optional() }),
  /**
   * This fault acts on one process of the client. The kernel makes a `cut`, so the sidecar only learns that a process
   * may exit because of it.
   */
  z.strictObject({
    ...lease,
    kind: z.literal('process'),
    name: z.string().min(1).max(63),
    does: z.enum(['kill', 'pause', 'restart', 'cut']),
  }),
  /**
   * This fault holds the client once, until the fault is removed or for `holdMs`. The node reports the hold as an
   * event.
   */
  z.strictObject({ ...lease, kind: z.literal('failpoint'), ...failpointFields, holdMs: z.int().positive().optional() }),
  /**
   * This fault changes nothing yet. The machine notes which writes are not synced, so that a power loss can drop them.
   */
  z.strictObject({
    ...lease,
    kind: z.literal('powerLoss'),
    /** The next power loss is the node's last, so the process that starts after it is not watched. */
    isLast: z.boolean().optional(),
  }),
])
export type HostFault = z.infer<typeof hostFaultSchema>
export type ProcessFault = Extract<HostFault, { kind: 'process' }>
export type FailpointFault = Extract<HostFault, { kind: 'failpoint' }>

type WithoutLease<Fault> = Fault extends unknown ? Readonly<Omit<Fault, keyof typeof lease>> : never
/** A fault of the clock, the CPU or the disk, without its id and its end. */
export type HostAction = WithoutLease<
  Exclude<HostFault, { kind: 'production' | 'process' | 'powerLoss' | 'failpoint' }>
>

/** Returns whether the faults in force let the node produce a block at this height. */
export const mayProduce = (faults: readonly HostFault[], height: number): boolean =>
  faults.every(fault => fault.kind !== 'production' || (height >= (fault.from ?? 0) && height <= (fault.to ?? height)))

const amount = z.number().min(0)
export const hostCountersSchema = z.object({
  /** The numbers of calls to the disk that were delayed, and that were made to fail. */
  delayedCalls: amount,
  failedCalls: amount,
  /** The time for which the CPU limit kept the node from running. */
  stoppedMs: amount,
  /** CPU time that it used under the limit. */
  cpuMs: amount,
})
export type HostCounters = Readonly<z.infer<typeof hostCountersSchema>>

/** What a fault has done since one process of the node got it. */
export const hostFaultStatusSchema = hostCountersSchema.extend({ id: z.string().max(253), since: amount })
export type HostFaultStatus = z.infer<typeof hostFaultStatusSchema>

/** How the changes of folders reach the disk (docs/how-it-works/power-loss.md). */
export const folderModelSchema = z.enum(['ordered', 'strict'])
export type FolderModel = z.infer<typeof folderModelSchema>

/** What is done to the files of a killed node. */
export const fileLossSchema = z.discriminatedUnion('kind', [
  /** The node loses what it wrote and did not sync. With `torn`, a random part of that data stays. */
  z.strictObject({
    kind: z.literal('powerLoss'),
    torn: z.literal(true).optional(),
    folders: folderModelSchema.optional(),
  }),
  z.strictObject({
    kind: z.literal('damage'),
    /** A glob below the node's data folder. Every regular file that matches and is not empty is damaged. */
    file: z.string().max(253),
    /** `flip` inverts the byte at that place, and `truncate` removes it and all after it. */
    how: z.enum(['flip', 'truncate']),
    /** The place as a share of the file's size, see `damagedOffset`. */
    at: z.number().min(0).max(1),
  }),
])
export type FileLoss = Readonly<z.infer<typeof fileLossSchema>>

/** Returns the offset of the first damaged byte in a file of this size, which must not be 0. */
export const damagedOffset = (at: number, size: number): number => Math.min(size - 1, Math.floor(at * size))

/** The evidence of a power loss or of damage. */
export const lostDataSchema = z.object({
  /** The number of bytes that were dropped or inverted, in all files together. */
  bytes: z.int().min(0),
  /** The first of these files, relative to the node's data folder. */
  files: z.array(z.string().max(4_096)).max(MAX_NAMED_FILES),
  /** The model of a power loss of real processes. */
  folders: folderModelSchema.optional(),
  /** The first changes that the power loss dropped: the `writes` to a file, or a change of its name. */
  unsynced: z
    .array(z.object({ file: z.string().max(4_096), what: z.enum(['writes', 'creation', 'deletion', 'rename']) }))
    .max(2 * MAX_UNSYNCED_FILES)
    .optional(),
  /**
   * This is present if the node has also run while its writes were not watched. It kept everything that it wrote in
   * that time.
   */
  ranUnwatched: z.literal(true).optional(),
  /** This is present if the node kept changes of folders because the tracer had no room to note them. */
  hasOverflowed: z.literal(true).optional(),
  /** A power loss of real processes could drop only what was written since this time. */
  watchedSince: z.number().optional(),
  /** Why a power loss could drop nothing, as the rest of a sentence that begins with the name of the node. */
  blind: z.string().max(4_096).optional(),
  /** This field is present when the watch saw no write in the node's data folder. */
  wroteNothing: z.literal(true).optional(),
  /** A file outside of that folder that the node wrote to. */
  wroteOutside: z.string().max(4_096).optional(),
})
export type LostData = z.infer<typeof lostDataSchema>

export const hostAbilities = ['clock', 'cpu', 'disk', 'powerLoss', 'damage', 'failpoint'] as const
/** A fault that not every machine can make. */
type HostAbility = (typeof hostAbilities)[number]
/** The faults that a machine cannot make, each with a sentence that gives the reason and the fix. */
export type UnsupportedFaults = { readonly [Ability in HostAbility]?: string | undefined }

/** The answer to GET /v1/host on the administration port. */
export const hostReportSchema = z.object({
  /** The faults that are in force. */
  faults: z.array(hostFaultStatusSchema),
  /** This field is present when the node has run without a watch on its writes. */
  ranUnwatched: z.literal(true).optional(),
  /** The counted calls to the disk are present only if the request asked for them. */
  diskCalls: countedCallsSchema.optional(),
  unsupported: z.partialRecord(z.enum(hostAbilities), z.string().max(4_096)),
})
export type HostReport = z.infer<typeof hostReportSchema>

/**
 * Converts the faults that a machine does not support into missing abilities. `node` names the node that has reported
 * them.
 */
export function lacksOfHost(unsupported: UnsupportedFaults, node?: string): Lacks {
  const lacks: Lacks = {}
  for (const ability of hostAbilities) {
    const [reason, ...advice] = unsupported[ability]?.split('; ') ?? []
    if (reason)
      lacks[ability] = {
        reason: node ? `${reason} (says ${node})` : reason,
        fix: advice.join('; ') || 'choose another fault',
      }
  }
  return lacks
}
