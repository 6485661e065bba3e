// The random choices with which the modules of chaos/faults draw their faults. Sizes and moments follow studies of real failures: most
// need one node cut off (Alquraan et al., OSDI 2018), or a few crashes whose moment matters (Gao et al., FSE 2018).

import type { SearchKind } from '../../api/results/search.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import { secondsText } from '../../foundation/text/format.ts'
import { canSpare, votingPower } from '../model/chain/quorum.ts'
import type { RunNode, TestnetFacts } from '../model/testnet-facts.ts'
import type { TriggerEvent } from '../model/values.ts'

export interface SearchSpace extends StoragePromises {
  readonly testnet: TestnetFacts
  /** Times after which the nodes behave differently, in milliseconds. */
  readonly timersMs: readonly number[]
  /** Whether faults last only a few blocks. Most bugs of recovery need a certain moment and not a long wait, so many tries find more. */
  readonly isBrief?: boolean
  /** The longest time that a client has needed from its start to its first answer, as far as runs have shown it. */
  readonly startMs?: number
  /** Whether a run has shown that the nodes report their consensus rounds. */
  readonly reportsRounds?: boolean | undefined
  /** A height that the chain has most likely passed when the stage begins. */
  readonly height?: number
}

/** The field of a fault that says what it does, as a file has it: `{ kill: { wipe: true } }`. */
export type WrittenAction = Readonly<Record<string, object>>

/** A fault without its name and its start. */
export interface FaultDraft {
  readonly action: WrittenAction
  /** Absent for a fault that chooses among all nodes itself. */
  readonly nodes?: readonly string[]
  /** Absent for a fault that lasts until the end of the run. */
  readonly durationMs?: number
  /** How often it is injected. With this, the first fault of a stage begins with it. Default: drawn, and mostly once. */
  readonly times?: number
}

/** One way in which a search uses a fault. */
export interface Variant {
  /** The name by which `--faults` chooses it. */
  readonly kind: SearchKind
  /** How often it is drawn, compared with the others. Default: 1. */
  readonly weight?: number
  draw(choose: FaultChoices): FaultDraft
  /** May draw a fault that begins a second after this one has ended. */
  afterwards?(choose: FaultChoices, first: FaultDraft): FaultDraft | undefined
  /** The faults that must meet this one. */
  readonly meets?: readonly MeetingFault[]
}

/** A fault that begins `offsetMs` after the start of the first fault of its variant. With `event`, the offset counts from that event at the first fault's nodes, after its end. */
export interface MeetingFault {
  readonly kind: SearchKind
  draw(
    choose: FaultChoices,
    first: FaultDraft,
  ): FaultDraft & { readonly offsetMs: number; readonly event?: TriggerEvent }
}

/** `spare`: as much weight as the chain can do without. `blocking`: just more than that. `most`: all but one validator. */
export type TargetSize = 'one' | 'spare' | 'blocking' | 'half' | 'most' | 'all'

/** Shorter faults are hardly seen in the samples. */
export const SHORTEST_MS = 2_000
/** Only the supervisor has to see that a process has ended. */
const QUICKEST_MS = 200
const AROUND_TIMER_SHARE = 0.2
/** A fault of links must last so many block intervals to be seen. */
const BRIEF_BLOCKS = 3

/** The random choices that variants share. */
export class FaultChoices {
  readonly chance: Chance
  readonly space: SearchSpace
  /** The targets of the fault before. */
  readonly #before: readonly string[] | undefined

  constructor(chance: Chance, space: SearchSpace, before?: readonly string[]) {
    this.chance = chance
    this.space = space
    this.#before = before
  }

  /** The nodes that run from the start. */
  get present(): RunNode[] {
    return this.space.testnet.nodes.filter(({ joins }) => !joins)
  }

  /** Returns nodes of one of these sizes. Often they are those of the fault before, because recovery is where the bugs are. */
  nodes(...sizes: TargetSize[]): string[] {
    const { chance, present } = this
    const before = this.#before
    const size = chance.pick(sizes)
    const names = (nodes: readonly RunNode[]): string[] => nodes.map(({ name }) => name)
    if (size === 'all') return names(present)
    if (size === 'one' && before && chance.is(0.5)) return [chance.pick(before)]
    // Only a fault on one node hits a late one, because the stage must also work on a young chain when it is tried again.
    const joined = this.space.testnet.nodes.filter(
      ({ joins }) => (joins?.height ?? Infinity) < (this.space.height ?? 0),
    )
    if (size === 'one' && joined.length > 0 && chance.is(0.3)) return [chance.pick(joined).name]
    if (size === 'one') return chance.is(0.75) ? [this.validator()] : [chance.pick(present).name]
    const chosen = this.#validatorsOfSize(size, this.#validators)
    return names(present.filter(({ name, weight }) => chosen.includes(name) || (weight === 0 && chance.is(0.3))))
  }

  /** Returns as many other validators as the chain can do without. */
  spareBesides(names: readonly string[]): string[] {
    const others = this.#validators.filter(({ name }) => !names.includes(name))
    return this.#validatorsOfSize('spare', others).sort()
  }

  /** Returns as many nodes as the quorum can do without, which may be none. Bootstrap nodes are not among them. */
  unneeded(): string[] {
    const some = this.spareBesides([])
    const spare = canSpare(some, this.space.testnet) ? some : []
    return this.present.flatMap(({ name, weight, role }) =>
      (weight === 0 && role !== 'bootstrap') || spare.includes(name) ? name : [],
    )
  }

  #validatorsOfSize(size: Exclude<TargetSize, 'one' | 'all'>, among: readonly RunNode[]): string[] {
    const names = shuffled(among, this.chance.rng).map(({ name }) => name)
    if (size === 'most') return names.slice(0, Math.max(1, names.length - 1))
    const chosen: string[] = []
    for (const name of names) {
      const more = [...chosen, name]
      const fits =
        size === 'half'
          ? votingPower(new Set(more), this.space.testnet).weight <= 1 / 2
          : canSpare(size === 'spare' ? more : chosen, this.space.testnet)
      if (fits) chosen.push(name)
    }
    return chosen.length > 0 ? chosen : names.slice(0, 1)
  }

  validator(): string {
    return this.chance.pick(this.#validators).name
  }

  /**
   * Returns a duration between so many block intervals, or one just below or above a timer of the nodes. A brief one takes only a few.
   * From 0, it may be so short that the peers of a process are still in the same round when it is back, as under a service manager.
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

  /** Works like `duration`, but even a brief one lets a node fall far enough behind to sync, or start and then sign some blocks. */
  longDuration(fewest: number, most: number): number {
    return Math.max(this.duration(fewest, most), this.blocks(8))
  }

  /** Returns the time of so many blocks. Timeouts do not shrink with the block interval, so a fast chain counts as a slower one. */
  blocks(count: number): number {
    return count * Math.max(750, this.space.testnet.blockIntervalMs)
  }

  get #validators(): RunNode[] {
    const validators = this.present.filter(({ weight }) => weight > 0)
    return validators.length > 0 ? validators : this.present
  }
}

export const anySize: TargetSize[] = ['one', 'one', 'spare', 'blocking', 'half', 'all']

/** A fault with this action on nodes of these sizes, for a number of block intervals in this range. */
export const faultOn =
  (sizes: TargetSize[], [fewest, most]: [number, number], action: (choose: FaultChoices) => WrittenAction) =>
  (choose: FaultChoices): FaultDraft => ({
    action: action(choose),
    nodes: choose.nodes(...sizes),
    durationMs: choose.duration(fewest, most),
  })

/** Sometimes gives a `stagger`. */
export const inTurn = (choose: FaultChoices) =>
  choose.chance.is(0.3) ? { stagger: tenthsText(choose.chance.between(500, choose.blocks(3))) } : {}

/** Writes a duration to a tenth of a second. */
export const tenthsText = (ms: number): string => secondsText(Math.round(ms / 100) * 100)

/** What the nodes promise beyond the description of their chain. */
export interface StoragePromises {
  /** Whether a node works again without a restart when its disk does. */
  readonly recoversFromFailedWrites: boolean
  /** Whether a node starts with a log that ends within a record. */
  readonly repairsTornLogs?: boolean
  /** Globs of the files whose damage a node repairs by itself. */
  readonly repairs: readonly string[]
  /** Whether a validator that has lost its data still never signs twice. */
  readonly signsSafelyAfterWipe: boolean
  /** Whether the protocol assumes that the clock of every node is at most a minute behind. */
  readonly boundsClockLag?: boolean
  /** Whether a chain whose validators change keeps one that is away, for however long. */
  readonly keepsAbsentValidators?: boolean
  /** Whether a validator that alone has the quorum makes blocks without any peer. */
  readonly startsAlone?: boolean
  /** The nodes serve snapshots, whose files they do not sync. */
  readonly needsPower?: boolean
  /** Where some nodes lack old blocks: those from which any other can catch up. */
  readonly keepers?: readonly string[] | undefined
  /** Whether the others delete blocks, which a keeper that falls behind may need. */
  readonly prunesBlocks?: boolean
  /** Whether a node joins by a state sync, which it gives up when no peer answers. */
  readonly joinsBySnapshot?: boolean
  /** So many nodes that have lost their data and reach only each other wait so long for the rest, before they begin another chain. */
  readonly waitTogether?: { readonly nodes: number; readonly ms: number }
}
