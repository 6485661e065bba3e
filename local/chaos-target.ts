// The chaos runner's ChaosTarget for a testnet of this machine.

import type { SidecarConfig } from '../api/sidecar-config.ts'
import type { Testnet } from '../api/testnet.ts'
import { addressChangeAt, changeAt } from '../chaos/history/interruptions.ts'
import { rowsNeeded, whyUnsupported } from '../chaos/injector/injector.ts'
import type { Interruption } from '../chaos/journal/record.ts'
import type { Experiment } from '../chaos/model/values.ts'
import { nodeFaultStores } from '../chaos/runner/node-fault-stores.ts'
import { PreflightFailed } from '../chaos/runner/preflight.ts'
import type { ChaosTarget } from '../chaos/target/target.ts'
import { expand } from '../testnet/expand.ts'
import { testnetFacts } from '../testnet/facts.ts'
import { longestStartMs, longestStopMs } from '../testnet/start-timeout.ts'
import { walletsOf } from '../testnet/wallets.ts'
import { commandFaults } from './attached/faults.ts'
import { controlNode, relayRows } from './control-client.ts'
import { ordersInFiles } from './maintenance-orders.ts'
import { neighbourRows, whyNoLinkInProject } from './network/neighbours.ts'
import { runLinks } from './network/run-links.ts'
import { otherArguments } from './other-arguments.ts'
import { isAlive } from './process-identity.ts'
import { ranPrograms } from './ran-programs.ts'
import { hasAttachedNodes, hasNamespaces, readRecord, recordReader, type TestnetRecord } from './record.ts'
import { nodeConfigFile, readJson } from './state-folder.ts'

export interface LocalTarget {
  readonly target: ChaosTarget
  /** Tells the user where faults are less real than they could be. */
  readonly note?: string
}

/** `record`: the record in the testnet's `folder`. Throws PreflightFailed when no injector can make the faults. */
export async function chaosTarget(folder: string, record: TestnetRecord, experiment: Experiment): Promise<LocalTarget> {
  const target = userspaceTarget(folder, record)
  if (hasNamespaces(record) || record.engine?.appliesLinks) {
    const { linksAt, usesDelayLine } = await runLinks(folder, experiment, target.testnet)
    const note = 'this kernel has no netem, so a process of Trellis delays the packets'
    const testnet = record.testnet as Testnet
    const linksToOthers = testnet.spec.compose ? neighbourRows(testnet, folder, linksAt) : target.linksToOthers
    return {
      target: {
        ...target,
        fidelity: 'kernel',
        links: linksAt(folder),
        linksToOthers,
        whyNoFault: fault => whyNoLinkInProject(testnet, fault) ?? target.whyNoFault?.(fault),
      },
      ...(usesDelayLine && { note }),
    }
  }
  const { whyNoNamespaces: why } = record
  if (why === undefined) return { target }
  const unsupported = whyUnsupported(experiment, { fidelity: 'userspace', reasons: [why] })
  if (unsupported !== undefined) throw new PreflightFailed([unsupported])
  const mayUseKernel = experiment.injector === 'auto' && rowsNeeded(experiment, target.testnet).size > 0
  return { target, ...(mayUseKernel && { note: `faults are not injected by the kernel: ${why}` }) }
}

function userspaceTarget(folder: string, record: TestnetRecord): ChaosTarget {
  // Safe, because `up` of the same version wrote it from a checked document.
  const expanded = expand(record.testnet as Testnet)
  const begunAt = Date.now()
  const readLatest = recordReader(folder)
  const hosts = new Map(record.nodes.map(node => [node.name, (node.container ?? node.inside ?? node.address).host]))
  const ports = new Map(record.nodes.map(({ name, address }) => [name, address.client]))
  const nodes = localEndpoints(folder, record)
  const stopsWithinMs = longestStopMs(expanded)
  // By the list of a fault, which is the same for all its targets.
  const known = new WeakMap<readonly string[], ReturnType<typeof otherArguments>>()
  const argumentsOf = (node: string, args: readonly string[]): readonly string[] | undefined => {
    if (!known.has(args)) known.set(args, otherArguments(folder, record, args))
    return known.get(args)!.get(node)
  }
  const moves = new Map<string, Interruption>()
  function addressChanges(): Iterable<Interruption> {
    for (const { name, container, exits } of readLatest()?.nodes ?? []) {
      const before = hosts.get(name)
      const endedAt = Math.max(begunAt, exits?.at(-1)?.at ?? Date.now())
      if (before && container?.host && container.host !== before)
        moves.getOrInsert(name, addressChangeAt(endedAt, name, before, container.host))
    }
    return moves.values()
  }
  return {
    nodes,
    fidelity: 'userspace',
    reportsUsage: !hasAttachedNodes(record),
    whyNoFault: ({ traits: { process }, targets, isTentative }) => {
      const hit = record.nodes.filter(({ name }) => process && (isTentative || targets.includes(name)))
      return hit.map(({ refusals }) => refusals?.[process === 'pause' ? 'pause' : 'end']).find(Boolean)
    },
    ...nodeFaultStores(nodes),
    linksToOthers: record.relays && relayRows(folder),
    ...(!hasNamespaces(record) && !record.engine && { maintenance: ordersInFiles(folder) }),
    testnet: testnetFacts(
      expanded,
      node => hosts.get(node) ?? '',
      record.createdAt,
      node => ports.get(node),
    ),
    lifecycle: {
      kill: (node, { until, loss }) =>
        controlNode(folder, node, 'kill', loss?.kind === 'wipe' ? { until, wipe: true } : { until, loss }),
      revive: async node => void (await controlNode(folder, node, 'revive')),
      pause: (node, until) => controlNode(folder, node, 'pause', { until }),
      resume: async node => void (await controlNode(folder, node, 'resume')),
      restart: async (node, _signal, build) => {
        if (!build) return await controlNode(folder, node, build === null ? 'restore' : 'restart')
        const { command, image, args, keep, until } = build
        const other = record.engine ? { image, args, keep } : { command, args: args && argumentsOf(node, args), keep }
        // The duration of the fault begins when its last target has shut down.
        return await controlNode(folder, node, 'restart', { build: other, until: until + stopsWithinMs })
      },
    },
    wallet: walletsOf(expanded, nodes),
    startsWithinMs: longestStartMs(expanded),
    interruptions: () => [
      ...listManualRestarts(readLatest()),
      ...addressChanges(),
      ...(readLatest()?.nodes ?? []).flatMap(node => node.interruptions ?? []),
    ],
    images: () => ranPrograms(readLatest()?.nodes ?? [], begunAt),
    exits: () =>
      (readLatest()?.nodes ?? []).flatMap(({ name, exits = [] }) => exits.map(exit => ({ node: name, ...exit }))),
    gone: async () =>
      isAlive(readRecord(folder)?.supervisor ?? null) ? undefined : `testnet ${expanded.name} was taken down`,
    ...(hasAttachedNodes(record) && !record.engine && commandFaults(folder, record.file, expanded.nodes)),
  }
}

/** Returns the ports of the nodes, with their tokens. */
export const localEndpoints = (folder: string, record: TestnetRecord): ChaosTarget['nodes'] =>
  record.nodes.map(({ name, address, inside, origin }) => ({
    name,
    statusUrl: `http://${address.host}:${address.http}`,
    adminUrl: `http://${address.host}:${address.admin}`,
    ...((inside || (record.engine && !origin)) && { adminToken: adminTokenOf(folder, name) }),
  }))

const adminTokenOf = (folder: string, node: string): string =>
  (readJson(nodeConfigFile(folder, node)) as SidecarConfig | undefined)?.adminToken ?? ''

/** Lists what `trellis restart` has done, in the time of the chain. */
const listManualRestarts = (record: TestnetRecord | undefined): Interruption[] =>
  (record?.nodes ?? []).flatMap(({ name, manualRestarts = [] }) =>
    manualRestarts.map(({ from, to, wipe }) => ({
      ...changeAt(from, name, 'restarted'),
      to,
      data: wipe ? 'lost' : 'kept',
    })),
  )
