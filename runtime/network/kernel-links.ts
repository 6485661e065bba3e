// `KernelLinks` keeps the link rules of one network namespace in force while their leases last, and removes them
// afterwards. The net agent, the engine agent and the network process of a local testnet each have one for every node.
// It makes one change at a time. It writes the state file before it changes the kernel, so that a successor can bring
// the kernel to the state in the file if this process is killed in between. A *row* is a link rule, and a *part* is one
// link in one direction of a row (parts.ts).

import type { Link, LinkRow } from '../../api/control/link.ts'
import { monotonicNow } from '../../foundation/async/alarm.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { required } from '../../foundation/required.ts'
import { splitForLine } from './delay-line/delay-line.ts'
import {
  ExperimentRows,
  type LeaseRequest,
  type LeasesState,
  type Now,
  noLeases,
  type RunClaim,
} from './experiment-rows.ts'
import { type RunTool, toolsIn } from './kernel.ts'
import { KernelRules, type PartCounts, totalOf } from './kernel-rules.ts'
import { MAX_CLASSES, MAX_ENDED, MAX_MEMBERS } from './limits.ts'
import { KernelLinksMeters } from './metrics.ts'
import { gateScript } from './nftables/gate.ts'
import { noCount } from './nftables/table-content.ts'
import { type ActiveRow, partsOf } from './parts.ts'
import { type KernelPlan, type Numbering, noNumbers, planKernel } from './plan.ts'
import { missingFor, type Primitive } from './preflight.ts'
import type { PartReport, Report, RowReport } from './protocol.ts'
import { loadState, saveState } from './state-file.ts'

/** At most this many changes wait in the queue. */
const MAX_WAITING = 64
/**
 * The kernel removes the members of its maps within one tick of their end (10 ms at 100 Hz). The rest of a rule is
 * removed this long after its end.
 */
const SWEEP_AFTER_MS = 20
const SWEEP_AGAIN_MS = 1_000

/** This kernel lacks primitives that a link needs. */
export class Unsupported extends Error {
  readonly primitives: readonly Primitive[]
  readonly field: string
  constructor(field: string, link: Link, primitives: readonly Primitive[]) {
    const reasons = primitives.map(({ name, reason }) => `${name} (${reason})`).join(', ')
    super(`this kernel cannot apply ${JSON.stringify(link)}: it lacks ${reasons}`)
    this.name = 'Unsupported'
    this.field = field
    this.primitives = primitives
  }
}

/** The request was refused, because the kernel links have stopped or a limit is reached. */
export class Busy extends Error {}

/** Does with a delay line what netem would do for one node. Its methods get all link rules in force. */
export interface NodeDelays {
  /** Adds its devices, before these get their schedulers. */
  prepare?(rows: readonly ActiveRow[]): Promise<void>
  /** Puts the delays in force. `clock` returns monotonic milliseconds. */
  apply(rows: readonly ActiveRow[], clock: () => number): Promise<void>
  /** Returns why the delays of this link rule were not applied as written, or undefined if they were. */
  failureOf(row: ActiveRow): string | undefined
}

export interface KernelLinksOptions {
  /** The longest lease that a request may ask for. */
  readonly maxLeaseMs: number
  /**
   * The kernel's timeouts end this much later than the leases, so that a small extension needs no call of `nft`. A link
   * rule is still removed when its lease ends, but only while this process lives. So use it only for a namespace that
   * ends with this process.
   */
  readonly graceMs?: number
  /**
   * The file that keeps the leases across restarts. It is absent if the namespace is new and ends with this process.
   */
  readonly stateFile?: string
  /** The file of the network namespace. The default is the namespace of this process. */
  readonly namespace?: string
  /** Returns what the kernel supports. */
  readonly primitives: () => readonly Primitive[]
  readonly delays?: NodeDelays | undefined
  /** Labels of its metrics. */
  readonly labels?: Readonly<Record<string, string>>
  readonly log: (message: string, fields?: Readonly<Record<string, unknown>>) => void
}

export class KernelLinks {
  readonly #options: KernelLinksOptions
  readonly #run: RunTool
  readonly #rules: KernelRules
  readonly #ended = new Map<string, { readonly experiment: string; readonly row: RowReport }>()
  #rows: ExperimentRows
  /** The link rules that the kernel has. */
  #reported: readonly ActiveRow[] = []
  #numbering: Numbering
  #gateUntil = 0
  /** The kernel's rules change as a whole, so they have one lease, which ends with the first of their link rules. */
  readonly #keeper = new LeaseKeeper({
    undo: () => this.#exclusively(() => this.#sync()),
    now: monotonicNow,
    retryMs: SWEEP_AGAIN_MS,
    onError: error => this.#options.log('could not remove ended rows', { error: String(error) }),
  })
  #turn: Promise<unknown> = Promise.resolve()
  #waiting = 0
  #stopped = false
  readonly meters: KernelLinksMeters

  private constructor(options: KernelLinksOptions, leases: LeasesState, numbering: Numbering) {
    this.#options = options
    this.#run = toolsIn(options.namespace)
    this.#rules = new KernelRules(this.#run, options.graceMs)
    this.#rows = new ExperimentRows(options, leases)
    this.#numbering = numbering
    this.meters = new KernelLinksMeters(
      () => this.#leaseGauges(),
      () => this.#exclusively(async () => (await this.#rules.read()).meters),
      options.labels,
    )
  }

  /**
   * Starts the kernel links of a namespace, and continues the leases in the state file.
   * @throws KernelRefused, or the error of reading the file.
   */
  static async start(options: KernelLinksOptions): Promise<KernelLinks> {
    if (options.stateFile === undefined) return new KernelLinks(options, noLeases, noNumbers)
    const { leases, numbering } = await loadState(options.stateFile)
    const kernelLinks = new KernelLinks(options, leases, numbering)
    await kernelLinks.#rules.takeUp()
    await kernelLinks.#exclusively(() => kernelLinks.#sync())
    return kernelLinks
  }

  /** What the kernel supports. */
  get primitives(): readonly Primitive[] {
    return this.#options.primitives()
  }

  /** Whether it has no link rules and no work. */
  get isIdle(): boolean {
    return this.#reported.length === 0 && this.#waiting === 0
  }

  /** Stops, and resolves when no more tools run. Link rules stay in force until their leases end. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#keeper.stop()
    await this.#turn
  }

  /**
   * Replaces the link rules of an experiment, and returns its report.
   * @throws LeaseRefused, Unsupported, Busy, KernelRefused or ForeignScheduler. Nothing has changed then.
   */
  async put(claim: RunClaim, request: LeaseRequest): Promise<Report> {
    await this.hold(claim, request)
    return await this.report(claim)
  }

  /** Works like `put`, but returns no report, because reading the counters starts another process. */
  async hold(claim: RunClaim, request: LeaseRequest): Promise<void> {
    for (const [index, { classes }] of request.rows.entries()) {
      for (const [position, { direction, link }] of classes.entries()) {
        const missing = missingFor(this.#options.delays ? splitForLine(link).kernel : link, direction, this.primitives)
        if (missing.length > 0) throw new Unsupported(`rows.${index}.classes.${position}.link`, link, missing)
      }
    }
    await this.#change(claim, leases => leases.put(claim, request, now()))
  }

  /**
   * Extends the lease of an experiment, and returns its report.
   * @throws LeaseRefused, Busy or KernelRefused.
   */
  async renew(claim: RunClaim, until: number): Promise<Report> {
    await this.#change(claim, leases => leases.renew(claim, until, now()))
    return await this.report(claim)
  }

  /**
   * Ends the experiment permanently, and returns its final report. It is no error if it has no link rules.
   * @throws Busy or KernelRefused. After KernelRefused, the removal is retried.
   */
  async end(claim: RunClaim): Promise<Report> {
    return await this.#exclusively(async () => {
      this.#rows.end(claim, now())
      try {
        await this.#sync()
      } catch (error) {
        this.#sweepAfter(SWEEP_AGAIN_MS)
        throw error
      }
      return await this.#report(claim.experiment)
    })
  }

  /**
   * Returns the experiment's link rules with their counters.
   * @throws Busy or KernelRefused.
   */
  async report({ experiment }: RunClaim): Promise<Report> {
    return await this.#exclusively(() => this.#report(experiment))
  }

  /**
   * Installs the *gate* (nftables/gate.ts), with which the node's sidecar can block the traffic at these ports. The
   * sidecar can use it until the latest `notAfter` of all calls.
   * @throws Busy, KernelRefused
   */
  async gate(ports: readonly number[], notAfter: number): Promise<void> {
    this.#gateUntil = Math.max(this.#gateUntil, notAfter)
    await this.#exclusively(() => this.#run('nft', ['-f', '-'], gateScript(ports, this.#gateUntil)))
  }

  /** Applies a change of the leases to the kernel, and restores the earlier leases if that fails. */
  async #change(claim: RunClaim, change: (leases: ExperimentRows) => void): Promise<void> {
    await this.#exclusively(async () => {
      const before = this.#rows.state()
      const renews = this.#rows.until(claim.experiment) !== undefined
      change(this.#rows)
      const startedAt = performance.now()
      try {
        await this.#sync()
        this.meters.applied(performance.now() - startedAt)
        if (renews) this.meters.renewed()
      } catch (error) {
        this.#rows = new ExperimentRows(this.#options, before)
        await this.#sync().catch(() => this.#sweepAfter(SWEEP_AGAIN_MS))
        throw error
      }
    })
  }

  /** Writes the leases to the file and applies them to the kernel. */
  async #sync(): Promise<void> {
    const before = this.#rows.size
    this.#rows.expire(monotonicNow())
    const lapsed = before - this.#rows.size
    const plan = planKernel(this.#inKernel(), this.#numbering)
    if (plan.steering.length > MAX_CLASSES) {
      throw new Busy(`the fault rules need ${plan.steering.length} traffic classes; ${MAX_CLASSES} at most`)
    }
    const { delays, stateFile } = this.#options
    if (stateFile) await saveState(stateFile, { leases: this.#rows.state(), numbering: plan.numbering })
    const over = await this.#finalReports(plan)
    await delays?.prepare?.(this.#rows.active())
    await this.#rules.apply(plan, monotonicNow)
    await delays?.apply(this.#rows.active(), monotonicNow)
    this.#numbering = plan.numbering
    this.#reported = this.#inKernel()
    this.meters.lapsed(lapsed)
    for (const { experiment, row } of over) this.#remember(experiment, row)
    const next = this.#rows.nextEnd()
    if (Number.isFinite(next)) this.#sweepAfter(next - monotonicNow() + SWEEP_AFTER_MS)
    else this.#keeper.forget('rules')
  }

  /** Returns the link rules in force, without the properties that a delay line applies. */
  #inKernel(): ActiveRow[] {
    const rows = this.#rows.active()
    if (!this.#options.delays) return rows
    return rows.map(({ row, ...rest }) => {
      const classes = row.classes.map(each => ({ ...each, link: splitForLine(each.link).kernel }))
      return { ...rest, row: { ...row, classes } }
    })
  }

  /** Schedules the next `#sync`, which removes the link rules that have ended by then. */
  #sweepAfter(ms: number): void {
    this.#keeper.keep('rules', undefined, monotonicNow() + ms)
  }

  /** Returns the final reports of the link rules that are about to be removed from the kernel. */
  async #finalReports(next: KernelPlan): Promise<{ experiment: string; row: RowReport }[]> {
    const active = new Set(this.#rows.active().map(({ experiment, row }) => rowKey(experiment, row.id)))
    const gone = this.#reported.filter(({ experiment, row }) => !active.has(rowKey(experiment, row.id)))
    const stays = new Set(next.parts.map(({ key }) => key))
    if (gone.length === 0 && this.#rules.plan.parts.every(({ key }) => stays.has(key))) return []
    const { counts, meters } = await this.#rules.read()
    this.meters.counted(meters)
    return gone.map(each => {
      const { experiment, row } = each
      const failure = this.#options.delays?.failureOf(each)
      return { experiment, row: { ...reportRow(experiment, row, counts, true), ...(failure && { failure }) } }
    })
  }

  #leaseGauges(): { rows: number; until: number } {
    const ends = this.#rows.state().held.map(([, { untilWall }]) => untilWall)
    return { rows: this.#reported.length, until: Math.max(0, ...ends) }
  }

  /** Stores the final report of a link rule, and drops the oldest reports beyond the limits. */
  #remember(experiment: string, row: RowReport): void {
    const key = rowKey(experiment, row.id)
    this.#ended.delete(key)
    this.#ended.set(key, { experiment, row })
    const links = (): number =>
      [...this.#ended.values()]
        .flatMap(({ row }) => row.parts)
        .reduce((sum, part) => sum + (part.links?.length ?? 0), 0)
    while (this.#ended.size > MAX_ENDED || (this.#ended.size > 1 && links() > MAX_MEMBERS))
      this.#ended.delete(required(this.#ended.keys().next().value, 'the oldest ended link rule'))
  }

  async #report(experiment: string): Promise<Report> {
    const counts = await this.#rules.counts()
    const active = this.#inKernel().filter(row => row.experiment === experiment)
    const rows = active.map(({ row }) => reportRow(experiment, row, counts))
    const names = new Set(rows.map(({ id }) => id))
    const ended = [...this.#ended.values()].filter(entry => entry.experiment === experiment && !names.has(entry.row.id))
    return { now: now().wall, until: this.#rows.until(experiment), rows: [...rows, ...ended.map(({ row }) => row)] }
  }

  /** Runs `work` after all earlier work has ended. @throws Busy if too much is waiting, or after `stop`. */
  async #exclusively<T>(work: () => Promise<T>): Promise<T> {
    if (this.#stopped) throw new Busy('the agent has stopped')
    if (this.#waiting >= MAX_WAITING) throw new Busy(`${MAX_WAITING} requests are already waiting`)
    this.#waiting++
    const turn = this.#turn.then(work)
    this.#turn = turn.catch(() => {})
    return await turn.finally(() => this.#waiting--)
  }
}

const rowKey = (experiment: string, row: string): string => `${experiment}/${row}`

function reportRow(experiment: string, row: LinkRow, counts: Map<string, PartCounts>, ended = false): RowReport {
  const parts = partsOf([{ experiment, row, end: 0 }]).map(({ key, direction, link, addresses }): PartReport => {
    const { links, shaped } = counts.get(key) ?? { links: new Map(), shaped: { ...noCount, overflowed: 0 } }
    const all = { met: totalOf({ links }, 'met'), lost: totalOf({ links }, 'lost'), shaped }
    const busy = [...links].flatMap(([peer, count]) => (count.met.packets > 0 ? { peer, ...count } : []))
    return { direction, link, addresses: addresses.length, ...all, ...(ended && { links: busy }) }
  })
  return { id: row.id, endsAt: row.endsAt, ended, parts }
}

const now = (): Now => ({ wall: Date.now(), monotonic: monotonicNow() })
