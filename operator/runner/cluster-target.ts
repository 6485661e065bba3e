// The chaos runner's ChaosTarget for a testnet of pods.

import type { LinkRow } from '../../api/link.ts'
import { SUPERVISOR_PORT } from '../../api/pod-supervisor.ts'
import { isNodeName } from '../../api/service.ts'
import { commandsOf } from '../../chaos/experiment/resolve.ts'
import { testnetLinkOf } from '../../chaos/faults/link.ts'
import type { AgentClient } from '../../chaos/injector/agent-client.ts'
import { agentLinks } from '../../chaos/injector/agent-links.ts'
import { CommonStart } from '../../chaos/injector/common-start.ts'
import {
  type AgentStatus,
  chooseInjector,
  type InjectorChoice,
  missingForAny,
  rowsNeeded,
  whyUnsupported,
} from '../../chaos/injector/injector.ts'
import { reportingLapses } from '../../chaos/injector/lease-history.ts'
import { MAX_NODE_ERRORS } from '../../chaos/journal/record.ts'
import { actsOnLinks, type CompiledFault, rowId } from '../../chaos/model/link-rules.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { CompactReaders, withCompactRows } from '../../chaos/runner/compact-nodes.ts'
import { nodeFaultStores } from '../../chaos/runner/node-fault-stores.ts'
import type { NodeEndpoint } from '../../chaos/target/node-client.ts'
import { reasonOf } from '../../chaos/target/reason.ts'
import type { ChaosTarget, FaultStore } from '../../chaos/target/target.ts'
import { testnetFacts } from '../../testnet/facts.ts'
import { processesIn } from '../../testnet/services.ts'
import { longestStartMs, longestStopMs } from '../../testnet/start-timeout.ts'
import { walletsOf } from '../../testnet/wallets.ts'
import { INSTALL_AGENTS } from '../build/connections.ts'
import { OWN_IMAGE_ANNOTATION, ports } from '../build/names.ts'
import { NODE_CONTAINER } from '../build/stateful-set.ts'
import type { Api } from '../runtime/api.ts'
import { ifFound } from '../runtime/api-error.ts'
import { objectPath, resources } from '../runtime/resource.ts'
import { testnets } from '../testnet/stored-testnet.ts'
import { doneUntil, heldUntil } from './absolute-end.ts'
import { agentClients, installGates } from './agent-access.ts'
import { CoveringLinks } from './covering-links.ts'
import { type NodeLifecycleOptions, nodeLifecycle } from './node-lifecycle.ts'
import { inUrl, type NodePods, type PodAddress } from './pod-addresses.ts'
import { podRelayRows } from './relay-rows.ts'
import { selectedLifecycle } from './selected/lifecycle.ts'
import { deletesPods, whyPermanent } from './selected/pod-facts.ts'
import { SelectedPods } from './selected/pods.ts'
import { throughServices } from './selected/service-links.ts'
import type { RunInput, Secrets } from './stored.ts'
import { Supervisors } from './supervisors.ts'
import { changesSince, followChanges } from './testnet-changes.ts'

/** Address for nodes without a pod: connections are refused at once and reach no other pod. */
const NOWHERE = '127.0.0.1'
const NOWHERE_PORT = 1
/** Short, because the pod is to be killed. */
const POD_GRACE_SECONDS = 1
/** Long, because an agent on a busy machine may be slow. */
const PREFLIGHT_TIMEOUT_MS = 15_000

export interface ClusterTargetOptions {
  readonly api: Api
  readonly namespace: string
  readonly given: RunInput
  readonly secrets: Secrets
  readonly pods: NodePods
  /** The port of the net agent on every machine; undefined in a cluster without agents. */
  readonly agentPort?: number | undefined
  /** The injector of a lost runner, whose rows are to be ended. */
  readonly before?: InjectorChoice['fidelity'] | undefined
  /** Ends the background work. */
  readonly signal: AbortSignal
  /** Aborted when the run has to end. */
  readonly stop: AbortSignal
}

export interface ClusterTarget {
  readonly target: ChaosTarget
  readonly choice: InjectorChoice
}

/** Asks every net agent which rules its kernel supports. */
export async function clusterTarget(options: ClusterTargetOptions): Promise<ClusterTarget> {
  const { api, namespace, given, secrets, pods, signal } = options
  const { experiment, expanded, stored, endsBy } = given
  const hostOf = (node: string): string => pods.of(node)?.ip ?? ''
  const selected = pods instanceof SelectedPods ? pods : undefined
  const url = (node: string, port: number): string => {
    const pod = (selected?.observers ?? pods).of(node)
    return pod ? `http://${inUrl(pod.ip)}:${port}` : `http://${NOWHERE}:${NOWHERE_PORT}`
  }
  const facts = testnetFacts(expanded, hostOf, given.startedAt)
  const readers = new CompactReaders()
  const nodes = processesIn(expanded).map(
    ({ name }): NodeEndpoint => ({
      name,
      // A replaced pod has another address.
      get statusUrl() {
        return url(name, ports.http)
      },
      get adminUrl() {
        return url(name, ports.admin)
      },
      adminToken: secrets.adminToken,
      ...readers.forNode(() => url(name, ports.http)),
    }),
  )
  const run = stored.metadata.uid ?? stored.metadata.name
  const {
    agentPort,
    given: { direct },
  } = options
  const clientOf = agentClients(pods, agentPort ?? NOWHERE_PORT, endsBy)
  const noAgents =
    given.testnet.spec.chaos?.kernel === false
      ? 'the Testnet says `chaos.kernel: false`'
      : agentPort === undefined && `the cluster has no net agents; ${INSTALL_AGENTS}`
  if (direct && !noAgents) await installGates(expanded, pods, clientOf, signal)
  const needed = rowsNeeded(experiment, facts)
  const choose = async (): Promise<InjectorChoice> => {
    // A node that joins later has no pod yet. It will have an agent if the others do.
    const late = new Set(facts.nodes.filter(({ name, joins }) => joins && !pods.of(name)).map(({ name }) => name))
    const there = new Map([...needed].filter(([node]) => !late.has(node)))
    const wanted = experiment.injector === 'userspace' ? [] : [...there]
    const found = await Promise.all(
      wanted.map(([node, rows]) =>
        noAgents
          ? { node, primitives: undefined, reason: noAgents }
          : findAgent(node, rows, { pods, clientOf, signal }),
      ),
    )
    // As on one machine, the fidelity of direct connections is `kernel`, also in a run without faults on links.
    return chooseInjector(
      (direct || selected) && experiment.injector === 'auto' ? 'kernel' : experiment.injector,
      there,
      found,
    )
  }
  const asked = performance.now()
  const choice = options.before ? { fidelity: options.before, reasons: [] } : await choose()
  const holders = nodeFaultStores(nodes)
  const ids = experiment.faults.map(({ name }) => rowId(experiment.name, name))
  const byKernel = choice.fidelity === 'kernel'
  const start = new CommonStart(needed.size, performance.now() - asked)
  const inner: FaultStore<LinkRow> = byKernel
    ? onlyWhereNeeded(
        reportingLapses(agentLinks({ clientOf, run, ids, startOf: row => start.of(row) }), node => pods.of(node)?.uid),
        needed,
      )
    : selected
      ? onlyWhereNeeded(holders.links, new Map())
      : withCompactRows(holders.links, nodes)
  const covering = new CoveringLinks(
    selected ? throughServices(inner, selected.routes) : inner,
    { hostOf, onChange: listener => pods.onChange(listener) },
    signal,
  )
  const { history } = pods
  const supervisors = new Supervisors({
    podOf: node => pods.of(node) && { uid: pods.of(node)!.uid, url: url(node, SUPERVISOR_PORT) },
    adminToken: secrets.adminToken,
    stopsWithinMs: longestStopMs(expanded),
    history,
  })
  const acts: NodeLifecycleOptions = {
    supervisors,
    history,
    stop: options.stop,
    deletePod: async (node, signal) => {
      const pod = pods.of(node)
      if (!pod) throw new Error('the node has no pod')
      await selected?.checkConsent(signal)
      await deletePod(api, { namespace, ...pod }, signal)
      const reason = `lost its pod, whose processes got SIGTERM and ${POD_GRACE_SECONDS} s to end`
      history.addExits(node, [{ at: Date.now(), askedBy: 'experiment', code: null, reason }])
    },
    imageChange: (node, image) => {
      const pod = pods.of(node)
      if (!pod) throw new Error('the node has no pod')
      const hasIt = (image ?? pod.ownImage ?? pod.image) === pod.image
      return hasIt ? undefined : signal => changeImage(api, namespace, pod, image, signal)
    },
  }
  const lifecycle = selected ? selectedLifecycle({ ...acts, pods: selected, clientOf, signal }) : nodeLifecycle(acts)
  const agents = await Promise.all(
    (selected && !noAgents ? nodes : []).map(({ name }) => findAgent(name, [], { pods, clientOf, signal })),
  )
  function whyNotOnSelected(compiled: CompiledFault, node: string): string | undefined {
    const { traits } = compiled
    const pod = selected!.podOf(node)
    if (deletesPods(traits) && commandsOf(experiment).length > 0)
      return 'commands have the addresses of pods, which it would change: remove `how: pod`, or write checks as `request`'
    const needsAgent = actsOnLinks(compiled) || (traits.process && !deletesPods(traits))
    const lack = needsAgent && (noAgents || agents.find(each => each.node === node)?.reason)
    if (lack) return `only a net agent can make and end it in ${node}: ${lack}`
    if (actsOnLinks(compiled) && !byKernel)
      return `only the kernel can make it in these pods: ${choice.reasons.join('; ') || 'remove `injector: userspace`'}`
    return pod && whyPermanent(traits, pod)
  }
  const usesOthers = (name: string) => expanded.uses?.some(({ by }) => (by ? by === name : isNodeName(name)))
  const begun = { names: expanded.nodes.map(({ name }) => name), generation: given.testnetGeneration }
  const readTestnet = () => api.get(testnets, { namespace, name: facts.name }, signal)
  const changes = followChanges(async () => changesSince(begun, await readTestnet()), signal)
  const target: ChaosTarget = {
    testnet: facts,
    nodes,
    fidelity: choice.fidelity,
    links: heldUntil(byKernel ? start.awaitedBy(covering) : covering, endsBy),
    linksToOthers: podRelayRows(() => nodes.filter(({ name }) => usesOthers(name) && pods.of(name)), endsBy),
    reportsUsage: !selected,
    whyNoFault: compiled =>
      selected &&
      (testnetLinkOf(compiled)
        ? 'selected pods do not reach other testnets through relays of Trellis: use `partition`, `kill` or `pause`'
        : compiled.targets.map(node => whyNotOnSelected(compiled, node)).find(Boolean)),
    machines: { ...heldUntil(holders.machines, endsBy), ...(selected && { inForce: async () => [] }) },
    maintenance: holders.maintenance,
    lifecycle: doneUntil(lifecycle, endsBy, Date.now),
    wallet: walletsOf(expanded, nodes),
    startsWithinMs: longestStartMs(expanded),
    stopsWithinMs: longestStopMs(expanded),
    exits: () => history.exits,
    pollExits: names => selected?.settle() ?? supervisors.poll(names),
    interruptions: () =>
      [...history.interruptions, ...(selected?.interruptions ?? []), ...changes].slice(0, MAX_NODE_ERRORS),
    images: () => pods.images.all,
    gone: () => whyGone(api, namespace, facts, given.testnetUid, signal),
  }
  return { target, choice }
}

/** Returns why the faults of the run cannot be injected; undefined when they can. */
export function whyNoInjector(
  {
    experiment,
    expanded,
    direct,
  }: Pick<RunInput, 'experiment' | 'direct'> & { readonly expanded: { readonly name: string } },
  choice: InjectorChoice,
): string | undefined {
  if (!direct || choice.fidelity === 'kernel') return whyUnsupported(experiment, choice)
  const reasons = choice.reasons.join('; ') || 'the experiment says `injector: userspace`'
  const module = reasons.includes('lacks netem') ? 'load the module sch_netem on the machines, or ' : ''
  const fix = `${module}create the testnet again with \`chaos: { kernel: false }\`, so that relays inject the faults`
  return `the clients of ${expanded.name} connect directly, so only the kernel can inject faults on links, but ${reasons}; ${fix}`
}

async function findAgent(
  node: string,
  rows: readonly LinkRow[],
  from: Pick<ClusterTargetOptions, 'pods' | 'signal'> & { readonly clientOf: (node: string) => AgentClient },
): Promise<AgentStatus> {
  if (!from.pods.of(node)) return { node, primitives: undefined, reason: 'no pod' }
  try {
    const options = { signal: from.signal, timeoutMs: PREFLIGHT_TIMEOUT_MS }
    const ask = async (afresh: boolean) => (await from.clientOf(node).preflight(options, afresh)).primitives
    const known = await ask(false)
    // A missing kernel module may have been loaded since, so the test is repeated.
    return { node, primitives: missingForAny(rows, known).length === 0 ? known : await ask(true) }
  } catch (error) {
    return { node, primitives: undefined, reason: `the net agent: ${reasonOf(error)}` }
  }
}

/** Ignores nodes that get no rows, because they may have no agent. */
const onlyWhereNeeded = (links: FaultStore<LinkRow>, needed: ReadonlyMap<string, unknown>): FaultStore<LinkRow> => ({
  put: (node, row, options) => links.put(node, row, options),
  end: (node, id, options) => links.end(node, id, options),
  inForce: async (node, options) => (needed.has(node) ? await links.inForce(node, options) : []),
})

async function deletePod(
  api: Api,
  { namespace, name, uid }: { readonly namespace: string; readonly name: string; readonly uid: string },
  signal: AbortSignal,
): Promise<void> {
  // By uid, so that its replacement is not deleted too.
  const body = {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    gracePeriodSeconds: POD_GRACE_SECONDS,
    preconditions: { uid },
  }
  await api.send({ method: 'DELETE', path: objectPath(resources.pods, { namespace, name }), body, signal })
}

/** The kubelet restarts the container, and the pod keeps its address and data. */
async function changeImage(
  api: Api,
  namespace: string,
  { name, uid, image: present, ownImage = present }: PodAddress,
  image: string | null,
  signal: AbortSignal,
): Promise<void> {
  const wanted = image ?? ownImage
  await api.send({
    method: 'PATCH',
    path: objectPath(resources.pods, { namespace, name }),
    contentType: 'application/strategic-merge-patch+json',
    body: {
      metadata: { uid, annotations: { [OWN_IMAGE_ANNOTATION]: image === null ? null : ownImage } },
      spec: { containers: [{ name: NODE_CONTAINER, image: wanted }] },
    },
    signal,
  })
}

async function whyGone(
  api: Api,
  namespace: string,
  { name }: TestnetFacts,
  uid: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const found = await ifFound(api.get(testnets, { namespace, name }, signal))
  return found?.metadata.uid === uid && !found.metadata.deletionTimestamp ? undefined : `testnet ${name} was deleted`
}
