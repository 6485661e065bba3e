// The random choices with which the modules of chaos/faults/ draw their faults for a search. Sizes and moments follow
// studies of real failures: most need only one node cut off (Alquraan et al., OSDI 2018), or a few crashes whose moment
// matters (Gao et al., FSE 2018).
//
// A seed must keep drawing the same experiments, so do not change the order in which random numbers are taken.

import type { SearchKind } from '../../api/results/search.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { secondsText } from '../../foundation/text/format.ts'
import { canSpare, votingPower } from '../model/chain/quorum.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'
import type { TriggerEvent } from '../model/values.ts'

/** What a search knows about the testnet for which it draws faults. */
export interface SearchSpace extends StoragePromises {
  readonly testnet: TestnetFacts
  /** These are the nodes' timers, such as timeouts, after which they behave differently. */
  readonly timersMs: readonly number[]
  /**
   * True if faults last only a few blocks. Most bugs of recovery need a certain moment rather than a long wait, so many
   * short tries find more.
   */
  readonly isBrief?: boolean
  /** This is the longest time that a client has needed from its start to its first answer in the runs so far. */
  readonly startMs?: number
  /** True once a run has shown that the nodes report their consensus rounds. */
  readonly reportsRounds?: boolean | undefined
  /** The chain has most likely passed this height when the stage begins. */
  readonly height?: number
}

/** The field of a fault that says what it does, as a file has it: `{ kill: { wipe: true } }`. */
export type WrittenAction = Readonly<Record<string, object>>

/** A fault without its name and its start. */
export interface FaultDraft {
  readonly action: WrittenAction
  /** This is absent for a fault that chooses among all nodes itself. */
  readonly nodes?: readonly string[]
  /** This is absent for a fault that lasts until the end of the run. */
  readonly durationMs?: number
  /**
   * The fault is injected this many times. If this is set on the first fault of a stage, that fault starts when the
   * stage does. By default the number is drawn, and is mostly 1.
   */
  readonly times?: number
}

/** One way in which a search uses a fault. */
export interface Variant {
  /** `--faults` chooses the variant by this name. */
  readonly kind: SearchKind
  /** This says how often the variant is drawn, compared with the others. Default: 1. */
  readonly weight?: number
  draw(choose: FaultChoices): FaultDraft
  /** May draw a fault that begins a second after this one has ended. */
  afterwards?(choose: FaultChoices, first: FaultDraft): FaultDraft | undefined
  /** These faults are drawn together with this one, at moments that depend on it. */
  readonly meets?: readonly MeetingFault[]
}

/**
 * A fault that begins `offsetMs` after the start of its variant's first fault. If it has an `event`, it waits for the
 * end of the first fault and then for that event at the first fault's nodes, and the offset counts from the event.
 */
export interface MeetingFault {
  readonly kind: SearchKind
  draw(
    choose: FaultChoices,
    first: FaultDraft,
  ): FaultDraft & { readonly offsetMs: number; readonly event?: TriggerEvent }
}

/**
 * How many nodes a fault hits. `spare` is as much weight as the chain can do without, `blocking` is just more than
 * that, and `most` is all validators but one.
 */
export type TargetSize = 'one' | 'spare' | 'blocking' | 'half' | 'most' | 'all'

/** Shorter faults are hardly seen in the samples. */
export const SHORTEST_MS = 2_000
/** A kill may be this short, because only the supervisor has to see that the process has ended. */
const QUICKEST_MS = 200
/** This share of the durations is drawn close to a timer of the nodes. */
const AROUND_TIMER_SHARE = 0.2
/** A fault on links must last this many block intervals to be seen. */
const BRIEF_BLOCKS = 3

/** The random choices that variants share. */
export class FaultChoices {
  readonly chance: Chance
  readonly space: SearchSpace
  /** These are the targets of the previous fault. */
  readonly #before: readonly string[] | undefined

  constructor(chance: Chance, space: SearchSpace, before?: readonly string[]) {
    this.chance = chance
    this.space = space
    this.#before = before
  }

  /** Returns the nodes that run from the start. */
  get present(): RunNode[] {
    return this.space.testnet.nodes.filter(({ joins }) => !joins)
  }

  /**
   * Returns nodes of one of these sizes. A single node is often a target of the previous fault, because many bugs are
   * in recovery.
   */
  nodes(...sizes: TargetSize[]): string[] {
    const { chance, present } = this
    const before = this.#before
    const size = chance.pick(sizes)
    const names = (nodes: readonly RunNode[]): string[] => nodes.map(({ name }) => name)
    if (size === 'all') return names(present)
    if (size === 'one' && before && chance.is(0.5)) return [chance.pick(before)]
    // Only a fault on one node may hit a node that has joined late. A failed stage is repeated alone on a young chain,
    // where that node has not joined yet, and a fault on several nodes must still work there.
    const joined = this.space.testnet.nodes.filter(
      ({ joins }) => (joins?.height ?? Infinity) < (this.space.height ?? 0),
    )
    if (size === 'one' && joined.length > 0 && chance.is(0.3)) return [chance.pick(joined).name]
    if (size === 'one') return chance.is(0.75) ? [this.validator()] : [chance.pick(present).name]
    const chosen = this.#validatorsOfSize(size, this.#validators)
    // The size counts only validators. Each other node is added by chance.
    return names(present.filter(({ name, weight }) => chosen.includes(name) || (weight === 0 && chance.is(0.3))))
  }

  /** Returns as many other validators as the chain can do without. */
  spareBesides(names: readonly string[]): string[] {
    const others = this.#validators.filter(({ name }) => !names.includes(name))
    return this.#validatorsOfSize('spare', others).sort()
  }

  /** Returns as many nodes as the quorum can do without, which may be none. Bootstrap nodes are not among them. */
  unneeded(): string[] {
    const validators = this.spareBesides([])
    const spare = canSpare(validators, this.space.testnet) ? validators : []
    return this.present.flatMap(({ name, weight, role }) =>
      (weight === 0 && role !== 'bootstrap') || spare.includes(name) ? name : [],
    )
  }

  /** Picks random validators whose weight together has this size. It picks one even if that has more weight. */
  #validatorsOfSize(size: Exclude<TargetSize, 'one' | 'all'>, among: readonly RunNode[]): string[] {
    const names = shuffled(among, this.chance.rng).map(({ name }) => name)
    if (size === 'most') return names.slice(0, Math.max(1, names.length - 1))
    const chosen: string[] = []
    for (const name of names) {
      const more = [...chosen, name]
      // For `spare`, the quorum must remain with this validator added. For `blocking`, it must have remained without
      // it, so the last one that is added takes the quorum away.
      const fits =
        size === 'half'
          ? votingPower(new Set(more), this.space.testnet).weight <= 1 / 2
          : canSpare(size === 'spare' ? more : chosen, this.space.testnet)
      if (fits) chosen.push(name)
    }
    return chosen.length > 0 ? chosen : names.slice(0, 1)
  }

  /** Returns the name of a random validator, or of any node if the testnet has no validators. */
  validator(): string {
    return this.chance.pick(this.#validators).name
  }

  /**
   * Returns a duration in milliseconds between `fewest` and `most` block intervals, or one just below or above a timer
   * of the nodes. With `isBrief` it is only a few block intervals. If `fewest` is also 0, it may be so short that a
   * killed process is back while its peers are still in the same round, as under a service manager.
   */
  duration(fewest: number, most: number): number {
    const { chance, space } = this
    if (space.isBrief && fewest === 0) return chance.logarithmic(QUICKEST_MS, this.blocks(BRIEF_BLOCKS))
    if (space.isBrief)
      return chance.between(
        Math.max(SHORTEST_MS, this.blocks(Math.min(fewest, BRIEF_BLOCKS))),
        this.blocks(BRIEF_BLOCKS + 1),
      )
    const timers = space.timersMs.filter(ms => ms >= this.blocks(fewest))
    if (timers.length > 0 && chance.is(AROUND_TIMER_SHARE)) return chance.pick(timers) * chance.pick([0.9, 1.1, 1.3])
    return chance.logarithmic(Math.max(SHORTEST_MS, this.blocks(fewest)), this.blocks(most))
  }

  /**
   * Works like `duration`, but returns at least eight block intervals. That lets a node fall far enough behind to sync,
   * or start and then sign some blocks.
   */
  longDuration(fewest: number, most: number): number {
    return Math.max(this.duration(fewest, most), this.blocks(8))
  }

  /**
   * Returns the time of `count` blocks. A block counts as at least 750 ms, because the timeouts that a fault should set
   * off do not shrink with the block interval.
   */
  blocks(count: number): number {
    return count * Math.max(750, this.space.testnet.blockIntervalMs)
  }

  get #validators(): RunNode[] {
    const validators = this.present.filter(({ weight }) => weight > 0)
    return validators.length > 0 ? validators : this.present
  }
}

export const anySize: TargetSize[] = ['one', 'one', 'spare', 'blocking', 'half', 'all']

/**
 * Returns a variant's `draw` for this action, on nodes of one of these sizes, for a number of block intervals in this
 * range.
 */
export const faultOn =
  (sizes: TargetSize[], [fewest, most]: [number, number], action: (choose: FaultChoices) => WrittenAction) =>
  (choose: FaultChoices): FaultDraft => ({
    action: action(choose),
    nodes: choose.nodes(...sizes),
    durationMs: choose.duration(fewest, most),
  })

/** Returns a `stagger` field in three of ten draws, and no field otherwise. */
export const inTurn = (choose: FaultChoices) =>
  choose.chance.is(0.3) ? { stagger: tenthsText(choose.chance.between(500, choose.blocks(3))) } : {}

/** Writes a duration to a tenth of a second. */
export const tenthsText = (ms: number): string => secondsText(Math.round(ms / 100) * 100)

/** What the nodes promise beyond the description of their chain. */
export interface StoragePromises {
  /** True if a node works again without a restart once its disk does. */
  readonly recoversFromFailedWrites: boolean
  /** True if a node starts with a log that ends in the middle of a record. */
  readonly repairsTornLogs?: boolean
  /** A node repairs by itself the damage to files that match these globs. */
  readonly repairs: readonly string[]
  /** True if a validator that has lost its data still never signs twice. */
  readonly signsSafelyAfterWipe: boolean
  /** True if the protocol assumes that no node's clock is more than a minute behind. */
  readonly boundsClockLag?: boolean
  /** True if a chain whose validators change keeps a validator however long it is away. */
  readonly keepsAbsentValidators?: boolean
  /** True if a validator that has the quorum by itself makes blocks without any peer. */
  readonly startsAlone?: boolean
  /** True if the nodes serve snapshots whose files they do not sync, so that they need not survive a power loss. */
  readonly needsPower?: boolean
  /** If some nodes lack old blocks, these are the nodes from which any other can catch up. */
  readonly keepers?: readonly string[] | undefined
  /** True if the other nodes delete blocks, which a keeper that falls behind may need. */
  readonly prunesBlocks?: boolean
  /** True if a node joins by a state sync, which it gives up when no peer answers. */
  readonly joinsBySnapshot?: boolean
  /**
   * If this many nodes have lost their data and reach only each other, they wait `ms` for the rest and then begin
   * another chain.
   */
  readonly waitTogether?: { readonly nodes: number; readonly ms: number }
}
