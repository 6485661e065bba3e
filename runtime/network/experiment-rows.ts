// The link rules (*rows*) of all experiments in one network namespace. They end with their experiment's *lease*, unless
// the runner renews it. `KernelLinks` plans the kernel's rules and timeouts from them. Pure: times are arguments.
//
// Requests contain times of the wall clock. They are converted to the monotonic clock once, because setting the wall
// clock back would otherwise lengthen every lease.

import type { LinkRow } from '../../api/control/link.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { MAX_ENDED, MAX_EXPERIMENTS, MAX_MEMBERS } from './limits.ts'
import type { ActiveRow } from './parts.ts'

/** Whose link rules these are, and how long they may last. */
export interface RunClaim {
  /** The name of the run, and not of the experiment's object, so that a run that has ended cannot continue. */
  readonly experiment: string
  /** Absolute end of the experiment, milliseconds since the epoch. */
  readonly notAfter: number
}

/** The current time of two clocks, milliseconds. */
export interface Now {
  /** Milliseconds since the epoch. */
  readonly wall: number
  /** Milliseconds since the machine started. A restart of this process does not affect it. */
  readonly monotonic: number
}

export type RefusalCode = 'too-long' | 'too-late' | 'ended' | 'too-many' | 'unknown'

/** A refused request; the message says what to do instead. */
export class LeaseRefused extends Error {
  readonly code: RefusalCode
  readonly field: string
  constructor(code: RefusalCode, field: string, message: string) {
    super(message)
    this.name = 'LeaseRefused'
    this.code = code
    this.field = field
  }
}

/** A request, as `rowsSchema` of protocol.ts describes it. */
export interface LeaseRequest {
  readonly until: number
  readonly startsAt?: number | undefined
  readonly rows: readonly LinkRow[]
}

interface RowLease {
  readonly row: LinkRow
  /** The end, on the monotonic clock. */
  readonly endsAt: number
  /** The start, on the wall clock, which is what the kernel compares. */
  readonly startsAt?: number | undefined
}

interface ExperimentLease {
  readonly until: number
  readonly untilWall: number
  readonly rows: readonly RowLease[]
}

/** Plain JSON, for the state file. */
export interface LeasesState {
  readonly held: readonly (readonly [string, ExperimentLease])[]
  /** Ended experiments, with the monotonic time of their absolute ends. */
  readonly ended: readonly (readonly [string, number])[]
}
export const noLeases: LeasesState = { held: [], ended: [] }

export class ExperimentRows {
  readonly #maxLeaseMs: number
  readonly #held: Map<string, ExperimentLease>
  readonly #ended: Map<string, number>

  constructor(options: { readonly maxLeaseMs: number }, state: LeasesState = noLeases) {
    this.#maxLeaseMs = options.maxLeaseMs
    this.#held = new Map(state.held)
    this.#ended = new Map(state.ended)
  }

  /**
   * Replaces the experiment's link rules. Link rules that are in force already continue; link rules whose end has
   * passed do nothing.
   * @throws LeaseRefused; then nothing has changed
   */
  put(claim: RunClaim, { until, rows, startsAt }: LeaseRequest, now: Now): void {
    this.#check(claim, until, now)
    for (const [index, { id, endsAt }] of rows.entries()) {
      const field = `rows.${index}.endsAt`
      if (endsAt > claim.notAfter) throw tooLate(field, `row ${id}`, endsAt, claim)
    }
    const { experiment } = claim
    if (!this.#held.has(experiment) && this.#held.size >= MAX_EXPERIMENTS) {
      const message = `${MAX_EXPERIMENTS} experiments already have fault rules on this agent; end one of them`
      throw new LeaseRefused('too-many', 'experiment', message)
    }
    const others = [...this.#held].filter(([name]) => name !== experiment).flatMap(([, held]) => held.rows)
    const members = countPeers(others.map(({ row }) => row)) + countPeers(rows)
    if (members > MAX_MEMBERS) {
      const message = `all rows together would name ${members} peers; ${MAX_MEMBERS} at most`
      throw new LeaseRefused('too-many', 'rows', message)
    }
    const before = new Map(this.#held.get(experiment)?.rows.map(held => [held.row.id, held]))
    const held = rows.map(row => ({
      row,
      endsAt: monotonic(row.endsAt, now),
      startsAt: before.has(row.id) ? before.get(row.id)?.startsAt : startsAt,
    }))
    this.#held.set(experiment, { until: monotonic(until, now), untilWall: until, rows: held })
  }

  /**
   * Extends the lease of the experiment's link rules.
   * @throws LeaseRefused, also when it expired, so that the link rules must be put again
   */
  renew(claim: RunClaim, until: number, now: Now): void {
    this.#check(claim, until, now)
    const held = this.#held.get(claim.experiment)
    if (!held) {
      const message = `${claim.experiment} has no fault rules on this agent: its lease expired or the agent is new; send them again`
      throw new LeaseRefused('unknown', 'experiment', message)
    }
    this.#held.set(claim.experiment, { ...held, until: monotonic(until, now), untilWall: until })
  }

  /** Ends the experiment for good; requests that arrive later are refused. */
  end({ experiment, notAfter }: RunClaim, now: Now): void {
    this.#held.delete(experiment)
    this.#ended.delete(experiment)
    this.#ended.set(experiment, monotonic(notAfter, now))
    dropOldest(this.#ended, MAX_ENDED)
  }

  /** Removes and returns the link rules that have ended. */
  expire(at: number): { readonly experiment: string; readonly row: LinkRow }[] {
    const over: { experiment: string; row: LinkRow }[] = []
    for (const [experiment, held] of [...this.#held]) {
      const left = held.rows.filter(({ endsAt }) => Math.min(endsAt, held.until) > at)
      for (const entry of held.rows) if (!left.includes(entry)) over.push({ experiment, row: entry.row })
      if (held.until <= at) this.#held.delete(experiment)
      else if (left.length < held.rows.length) this.#held.set(experiment, { ...held, rows: left })
    }
    for (const [experiment, until] of [...this.#ended]) if (until <= at) this.#ended.delete(experiment)
    return over
  }

  /** The number of experiments that have a lease. */
  get size(): number {
    return this.#held.size
  }

  /** Returns the link rules in force, in the order of their experiments. */
  active(): ActiveRow[] {
    return [...this.#held].flatMap(([experiment, { until, rows }]) =>
      rows.map(({ row, endsAt, startsAt }) => ({ experiment, row, end: Math.min(endsAt, until), startsAt })),
    )
  }

  /** Returns when the next link rule ends, by the monotonic clock, or Infinity if none is in force. */
  nextEnd(): number {
    const ends = [...this.#held.values()].flatMap(({ until, rows }) => [until, ...rows.map(({ endsAt }) => endsAt)])
    return Math.min(Number.POSITIVE_INFINITY, ...ends)
  }

  /** Returns when the experiment's lease ends, in milliseconds since the epoch, or undefined if it has none. */
  until(experiment: string): number | undefined {
    return this.#held.get(experiment)?.untilWall
  }

  state(): LeasesState {
    return { held: [...this.#held], ended: [...this.#ended] }
  }

  /** Checks that the experiment may have a lease that ends at `until`. @throws LeaseRefused */
  #check(claim: RunClaim, until: number, now: Now): void {
    const { experiment, notAfter } = claim
    if (this.#ended.has(experiment)) {
      throw new LeaseRefused('ended', 'experiment', `${experiment} was ended; a new run needs a new name`)
    }
    if (until > notAfter) throw tooLate('until', 'the lease', until, claim)
    if (until > now.wall + this.#maxLeaseMs) {
      const message = `the lease would last ${until - now.wall} ms; ${this.#maxLeaseMs} ms at most, then renew it`
      throw new LeaseRefused('too-long', 'until', message)
    }
    if (until <= now.wall) {
      const message = `the lease would have ended ${now.wall - until} ms ago; check the clocks of both machines`
      throw new LeaseRefused('too-late', 'until', message)
    }
  }
}

const monotonic = (wall: number, now: Now): number => now.monotonic + (wall - now.wall)

const countPeers = (rows: readonly LinkRow[]): number =>
  rows.reduce((sum, { classes }) => sum + classes.reduce((peers, entry) => peers + entry.peers.length, 0), 0)

function tooLate(field: string, what: string, end: number, { experiment, notAfter }: RunClaim): LeaseRefused {
  const message = `${what} would end ${end - notAfter} ms after the end of ${experiment}`
  return new LeaseRefused('too-late', field, message)
}
