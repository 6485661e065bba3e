// Writes a `KernelPlan` into the nftables rules and the schedulers of one network namespace, and reads their counters.
// A *part* is one link in one direction of a link rule (parts.ts), and a *scheduler* is a qdisc of `tc`.
import { required } from '../../foundation/required.ts'
import { KernelRefused, type RunTool } from './kernel.ts'
import {
  compileNft,
  emptyTable,
  parseCounterName,
  REMOVE_TABLE,
  TABLE,
  type TableContent,
} from './nftables/nft-script.ts'
import { add, type Count, noCount, parseContent, parseCounters } from './nftables/table-content.ts'
import type { PacketCounter } from './nftables/tally.ts'
import type { Part } from './parts.ts'
import { type KernelPlan, noNumbers, planKernel } from './plan.ts'
import { devices, prepareSchedulers, qdiscsOf } from './traffic-control/schedulers.ts'

/** The packets with one peer that a part has matched (`met`), and those of them that its loss has dropped (`lost`). */
export interface LinkCount {
  readonly met: Count
  readonly lost: Count
}
export interface PartCounts {
  /** The counts by the peer's name, or by its address after the peer has left the part. */
  readonly links: ReadonlyMap<string, LinkCount>
  readonly shaped: Count & { readonly overflowed: number }
}

/** Returns the sum over all links of the part. */
export const totalOf = ({ links }: Pick<PartCounts, 'links'>, tallied: keyof LinkCount): Count =>
  links.values().reduce((sum, link) => add(sum, link[tallied]), noCount)

export class KernelRules {
  readonly #run: RunTool
  readonly #graceMs: number
  /** When the kernel ends each part, by its key. */
  readonly #ends = new Map<string, number>()
  #plan: KernelPlan = planKernel([], noNumbers)
  #content: TableContent = emptyTable
  /** The script that declared the table's chains and sets; undefined when unknown. */
  #structure: string | undefined
  /** Whether the devices may have schedulers of Trellis. */
  #scheduled = false

  /** `graceMs` is explained in `KernelLinksOptions`. */
  constructor(run: RunTool, graceMs = 0) {
    this.#graceMs = graceMs
    this.#run = run
  }

  get plan(): KernelPlan {
    return this.#plan
  }

  /** Reads the state that an earlier process has left in the kernel. */
  async takeUp(): Promise<void> {
    this.#content = await readContent(this.#run)
    this.#structure = undefined
    this.#scheduled = true
  }

  /**
   * Applies the plan to the kernel. Rules change in one transaction; drops are in force when this returns.
   * @param clock milliseconds, monotonic
   * @throws KernelRefused, ForeignScheduler; the rules are then as before
   */
  async apply(plan: KernelPlan, clock: () => number): Promise<void> {
    const schedules = plan.steering.length > 0 || plan.loses
    const removeRest = schedules || this.#scheduled ? await prepareSchedulers(this.#run, plan) : undefined
    this.#scheduled = true
    await this.#write(plan, clock)
    this.#plan = plan
    await removeRest?.()
    this.#scheduled = schedules
  }

  /** Returns the packets that each part has acted on so far, by the part's key. */
  async counts(): Promise<Map<string, PartCounts>> {
    return (await this.read()).counts
  }

  /** Reads the kernel's counters: summed by part, and individually for the metrics. */
  async read(): Promise<{ readonly counts: Map<string, PartCounts>; readonly meters: Map<string, PacketCounter> }> {
    const { parts, steering } = this.#plan
    if (parts.length === 0) return { counts: new Map(), meters: new Map() }
    const counters = parseCounters(await this.#run('nft', ['-j', 'list', 'counters', 'table', ...TABLE.split(' ')]))
    const ofPart = Map.groupBy(counters, ([name]) => parseCounterName(name)?.part)
    // A class has a scheduler on each device.
    const qdiscs = Map.groupBy(steering.length > 0 ? await allQdiscs(this.#run) : [], ({ handle }) => handle)
    const sum = (classes: KernelPlan['steering'], name: 'packets' | 'bytes' | 'drops'): number =>
      classes.flatMap(({ minor }) => qdiscs.get(minor) ?? []).reduce((total, qdisc) => total + qdisc[name], 0)
    const meters = new Map<string, PacketCounter>()
    for (const entry of steering)
      meters.set(`class ${entry.key}`, { metered: 'shaped', packets: sum([entry], 'packets') })
    const counts = new Map<string, PartCounts>()
    for (const part of parts) {
      const named = new Set(part.direction === 'out' ? part.addresses.map(({ text }) => text) : [])
      const own = steering.filter(({ members }) => members.keys().some(text => named.has(text)))
      const links = byPeer(part, ofPart.get(part.number) ?? [])
      const shaped = { packets: sum(own, 'packets'), bytes: sum(own, 'bytes'), overflowed: sum(own, 'drops') }
      counts.set(part.key, { links, shaped })
      const { packets } = totalOf({ links }, part.link.drop ? 'met' : 'lost')
      meters.set(part.key, { metered: part.direction, packets })
    }
    return { counts, meters }
  }

  /** Writes the plan into the nftables table. If the structure is unchanged, it only renews the members of the maps. */
  async #write(plan: KernelPlan, clock: () => number): Promise<void> {
    if (plan.parts.length === 0) {
      await transact(this.#run, REMOVE_TABLE)
      this.#content = emptyTable
      this.#structure = undefined
      return
    }
    // The stages of traffic classes follow each other by their timeouts, so those must be exact.
    const graceMs = plan.steering.length === 0 ? this.#graceMs : 0
    const script = compileNft(plan, this.#content, clock() - graceMs)
    const same = script.structure === this.#structure
    if (same && graceMs > 0 && plan.parts.every(({ key, end }) => end <= (this.#ends.get(key) ?? 0))) return
    this.#ends.clear()
    try {
      await transact(this.#run, same ? script.members : script.full)
    } catch (error) {
      if (!(error instanceof KernelRefused) || error.missing) throw error
      // Another process may have changed the table: read it and write all of it.
      await transact(this.#run, compileNft(plan, await readContent(this.#run), clock() - graceMs).full)
    }
    this.#content = script.content
    this.#structure = script.structure
    for (const { key, end } of plan.parts) this.#ends.set(key, end + graceMs)
  }
}

function byPeer(
  { addresses }: Part,
  counters: readonly (readonly [name: string, count: Count])[],
): Map<string, LinkCount> {
  const peers = new Map(addresses.map(({ text, peer }) => [text, peer]))
  const links = new Map<string, LinkCount>()
  for (const [name, count] of counters) {
    const { tallied, address } = required(parseCounterName(name), 'the counter', name)
    const peer = peers.get(address) ?? address
    const link = links.get(peer) ?? { met: noCount, lost: noCount }
    links.set(peer, { ...link, [tallied]: add(link[tallied], count) })
  }
  return links
}

const transact = (run: RunTool, script: string): Promise<string> => run('nft', ['-f', '-'], script)

async function readContent(run: RunTool): Promise<TableContent> {
  try {
    return parseContent(await run('nft', ['-j', '-t', 'list', 'table', ...TABLE.split(' ')]))
  } catch (error) {
    // The table does not exist.
    if (error instanceof KernelRefused && !error.missing) return emptyTable
    throw error
  }
}

const allQdiscs = async (run: RunTool) =>
  (await Promise.all((await devices(run)).map(device => qdiscsOf(run, device)))).flat()
