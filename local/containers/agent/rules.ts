// Keeps the link rules of one container in the engine agent. A container gets a new network namespace, and possibly new
// addresses, at each start. So the rules are stored here with the names of their peers, and are written into each new
// namespace through `KernelLinks`.
// A link rule says what happens to the traffic between nodes, such as a delay. A *row* is one node's share of a rule.

import { rmSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import pLimit from 'p-limit'
import { dropsEverything, type LinkRow } from '../../../api/control/link.ts'
import { required } from '../../../foundation/required.ts'
import { span } from '../../../foundation/text/format.ts'
import { slowLinks } from '../../../runtime/network/delay-line/line-delays.ts'
import { type MachineLine, PodDelays } from '../../../runtime/network/delay-line/pod-delays.ts'
import type { LeaseRequest, RunClaim } from '../../../runtime/network/experiment-rows.ts'
import { readDeviceAddresses, runIp, toolsIn } from '../../../runtime/network/kernel.ts'
import type { KernelLinks, KernelLinksOptions } from '../../../runtime/network/kernel-links.ts'
import { gateScript } from '../../../runtime/network/nftables/gate.ts'
import type { PartReport, Report } from '../../../runtime/network/protocol.ts'
import type { LinkRuleHolder } from '../../network/links.ts'
import type { EnteredNetwork } from './network.ts'

/** The devices of the delay line stay this long after the last link rule, so that the delayed packets still arrive. */
const DRAIN_MS = 3_000
/**
 * After a container has started again, a slow or lossy link may be unshaped for this long without failing the fault. A
 * cut link must never be open.
 */
const MAX_UNSHAPED_MS = 5_000
const GATE_LASTS_MS = 30 * 24 * 3_600_000

interface KeptRule {
  readonly claim: RunClaim
  readonly putAt: number
  /** The packet counts from the earlier network namespaces in which the rule was installed. */
  readonly parts: PartReport[]
  row: LinkRow
  startsAt: number | undefined
  failure?: string | undefined
}

const linksOf = ({ classes }: LinkRow) =>
  classes.flatMap(({ peers, ...rest }) => peers.flatMap(({ name, port }) => (port ? [] : { ...rest, peer: name })))

/** Keeps the link rules of one container in force through all its starts. */
export class ContainerRules implements LinkRuleHolder {
  readonly #node: string
  readonly #all: ReadonlyMap<string, ContainerRules>
  readonly #rows = new Map<string, KeptRule>()
  readonly #inOrder = pLimit(1)
  #kernel: { readonly links: KernelLinks; readonly delays: readonly PodDelays[] } | undefined
  #idleTimer: NodeJS.Timeout | undefined
  /** The container's addresses. They are kept while it is down, because it usually gets the same ones again. */
  #hosts: readonly string[] = []
  /** The container's network, which is undefined while the container is down. */
  network: EnteredNetwork | undefined
  /** The options for the container's kernel links, which are set before the first link rule. */
  setup: { readonly options: KernelLinksOptions; readonly line: MachineLine | undefined } | undefined

  constructor(node: string, all: ReadonlyMap<string, ContainerRules>) {
    this.#node = node
    this.#all = all
  }

  /**
   * Moves the link rules into the container's new network. Without an argument, it only takes them out of the old one.
   */
  async move(network?: EnteredNetwork): Promise<void> {
    await this.#inOrder(async () => {
      await this.#withdraw()
      this.network?.close()
      this.network = network
      for (const kept of this.#inForce()) kept.failure ??= this.#whyNoRules()
    })
    if (!network) return
    // At the first entry, the peers cannot have an outdated MAC address for this container.
    const peers = this.#hosts.length > 0 ? [...this.#all.values()].filter(each => each !== this) : []
    const hasMoved = this.#takeAddresses(network)
    await Promise.all(peers.map(each => each.#forgetNeighbours(this.#hosts)))
    await Promise.all(this.#all.values().map(each => each.#applyAll()))
    // A rule fails if this container has run for too long without it. If the container has kept its addresses, the
    // rules of its peers have stayed in force, and a peer's cut covers the same direction of the link.
    for (const each of this.#all.values())
      for (const kept of each.#inForce()) {
        const lapseMs = Date.now() - Math.max(network.startedAt, kept.startsAt ?? kept.putAt)
        const hasLapsed = linksOf(kept.row).some(({ peer, link, direction }) => {
          if (lapseMs <= (dropsEverything(link) ? 0 : MAX_UNSHAPED_MS)) return false
          if (each !== this) return hasMoved && peer === this.#node
          return hasMoved || !this.#rulesOf(peer).#hasCut(this.#node, direction, network.startedAt)
        })
        if (hasLapsed)
          kept.failure ??= `the container of ${this.#node} started again, and ran for ${span(lapseMs)} without the rules`
      }
  }

  /**
   * Prepares the container for a run. With `getsRows`, it also starts the kernel links, which removes the rules of an
   * engine agent that was killed.
   * @throws Error if `getsRows` is true and the container cannot have rules.
   */
  prepare(getsRows: boolean): Promise<void> {
    return this.#inOrder(async () => {
      const { network } = this
      const refusal = this.#whyNoRules()
      if (refusal && getsRows) throw new Error(refusal)
      if (refusal || !network) return
      network.addresses = await readDeviceAddresses(network.file)
      this.#takeAddresses(network)
      // The gate blocks only IPv4. If there is no gate, the verdict allows for a node that has synced while it started.
      if (network.gate && !this.#hasIpv6()) {
        const { ports, spared = [] } = network.gate
        const hosts = [...this.#all].flatMap(([name, rules]) => (spared.includes(name) ? rules.#hosts : []))
        await toolsIn(network.file)('nft', ['-f', '-'], gateScript(ports, Date.now() + GATE_LASTS_MS, hosts))
      }
      if (getsRows) this.#kernel ??= await this.#startKernel(network)
    })
  }

  /** Installs or renews the request's link rule. @throws Error if this container or a peer cannot have rules. */
  hold(claim: RunClaim, { rows, startsAt }: LeaseRequest): Promise<void> {
    return this.#inOrder(async () => {
      const row = required(rows[0], 'the link rule of the request')
      for (const name of [this.#node, ...linksOf(row).map(({ peer }) => peer)]) {
        const refusal = this.#all.has(name) ? this.#rulesOf(name).#whyNoRules() : `${name} has no container`
        if (refusal) throw new Error(refusal)
      }
      const kept = this.#rows.getOrInsert(claim.experiment, { claim, row, startsAt, putAt: Date.now(), parts: [] })
      kept.row = row
      this.#withdrawWhenIdle()
      await this.#apply(kept)
      kept.failure ??= this.#findBypass(row)
    })
  }

  /** Ends the link rule of the claim, and reports its packet counts from all starts of the container. */
  end({ experiment }: RunClaim): Promise<Report> {
    return this.#inOrder(async () => {
      const kept = this.#rows.get(experiment)
      if (!kept) return { now: Date.now(), rows: [] }
      await this.#collect(kept)
      this.#rows.delete(experiment)
      this.#withdrawWhenIdle()
      const { row, parts, failure = this.#findBypass(row) } = kept
      return {
        now: Date.now(),
        rows: [{ id: row.id, endsAt: row.endsAt, ended: true, parts, ...(failure && { failure }) }],
      }
    })
  }

  #rulesOf(node: string): ContainerRules {
    return required(this.#all.get(node), 'the container of node', node)
  }

  #inForce(): KeptRule[] {
    return [...this.#rows.values()].filter(({ row }) => row.endsAt > Date.now())
  }

  /** Returns why no rule may be written into the container's network, or undefined if rules are allowed. */
  #whyNoRules(): string | undefined {
    const twin = this.#all
      .values()
      .find(each => each !== this && each.network && each.network.inode === this.network?.inode)
    const reason = this.network?.refusal ?? (twin && `shares its network with ${twin.#node}`)
    return reason && `network faults are not possible for ${this.#node}, because its container ${reason}`
  }

  /** Stores the container's addresses, and returns whether peers can now reach it at a new one. */
  #takeAddresses({ addresses }: EnteredNetwork): boolean {
    const hasMoved = addresses.some(({ address, isGlobal }) => isGlobal && !this.#hosts.includes(address))
    this.#hosts = addresses.map(({ address }) => address)
    for (const each of this.#all.values())
      if (!each.network) each.#hosts = each.#hosts.filter(host => !this.#hosts.includes(host))
    return hasMoved
  }

  /**
   * Flushes this container's ARP entries for these addresses. A peer may start with another MAC address, and packets
   * would go to the old one until the entries expire.
   */
  #forgetNeighbours(hosts: readonly string[]): Promise<void> {
    const commands = hosts.map(host => `neighbour flush to ${host}`)
    return this.#inOrder(async () => {
      if (this.network && !this.#whyNoRules()) await this.#unlessEnded(runIp(this.network.file, commands))
    })
  }

  /**
   * Returns whether this container has dropped what `node` sends (`out`) or receives (`in`) ever since the given time.
   */
  #hasCut(node: string, direction: 'in' | 'out', since: number): boolean {
    if (!this.network) return true
    const links = this.network.enteredAt < since ? this.#inForce().flatMap(({ row }) => linksOf(row)) : []
    return links.some(own => own.peer === node && own.direction !== direction && dropsEverything(own.link))
  }

  /** Returns a message if traffic with a peer bypasses the link rule, and otherwise undefined. */
  #findBypass(row: LinkRow): string | undefined {
    const direct = new Set(['127.0.0.1', '[::1]', ...this.#all.values().flatMap(each => each.#hosts)])
    for (const peer of new Set(linksOf(row).map(({ peer }) => this.#rulesOf(peer))))
      for (const [from, to] of [
        [this, peer],
        [peer, this],
      ] as const) {
        const ports = to.network?.published ?? []
        const sockets = ports.length > 0 ? from.network?.sockets() : []
        const used = sockets?.find(
          ({ remoteHost, remotePort }) => ports.includes(remotePort) && !direct.has(remoteHost),
        )
        if (used)
          return `${from.#node} reaches ${to.#node} through the published port ${used.remotePort}, which network faults miss; let the nodes connect by the names or addresses of their containers`
      }
    if (!this.#hasIpv6() || !this.setup?.line || slowLinks({ row }).length === 0) return undefined
    return `${this.#node} has an IPv6 address, and without netem in the engine's kernel only IPv4 can be delayed`
  }

  #hasIpv6(): boolean {
    return this.network?.addresses.some(({ address, isGlobal }) => isGlobal && !isIPv4(address)) === true
  }

  #applyAll(): Promise<void> {
    return this.#inOrder(async () => {
      for (const kept of this.#inForce()) await this.#apply(kept).catch(error => (kept.failure ??= error.message))
    })
  }

  /** Writes the rule into the kernel, with the present addresses of its peers. */
  async #apply({ claim, row, startsAt }: KeptRule): Promise<void> {
    if (!this.network || this.#whyNoRules()) return
    // The container's own addresses are left out, because a rule for them would hit the tunnels. A peer on a separate
    // network can have the same address.
    const hostsOf = (name: string) => this.#rulesOf(name).#hosts.filter(host => !this.#hosts.includes(host))
    const classes = row.classes.map(({ peers, ...rest }) => ({
      ...rest,
      peers: peers.flatMap(peer => (peer.port ? peer : hostsOf(peer.name).map(host => ({ ...peer, host })))),
    }))
    this.#kernel ??= await this.#startKernel(this.network)
    await this.#unlessEnded(
      this.#kernel.links.hold(claim, { until: row.endsAt, startsAt, rows: [{ ...row, classes }] }),
    )
  }

  /**
   * Ignores the failure of `work` if the container has ended meanwhile, because the engine then removes its devices.
   */
  #unlessEnded<T>(work: Promise<T>): Promise<T | undefined> {
    return work.catch(async error =>
      (await readDeviceAddresses(required(this.network, 'the network of node', this.#node).file)).length > 0
        ? Promise.reject(error)
        : undefined,
    )
  }

  /**
   * Starts `KernelLinks` in the container's network. If the kernel has no netem, each device also gets a route through
   * the *delay line*, a process that delays packets.
   */
  async #startKernel({ file, addresses, token }: EnteredNetwork) {
    const { options, line } = required(this.setup, 'the link setup of node', this.#node)
    const devices = Map.groupBy(
      addresses.filter(({ address }) => isIPv4(address)),
      ({ device }) => device.name,
    )
    const delays = line
      ? [...devices.values()].map(
          ([own], at) => new PodDelays(line, { ...required(own, 'the address of a device'), file }, `${at}`),
        )
      : []
    const forAll = async (work: (each: PodDelays) => Promise<void>) =>
      void (await Promise.all(delays.map(each => this.#unlessEnded(work(each)))))
    await forAll(each => each.close(true))
    // The module is loaded on demand, so that a testnet starts sooner.
    const { KernelLinks } = await import('../../../runtime/network/kernel-links.ts')
    const links = await KernelLinks.start({
      ...options,
      namespace: file,
      stateFile: `/tmp/${token}`,
      delays: line && {
        prepare: rows => forAll(each => each.prepare(rows)),
        apply: (rows, clock) => forAll(each => each.apply(rows, clock)),
        failureOf: row => delays[0]?.failureOf(row),
      },
    })
    return { links, delays }
  }

  /** Ends the link rule in the kernel, and keeps its packet counts. */
  async #collect(kept: KeptRule): Promise<void> {
    const report = this.#kernel && (await this.#unlessEnded(this.#kernel.links.end(kept.claim)))?.rows[0]
    kept.parts.push(...(report?.parts ?? []))
    kept.failure ??= report?.failure
  }

  /** Removes everything that the link rules have put into the container's network. */
  async #withdraw(): Promise<void> {
    if (!this.#kernel) return
    for (const kept of this.#rows.values()) await this.#collect(kept).catch(error => (kept.failure ??= error.message))
    await this.#kernel.links.stop()
    await Promise.all(this.#kernel.delays.map(each => each.close()))
    rmSync(`/tmp/${required(this.network, 'the network of node', this.#node).token}`, { force: true })
    this.#kernel = undefined
  }

  /** Schedules the removal of the delay line's devices for `DRAIN_MS` after the last link rule ends. */
  #withdrawWhenIdle(): void {
    clearTimeout(this.#idleTimer)
    const leftMs = Math.max(0, ...this.#inForce().map(({ row }) => row.endsAt - Date.now()))
    const withdraw = () =>
      this.#inForce().length === 0 && this.#kernel?.delays.some(each => each.hasDevice) ? this.#withdraw() : undefined
    this.#idleTimer = setTimeout(() => this.#inOrder(withdraw), leftMs + DRAIN_MS)
  }
}
