// The HTTP API of the net agent, the privileged pod on each machine of a cluster.
// Every request needs `authorization: Bearer TOKEN`, and operator/agent/admission.ts says whose tokens count.
// Paths begin with /v1/pods/:name/:uid, and the name of an experiment must begin with the caller's run.
//
//   PUT    /experiments/:experiment         replaces all rules of the experiment             -> Report
//   POST   /experiments/:experiment/lease   extends the lease of its rules                   -> Report
//   GET    /experiments/:experiment         its rules, ended ones too, with their counters   -> Report
//   DELETE /experiments/:experiment         ends it for good: later rules are refused        -> Report
//   PUT    /gate                            lets the sidecar hold its client's peers (gate.ts)
//   POST   /signal                          signals the node's container in a selected pod   -> ContainerReport
//   PUT    /frozen                          extends the lease of a SIGSTOP                   -> whether there was one
//   DELETE /frozen                          continues the container                          -> the same
//   GET    /preflight                       results of the last preflight                    -> Preflight
//   POST   /preflight                       runs the preflight again                         -> Preflight
//
// /healthz and /metrics need no token.

import { z } from 'zod'
import { linkRowSchema } from '../../api/configs/node-config.ts'
import type { Link } from '../../api/control/link.ts'
import { stopSignals } from '../../api/observing/node-exit.ts'
import { parseAddress } from './address.ts'
import type { LinkCount } from './kernel-rules.ts'
import { MAX_AGENT_ROWS } from './limits.ts'
import { needsShaping } from './nftables/steering.ts'
import type { Count } from './nftables/table-content.ts'
import type { Primitive } from './preflight.ts'

/** Milliseconds since the epoch. */
const moment = z.int().positive()

const row = linkRowSchema.superRefine((value, context) => {
  if (!/^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(value.id)) {
    context.addIssue({
      code: 'custom',
      path: ['id'],
      message: 'expected letters, digits, dots, dashes and underscores',
    })
  }
  for (const [index, { direction, link, peers }] of value.classes.entries()) {
    const path = ['classes', index]
    if (direction === 'in' && needsShaping(link)) {
      const message =
        'the receiver can only drop and lose: put the rest into the row of the sender, with direction `out`'
      context.addIssue({ code: 'custom', path: [...path, 'link'], message })
    }
    if (link.reordering && !link.delayMs) {
      const message = 'reordering needs a delay: packets overtake the delayed ones'
      context.addIssue({ code: 'custom', path: [...path, 'link', 'reordering'], message })
    }
    const unknown = peers.findIndex(({ host, port }) => !(port && link.drop) && parseAddress(host) === undefined)
    if (unknown >= 0) {
      const message = `\`${peers[unknown]?.host}\` is not the address of a single host outside loopback; resolve names first`
      context.addIssue({ code: 'custom', path: [...path, 'peers', unknown, 'host'], message })
    }
  }
})

export const rowsSchema = z.strictObject({
  /** When the lease ends unless it is renewed. Each link rule ends at its own `endsAt` at the latest. */
  until: moment,
  /**
   * New link rules drop and lose nothing before this whole second, so that all nodes begin together. Delays and rates
   * act immediately, and so do rules that are already in force. If it is absent, everything acts immediately.
   */
  startsAt: moment.multipleOf(1_000).optional(),
  rows: z
    .array(row)
    .max(MAX_AGENT_ROWS)
    .refine(rows => new Set(rows.map(({ id }) => id)).size === rows.length, 'two rows have the same id'),
})
export const leaseSchema = z.strictObject({ until: moment })

export const gateSchema = z.strictObject({ ports: z.array(z.int().min(1).max(65_535)).min(1).max(256) })

export const frozenLeaseSchema = z.strictObject({ leaseMs: z.int().positive() })
/**
 * `id` is the container's id in the status of its pod. SIGSTOP lasts as long as its lease, and any other signal ends
 * the stop.
 */
export const containerOrderSchema = frozenLeaseSchema.extend({
  id: z.string().max(128),
  signal: z.enum(['SIGSTOP', 'SIGKILL', ...stopSignals]),
})
export type ContainerOrder = z.infer<typeof containerOrderSchema>

export interface ContainerReport {
  /** The number of the container's processes, which is 0 if it had already ended. */
  readonly processes: number
  /** The mount points in which they had files open for writing. */
  readonly writesTo: readonly string[]
  /** How many threads SIGSTOP did not stop. */
  readonly runningThreads?: number
  /** The pids of the processes that got the signal, without those for which the kernel discards it. */
  readonly receivers?: readonly number[]
}

/** A pod in the caller's namespace. */
export interface PodReference {
  readonly name: string
  readonly uid: string
}

export interface Report {
  /** The time of the report in milliseconds since the epoch, so that the caller can compare its clock. */
  readonly now: number
  /** When the lease ends; absent when the experiment has no link rules. */
  readonly until?: number | undefined
  readonly rows: readonly RowReport[]
}

export interface RowReport {
  readonly id: string
  readonly endsAt: number
  /** True when the link rule has been removed from the kernel, and its counts are final. */
  readonly ended: boolean
  /** In a final report: why the link rule has not done what it says. */
  readonly failure?: string
  readonly parts: readonly PartReport[]
}

/** Classes of a link rule with the same direction and link count together. */
export interface PartReport {
  readonly direction: 'in' | 'out'
  readonly link: Link
  /** The number of addresses to which the part applies. */
  readonly addresses: number
  /**
   * The packets from or to these addresses that the part has acted on. A part that blocks everything counts all of
   * them. Any other counts those that blocking parts and earlier losses have left.
   */
  readonly met: Count
  readonly lost: Count
  /**
   * The same for each peer with traffic; only in the final report of a link rule, because it is long for a
   * thousand peers.
   */
  readonly links?: readonly (LinkCount & { readonly peer: string })[]
  /** Packets that were delayed or limited, and how many of them exceeded the queue. */
  readonly shaped: Count & { readonly overflowed: number }
}

export interface Preflight {
  readonly primitives: readonly Primitive[]
}
