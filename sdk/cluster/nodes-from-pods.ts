// Lists the nodes of a testnet without the operator's read API. That API shows all namespaces, so most users may not
// use it. The data comes from the pods, and from the nodes themselves if the user may forward ports, as the role `edit`
// allows. A tunnel works despite the testnet's network policy, whereas the API server's pod proxy does not.

import pLimit from 'p-limit'
import { type PodTrouble, SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import type { NodeView } from '../../api/cluster/read-api.ts'
import type { Branch } from '../../api/observing/branch.ts'
import { isService } from '../../api/testnet/roles.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import { askNode } from '../../chaos/target/node-watcher.ts'
import { ports, TESTNET_LABEL } from '../../operator/build/names.ts'
import { operatorConfigSchema } from '../../operator/config.ts'
import { isForbidden } from '../../operator/runtime/api-error.ts'
import { objectPath, resources } from '../../operator/runtime/resource.ts'
import { nodeServedBy } from '../../operator/testnet/observing/pods.ts'
import { Planner } from '../../operator/testnet/planning/plan.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet, TestnetWorld, ValidTestnet } from '../../operator/testnet/world.ts'
import { requestTrouble } from '../../runtime/supervisor/trouble.ts'
import { statusBranches } from '../../testnet/state/head-groups.ts'
import { UsageError } from '../errors.ts'
import type { Cluster } from './connect.ts'
import { FORWARD_HOST, forwardPort } from './port-forward.ts'
import { listAll } from './testnet-objects.ts'
import { fetchText } from './text.ts'

/** Each answer costs the API server and a kubelet a tunnel, so the nodes of larger testnets are not asked. */
const MAX_ASKED_NODES = 64
const MAX_TUNNELS = 16
const ANSWER_WITHIN_MS = 5_000
const RECENT_BLOCKS = 64

/** The planner needs a configuration, but the list of nodes does not depend on it. */
const anyConfig = operatorConfigSchema.parse({ namespace: 'none', nodes: { image: 'none' }, operator: { pod: {} } })

export interface PodsView {
  readonly nodes: NodeView[]
  /** This is undefined if no node has answered. */
  readonly heads: Branch[] | undefined
  /** Says where the data comes from, worded to follow "this list comes from". */
  readonly source: string
}

/**
 * Returns the nodes and their branches. Pass the same `names` each time, so that branches keep their names.
 * @throws UsageError if this version does not understand the Testnet; ApiError, ConnectionError
 */
export async function nodesFromPods(
  cluster: Cluster,
  testnet: StoredTestnet,
  signal: AbortSignal,
  names = new BranchNames(),
): Promise<PodsView> {
  const { valid, problems } = checkStored(testnet)
  if (!valid)
    throw new UsageError(
      `this version of trellis does not understand the Testnet ${testnet.metadata.name}: ${problems.join('; ')}`,
      "use the operator's version of trellis, or fix the Testnet",
    )
  const world = await observeWorld(cluster, valid, signal)
  const planner = new Planner(anyConfig)
  const nodes = planner.nodeViews(world, Date.now())
  const running = nodes.filter(node => node.url !== '' && !isService(node))
  const fromPodsAlone = (why: string): PodsView => ({
    nodes,
    heads: undefined,
    source: `the pods alone: ${why}`,
  })
  if (!running[0]) return fromPodsAlone('none of them runs')
  if (running.length > MAX_ASKED_NODES)
    return fromPodsAlone(`more than ${MAX_ASKED_NODES} nodes are not asked one by one`)
  const serving = new Map(world.pods.map(pod => [nodeServedBy(valid, pod), pod.metadata.name]))
  if (await isForwardForbidden(cluster, running[0].pod, signal))
    return fromPodsAlone(
      'heights, heads and peers need permission to `get` pods/portforward, which the role `edit` has',
    )
  const troubles = new Map<string, PodTrouble>()
  const options = { testnet: valid.metadata.name, maxRecent: RECENT_BLOCKS, withinMs: ANSWER_WITHIN_MS }
  const answers = await pLimit(MAX_TUNNELS).map(running, async ({ name, pod, state }) => {
    signal.throwIfAborted()
    const done = new AbortController()
    const forward = (port: number) => forwardPort(cluster, serving.get(name) ?? pod, port, done.signal)
    try {
      const trouble =
        state !== 'ready' && (await requestTrouble(FORWARD_HOST, await forward(SUPERVISOR_PORT), ANSWER_WITHIN_MS))
      if (trouble) troubles.set(pod, trouble)
      return [name, await askNode({ name, host: FORWARD_HOST, port: await forward(ports.http) }, options)] as const
    } finally {
      done.abort()
    }
  })
  // A node without an answer is not called silent, because its tunnel may have failed.
  const latest = new Map(answers.filter(([, { status, isMistake }]) => status ?? isMistake))
  if (latest.size + troubles.size === 0) return fromPodsAlone('no node answered through port-forward')
  const statuses = answers.flatMap(([, { status }]) => status ?? [])
  const asked = { ...world, rounds: { latest, earlier: new Map(), troubles } }
  const share = latest.size < running.length ? `${latest.size} of ${running.length}` : 'the'
  return {
    nodes: planner.nodeViews(asked, Date.now()),
    heads: statusBranches(names, statuses),
    source: `${share} nodes themselves, through port-forward`,
  }
}

/** Returns the testnet as the operator would see it, from the objects that the caller may read. */
async function observeWorld(cluster: Cluster, testnet: ValidTestnet, signal: AbortSignal): Promise<TestnetWorld> {
  const selection = { namespace: cluster.namespace, labelSelector: `${TESTNET_LABEL}=${testnet.metadata.name}` }
  const noneIfForbidden = (error: unknown) => (isForbidden(error) ? [] : Promise.reject(error))
  const [pods, statefulSets, claims] = await Promise.all([
    listAll(cluster, resources.pods, selection, signal),
    listAll(cluster, resources.statefulSets, selection, signal).catch(noneIfForbidden),
    listAll(cluster, resources.persistentVolumeClaims, selection, signal).catch(noneIfForbidden),
  ])
  return {
    testnet,
    stored: new Map(),
    statefulSets,
    pods,
    claims,
    warnings: [],
    lostMachines: new Map(),
    rounds: { latest: new Map(), earlier: new Map() },
    adminToken: '',
    refusals: [],
    statusWrittenAt: undefined,
  }
}

/**
 * Tests the permission with a request that opens no tunnel. The API server checks the permission before it refuses such
 * a request.
 */
async function isForwardForbidden(cluster: Cluster, pod: string, signal: AbortSignal): Promise<boolean> {
  const path = objectPath(resources.pods, { namespace: cluster.namespace, name: pod }, 'portforward')
  return (await fetchText(cluster, { path, signal })).status === 403
}
