// Builds the `ChaosTarget` through which the runner acts on a testnet of pods. It also chooses the *injector*, which
// applies the link rules of the run: the kernel through the net agents, or the nodes themselves in userspace.

import type { Lack, Lacks } from '../../api/abilities.ts'
import { SUPERVISOR_PORT } from '../../api/cluster/pod-supervisor.ts'
import type { LinkRow } from '../../api/control/link.ts'
import { asWritten } from '../../api/observing/log-line.ts'
import { isNodeName } from '../../api/testnet/service.ts'
import { commandsOf } from '../../chaos/experiment/resolve.ts'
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
import { rowId } from '../../chaos/model/network/link-rules.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { CompactReaders, compactLinks } from '../../chaos/runner/observing/compact-nodes.ts'
import { buildTarget } from '../../chaos/target/build.ts'
import { LOG_TAIL_LINES, type NodeStore, type TargetNode } from '../../chaos/target/node.ts'
import type { NodeEndpoint } from '../../chaos/target/node-client.ts'
import { reasonOf } from '../../chaos/target/reason.ts'
import type { ChaosTarget } from '../../chaos/target/target.ts'
import { groupImage } from '../../testnet/containers/images.ts'
import { lacksOf } from '../../testnet/experiments/abilities.ts'
import { testnetFacts } from '../../testnet/experiments/facts.ts'
import { walletsOf } from '../../testnet/experiments/wallets.ts'
import { processesIn } from '../../testnet/services.ts'
import { longestStartMs, longestStopMs } from '../../testnet/state/start-timeout.ts'
import { INSTALL_AGENTS } from '../build/connections.ts'
import { OWN_IMAGE_ANNOTATION, ports } from '../build/names.ts'
import { NODE_CONTAINER } from '../build/stateful-set.ts'
import type { Api } from '../runtime/api.ts'
import { ifFound } from '../runtime/api-error.ts'
import { objectPath, type Pod, resources } from '../runtime/resource.ts'
import { testnets } from '../testnet/stored-testnet.ts'
import { agentClients, installGates } from './pods/agent-access.ts'
import { readContainerLog } from './pods/container-log.ts'
import { otherCommands } from './pods/other-commands.ts'
import { inUrl, type NodePods, type PodAddress } from './pods/pod-addresses.ts'
import { PodControl } from './pods/pod-control.ts'
import { podLinks } from './pods/pod-links.ts'
import { type PodNodeOptions, podNode } from './pods/pod-node.ts'
import { podRelayRows } from './pods/relay-rows.ts'
import { selectedNode } from './selected/lifecycle.ts'
import { lacksOfPod } from './selected/pod-facts.ts'
import { SelectedPods } from './selected/pods.ts'
import type { RunInput, Secrets } from './stored.ts'
import { changesSince, followChanges } from './testnet-changes.ts'

/** A node without a pod gets this address, at which connections are refused immediately and reach no other pod. */
const NOWHERE = '127.0.0.1'
const NOWHERE_PORT = 1
/** A deleted pod gets only this short grace period, because the fault is meant to kill it. */
const POD_GRACE_SECONDS = 1
/** This timeout is long, because a net agent on a busy machine may be slow. */
const PREFLIGHT_TIMEOUT_MS = 15_000

const NO_AGENTS: Lack = { reason: 'the cluster has no net agents', fix: INSTALL_AGENTS }
const OPTED_OUT: Lack = { reason: 'the Testnet says `chaos.kernel: false`', fix: 'remove that line' }
const KEEPS_ADDRESSES: Lack = {
  reason: 'commands have the addresses of pods, which that would change',
  fix: 'remove `how: pod`, or write checks as `request`',
}

export interface ClusterTargetOptions {
  readonly api: Api
  readonly namespace: string
  readonly input: RunInput
  readonly secrets: Secrets
  readonly pods: NodePods
  /** The port of the net agent on every machine; undefined in a cluster without agents. */
  readonly agentPort?: number | undefined
  /** The injector that a lost runner has used. It is set when this runner only ends that runner's link rules. */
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

/** Returns the target and the chosen injector. To choose, it asks the net agents which rules their kernels support. */
export async function clusterTarget(options: ClusterTargetOptions): Promise<ClusterTarget> {
  const { api, namespace, input, secrets, pods, signal } = options
  const { experiment, expanded, stored, endsBy } = input
  const hostOf = (node: string): string => pods.of(node)?.ip ?? ''
  // `selected` is set if the nodes are pods that somebody else has created. Each then has its observer in another pod.
  const selected = pods instanceof SelectedPods ? pods : undefined
  const url = (node: string, port: number): string => {
    const pod = (selected?.observers ?? pods).of(node)
    return pod ? `http://${inUrl(pod.ip)}:${port}` : `http://${NOWHERE}:${NOWHERE_PORT}`
  }
  const facts = testnetFacts(expanded, lacksOf(input.testnet, 'cluster'), hostOf, input.startedAt)
  const readers = new CompactReaders()
  const endpoints = processesIn(expanded).map(
    ({ name }): NodeEndpoint => ({
      name,
      // These are getters, because a replaced pod has another address.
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
  const { agentPort } = options
  // `direct` means that the clients connect to each other without relays, so only the kernel can apply link rules.
  const { direct } = input
  const clientOf = agentClients(pods, agentPort ?? NOWHERE_PORT, endsBy)
  const noAgents =
    input.testnet.spec.chaos?.kernel === false ? OPTED_OUT : agentPort === undefined ? NO_AGENTS : undefined
  if (direct && !noAgents) await installGates(expanded, pods, clientOf, signal)
  const needed = rowsNeeded(experiment, facts)
  const choose = async (): Promise<InjectorChoice> => {
    // A node that joins later has no pod yet. It will have a net agent if the other nodes do.
    const late = new Set(facts.nodes.filter(({ name, joins }) => joins && !pods.of(name)).map(({ name }) => name))
    const neededNow = new Map([...needed].filter(([node]) => !late.has(node)))
    const wanted = experiment.injector === 'userspace' ? [] : [...neededNow]
    const found = await Promise.all(
      wanted.map(([node, rows]) =>
        noAgents
          ? {
              node,
              primitives: undefined,
              reason: noAgents === NO_AGENTS ? `${noAgents.reason}; ${noAgents.fix}` : noAgents.reason,
            }
          : findAgent(node, rows, { pods, clientOf, signal }),
      ),
    )
    // As on one machine, the fidelity of direct connections is `kernel`, also in a run without faults on links.
    return chooseInjector(
      (direct || selected) && experiment.injector === 'auto' ? 'kernel' : experiment.injector,
      neededNow,
      found,
    )
  }
  const choosingSince = performance.now()
  const choice = options.before ? { fidelity: options.before, reasons: [] } : await choose()
  const ids = experiment.faults.map(({ name }) => rowId(experiment.name, name))
  const byKernel = choice.fidelity === 'kernel'
  const start = new CommonStart(needed.size, performance.now() - choosingSince)
  const linksOf = podLinks(
    {
      hostOf,
      onChange: listener => pods.onChange(listener),
      routes: selected?.routes,
      start: byKernel ? start : undefined,
    },
    signal,
  )
  const agentLinksOf = (node: string): NodeStore<LinkRow> =>
    agentLinks({
      client: clientOf(node),
      place: () => pods.of(node)?.uid,
      run,
      // A node that gets no link rules may have no net agent.
      ids: byKernel && needed.has(node) ? ids : [],
      startOf: row => start.of(row),
    })
  const { history } = pods
  const supervisors = new PodControl({
    podOf: node => {
      const pod = pods.of(node)
      return pod && { uid: pod.uid, url: url(node, SUPERVISOR_PORT) }
    },
    adminToken: secrets.adminToken,
    stopsWithinMs: longestStopMs(expanded),
    history,
  })
  const acts: PodNodeOptions = {
    supervisors,
    history,
    stop: options.stop,
    endsBy,
    commandWith: otherCommands(input, secrets, namespace),
    imageIn: (node, release) => {
      const { spec } = input.testnet
      const own = input.expanded.nodes.find(({ name }) => name === node)
      const group = spec.groups.find(({ name }) => name === own?.group)
      return group && groupImage(spec, { ...group, release })
    },
    signal,
    deletePod: async node => {
      const pod = pods.of(node)
      if (!pod) throw new Error('the node has no pod')
      await selected?.checkConsent(signal)
      const takeBack = history.expectDeletion(node, Date.now())
      await deletePod(api, { namespace, ...pod }, signal).catch(error => {
        takeBack()
        throw error
      })
      const reason = `lost its pod, whose processes got SIGTERM and ${POD_GRACE_SECONDS} s to end`
      history.addExits(node, [{ at: Date.now(), askedBy: 'experiment', code: null, reason }])
    },
    // Returns the function that changes the image, or undefined if the pod already has that image.
    imageChange: (node, image) => {
      const pod = pods.of(node)
      if (!pod) throw new Error('the node has no pod')
      const hasImage = (image ?? pod.ownImage ?? pod.image) === pod.image
      return hasImage ? undefined : () => changeImage(api, namespace, pod, image, signal)
    },
  }
  const agents = await Promise.all(
    (selected && !noAgents ? endpoints : []).map(({ name }) => findAgent(name, [], { pods, clientOf, signal })),
  )
  /** Returns the abilities that a selected pod lacks, each with the reason and the fix. */
  function lacksOfSelected(node: string, pod: Pod | undefined): Lacks {
    const problem = agents.find(each => each.node === node)?.reason
    const unreached = {
      reason: `no net agent reaches ${node} (${problem})`,
      fix: 'check its pod, and the agent on its machine',
    }
    const noAgent = problem ? unreached : noAgents
    const noKernel = {
      reason: `only the kernel can do that in these pods, but ${choice.reasons.join('; ') || 'the experiment says `injector: userspace`'}`,
      fix: choice.reasons.length > 0 ? 'choose other faults' : 'remove that line',
    }
    const noRules = noAgent ?? (byKernel ? undefined : noKernel)
    return {
      ...(pod && lacksOfPod(pod)),
      ...(commandsOf(experiment).length > 0 && { deletePod: KEEPS_ADDRESSES }),
      ...(noAgent && { kill: noAgent, pause: noAgent, restart: noAgent }),
      ...(noRules && { isolate: noRules, split: noRules, linkRules: noRules, packets: noRules }),
    }
  }
  async function logOf(node: string): Promise<string[]> {
    const pod = pods.of(node)
    const tail = { container: selected?.containerOf(node) ?? NODE_CONTAINER, lines: LOG_TAIL_LINES }
    const text = pod ? await readContainerLog(api, { namespace, name: pod.name }, tail) : ''
    return asWritten(text.split('\n').filter(Boolean))
  }
  const nodes = endpoints.map((endpoint): TargetNode => {
    const { name } = endpoint
    return {
      name,
      endpoint,
      lacks: selected && lacksOfSelected(name, selected.podOf(name)),
      ...(selected ? selectedNode(name, { ...acts, pods: selected, clientOf }) : podNode(name, acts)),
      links: linksOf(name, byKernel || selected ? agentLinksOf(name) : compactLinks(endpoint)),
      log: () => logOf(name),
      exits: () => history.exitsOf(name),
      interruptions: () => history.interruptionsOf(name),
    }
  })
  const usesOtherTestnets = (name: string) => expanded.uses?.some(({ by }) => (by ? by === name : isNodeName(name)))
  const atStart = { names: expanded.nodes.map(({ name }) => name), generation: input.testnetGeneration }
  const readTestnet = () => api.get(testnets, { namespace, name: facts.name }, signal)
  const changes = followChanges(async () => changesSince(atStart, await readTestnet()), signal)
  const target = buildTarget(nodes, {
    testnet: facts,
    fidelity: choice.fidelity,
    endsBy,
    linksToOthers: podRelayRows(() => endpoints.filter(({ name }) => usesOtherTestnets(name) && pods.of(name)), endsBy),
    wallet: walletsOf(expanded, endpoints),
    startsWithinMs: longestStartMs(expanded),
    stopsWithinMs: longestStopMs(expanded),
    changes: () => [...(selected?.interruptions ?? []), ...changes],
    images: () => pods.images.all,
    gone: () => whyGone(api, namespace, facts, input.testnetUid, signal),
  })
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

/**
 * Asks the node's net agent what its kernel supports. If that fails, the result has the `reason` and no `primitives`.
 */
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

async function deletePod(
  api: Api,
  { namespace, name, uid }: { readonly namespace: string; readonly name: string; readonly uid: string },
  signal: AbortSignal,
): Promise<void> {
  // The deletion is conditional on the uid, so that it cannot hit the pod's replacement.
  const body = {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    gracePeriodSeconds: POD_GRACE_SECONDS,
    preconditions: { uid },
  }
  await api.send({ method: 'DELETE', path: objectPath(resources.pods, { namespace, name }), body, signal })
}

/**
 * Gives the node another image, or restores its original one if `image` is null. The kubelet restarts the container,
 * and the pod keeps its address and data.
 */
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

/** Returns a message if the Testnet was deleted or replaced by another of its name, and otherwise undefined. */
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
