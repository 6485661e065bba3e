// Waits until the operator or the store of results is ready, and finds out why it is not.

import { setTimeout as delay } from 'node:timers/promises'
import type { V1Deployment } from '@kubernetes/client-node'
import type { CommandTag } from '../../foundation/text/command-line.ts'
import { isPassing } from '../../operator/runtime/api-error.ts'
import { type Event, type Json, type Pod, resource, resources } from '../../operator/runtime/resource.ts'
import { madeAt } from '../../operator/testnet/observing/pods.ts'
import { findingsByPod } from '../../operator/testnet/reporting/causes.ts'
import type { CauseReason } from '../../operator/testnet/reporting/pod-problem.ts'
import type { Cluster } from '../cluster/connect.ts'
import { OPERATOR_LABEL } from '../cluster/operator-service.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'

export type Deployment = Json<V1Deployment>
const deployments = resource<Deployment>('apps/v1', 'Deployment', 'deployments')

const POLL_EVERY_MS = 500
/**
 * A problem ends the wait only after it has lasted for `patienceMs`, because brief problems are common during a start.
 * The store gets more time, because it must wait for its volume.
 */
const programs = {
  'the operator': { label: OPERATOR_LABEL, patienceMs: 10_000 },
  'the store of results': { label: 'app.kubernetes.io/name=trellis-results', patienceMs: 60_000 },
} as const

export interface OperatorObjects {
  readonly deployment: Deployment | undefined
  readonly pods: readonly Pod[]
  readonly warnings: readonly Event[]
}

export type OperatorState =
  | { readonly isReady: true }
  | { readonly isReady: false; readonly problem?: { readonly what: string; readonly fix: string } }

const fixes: Partial<Readonly<Record<CauseReason, string>>> = {
  ImagePull:
    'load the images into every machine of the cluster, or push them to a registry that it can read with --registry HOST/PATH',
  Unschedulable: 'add machines to the cluster, or free some of their CPU and memory',
}

/** Derives from its objects whether the program is ready, and if not, why. `now` is in epoch milliseconds. */
export function operatorState(
  { deployment, pods, warnings }: OperatorObjects,
  now: number,
  kubectl: CommandTag,
): OperatorState {
  if (!deployment) return { isReady: false }
  const { metadata, spec, status = {} } = deployment
  const wanted = spec?.replicas ?? 1
  const seen = (status.observedGeneration ?? 0) >= (metadata.generation ?? 0)
  if (seen && [status.replicas, status.updatedReplicas, status.availableReplicas].every(count => count === wanted))
    return { isReady: true }
  const refused = status.conditions?.find(({ type, status: is }) => type === 'ReplicaFailure' && is === 'True')
  if (refused)
    return {
      isReady: false,
      problem: {
        what: `its pod is refused: ${refused.message}`,
        fix: 'change that quota or policy, or install into another namespace with -n',
      },
    }
  // A pod of an earlier install that failed stays until the new one is ready.
  const newest = Math.max(...pods.map(madeAt))
  const current = pods.filter(pod => madeAt(pod) === newest)
  const [first] = findingsByPod({ pods: current, claims: [], warnings, lostMachines: new Map() }, now)
  if (!first) return { isReady: false }
  const [pod, { reason, what }] = first
  const command = reason === 'CrashLoop' || reason === 'ProbeFailing' ? ['logs'] : ['describe', 'pod']
  const fix = fixes[reason] ?? `see \`${kubectl`-n ${metadata.namespace ?? 'default'} ${command} ${pod}`}\``
  return { isReady: false, problem: { what: `pod ${pod}: ${what}`, fix } }
}

/**
 * Waits until the program is ready, and returns its Deployment. @throws UsageError with the reason if it does not start
 */
export async function waitForOperator(
  cluster: Cluster,
  {
    namespace,
    release,
    timeoutMs,
    program = 'the operator',
  }: {
    readonly namespace: string
    readonly release: string
    readonly timeoutMs: number
    readonly program?: keyof typeof programs
  },
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<Deployment | undefined> {
  const { label, patienceMs } = programs[program]
  const started = performance.now()
  let problemSince = Number.POSITIVE_INFINITY
  for (;;) {
    const state = await poll(cluster, namespace, `${label},app.kubernetes.io/instance=${release}`, signal)
    if (state.isReady) return state.deployment
    const now = performance.now()
    const { what, fix } = state.problem ?? {
      what: 'it is starting',
      fix: `see \`${cluster.kubectl`-n ${namespace} get pods`}\``,
    }
    problemSince = state.problem ? Math.min(problemSince, now) : Number.POSITIVE_INFINITY
    onProgress(`waiting for ${program}: ${what}`)
    if (now - problemSince > patienceMs) throw new UsageError(`${program} does not start: ${what}`, fix)
    if (now - started > timeoutMs)
      throw new UsageError(`${program} is not ready after ${Math.round(timeoutMs / 1_000)} s: ${what}`, fix)
    await delay(POLL_EVERY_MS, undefined, { signal }).catch(() => signal.throwIfAborted())
  }
}

async function poll(
  cluster: Cluster,
  namespace: string,
  labelSelector: string,
  signal: AbortSignal,
): Promise<OperatorState & Partial<Pick<OperatorObjects, 'deployment'>>> {
  try {
    const [[deployment], pods, events] = await Promise.all([
      listAll(cluster, deployments, { namespace, labelSelector }, signal),
      listAll(cluster, resources.pods, { namespace, labelSelector }, signal),
      listAll(cluster, resources.events, { namespace }, signal),
    ])
    const warnings = events.filter(({ type }) => type === 'Warning')
    return { ...operatorState({ deployment, pods, warnings }, Date.now(), cluster.kubectl), deployment }
  } catch (error) {
    signal.throwIfAborted()
    // A restart of the server does not end the wait; the timeout does.
    if (isPassing(error)) return { isReady: false }
    throw error
  }
}
