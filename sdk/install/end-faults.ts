// Prepares the removal of the operator or of its net agents, so that no fault stays in force and no packet rule stays
// in a pod (ADR 17). A net agent is a privileged pod that sets such rules on one machine.

import { pause } from '../../foundation/async/pause.ts'
import { listed } from '../../foundation/text/listed.ts'
import { isRunning } from '../../operator/chaos/run.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { AGENT_SELECTOR } from '../../operator/other-builds.ts'
import { ifFound, isRefusal } from '../../operator/runtime/api-error.ts'
import { type KubeObject, objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { isReady } from '../../operator/testnet/observing/pods.ts'
import type { Cluster } from '../cluster/connect.ts'
import { awaitAborted } from '../cluster/experiments/follow.ts'
import { listExperiments } from '../cluster/experiments/objects.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'
import { daemonSets, listAgentPods } from './agent-start.ts'
import { RELEASE } from './helm.ts'

/** This wait is longer than the grace period of an agent's pod. */
const AGENTS_WITHIN_MS = 90_000
const POLL_EVERY_MS = 500

const EXPERIMENTS_MAY_STAY =
  'experiments may still run: have an administrator delete those that `kubectl get chaosexperiments -A` shows as running'
const RULES_MAY_STAY = 'a net agent that has crashed may leave expired rules in pods: replace those pods to remove them'

interface Output {
  /** Prints a line that stays. */
  print(line: string): void
  /** Shows progress, which the next update replaces. */
  update(text: string): void
}

interface Removal {
  /** This is the namespace of the Helm release. */
  readonly namespace: string
  /** Whether the operator stays. */
  readonly isOnlyAgents: boolean
  /** Runs Helm. */
  remove(): Promise<unknown>
}

/**
 * Aborts the running experiments and prints their names, calls `remove`, and waits until the net agents have cleaned
 * up. If a part of Trellis is broken or the cluster refuses a request, it prints what may be left behind, and goes on.
 * @throws ApiError, ConnectionError, and whatever `remove` throws
 */
export async function removeAfterFaults(
  cluster: Cluster,
  { namespace, isOnlyAgents, remove }: Removal,
  output: Output,
  signal: AbortSignal,
): Promise<void> {
  const unlessRefused = <T>(step: Promise<T>, consequence: string): Promise<T | undefined> =>
    step.catch(error => {
      if (!isRefusal(error)) throw error
      output.print(`the cluster has refused a request (${error.message}), so ${consequence}`)
      return undefined
    })
  const release = await unlessRefused(readRelease(cluster, namespace, signal), EXPERIMENTS_MAY_STAY)
  if (!release || (isOnlyAgents && !release.hasAgents)) return void (await remove())
  const places = release.namespaces.length > 0 ? release.namespaces : [undefined]
  const lists = places.map(place => unlessRefused(runningExperiments(cluster, place, signal), EXPERIMENTS_MAY_STAY))
  const running = (await Promise.all(lists)).flatMap(list => list ?? [])
  const affected = running.filter(({ status }) => !isOnlyAgents || status?.fidelity !== 'userspace')
  await Promise.all(affected.map(experiment => abort(cluster, experiment, output, signal)))
  const agents = release.hasAgents && (await unlessRefused(findAgents(cluster, namespace, signal), RULES_MAY_STAY))
  if (!agents) return void (await remove())
  await unlessRefused(reviveAgents(cluster, agents, output, signal), RULES_MAY_STAY)
  await remove()
  const remaining = async () => (await listPodsOf(cluster, agents, signal)).map(machineOf)
  await unlessRefused(awaitMachines('end', remaining, output, signal), RULES_MAY_STAY)
}

/**
 * Returns the DaemonSet that Helm has made for the release in this namespace. Labels are not enough, because a release
 * in another namespace has the same ones.
 */
async function findAgents(cluster: Cluster, namespace: string, signal: AbortSignal): Promise<KubeObject | undefined> {
  const all = await listAll(cluster, daemonSets, { labelSelector: AGENT_SELECTOR }, signal)
  return all.find(
    ({ metadata: { annotations = {} } }) =>
      annotations['meta.helm.sh/release-name'] === RELEASE &&
      annotations['meta.helm.sh/release-namespace'] === namespace,
  )
}

/** Returns the pods that the DaemonSet owns, also after it was deleted. */
async function listPodsOf(cluster: Cluster, { metadata }: KubeObject, signal: AbortSignal): Promise<Pod[]> {
  const pods = await listAgentPods(cluster, signal, metadata.namespace)
  return pods.filter(pod => pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
}

/** Returns what the operator's configuration says, or undefined if this namespace has no release. */
async function readRelease(cluster: Cluster, namespace: string, signal: AbortSignal) {
  const labelSelector = `app.kubernetes.io/name=trellis-operator,app.kubernetes.io/instance=${RELEASE}`
  const maps = await listAll(cluster, resources.configMaps, { namespace, labelSelector }, signal)
  const text = maps.map(({ data }) => data?.['config.json']).find(Boolean)
  if (!text) return undefined
  // The operator may be of another version, so only these fields are read.
  const config: { namespaces?: string[]; runner?: { agentPort?: number } } = JSON.parse(text)
  return { namespaces: config.namespaces ?? [], hasAgents: config.runner?.agentPort !== undefined }
}

async function runningExperiments(cluster: Cluster, namespace: string | undefined, signal: AbortSignal) {
  try {
    return (await listExperiments(cluster, namespace, signal)).filter(isRunning)
  } catch (error) {
    // The CRDs are already deleted.
    if (error instanceof UsageError) return []
    throw error
  }
}

async function abort(cluster: Cluster, experiment: StoredExperiment, output: Output, signal: AbortSignal) {
  const { namespace, name } = experiment.metadata
  try {
    await awaitAborted(cluster.withNamespaceOf(experiment), experiment, output.update, signal)
    output.print(`aborted the running experiment ${namespace}/${name}`)
  } catch (error) {
    if (signal.aborted || !(error instanceof UsageError || isRefusal(error))) throw error
    const fix = `\`${cluster.kubectl`-n ${namespace ?? cluster.namespace} delete chaosexperiment ${name}`}\` ends it`
    output.print(`the experiment ${namespace}/${name} may still run (${(error as Error).message}); ${fix}`)
  }
}

const machineOf = ({ metadata, spec }: Pod): string => spec?.nodeName ?? metadata.name

const hasCrashed = (pod: Pod): boolean =>
  !isReady(pod) &&
  (pod.status?.containerStatuses ?? []).some(({ state, lastState }) => state?.terminated ?? lastState?.terminated)

/**
 * Replaces the agents that have crashed. Only an agent can remove their network rules, and the kubelet may wait minutes
 * to restart one.
 */
async function reviveAgents(cluster: Cluster, agents: KubeObject, output: Output, signal: AbortSignal): Promise<void> {
  const crashed = (await listPodsOf(cluster, agents, signal)).filter(hasCrashed)
  for (const { metadata } of crashed)
    await ifFound(cluster.api.send({ method: 'DELETE', path: objectPath(resources.pods, metadata), signal }))
  const lacking = async (): Promise<string[]> => {
    const served = (await listPodsOf(cluster, agents, signal)).filter(isReady).map(machineOf)
    return crashed.map(machineOf).filter(machine => !served.includes(machine))
  }
  await awaitMachines('start', lacking, output, signal)
}

/** Waits until `awaited` returns no machine. After a timeout, it prints what may be left on the remaining machines. */
async function awaitMachines(
  verb: 'start' | 'end',
  awaited: () => Promise<string[]>,
  output: Output,
  signal: AbortSignal,
): Promise<void> {
  const deadline = performance.now() + AGENTS_WITHIN_MS
  for (;;) {
    const machines = await awaited()
    if (machines.length === 0) return
    const agents = `the net agent on ${listed(machines)}`
    if (performance.now() > deadline)
      return output.print(`${agents} did not ${verb}, so pods there may keep expired rules until they are replaced`)
    output.update(`waiting for ${agents} to ${verb}`)
    await pause(POLL_EVERY_MS, signal)
  }
}
