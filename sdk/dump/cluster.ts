// The archive of a testnet in a cluster: its objects and experiments, the logs and answers of its pods, and the operator's
// pods and logs, as far as the caller may read them.

import pLimit from 'p-limit'
import { testnetDocument } from '../../api/testnet.ts'
import { tryParseJson } from '../../foundation/json.ts'
import { secretsIn } from '../../foundation/redaction.ts'
import { TESTNET_LABEL } from '../../operator/build/names.ts'
import { experiments, testnetOf } from '../../operator/chaos/stored-experiment.ts'
import { type ApiResource, objectPath, resources } from '../../operator/runtime/resource.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { Cluster } from '../cluster/connect.ts'
import { nodeText } from '../cluster/node-text.ts'
import { OPERATOR_LABEL, operatorServices } from '../cluster/operator-service.ts'
import { listTestnetPods, type TestnetPod } from '../cluster/pods.ts'
import { listAll } from '../cluster/testnet-objects.ts'
import { fetchText } from '../cluster/text.ts'
import type { Driver } from '../driver.ts'
import { clusterReport } from '../model/cluster-report.ts'
import type { Archive } from './archive.ts'
import { chooseNodes } from './choose-nodes.ts'
import { clientKeys } from './client-keys.ts'
import { eventsAbout } from './events.ts'
import { MAX_AT_ONCE, MAX_DUMPED_LOG_BYTES, MAX_DUMPED_NODES, MAX_OBJECTS } from './limits.ts'
import { type Ask, addAnswers } from './node-answers.ts'

/** The objects of a testnet. Secrets come first: their values must be known before anything else is written. */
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

/** Fills the archive and notes in it what is missing. @throws the signal's reason */
export async function dumpCluster(
  cluster: Cluster,
  testnet: StoredTestnet,
  listNodes: () => ReturnType<Driver['nodes']>,
  archive: Archive,
  env: NodeJS.ProcessEnv,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { name } = testnet.metadata
  const attempt = async <T>(what: string, get: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await get()
    } catch (error) {
      signal.throwIfAborted()
      archive.lacks(what, error)
      return undefined
    }
  }
  const keep = (file: string, objects: readonly unknown[]): void => {
    if (objects.length > MAX_OBJECTS) archive.leftOut(file, `${MAX_OBJECTS} of ${objects.length} objects are kept`)
    archive.value(file, objects.slice(0, MAX_OBJECTS))
  }

  const labelSelector = `${TESTNET_LABEL}=${name}`
  const selection = { namespace: cluster.namespace, labelSelector }
  archive.redactor.learn(secretsIn(testnet))
  const { valid } = checkStored(testnet)
  if (valid) archive.redactor.learn(clientKeys(testnetDocument(valid)))
  const names = new Set<string>()
  for (const kind of kinds) {
    onProgress(`listing ${kind.plural}`)
    const objects = await attempt(`objects/${kind.plural}.yaml`, () => listAll(cluster, kind, selection, signal))
    if (!objects) continue
    for (const { metadata } of objects) names.add(metadata.name)
    // Lists come without the kind of their items, and a Secret is recognized by its kind.
    const named = objects.map(object => ({ apiVersion: kind.apiVersion, kind: kind.kind, ...object }))
    archive.redactor.learn(secretsIn(named))
    if (named.length > 0) keep(`objects/${kind.plural}.yaml`, named)
  }
  archive.value('testnet.yaml', testnet)
  archive.value('status.json', clusterReport(testnet, undefined, cluster.context, Date.now()))
  const runs = await attempt('experiments.yaml', () =>
    listAll(cluster, experiments, { namespace: cluster.namespace }, signal),
  )
  const ours = (runs ?? []).filter(run => testnetOf(run) === name)
  if (ours.length > 0) keep('experiments.yaml', ours)
  const events = await attempt('events.yaml', () =>
    listAll(cluster, resources.events, { namespace: cluster.namespace }, signal),
  )
  const known = { runs: new Set(ours.map(({ metadata }) => metadata.name)), objects: names }
  if (events) keep('events.yaml', eventsAbout(testnet, known, events))
  const rows = await attempt('nodes.json', () => listNodes())
  if (rows) {
    archive.value('nodes.json', rows.value)
    for (const note of rows.notes) archive.lacks('nodes.json', note)
  }
  await addOperator(cluster, archive, env, attempt, signal)

  const pods = await attempt('nodes', () => listTestnetPods(cluster, testnet, signal))
  const all = (pods ?? []).map(each => ({ ...each, name: each.node, group: each.node.replace(/-\d+$/, '') }))
  const chosen = chooseNodes(all, MAX_DUMPED_NODES)
  if (chosen.length < all.length)
    archive.leftOut('nodes', `the logs of ${chosen.length} of ${all.length} are kept; nodes.json lists all`)
  let done = 0
  await pLimit(MAX_AT_ONCE).map(chosen, async node => {
    signal.throwIfAborted()
    onProgress(`node ${++done} of ${chosen.length}: ${node.node}`)
    await addPod(cluster, node, archive, attempt, signal)
  })
}

type Attempt = <T>(what: string, get: () => Promise<T>) => Promise<T | undefined>

async function addPod(
  cluster: Cluster,
  { node, pod }: TestnetPod,
  archive: Archive,
  attempt: Attempt,
  signal: AbortSignal,
): Promise<void> {
  const path = objectPath(resources.pods, { namespace: cluster.namespace, name: pod.metadata.name })
  const containers = [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])]
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])]
  for (const { name } of containers) {
    const restarted = (statuses.find(status => status.name === name)?.restartCount ?? 0) > 0
    for (const previous of restarted ? [false, true] : [false]) {
      const file = `nodes/${node}/${name}${previous ? '.previous' : ''}.log`
      const text = await attempt(file, () => logOf(cluster, path, name, previous, signal))
      if (text) archive.log(file, text)
    }
  }
  if (pod.status?.phase !== 'Running') return archive.lacks(`nodes/${node}: the node's answers`, 'its pod does not run')
  const ask: Ask = async at => bodyOf(await nodeText(cluster, pod.metadata.name, at, signal))
  // No event streams: the API server would hold them open.
  await addAnswers(archive, `nodes/${node}`, ask, { streams: false })
}

async function addOperator(
  cluster: Cluster,
  archive: Archive,
  env: NodeJS.ProcessEnv,
  attempt: Attempt,
  signal: AbortSignal,
): Promise<void> {
  const services = await attempt('operator', () => operatorServices(cluster, env, signal))
  const namespace = services?.[0]?.namespace
  if (namespace === undefined) return
  const pods = await attempt('operator/pods.yaml', () =>
    listAll(cluster, resources.pods, { namespace, labelSelector: OPERATOR_LABEL }, signal),
  )
  if (!pods || pods.length === 0) return
  archive.value('operator/pods.yaml', pods)
  for (const { metadata } of pods) {
    const path = objectPath(resources.pods, { namespace, name: metadata.name })
    const file = `operator/${metadata.name}.log`
    const text = await attempt(file, () => logOf(cluster, path, undefined, false, signal))
    if (text) archive.log(file, text)
  }
}

const logOf = (
  cluster: Cluster,
  pod: string,
  container: string | undefined,
  previous: boolean,
  signal: AbortSignal,
): Promise<string> => {
  // `limitBytes` would cut off the end of the log, so the number of lines is limited instead.
  const tailLines = String(Math.floor(MAX_DUMPED_LOG_BYTES / BYTES_A_LINE))
  return textFrom(cluster, `${pod}/log`, { container, previous: previous ? 'true' : undefined, tailLines }, signal)
}
/** The average length of a line. */
const BYTES_A_LINE = 200

async function textFrom(
  cluster: Cluster,
  path: string,
  query: Readonly<Record<string, string | undefined>>,
  signal: AbortSignal,
): Promise<string> {
  return bodyOf(await fetchText(cluster, { path, query, signal }))
}

function bodyOf({ status, text }: { readonly status: number; readonly text: string }): string {
  // 204: the log is empty.
  if (status === 200 || status === 204) return text
  throw new Error((tryParseJson(text) as { message?: string } | undefined)?.message ?? `code ${status}`)
}
