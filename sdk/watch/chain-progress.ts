// Works out whether a chain advances, and if not, why. It uses the age of the last block, the sides of a partition, and
// the consensus rounds of the nodes. The feeds put the result into their pictures, so that the dashboard and the page
// say the same. docs/guides/watch.md states the rules. A *picture* is a feed's snapshot of a testnet.
import { isFinalByVotes } from '../../api/testnet/promises.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { LEAST_WAITS } from '../../chaos/history/chain/block-interval.ts'
import { roundLines } from '../../chaos/history/chain/consensus-rounds.ts'
import {
  boundaryText,
  type ChainPosition,
  lastBoundary,
  nextBoundaries,
  untilText,
} from '../../chaos/model/calendar/calendar.ts'
import { votingPower, type Weights, weightsOf } from '../../chaos/model/chain/quorum.ts'
import type { TestnetFacts } from '../../chaos/model/testnet-facts.ts'
import { blockWithinMs } from '../../chaos/verdict/liveness/halt.ts'
import { age, percentText } from '../../foundation/text/format.ts'
import { expand } from '../../testnet/expand.ts'
import { testnetFacts } from '../../testnet/experiments/facts.ts'
import {
  type CalendarProgress,
  type ChainProgress,
  type CutSide,
  faultsInForce,
  MAX_SHOWN_SIDES,
  type TestnetPicture,
  type WatchedBlock,
  type WatchedNode,
} from './picture.ts'

/** Records when a height was first seen. */
interface Arrival {
  readonly height: number
  readonly at: number
}

/** Follows the pictures of one testnet. */
export class ChainFollower {
  readonly #facts: TestnetFacts
  readonly #names: ReadonlyMap<string | undefined, string>
  /** These are the weights of the last validator set that a node reported, or else those of the file. */
  #weights: Weights
  /** This is the greatest height so far. */
  #height: number | undefined
  /** These are the first and the last time that the height rose. */
  #first: Arrival | undefined
  #last: Arrival | undefined

  /** `validators` includes the attackers, which `facts` lacks. */
  constructor(
    facts: TestnetFacts,
    validators: readonly { name: string; validator?: string | undefined }[] = facts.nodes,
  ) {
    this.#facts = facts
    this.#weights = weightsOf(facts.nodes)
    this.#names = new Map(validators.map(({ name, validator }) => [validator, name]))
  }

  /**
   * Returns the follower of a testnet, or undefined if this version cannot read its document. The screens then show
   * only what the nodes report.
   */
  static of(testnet: Testnet): ChainFollower | undefined {
    try {
      const expanded = expand(testnet)
      const validators = expanded.nodes.filter(({ twinOf }) => !twinOf)
      return new ChainFollower(
        testnetFacts(expanded, {}, () => '', 0),
        validators,
      )
    } catch {
      return undefined
    }
  }

  withProducerNames(blocks: readonly WatchedBlock[]): WatchedBlock[] {
    return blocks.map(block => ({ ...block, producerName: this.#names.get(block.producer) }))
  }

  /** Returns the picture with its `progress`. Call it for each picture in turn. */
  withProgress(picture: TestnetPicture): TestnetPicture {
    const { at, nodes, report } = picture
    this.#noteHeight(report.height?.max, at)
    const members = nodes.find(({ validators }) => validators)?.validators?.members
    if (members) this.#weights = new Map(members.map(({ key, weight }) => [this.#names.get(key) ?? key, weight]))
    const answering = nodes.filter(({ head }) => head !== null)
    const blockAgeMs = this.#blockAgeMs(answering, at)
    const sides = this.#sides(picture, answering)
    const limitMs = this.#limitMs(answering, sides)
    const isHalted = blockAgeMs !== null && blockAgeMs > limitMs
    const aheadMs = Math.max(0, ...nodes.map(node => node.aheadMs ?? 0))
    const progress: ChainProgress = {
      ...(aheadMs > 0 && { aheadMs }),
      blockAgeMs,
      halt: isHalted
        ? `no block for ${age(blockAgeMs)} (the limit is ${age(limitMs)})${this.#cause(answering, sides)}`
        : undefined,
      sides,
      // Rounds are shown only when something is wrong, because even a healthy chain often waits for a missing proposer.
      rounds: isHalted || sides.length > 0 ? roundLines(nodes) : [],
      ...(this.#facts.calendar &&
        report.height && { calendar: this.#calendarAt({ height: report.height.max, time: at + aheadMs }) }),
    }
    return { ...picture, progress }
  }

  #calendarAt(position: ChainPosition): CalendarProgress {
    const { calendar = [], blockIntervalMs } = this.#facts
    const [next] = nextBoundaries(calendar, position, blockIntervalMs)
    return {
      next: next && { name: next.name, distance: untilText(next, position) },
      crossed: calendar.flatMap(entry => lastBoundary(entry, position) ?? []).map(boundaryText),
    }
  }

  #noteHeight(height: number | undefined, at: number): void {
    if (height === undefined || height <= (this.#height ?? -1)) return
    if (this.#height !== undefined) this.#last = { height, at }
    this.#first ??= this.#last
    this.#height = height
  }

  /**
   * Returns the age of the newest head. A block's timestamp may be wrong, so a block that was seen to arrive is no
   * older than its arrival.
   */
  #blockAgeMs(nodes: readonly WatchedNode[], now: number): number | null {
    const last = this.#last
    const ages = nodes.flatMap(({ height, headAgeMs }) => {
      if (headAgeMs === undefined) return []
      return last?.height === height ? Math.min(headAgeMs, now - last.at) : headAgeMs
    })
    return ages.length === 0 ? null : Math.min(...ages)
  }

  /** Returns the longest time between two blocks that the verdict allows; infinite where no block is due. */
  #limitMs(answering: readonly WatchedNode[], sides: readonly CutSide[]): number {
    const { nodes, blockIntervalFrom, blockWithin, emptyBlocks } = this.#facts
    const mustMeasure = blockIntervalFrom === 'measurement' && blockWithin === undefined
    const blockIntervalMs = mustMeasure ? this.#measuredIntervalMs() : this.#facts.blockIntervalMs
    if (!emptyBlocks || blockIntervalMs === undefined) return Number.POSITIVE_INFINITY
    const names = nodes.map(({ name }) => name)
    const able = this.#validators(answering, sides.find(({ hasQuorum }) => hasQuorum)?.members)
    // Missing validators slow a chain. Where the others cannot make blocks at all, more time would not help.
    const { weight, hasQuorum } = votingPower(able, this.#facts, this.#weights)
    const canGrow = this.#needsQuorum ? hasQuorum : weight > 0
    const testnet = { ...this.#facts, blockIntervalMs }
    return blockWithinMs(testnet, this.#weights, canGrow ? able : new Set(names))
  }

  #measuredIntervalMs(): number | undefined {
    const first = this.#first
    const last = this.#last
    if (!first || !last || last.height - first.height < LEAST_WAITS) return undefined
    return (last.at - first.at) / (last.height - first.height)
  }

  /** Whether no block can be made without the quorum. */
  get #needsQuorum(): boolean {
    return this.#facts.finality === 'instant' || this.#facts.blocks === 'leader'
  }

  /** Returns the validators for which the answering nodes vote. With `members`, only nodes in that list count. */
  #validators(answering: readonly WatchedNode[], members?: readonly string[]): Set<string> {
    const all = new Set(answering.map(({ name }) => name))
    const names = members ? all.intersection(new Set(members)) : all
    const voting = this.#facts.nodes.filter(({ name, twin }) => names.has(name) || (twin && names.has(twin.name)))
    return new Set(voting.map(({ name }) => name))
  }

  /** Returns each side of the active partition, with its voting power and whether it has the quorum. */
  #sides(picture: TestnetPicture, answering: readonly WatchedNode[]): CutSide[] {
    const [cut, other] = faultsInForce(picture).filter(({ members = [] }) => members.length > 1)
    const sides = cut?.members ?? []
    if (sides.length > MAX_SHOWN_SIDES) return []
    const counts = Map.groupBy(sides.flat(), name => name)
    // A node that is on no side or on several may pass votes on, and a second cut may divide a side.
    const isClosed = answering.every(({ name }) => counts.get(name)?.length === 1)
    const hasVotes = !other && (this.#needsQuorum || isFinalByVotes(this.#facts.finality))
    return sides.map(members => {
      const { weight, hasQuorum } = votingPower(this.#validators(answering, members), this.#facts, this.#weights)
      const sideNodes = answering.filter(({ name }) => members.includes(name))
      return {
        members,
        power: weight,
        hasQuorum: hasVotes && (hasQuorum || isClosed) ? hasQuorum : null,
        blockAgeMs: this.#blockAgeMs(sideNodes, picture.at),
      }
    })
  }

  /** Returns a clause that explains a halt by the voting power. It is empty if the weights explain nothing. */
  #cause(answering: readonly WatchedNode[], sides: readonly CutSide[]): string {
    if (!this.#needsQuorum) return ''
    const { weight, hasQuorum } = votingPower(this.#validators(answering), this.#facts, this.#weights)
    if (!hasQuorum) return `; only ${percentText(weight)} of the voting power answers`
    return sides.length > 0 && sides.every(side => side.hasQuorum === false) ? '; no side has the quorum' : ''
  }
}
