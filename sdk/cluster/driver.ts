// Testnets in a cluster: their objects from the API server, their nodes from the operator.
import type { Branch } from '../../api/branch.ts'
import { nearestOf } from '../../api/explain.ts'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { assertOwner, type Driver } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { clusterReport } from '../model/cluster-report.ts'
import { podRows } from '../model/node-rows.ts'
import { clusterAccess } from './access.ts'
import { applyTestnet, waitReady } from './bring-up.ts'
import { runningExperimentOn } from './chaos-experiments.ts'
import type { Cluster } from './connect.ts'
import { clusterLiveDriver } from './live.ts'
import { nodesFromPods } from './nodes-from-pods.ts'
import { podLogs } from './pod-logs.ts'
import { listTestnetPods } from './pods.ts'
import { OperatorSilent, ReadApiClient } from './read-api.ts'
import { runByOperator } from './run.ts'
import { DOWN_TIMEOUT_MS, takeDownTestnet } from './take-down.ts'
import { chooseClusterTestnet, clusterSiteOf, findClusterTestnet, listClusterTestnets } from './testnet-objects.ts'

export function clusterDriver(
  cluster: Cluster,
  { allNamespaces = false, env }: { readonly allNamespaces?: boolean | undefined; readonly env: NodeJS.ProcessEnv },
): Driver {
  const operator = new ReadApiClient(cluster, env)
  const ended = new AbortController()
  const { signal } = ended
  async function listNodes(testnet: StoredTestnet): ReturnType<Driver['nodes']> {
    try {
      return { value: podRows(await operator.nodes(testnet.metadata, signal)), notes: [] }
    } catch (error) {
      if (!(error instanceof OperatorSilent)) throw error
      const { nodes, source } = await nodesFromPods(cluster, testnet, signal)
      return { value: podRows(nodes), notes: [`the operator ${error.message}; this list comes from ${source}`] }
    }
  }
  return {
    ...clusterLiveDriver(cluster, operator, env),
    place: `${cluster.context}/${cluster.namespace}`,
    up: async ({ written, timeoutMs }, progress, stop) => {
      const { testnet } = await applyTestnet(cluster, written, { force: false }, stop)
      await waitReady(cluster, testnet, timeoutMs, text => progress.update(text), stop)
    },
    run: (request, progress, stop) => runByOperator(cluster, env, request, progress, stop),
    testnet: async name => (await clusterSiteOf(cluster, name, signal)).testnet,
    reports: async name => {
      const found =
        name === undefined
          ? await listClusterTestnets(cluster, allNamespaces ? undefined : cluster.namespace, signal)
          : [await chooseClusterTestnet(cluster, name, signal)]
      const [only, ...others] = found
      const place = allNamespaces ? `in the cluster of context ${cluster.context}` : cluster.place
      if (!only) return { value: [], notes: [`no testnet runs ${place}; start one with ${cluster.command('up FILE')}`] }
      if (others.length > 0)
        return {
          value: found.map(each => ({
            ...clusterReport(each, undefined, cluster.context, Date.now()),
            conditions: [],
          })),
          notes: [],
        }
      const { testnet, heads, notes } = await withOperatorView(operator, only, signal)
      return {
        value: [clusterReport(testnet, heads, cluster.context, Date.now())],
        notes: [...notes, ...staleNote(only)],
      }
    },
    nodes: async name => await listNodes(await chooseClusterTestnet(cluster, name, signal)),
    access: async (name, options) => {
      const testnet = await chooseClusterTestnet(cluster, name, signal)
      return await clusterAccess(cluster, testnet, await listNodes(testnet), options?.forward ? signal : undefined)
    },
    logs: async ({ names: [first, second], ...request }, onLine, stop) => {
      const { testnet, node } = await chooseNode(cluster, first, second, stop)
      return await podLogs(cluster, testnet, { node, ...request }, onLine, stop)
    },
    down: async ({ name, keepData, owner, timeoutMs = DOWN_TIMEOUT_MS }, onProgress, stop) => {
      if (keepData)
        throw new UsageError(
          '--keep-data is for testnets on this machine',
          'in a cluster set `suspend: true` in the Testnet: its pods are deleted and its data is kept',
        )
      const testnet = await chooseClusterTestnet(cluster, name, stop)
      assertOwner(testnet.metadata.annotations, owner)
      await takeDownTestnet(cluster, testnet, timeoutMs, onProgress, stop)
      return `${testnet.metadata.name} is down`
    },
    save: async () => {
      throw new UsageError('only a testnet on this machine can be saved', 'in a cluster take snapshots of its volumes')
    },
    restart: async ({ names: [first, second], wipe, force }, _onProgress, stop) => {
      if (wipe)
        throw new UsageError(
          '--wipe is for testnets on this machine',
          'in a cluster delete the PersistentVolumeClaim of the node, then restart it',
        )
      const { testnet, node } = await chooseNode(cluster, first, second, stop)
      const { name } = testnet.metadata
      const pods = await listTestnetPods(cluster, testnet, stop)
      const found = pods.find(each => each.node === node)
      if (!found) {
        const nearest = nearestOf(
          node ?? '',
          pods.map(each => each.node),
        )
        throw new UsageError(
          node === undefined ? 'no node is named' : `${name} has no pod for node ${node}`,
          nearest ? `did you mean ${nearest}?` : `${cluster.command(`nodes ${name}`)} lists them`,
        )
      }
      const experiment = force ? undefined : await runningExperimentOn(cluster, testnet, stop)
      if (experiment !== undefined)
        throw new UsageError(
          `experiment ${experiment} runs on testnet ${name}, and a restart would invalidate its result`,
          `wait for it, end it with ${cluster.command(`chaos abort ${experiment}`)}, or add --force`,
        )
      await cluster.api.send({ method: 'DELETE', path: objectPath(resources.pods, found.pod.metadata), signal: stop })
      return `pod ${found.pod.metadata.name} is deleted and will be replaced`
    },
    close: () => {
      ended.abort()
      cluster.close()
    },
  }
}

/** Adds the operator's latest view, as the stored status is updated less often. */
async function withOperatorView(
  operator: ReadApiClient,
  stored: StoredTestnet,
  signal: AbortSignal,
): Promise<{ testnet: StoredTestnet; heads: readonly Branch[] | undefined; notes: string[] }> {
  try {
    const [{ status }, heads] = await Promise.all([
      operator.testnet(stored.metadata, signal),
      operator.heads(stored.metadata, signal),
    ])
    return { testnet: { ...stored, status }, heads: heads.length > 0 ? heads : undefined, notes: [] }
  } catch (error) {
    if (!(error instanceof OperatorSilent)) throw error
    return {
      testnet: stored,
      heads: undefined,
      notes: [`the operator ${error.message}; this is the last stored status`],
    }
  }
}

function staleNote({ metadata: { name, generation = 0 }, status }: StoredTestnet): string[] {
  if ((status?.observedGeneration ?? 0) >= generation) return []
  return [`the operator has not processed the last change of ${name} yet`]
}

/** The testnet and node that the arguments name. With one testnet in the namespace its name may be left out. */
async function chooseNode(
  cluster: Cluster,
  first: string | undefined,
  second: string | undefined,
  signal: AbortSignal,
): Promise<{ testnet: StoredTestnet; node: string | undefined }> {
  if (first !== undefined && second === undefined && !(await findClusterTestnet(cluster, first, signal))) {
    const [only, ...others] = await listClusterTestnets(cluster, cluster.namespace, signal)
    if (only && others.length === 0) {
      const pods = await listTestnetPods(cluster, only, signal)
      if (pods.some(({ node }) => node === first)) return { testnet: only, node: first }
    }
  }
  return { testnet: await chooseClusterTestnet(cluster, first, signal), node: second }
}
