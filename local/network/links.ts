// Applies the *link rules* of a testnet, which say how the traffic between nodes is delayed or dropped: those of a
// run's faults, and the permanent ones between regions. This code runs in the network process (main.ts) or in the
// engine agent. Each node has its own `KernelLinks`, which writes the kernel's rules. If the kernel lacks netem, the
// *delay line* takes its place, which is a process that delays packets.

import type { LinkRow } from '../../api/control/link.ts'
import type { FaultStatus } from '../../api/observing/observation.ts'
import { agentExperiment, faultStatus } from '../../chaos/injector/agent-links.ts'
import { LeaseHistory } from '../../chaos/injector/lease-history.ts'
import { required } from '../../foundation/required.ts'
import { type DelayLine, overloadText } from '../../runtime/network/delay-line/delay-line.ts'
import { LineDelays } from '../../runtime/network/delay-line/line-delays.ts'
import { KernelRefused } from '../../runtime/network/kernel.ts'
import { KernelLinks, type KernelLinksOptions } from '../../runtime/network/kernel-links.ts'
import { isNetem, type Primitive, tryPrimitives, withDelayLine } from '../../runtime/network/preflight.ts'
import type { TestnetRecord } from '../state/record.ts'
import { startHubLine } from './hub-line.ts'
import { namespaceOf } from './plan.ts'
import type { LinkCalls, LinkSupport } from './protocol.ts'

/** Links between regions have a lease like all rules, which is renewed long before it ends. */
const REGIONS = { id: 'regions', leaseMs: 3_600_000, renewMs: 600_000 }

/**
 * The grace time of a lease is short, because the renewal of a short fault adds only the time that its injection took.
 */
const GRACE_MS = 2_000
const REPORT_DROPS_MS = 10_000

export type LinkedTestnet = Pick<TestnetRecord, 'nodes' | 'regionLinks'>
export type LinkRuleHolder = Pick<KernelLinks, 'hold' | 'end'>

/** The network namespaces of the nodes. */
export interface NodeNetworks {
  startLine(): Promise<DelayLine>
  startKernelLinks(node: string, options: KernelLinksOptions, line: DelayLine | undefined): Promise<LinkRuleHolder>
}

/** A link rule of the present run. */
interface Installed {
  readonly node: string
  readonly id: string
  readonly leases: LeaseHistory
  /** How many packets the delay line had dropped before the rule began. */
  readonly droppedBefore: number
}

/** Returns a claim without a time limit. None is needed, because the testnet ends with this process at the latest. */
const claimOf = (experiment: string) => ({ experiment, notAfter: Number.MAX_SAFE_INTEGER })

/** Applies the link rules of all nodes of a testnet, and notices if one has lapsed before its end. */
export class Links implements LinkCalls {
  readonly #testnet: LinkedTestnet
  readonly #networks: NodeNetworks
  readonly #primitives: readonly Primitive[]
  readonly #line: DelayLine | undefined
  readonly #kernelLinks = new Map<string, Promise<LinkRuleHolder>>()
  readonly #installed = new Map<string, Installed>()
  /** Counts the runs. Kernel links refuse the name of a rule that has ended, so the names contain this number. */
  #run = 0

  private constructor(
    testnet: LinkedTestnet,
    networks: NodeNetworks,
    primitives: readonly Primitive[],
    line?: DelayLine,
  ) {
    this.#testnet = testnet
    this.#networks = networks
    this.#primitives = line ? withDelayLine(primitives) : primitives
    this.#line = line
  }

  /** Resolves when the links between regions are in force. @throws when the kernel cannot apply them */
  static async start(testnet: LinkedTestnet, networks = ownNamespaces(testnet)): Promise<Links> {
    const primitives = await tryPrimitives()
    const lacksNetem = primitives.some(primitive => isNetem(primitive) && !primitive.present)
    const line = lacksNetem
      ? await networks.startLine().catch(error => {
          if (!(error instanceof KernelRefused)) throw error
          console.error(`no delay line in the place of netem: ${error.message}`)
          return undefined
        })
      : undefined
    const links = new Links(testnet, networks, primitives, line)
    if (!testnet.regionLinks) return links
    await links.#putRegions()
    setInterval(() => links.#putRegions().catch(error => console.error(String(error))), REGIONS.renewMs)
    if (line) reportDrops(line)
    return links
  }

  async begin({ nodes }: Parameters<LinkCalls['begin']>[0]): Promise<LinkSupport> {
    await Promise.all([...this.#installed.values()].map(row => this.end(row)))
    this.#run++
    await Promise.all(nodes.map(node => this.#kernelLinksOf(node)))
    return { primitives: this.#primitives, hasDelayLine: this.#line !== undefined }
  }

  async put({ node, row, startsAt }: Parameters<LinkCalls['put']>[0]): Promise<void> {
    const { id, endsAt } = row
    const key = `${node} ${id}`
    const droppedBefore = this.#installed.get(key)?.droppedBefore ?? this.#line?.dropped ?? 0
    await this.#apply(node, this.#nameOf(id), row, startsAt)
    const installed = this.#installed.get(key) ?? { node, id, leases: new LeaseHistory(endsAt), droppedBefore }
    this.#installed.set(key, installed)
    installed.leases.renewed(endsAt, Date.now())
    if (Date.now() >= endsAt) throw new Error('the kernel got its rules after their end')
  }

  async end({ node, id, liftedAt = Date.now() }: Parameters<LinkCalls['end']>[0]): Promise<FaultStatus> {
    const key = `${node} ${id}`
    const failure = this.#failureOf(this.#installed.get(key), liftedAt)
    const name = this.#nameOf(id)
    const report = await (await this.#kernelLinksOf(node)).end(claimOf(name))
    this.#installed.delete(key)
    return { ...(faultStatus(id, report) ?? { id, endsAt: 0, links: [] }), ...(failure && { failure }) }
  }

  /** Returns why a link rule was not fully in force until it was lifted, or undefined if it was. */
  #failureOf(row: Installed | undefined, liftedAt: number): string | undefined {
    if (!row) return 'the kernel never got its rules'
    const dropped = (this.#line?.dropped ?? 0) - row.droppedBefore
    return row.leases.whyLapsed(liftedAt) ?? (dropped > 0 ? overloadText(dropped) : undefined)
  }

  /** Returns the name under which `KernelLinks` knows this rule of the present run. */
  #nameOf(id: string): string {
    return agentExperiment(`run${this.#run}`, id)
  }

  async #apply(node: string, name: string, row: LinkRow, startsAt?: number): Promise<void> {
    await (await this.#kernelLinksOf(node)).hold(claimOf(name), { until: row.endsAt, startsAt, rows: [row] })
  }

  /** Installs the permanent links between regions at every node, or renews their lease. */
  async #putRegions(): Promise<void> {
    const { nodes, regionLinks = [] } = this.#testnet
    const peersIn = (region: string, except: string) =>
      nodes
        .filter(node => node.region === region && node.name !== except)
        .map(({ name, peerId, inside }) => ({ name, peerId, host: inside?.host ?? name }))
    await Promise.all(
      nodes.map(({ name, region }) => {
        const own = regionLinks.filter(({ from }) => from === region)
        const classes = own.map(({ to, link }) => ({ direction: 'out' as const, link, peers: peersIn(to, name) }))
        return this.#apply(name, REGIONS.id, { id: REGIONS.id, endsAt: Date.now() + REGIONS.leaseMs, classes })
      }),
    )
  }

  #kernelLinksOf(node: string): Promise<LinkRuleHolder> {
    const log: KernelLinksOptions['log'] = (text, fields) => console.error(node, text, fields)
    const options = { primitives: () => this.#primitives, maxLeaseMs: REGIONS.leaseMs, graceMs: GRACE_MS, log }
    return this.#kernelLinks.getOrInsertComputed(node, () => this.#networks.startKernelLinks(node, options, this.#line))
  }
}

/** Returns the `NodeNetworks` of nodes that run as processes, in the namespaces that the network process has made. */
const ownNamespaces = ({ nodes }: LinkedTestnet): NodeNetworks => ({
  startLine: () => startHubLine(nodes.length),
  startKernelLinks(node, options, line) {
    const inside = nodes.find(({ name }) => name === node)?.inside
    return KernelLinks.start({
      ...options,
      namespace: namespaceOf(node),
      delays: line && new LineDelays(line, required(inside, 'the namespace of node', node).host),
    })
  },
})

/**
 * Prints the packets that an overloaded delay line drops, for the log of the testnet supervisor. Outside a run, no
 * verdict would report them.
 */
function reportDrops(line: DelayLine): void {
  let reported = 0
  setInterval(() => {
    const { dropped } = line
    if (dropped > reported) console.error(overloadText(dropped - reported))
    reported = dropped
  }, REPORT_DROPS_MS)
}
