// What the operator, the runner and the observers share about pods that others have made (`groups[].pods`, ADR 28).
// A *member* is such a pod, together with the name that it has as a node. Each member has an *observer*, a process of
// Trellis that reads the node's API. To *aim* an observer means to tell it which pod to read.
import { z } from 'zod'

/** Trellis reads and disturbs such pods only in a Namespace that has this label. */
export const ATTACH_LABEL = 'trellis.dev/attach'
export const ATTACH_ALLOWED = 'allowed'
export const MAX_POD_MEMBERS = 256

export const selectsPods = ({ groups }: { readonly groups: readonly { readonly pods?: unknown }[] }): boolean =>
  groups.some(({ pods }) => pods !== undefined)

/** The command and the API server both give this refusal for the other ways to name nodes. */
export const ONLY_PODS = {
  message: '`nodes`, `commands`, `containers` and `compose` do not work in a cluster',
  fix: 'select pods with `pods`, or run `trellis up` without a cluster',
}

const identitySchema = z.strictObject({
  peerId: z.string().min(1).max(128).optional().describe('The id by which its peers list it, if its API says.'),
  validator: z.string().min(1).max(128).optional().describe('The address or key of its validator, if its API says.'),
  weight: z.int().min(1).optional().describe('The weight of that validator.'),
})

/** How long a node may be paused or down before the liveness probe of its pod would restart it. */
export const freezeLimitSchema = z.strictObject({
  maxSeconds: z.int().min(0).describe('The length of the longest freeze.'),
  gapSeconds: z.int().min(0).describe('Freezes that are less than this apart count as one.'),
})
export type FreezeLimit = z.infer<typeof freezeLimitSchema>

export const podMemberSchema = z.strictObject({
  name: z.string().max(63).describe('Name of the node in faults and verdicts, which is the name of its first pod.'),
  group: z.string().max(63).describe('The group that selects it.'),
  pod: z.string().max(253).describe('Name of the latest pod of the node.'),
  uid: z.string().max(64).describe('The uid of that pod.'),
  owner: z.string().max(320).optional().describe('The controller that would replace the pod under another name.'),
  freezeLimit: freezeLimitSchema.optional().describe('The pauses and kills that its liveness probe allows.'),
  goneSince: z.iso.datetime().max(64).optional().describe('The time since which the node has had no pod.'),
  identity: identitySchema.optional().describe('The identity that the node has reported. Absent until it answers.'),
})
export type PodMember = z.infer<typeof podMemberSchema>

/** The routes on the administration port of an observer. */
export const observerRoutes = { aim: '/v1/observed/pod', node: '/v1/observed/node', silence: '/v1/observed/silence' }
/**
 * An observer reads a pod's address only for this long after the last call that aimed it there, because another pod may
 * get the address.
 */
export const AIM_LEASE_MS = 15_000
/** The interval at which a caller aims an observer again, which renews that lease. */
export const AIM_EVERY_MS = 2_000

/** The body of the call that aims an observer, which means that it tells the observer which pod to read. */
export const observerAimSchema = z.strictObject({
  /** While a runner keeps calling, the operator's calls change nothing. */
  by: z.enum(['operator', 'runner']),
  /** This field is absent while the node has no pod with an address. */
  pod: z.object({ uid: z.string().max(64), ip: z.union([z.ipv4(), z.ipv6()]) }).optional(),
  /** The node that the caller means. If the call reaches the observer of another node, that observer reads nothing. */
  node: z.string().max(63).optional(),
})
export type ObserverAim = z.infer<typeof observerAimSchema>

/** What an observer reports about itself and the node that it reads. */
export const observerReportSchema = z.object({
  /** The digest of the observer's configuration. It is absent until the first configuration has arrived. */
  revision: z.string().max(64).optional(),
  /** The identity that the node in the current pod has reported. */
  identity: identitySchema.optional(),
  /** Why that node cannot be read, with the fix. */
  problem: z.object({ what: z.string(), fix: z.string() }).optional(),
})
export type ObserverReport = z.infer<typeof observerReportSchema>
