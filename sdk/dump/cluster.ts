// Collects the parts of a dump that only a cluster has: objects, events, and the logs of the operator and of containers
// that are not nodes.

import { type Testnet, testnetDocument } from '../../api/testnet/testnet.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { TESTNET_LABEL } from '../../operator/build/names.ts'
import { experiments, testnetsOfRun } from '../../operator/chaos/stored-experiment.ts'
import { type ApiResource, objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { Cluster } from '../cluster/connect.ts'
import { OPERATOR_LABEL, operatorServices } from '../cluster/operator-service.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { fetchText } from '../cluster/text.ts'
import type { DumpSource } from '../driver.ts'
import { eventsAbout } from './events.ts'

const MAX_LOG_LINES = 5_000

/** A testnet consists of objects of these kinds. */
const kinds: readonly ApiResource[] = [
  resources.secrets,
  resources.statefulSets,
  resources.pods,
  resources.services,
  resources.configMaps,
  resources.podDisruptionBudgets,
  resources.networkPolicies,
  resources.persistentVolumeClaims,
  resources.jobs,
]

export async function clusterDumpSource(
  cluster: Cluster,
  testnet: StoredTestnet,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<DumpSource> {
  const { name } = testnet.metadata
  const { namespace } = cluster
  const selection = { namespace, labelSelector: `${TESTNET_LABEL}=${name}` }
  const objects = new Map(kinds.map(kind => [kind, listAll(cluster, kind, selection, signal)]))
  const runs = listAll(cluster, experiments, { namespace }, signal).then(all =>
    all.filter(run => testnetsOfRun(run).includes(name)),
  )
  const operators = operatorServices(cluster, env, signal).then(([service]) =>
    listAll(cluster, resources.pods, { namespace: service?.namespace, labelSelector: OPERATOR_LABEL }, signal),
  )
  // A list that the caller may not read counts as empty here, and its file is reported as missing.
  const [ownRuns = [], operatorPods = [], ...lists] = await Promise.all(
    [runs, operators, ...objects.values()].map(list => list.catch(() => [])),
  )
  const known = {
    runs: new Set(ownRuns.map(({ metadata }) => metadata.name)),
    objects: new Set(lists.flat().map(({ metadata }) => metadata.name)),
  }
  const files: DumpSource['files'] = { 'testnet.yaml': () => testnet }
  // Lists come without the kind of their items, and a Secret is recognized by its kind.
  for (const [{ apiVersion, kind, plural }, list] of objects)
    files[`objects/${plural}.yaml`] = async () => (await list).map(object => ({ apiVersion, kind, ...object }))
  files['experiments.yaml'] = async () => await runs
  files['events.yaml'] = async () =>
    eventsAbout(testnet, known, await listAll(cluster, resources.events, { namespace }, signal))
  files['operator/pods.yaml'] = async () => await operators
  const pods = required(lists[kinds.indexOf(resources.pods)], 'the list of pods')
  for (const pod of [...operatorPods, ...pods] as Pod[])
    for (const { name: container } of [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])])
      if (container !== 'node')
        files[`pods/${pod.metadata.name}/${container}.log`] = () => readLog(cluster, pod, container, signal)
  const { valid } = checkStored(testnet)
  return { name, testnet: valid ? testnetDocument(valid) : (testnet as Testnet), files }
}

async function readLog(cluster: Cluster, { metadata }: Pod, container: string, signal: AbortSignal): Promise<string> {
  const query = { container, tailLines: String(MAX_LOG_LINES) }
  const { status, text } = await fetchText(cluster, {
    path: objectPath(resources.pods, metadata, 'log'),
    query,
    signal,
  })
  // Status 204 means that the log is empty.
  if (status === 200 || status === 204) return text
  throw new Error((tryParseJson(text) as { message?: string } | undefined)?.message ?? `code ${status}`)
}
