// Prepares the removal of the operator or of its net agents, so that no fault and no rule stays in a pod (ADR 138).
import { listed } from '../../foundation/listed.ts'
import { pause } from '../../foundation/pause.ts'
import { isRunning } from '../../operator/chaos/run.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { ifFound, isRefusal } from '../../operator/runtime/api-error.ts'
import { objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { isReady } from '../../operator/testnet/pods.ts'
import { listExperiments } from '../cluster/chaos-experiments.ts'
import { awaitAborted } from '../cluster/chaos-follow.ts'
import type { Cluster } from '../cluster/connect.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { UsageError } from '../errors.ts'
import { listAgentPods } from './agent-start.ts'
import { RELEASE } from './helm.ts'

/** It is longer than the grace period of an agent. */
const AGENTS_WITHIN_MS = 90_000
const POLL_EVERY_MS = 500

interface Output {
  /** Shows a line that stays. */
  print(line: string): void
  /** Shows text that changes. */
  update(text: string): void
}

interface Removal {
  /** The namespace of the release. */
  readonly namespace: string
  /** Whether the operator stays. */
  readonly isOnlyAgents: boolean
  /** Runs Helm. */
  remove(): Promise<unknown>
}

/**
 * Aborts and names the running experiments, calls `remove`, and waits until the net agents have cleaned up. If a part of Trellis
 * is broken, it prints what may stay, and goes on. @throws ApiError, ConnectionError, and what `remove` throws
 */
export async function removeAfterFaults(
  cluster: Cluster,
  { namespace, isOnlyAgents, remove }: Removal,
  output: Output,
  signal: AbortSignal,
): Promise<void> {
  const release = await readRelease(cluster, namespace, signal)
  if (!release || (isOnlyAgents && !release.hasAgents)) return void (await remove())
  const running = await runningExperiments(cluster, release.namespaces, signal)
  const affected = running.filter(({ status }) => !isOnlyAgents || status?.fidelity !== 'userspace')
  await Promise.all(affected.map(experiment => abort(cluster, experiment, output, signal)))
  if (release.hasAgents) await reviveAgents(cluster, output, signal)
  await remove()
  if (release.hasAgents) await awaitMachines(cluster, 'end', pods => pods.map(machineOf), output, signal)
}

/** Returns what the operator's configuration says, or undefined if this namespace has no release. */
async function readRelease(cluster: Cluster, namespace: string, signal: AbortSignal) {
  const labelSelector = `app.kubernetes.io/name=trellis-operator,app.kubernetes.io/instance=${RELEASE}`
  const maps = await listAll(cluster, resources.configMaps, { namespace, labelSelector }, signal)
  const text = maps.map(({ data }) => data?.['config.json']).find(Boolean)
  if (!text) return undefined
  // It may be of another version, so only these fields are read.
  const config: { namespaces?: string[]; runner?: { agentPort?: number } } = JSON.parse(text)
  return { namespaces: config.namespaces ?? [], hasAgents: config.runner?.agentPort !== undefined }
}

async function runningExperiments(cluster: Cluster, namespaces: readonly string[], signal: AbortSignal) {
  const places = namespaces.length > 0 ? namespaces : [undefined]
  try {
    const all = await Promise.all(places.map(namespace => listExperiments(cluster, namespace, signal)))
    return all.flat().filter(isRunning)
  } catch (error) {
    // The definitions are already deleted.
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
    const fix = `\`kubectl -n ${namespace} delete chaosexperiment ${name}\` ends it`
    output.print(`the experiment ${namespace}/${name} may still run (${(error as Error).message}); ${fix}`)
  }
}

const machineOf = ({ metadata, spec }: Pod): string => spec?.nodeName ?? metadata.name

const hasCrashed = (pod: Pod): boolean =>
  !isReady(pod) &&
  (pod.status?.containerStatuses ?? []).some(({ state, lastState }) => state?.terminated ?? lastState?.terminated)

/** Replaces the agents that have crashed. Only an agent removes their rules, and the kubelet may wait minutes to start one. */
async function reviveAgents(cluster: Cluster, output: Output, signal: AbortSignal): Promise<void> {
  const crashed = (await listAgentPods(cluster, signal, RELEASE)).filter(hasCrashed)
  for (const { metadata } of crashed)
    await ifFound(cluster.api.send({ method: 'DELETE', path: objectPath(resources.pods, metadata), signal }))
  const lacking = (pods: readonly Pod[]): string[] =>
    crashed.map(machineOf).filter(machine => !pods.some(pod => machineOf(pod) === machine && isReady(pod)))
  await awaitMachines(cluster, 'start', lacking, output, signal)
}

/** Waits until `awaited` returns no machine, and otherwise prints what may stay on those that it returns. */
async function awaitMachines(
  cluster: Cluster,
  verb: 'start' | 'end',
  awaited: (agents: readonly Pod[]) => string[],
  output: Output,
  signal: AbortSignal,
): Promise<void> {
  const deadline = performance.now() + AGENTS_WITHIN_MS
  for (;;) {
    const machines = awaited(await listAgentPods(cluster, signal, RELEASE))
    if (machines.length === 0) return
    const agents = `the net agent on ${listed(machines)}`
    if (performance.now() > deadline)
      return output.print(`${agents} did not ${verb}, so pods there may keep expired rules until they are replaced`)
    output.update(`waiting for ${agents} to ${verb}`)
    await pause(POLL_EVERY_MS, signal)
  }
}
