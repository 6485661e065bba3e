// The driver for testnets in a cluster. It reads their objects from the API server, and the state of their nodes from
// the operator.

import type { Ability } from '../../api/abilities.ts'
import { selectsPods } from '../../api/cluster/pod-members.ts'
import type { Branch } from '../../api/observing/branch.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { isOver } from '../../operator/chaos/run.ts'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { Driver } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { assertNotAborted, planRuns } from '../experiment-plan.ts'
import { clusterReport } from '../model/cluster-report.ts'
import { clusterRow } from '../model/experiment-rows.ts'
import { podRows } from '../model/node-rows.ts'
import { assertAble } from '../refusals.ts'
import { rootOfRunFolders } from '../run-folder/store.ts'
import { clusterAccess } from './access.ts'
import type { Cluster } from './connect.ts'
import { awaitAborted } from './experiments/follow.ts'
import { chooseExperiment, listExperiments, runningExperimentOn } from './experiments/objects.ts'
import { roomReader } from './experiments/room.ts'
import { recordInCluster } from './experiments/run.ts'
import { clusterLiveDriver } from './feeds/live.ts'
import { nodesFromPods } from './nodes-from-pods.ts'
import { podLogs, podOfNode } from './pod-logs.ts'
import { OperatorSilent, ReadApiClient } from './read-api.ts'
import { withSelectedPods } from './selected-pods.ts'
import { DOWN_TIMEOUT_MS, takeDownTestnet } from './take-down.ts'
import { chooseClusterTestnet, clusterTestnetUnderTest, listClusterTestnets } from './testnet-objects.ts'
import { appliedWith, upInCluster } from './up.ts'

export function clusterDriver(
  cluster: Cluster,
  { allNamespaces = false, env }: { readonly allNamespaces?: boolean | undefined; readonly env: NodeJS.ProcessEnv },
): Driver {
  const operator = new ReadApiClient(cluster, env)
  const listed = allNamespaces ? undefined : cluster.namespace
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
    runsFolder: rootOfRunFolders(env),
    up: (request, progress, stop) => upInCluster(cluster, request, progress, { stop, closed: signal }),
    plan: async ({ document, on }, stop) => {
      assertNotAborted(document.value)
      if (typeof on === 'string')
        return planRuns(document, await clusterTestnetUnderTest(cluster, on, stop), Date.now())
      const testnet = joinTestnets(await Array.fromAsync(testnetsIn(on), each => withSelectedPods(cluster, each, stop)))
      return planRuns(document, { testnet, world: 'cluster' }, Date.now())
    },
    record: (request, progress, stop) => recordInCluster(cluster, env, request, progress, stop),
    roomReader: testnet => roomReader(cluster, testnet),
    abort: async (named, onProgress, stop) => {
      const experiment = await chooseExperiment(cluster, named, stop)
      const { name } = experiment.metadata
      if (isOver(experiment))
        throw new UsageError(
          `${name} has already ended: ${experiment.status?.phase}`,
          `${cluster.suggest`chaos list`} lists running ones`,
        )
      const { status = {} } = await awaitAborted(cluster, experiment, onProgress, stop)
      return status.phase === 'Aborted' ? { name } : { name, ended: status }
    },
    experiments: async stop => (await listExperiments(cluster, listed, stop)).map(each => clusterRow(each, Date.now())),
    dump: async (name, stop) => {
      const { clusterDumpSource } = await import('../dump/cluster.ts')
      return await clusterDumpSource(cluster, await chooseClusterTestnet(cluster, name, stop), env, stop)
    },
    testnet: async name => (await clusterTestnetUnderTest(cluster, name, signal)).testnet,
    reports: async name => {
      const found =
        name === undefined
          ? await listClusterTestnets(cluster, listed, signal)
          : [await chooseClusterTestnet(cluster, name, signal)]
      const [only, ...others] = found
      const place = allNamespaces ? `in the cluster of context ${cluster.context}` : cluster.place
      if (!only) return { value: [], notes: [`no testnet runs ${place}; start one with ${cluster.suggest`up FILE`}`] }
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
    logs: async (request, onLines, stop) =>
      await podLogs(cluster, await chooseClusterTestnet(cluster, request.testnet, stop), request, onLines, stop),
    down: async ({ name, keepData, timeoutMs = DOWN_TIMEOUT_MS }, onProgress, stop) => {
      const testnet = await chooseClusterTestnet(cluster, name, stop)
      if (keepData) assertAbleInCluster('keepData', testnet)
      const others = await appliedWith(cluster, testnet, stop)
      await Promise.all([testnet, ...others].map(each => takeDownTestnet(cluster, each, timeoutMs, onProgress, stop)))
      return {
        name: testnet.metadata.name,
        others: others.map(({ metadata }) => metadata.name),
        orphans: 0,
        isDetached: selectsPods(testnet.spec as Testnet['spec']),
      }
    },
    save: async () => {
      throw new UsageError('only a testnet on this machine can be saved', 'in a cluster take snapshots of its volumes')
    },
    restart: async ({ testnet: named, node, wipe, force }, _onProgress, stop) => {
      const testnet = await chooseClusterTestnet(cluster, named, stop)
      const { name } = testnet.metadata
      assertAbleInCluster(wipe ? 'manualWipe' : 'manualRestart', testnet)
      const found = await podOfNode(cluster, testnet, node, stop)
      const experiment = force ? undefined : await runningExperimentOn(cluster, testnet, stop)
      if (experiment !== undefined)
        throw new UsageError(
          `experiment ${experiment} runs on testnet ${name}, and a restart would invalidate its result`,
          `wait for it, end it with ${cluster.suggest`chaos abort ${experiment}`}, or add --force`,
        )
      await cluster.api.send({ method: 'DELETE', path: objectPath(resources.pods, found.pod.metadata), signal: stop })
      return { pod: found.pod.metadata.name }
    },
    close: () => {
      ended.abort()
      cluster.close()
    },
  }
}

/** Throws a UsageError if Trellis cannot do this to the testnet's nodes in a cluster. */
function assertAbleInCluster(need: Ability, { metadata: { name }, spec }: StoredTestnet): void {
  assertAble(need, { metadata: { name }, spec: spec as Testnet['spec'] }, 'cluster')
}

/** Adds the operator's latest view to the Testnet, because the stored status is updated less often. */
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
