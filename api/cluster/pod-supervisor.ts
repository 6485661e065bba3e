// The interface of the node supervisor in a pod (runtime/supervisor/pod-supervisor.ts):
//
//   GET /healthz        the liveness probe. It does not depend on the node, so the kubelet never ends a fault
//   GET /v1/trouble     why the node is not ready; {} when no reason is known
//   GET /v1/calls       with the administration token, upgrades to the calls of foundation/rpc/ (`PodCalls`)
import { z } from 'zod'
import { lostDataSchema } from '../control/host-faults.ts'
import type { ActionOptions } from '../control/node-action.ts'
import { exitSchema } from '../observing/node-exit.ts'

/** The node supervisor listens at this port, which is among those that no client may use. */
export const SUPERVISOR_PORT = 17_409
/** The node supervisor writes this termination message when it has received SIGTERM. */
export const SUPERVISOR_STOPPING = 'the container is being stopped'
export const POD_CALLS = { path: '/v1/calls', protocol: 'trellis-calls', maxChars: 256 * 1_024 }
/** The node supervisor remembers this many exits of processes. */
export const MAX_POD_EXITS = 64

/** A time in which a starting node waited for the DNS records of these nodes. `to` is null while it waits. */
export const addressWaitSchema = z.object({
  from: z.int().min(0),
  to: z.int().min(0).nullable(),
  nodes: z.string().max(1_000),
})
export type AddressWait = z.infer<typeof addressWaitSchema>

/** The state of a node's process and its latest exits, as the node supervisor reports them. */
export const supervisorReportSchema = z.object({
  /** When the node supervisor started. This time distinguishes the successive containers of a pod. */
  startedAt: z.number(),
  state: z.string().max(16),
  pid: z.int().nullable(),
  exits: z.array(exitSchema).max(MAX_POD_EXITS),
  /** The node's most recent wait for DNS records. */
  addressWait: addressWaitSchema.optional(),
})
export type SupervisorReport = z.infer<typeof supervisorReportSchema>

/** The result of an action such as a kill. `ProcessAct` in api/control/node-action.ts describes the fields. */
export const supervisorActSchema = z.object({
  pid: z.int().nullable(),
  lost: lostDataSchema.optional(),
  runningThreads: z.int().optional(),
})

/** The command that a client runs in place of its own, and until when. */
export const otherCommandSchema = z.object({
  build: z.object({ command: z.string(), args: z.array(z.string()) }),
  until: z.number(),
})

export interface PodActionOptions extends ActionOptions {
  /** Another build that only the pod's next container runs. It has its own `until`, so it can outlast a halt. */
  readonly inNextContainer?: Pick<ActionOptions, 'build' | 'until'> | undefined
}

export const TROUBLE_PATH = '/v1/trouble'
/** A node that is `unable` runs, but cannot work. One that is `waiting` may still become ready by itself. */
export const podTroubleSchema = z.object({ kind: z.enum(['crashing', 'unable', 'waiting']), reason: z.string() })
export type PodTrouble = z.infer<typeof podTroubleSchema>

/** What a node supervisor knows about a client that runs with the container's own command. */
export const entrypointSchema = z.strictObject({
  /**
   * The container has a restart policy, so it may exit repeatedly while its testnet starts. With `allowsExits`, it may
   * do so at any time.
   */
  restarts: z.boolean(),
  allowsExits: z.boolean().optional(),
  /** The program may be a one-off task, which ends with exit code 0. */
  mayFinish: z.boolean().optional(),
  /** The mounts that the engine would empty at each start. */
  tmpfs: z.array(z.string()).optional(),
})
