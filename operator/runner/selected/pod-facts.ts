// Works out what the spec and the status of a *selected* pod mean for a run. That is a pod which Trellis has not
// created, and which a Testnet uses as a node. Pure.

import type { Lacks } from '../../../api/abilities.ts'
import { memoryExit } from '../../../api/control/out-of-memory.ts'
import type { ProcessExit } from '../../../api/observing/node-exit.ts'
import { NODE_CONTAINER } from '../../build/stateful-set.ts'
import type { Pod, Service } from '../../runtime/resource.ts'
import { type ContainerEnd, isSignalled } from '../pods/pod-history.ts'

/**
 * Returns the pod with only the node's container, under the name that it has in Trellis' own pods. The functions below
 * expect a pod in this form.
 */
export function asNodePod(pod: Pod, container: string | undefined): Pod {
  const only = <T extends { name: string }>(all: readonly T[] = []): T[] =>
    all.flatMap(each => (each.name === container ? { ...each, name: NODE_CONTAINER } : []))
  return {
    ...pod,
    spec: { ...pod.spec, containers: only(pod.spec?.containers) },
    status: { ...pod.status, initContainerStatuses: [], containerStatuses: only(pod.status?.containerStatuses) },
  }
}

/**
 * Returns whether the node's data outlasts the loss of its process or its pod. `writesTo` lists the mounts in which the
 * node had files open for writing.
 */
export function dataAfter(takes: 'process' | 'pod', { spec }: Pod, writesTo: readonly string[] = []): 'kept' | 'lost' {
  const mounts = (spec?.containers[0]?.volumeMounts ?? []).flatMap(({ name, mountPath, readOnly }) => {
    const volume = spec?.volumes?.find(each => each.name === name)
    if (readOnly || !volume || volume.configMap || volume.secret || volume.projected || volume.downwardAPI) return []
    // A log that outlasts the container says nothing about the chain.
    if (/^\/(var\/)?logs?(\/|$)/.test(mountPath)) return []
    const isWritten = writesTo.includes(mountPath.replace(/\/$/, ''))
    if (!isWritten && /^\/(tmp|run|dev\/shm|var\/(run|tmp))\/?$/.test(mountPath)) return []
    return { isWritten, lasts: takes === 'process' || !(volume.emptyDir ?? volume.ephemeral) }
  })
  const written = mounts.filter(({ isWritten }) => isWritten)
  const candidates = written.length > 0 || writesTo.includes('/') ? written : mounts
  return candidates.some(({ lasts }) => lasts) ? 'kept' : 'lost'
}

/**
 * Returns whether the container was ended from outside. It does not rely on events, because a kubelet drops them when a
 * pod has many.
 */
export function isOutsideEnd(end: ContainerEnd, { spec }: Pod): boolean {
  const { exitCode, reason = 'Error' } = end
  const { livenessProbe, startupProbe } = spec?.containers[0] ?? {}
  const mayHaveFailedProbe = exitCode === 0 && Boolean(livenessProbe ?? startupProbe)
  return isSignalled(end) || mayHaveFailedProbe || (reason !== 'Error' && reason !== 'Completed')
}

/** Returns the crash of a container that ran out of memory under its own limit. */
export function memoryCrashOf({ reason }: ContainerEnd, { spec }: Pod, at: number): ProcessExit | undefined {
  const exit = memoryExit(at, { ownLimit: spec?.containers[0]?.resources?.limits?.memory })
  return reason === 'OOMKilled' && !exit.isOfMachine ? exit : undefined
}

/** Returns the abilities that the pod lacks, because Kubernetes would not bring the node back after their use. */
export function lacksOfPod({ metadata, spec }: Pod): Lacks {
  const isReplaced = metadata.ownerReferences?.some(
    ({ controller, kind }) => controller && kind !== 'Job' && kind !== 'Node',
  )
  const policy = spec?.containers[0]?.restartPolicy ?? spec?.restartPolicy ?? 'Always'
  const staysDown = {
    reason: `pod ${metadata.name} has \`restartPolicy: ${policy}\`, so it would stay down`,
    fix: 'use `pause`, or set `Always`',
  }
  return {
    ...(!isReplaced && {
      deletePod: { reason: `no controller would replace pod ${metadata.name}`, fix: 'remove `how: pod`' },
    }),
    ...(policy === 'Never' && { kill: staysDown }),
    ...(policy !== 'Always' && { restart: staysDown }),
  }
}

/** Returns whether the Service selects the pod. */
export function isBehind({ spec }: Service, { metadata }: Pod): boolean {
  const wanted = Object.entries(spec?.selector ?? {})
  return wanted.length > 0 && wanted.every(([label, value]) => metadata.labels?.[label] === value)
}

/**
 * Returns a Service that hides the pod from its peers while the pod is not ready. `all` has the pods of all nodes.
 * Peers are assumed to dial the Services that lead only to this pod, or else the shared ones, but never a Service for
 * the API. If one of these publishes unready pods, the pod is not hidden.
 */
export function hidingService(services: readonly Service[], pod: Pod, apiPort: number, all: readonly Pod[]) {
  const apiName = pod.spec?.containers[0]?.ports?.find(({ containerPort }) => containerPort === apiPort)?.name
  const isForApi = ({ spec: { ports = [] } = {} }: Service): boolean =>
    ports.length > 0 && ports.every(({ port, targetPort = port }) => targetPort === apiPort || targetPort === apiName)
  const forPeers = services.filter(service => isBehind(service, pod) && !isForApi(service))
  const own = forPeers.filter(service => all.filter(other => isBehind(service, other)).length === 1)
  const dialed = own.length > 0 ? own : forPeers
  return dialed.some(({ spec }) => spec?.publishNotReadyAddresses) ? undefined : dialed[0]
}
