// The link rows of one container. They name peers by node, and outlive the container's network, which is new after each start.
import { rmSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import pLimit from 'p-limit'
import { dropsEverything, type LinkRow } from '../../../api/control/link.ts'
import { span } from '../../../foundation/text/format.ts'
import { slowLinks } from '../../../runtime/network/delay-line/line-delays.ts'
import { type MachineLine, PodDelays } from '../../../runtime/network/delay-line/pod-delays.ts'
import type { LeaseRequest, RunClaim } from '../../../runtime/network/experiment-rows.ts'
import { readDeviceAddresses, runIp, toolsIn } from '../../../runtime/network/kernel.ts'
import type { KernelLinks, KernelLinksOptions } from '../../../runtime/network/kernel-links.ts'
import { gateScript } from '../../../runtime/network/nftables/gate.ts'
import type { PartReport, Report } from '../../../runtime/network/protocol.ts'
import type { RowHolder } from '../../network/links.ts'
import type { EnteredNetwork } from './network.ts'

/** The devices of the delay line stay this long after the last row, so that the packets in the line arrive. */
const DRAIN_MS = 3_000
/** A slow or lossy link may be normal for this long after a start. A cut may never be open. */
const MAX_UNSHAPED_MS = 5_000
const GATE_LASTS_MS = 30 * 24 * 3_600_000

interface KeptRow {
  readonly claim: RunClaim
  readonly putAt: number
  /** The counts of the networks that have had the row. */
  readonly parts: PartReport[]
  row: LinkRow
  startsAt: number | undefined
  failure?: string | undefined
}

const linksOf = ({ classes }: LinkRow) =>
  classes.flatMap(({ peers, ...rest }) => peers.flatMap(({ name, port }) => (port ? [] : { ...rest, peer: name })))

export class ContainerRules implements RowHolder {
  readonly #node: string
  readonly #all: ReadonlyMap<string, ContainerRules>
  readonly #rows = new Map<string, KeptRow>()
  readonly #inOrder = pLimit(1)
  #kernel: { readonly agent: KernelLinks; readonly delays: readonly PodDelays[] } | undefined
  #idleTimer: NodeJS.Timeout | undefined
  /** The addresses stay while the container is down, because it usually gets them again. */
  #hosts: readonly string[] = []
  /** It is absent while the container is down. */
  network: EnteredNetwork | undefined
  /** It is set before the first row. */
  setup: { readonly options: KernelLinksOptions; readonly line: MachineLine | undefined } | undefined

  constructor(node: string, all: ReadonlyMap<string, ContainerRules>) {
    this.#node = node
    this.#all = all
  }

  /** Moves the rows into the container's new network, or out of the old one. */
  async move(network?: EnteredNetwork): Promise<void> {
    await this.#inOrder(async () => {
      await this.#withdraw()
      this.network?.close()
      this.network = network
      for (const kept of this.#inForce()) kept.failure ??= this.#refusal()
    })
    if (!network) return
    // At its first entry, its MAC address is not new.
    const peers = this.#hosts.length > 0 ? [...this.#all.values()].filter(each => each !== this) : []
    const hasMoved = this.#takeAddresses(network)
    await Promise.all(peers.map(each => each.#forgetNeighbours(this.#hosts)))
    await Promise.all(this.#all.values().map(each => each.#applyAll()))
    for (const each of this.#all.values())
      for (const kept of each.#inForce()) {
        const lapseMs = Date.now() - Math.max(network.startedAt, kept.startsAt ?? kept.putAt)
        const hasLapsed = linksOf(kept.row).some(({ peer, link, direction }) => {
          if (lapseMs <= (dropsEverything(link) ? 0 : MAX_UNSHAPED_MS)) return false
          if (each !== this) return hasMoved && peer === this.#node
          return hasMoved || !this.#all.get(peer)!.#hasCut(this.#node, direction, network.startedAt)
        })
        if (hasLapsed)
          kept.failure ??= `the container of ${this.#node} started again, and ran for ${span(lapseMs)} without the rules`
      }
  }

  /** Prepares a run. `getsRows`: the container must accept rules, and loses those of an agent that was killed. */
  prepare(getsRows: boolean): Promise<void> {
    return this.#inOrder(async () => {
      const { network } = this
      const refusal = this.#refusal()
      if (refusal && getsRows) throw new Error(refusal)
      if (refusal || !network) return
      network.addresses = await readDeviceAddresses(network.file)
      this.#takeAddresses(network)
      // The gate holds only IPv4. Without one, the verdict knows that a starting node may have synced.
      if (network.gate && !this.#hasIpv6()) {
        const { ports, spared = [] } = network.gate
        const hosts = [...this.#all].flatMap(([name, rules]) => (spared.includes(name) ? rules.#hosts : []))
        await toolsIn(network.file)('nft', ['-f', '-'], gateScript(ports, Date.now() + GATE_LASTS_MS, hosts))
      }
      if (getsRows) this.#kernel ??= await this.#startKernel(network)
    })
  }

  hold(claim: RunClaim, { rows, startsAt }: LeaseRequest): Promise<void> {
    return this.#inOrder(async () => {
      const row = rows[0]!
      for (const name of [this.#node, ...linksOf(row).map(({ peer }) => peer)]) {
        const refusal = this.#all.has(name) ? this.#all.get(name)!.#refusal() : `${name} has no container`
        if (refusal) throw new Error(refusal)
      }
      const kept = this.#rows.getOrInsert(claim.experiment, { claim, row, startsAt, putAt: Date.now(), parts: [] })
      kept.row = row
      this.#withdrawWhenIdle()
      await this.#apply(kept)
      kept.failure ??= this.#bypass(row)
    })
  }

  end({ experiment }: RunClaim): Promise<Report> {
    return this.#inOrder(async () => {
      const kept = this.#rows.get(experiment)
      if (!kept) return { now: Date.now(), rows: [] }
      await this.#collect(kept)
      this.#rows.delete(experiment)
      this.#withdrawWhenIdle()
      const { row, parts, failure = this.#bypass(row) } = kept
      return {
        now: Date.now(),
        rows: [{ id: row.id, endsAt: row.endsAt, ended: true, parts, ...(failure && { failure }) }],
      }
    })
  }

  #inForce(): KeptRow[] {
    return [...this.#rows.values()].filter(({ row }) => row.endsAt > Date.now())
  }

  #refusal(): string | undefined {
    const twin = this.#all
      .values()
      .find(each => each !== this && each.network && each.network.inode === this.network?.inode)
    const reason = this.network?.refusal ?? (twin && `shares its network with ${twin.#node}`)
    return reason && `network faults are not possible for ${this.#node}, because its container ${reason}`
  }

  /** Returns whether peers can reach the container at an address that it did not have before. */
  #takeAddresses({ addresses }: EnteredNetwork): boolean {
    const hasMoved = addresses.some(({ address, isGlobal }) => isGlobal && !this.#hosts.includes(address))
    this.#hosts = addresses.map(({ address }) => address)
    for (const each of this.#all.values())
      if (!each.network) each.#hosts = each.#hosts.filter(host => !this.#hosts.includes(host))
    return hasMoved
  }

  /** A container may start with another MAC address. Its peers would send to the old one until their ARP entries expire. */
  #forgetNeighbours(hosts: readonly string[]): Promise<void> {
    const commands = hosts.map(host => `neighbour flush to ${host}`)
    return this.#inOrder(async () => {
      if (this.network && !this.#refusal()) await this.#unlessEnded(runIp(this.network.file, commands))
    })
  }

  /** Returns whether this end has dropped, since that time, what `node` sends (`out`) or receives (`in`). */
  #hasCut(node: string, direction: 'in' | 'out', since: number): boolean {
    if (!this.network) return true
    const links = this.network.enteredAt < since ? this.#inForce().flatMap(({ row }) => linksOf(row)) : []
    return links.some(own => own.peer === node && own.direction !== direction && dropsEverything(own.link))
  }

  /** Returns how the traffic with a peer gets around the row. */
  #bypass(row: LinkRow): string | undefined {
    const direct = new Set(['127.0.0.1', '[::1]', ...this.#all.values().flatMap(each => each.#hosts)])
    for (const peer of new Set(linksOf(row).map(({ peer }) => this.#all.get(peer)!)))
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

  async #apply({ claim, row, startsAt }: KeptRow): Promise<void> {
    if (!this.network || this.#refusal()) return
    // Containers on separate networks can have the same address, and a rule for its own address would hit the tunnels.
    const hostsOf = (name: string) => this.#all.get(name)!.#hosts.filter(host => !this.#hosts.includes(host))
    const classes = row.classes.map(({ peers, ...rest }) => ({
      ...rest,
      peers: peers.flatMap(peer => (peer.port ? peer : hostsOf(peer.name).map(host => ({ ...peer, host })))),
    }))
    this.#kernel ??= await this.#startKernel(this.network)
    await this.#unlessEnded(
      this.#kernel.agent.hold(claim, { until: row.endsAt, startsAt, rows: [{ ...row, classes }] }),
    )
  }

  /** A command fails when the container ends meanwhile, because the engine removes its devices. */
  #unlessEnded<T>(work: Promise<T>): Promise<T | undefined> {
    return work.catch(async error =>
      (await readDeviceAddresses(this.network!.file)).length > 0 ? Promise.reject(error) : undefined,
    )
  }

  async #startKernel({ file, addresses, token }: EnteredNetwork) {
    const { options, line } = this.setup!
    const devices = Map.groupBy(
      addresses.filter(({ address }) => isIPv4(address)),
      ({ device }) => device.name,
    )
    const delays = line ? [...devices.values()].map(([own], at) => new PodDelays(line, { ...own!, file }, `${at}`)) : []
    const forAll = async (work: (each: PodDelays) => Promise<void>) =>
      void (await Promise.all(delays.map(each => this.#unlessEnded(work(each)))))
    await forAll(each => each.close(true))
    // It is loaded on demand, so that a testnet starts sooner.
    const { KernelLinks } = await import('../../../runtime/network/kernel-links.ts')
    const agent = await KernelLinks.start({
      ...options,
      namespace: file,
      stateFile: `/tmp/${token}`,
      delays: line && {
        prepare: rows => forAll(each => each.prepare(rows)),
        apply: (rows, clock) => forAll(each => each.apply(rows, clock)),
        failureOf: row => delays[0]?.failureOf(row),
      },
    })
    return { agent, delays }
  }

  /** Ends the row in the kernel, and keeps its counts. */
  async #collect(kept: KeptRow): Promise<void> {
    const report = this.#kernel && (await this.#unlessEnded(this.#kernel.agent.end(kept.claim)))?.rows[0]
    kept.parts.push(...(report?.parts ?? []))
    kept.failure ??= report?.failure
  }

  /** Removes all that the rows have put into the container. */
  async #withdraw(): Promise<void> {
    if (!this.#kernel) return
    for (const kept of this.#rows.values()) await this.#collect(kept).catch(error => (kept.failure ??= error.message))
    await this.#kernel.agent.stop()
    await Promise.all(this.#kernel.delays.map(each => each.close()))
    rmSync(`/tmp/${this.network!.token}`, { force: true })
    this.#kernel = undefined
  }

  #withdrawWhenIdle(): void {
    clearTimeout(this.#idleTimer)
    const leftMs = Math.max(0, ...this.#inForce().map(({ row }) => row.endsAt - Date.now()))
    const withdraw = () =>
      this.#inForce().length === 0 && this.#kernel?.delays.some(each => each.hasDevice) ? this.#withdraw() : undefined
    this.#idleTimer = setTimeout(() => this.#inOrder(withdraw), leftMs + DRAIN_MS)
  }
}
