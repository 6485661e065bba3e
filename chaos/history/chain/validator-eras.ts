// Collects the validator sets that nodes report into one list of eras. An era is a range of heights that one set signs.
// validator-sets.ts answers the judge's questions from that list.

import { can } from '../../../api/abilities.ts'
import type { RunRecord, Sample } from '../../journal/record.ts'
import type { Weights } from '../../model/chain/quorum.ts'
import type { RunRound } from '../rounds.ts'

export interface ValidatorEra {
  /**
   * The set is known to sign these heights, and may have signed others. While it has signed no block yet, `toHeight` is
   * below `fromHeight`.
   */
  readonly fromHeight: number
  readonly toHeight: number
  /**
   * When the runner first received the set, so the chain certainly had it by then. The time of the sample would not do,
   * because a sidecar dates a sample by its last complete poll, and the set may come from a later poll.
   */
  readonly at: number
  /** Equal sets are the same object. */
  readonly weights: Weights
}

/** One set with its first height, as one or more nodes have reported it. */
interface SetReport extends Omit<ValidatorEra, 'toHeight'> {
  /** The nodes that have not replaced this report by a contradicting one, each with its highest head under this set. */
  readonly heads: Map<string, number>
}

/** Collects the sets that nodes report, as their samples come. */
export class EraLog {
  readonly #testnet: RunRecord['testnet']
  readonly #nameByKey: ReadonlyMap<string | undefined, string>
  readonly #reports = new Map<string, SetReport>()
  readonly #currentByNode = new Map<string, SetReport>()
  /** The nodes of a large testnet share their lists, so each list is read once. */
  readonly #byList = new Map<unknown, { readonly weights: Weights; readonly number: number }>()
  /** The distinct sets by their content, each with a serial number. */
  readonly #byText = new Map<string, { readonly weights: Weights; readonly number: number }>()

  constructor(testnet: RunRecord['testnet']) {
    this.#testnet = testnet
    this.#nameByKey = new Map(testnet.nodes.map(({ name, validator }) => [validator, name]))
  }

  /** Notes the set in a sample, if it has one, and how far the node's head has come under its current set. */
  add({ node, at, status }: Omit<Sample, 'round'>): void {
    if (!status) return
    if (status.validators) {
      const { fromHeight, members } = status.validators
      const { weights, number } = this.#byList.getOrInsertComputed(members, () => {
        const voters = members.filter(({ weight }) => weight > 0)
        const weights = new Map(voters.map(({ key, weight }) => [this.#nameByKey.get(key) ?? key, weight]))
        return this.#byText.getOrInsert(`${[...weights].sort()}`, { weights, number: this.#byText.size })
      })
      const first = { fromHeight, at: status.validatorsAt ?? at, weights, heads: new Map() }
      this.#setCurrentReport(node, this.#reports.getOrInsert(`${fromHeight} ${number}`, first))
    }
    const heads = this.#currentByNode.get(node)?.heads
    heads?.set(node, Math.max(heads.get(node) ?? 0, status.head.height))
  }

  /**
   * Makes a report the node's current one. If the set differs from the node's previous one, the previous report no
   * longer counts for the heights of the new one, as after a reorg.
   */
  #setCurrentReport(node: string, report: SetReport): void {
    const old = this.#currentByNode.get(node)
    this.#currentByNode.set(node, report)
    if (!old || old.weights === report.weights) return
    if (report.fromHeight <= old.fromHeight) old.heads.delete(node)
    else old.heads.set(node, Math.min(old.heads.get(node) ?? 0, report.fromHeight - 1))
  }

  /**
   * Returns the eras by height, or a single era if all sets are equal. Nodes may contradict each other, and then the
   * majority counts: a set from height 50 is left out if more nodes reached 50 under the previous set than reported it.
   */
  list(): ValidatorEra[] {
    // Of two reports from one height, the one that all its nodes have taken back comes first, so the other replaces it.
    const inOrder = [...this.#reports.values()].sort(
      (a, b) => a.fromHeight - b.fromHeight || Math.sign(a.heads.size) - Math.sign(b.heads.size),
    )
    const eras: ValidatorEra[] = []
    /** The highest head of each node under the set of the last era. */
    const reached = new Map<string, number>()
    for (const { heads, ...era } of inOrder) {
      if (era.weights !== eras.at(-1)?.weights) {
        if ([...reached.values()].filter(height => height >= era.fromHeight).length > heads.size) continue
        reached.clear()
      }
      for (const [node, height] of heads) reached.set(node, Math.max(height, reached.get(node) ?? 0))
      eras.push({ ...era, toHeight: Math.max(era.fromHeight - 1, ...reached.values()) })
    }
    const [first] = eras
    if (!first || this.#hasOtherNames(eras)) return []
    if (eras.some(({ weights }) => weights !== first.weights)) return eras
    const toHeight = eras.reduce((most, era) => Math.max(most, era.toHeight), 0)
    return [{ ...first, toHeight }]
  }

  /**
   * Returns whether the chain began with the validators of the file, but calls them all by names that Trellis does not
   * know. Such sets cannot be matched to nodes, so `list` drops them, and the weights of the file count.
   */
  #hasOtherNames(eras: readonly ValidatorEra[]): boolean {
    const { nodes } = this.#testnet
    return can(this.#testnet, 'members') && !eras.some(({ weights }) => nodes.some(({ name }) => weights.has(name)))
  }
}

/**
 * Returns a function that lists the sets which rounds show, by height. The last one is the newest. It reads each round
 * once, so the rounds of a later call must begin with those of the earlier ones.
 */
export function eraReader(testnet: RunRecord['testnet']): (rounds: readonly RunRound[]) => ValidatorEra[] {
  const log = new EraLog(testnet)
  let read = 0
  return rounds => {
    for (const { at, digests } of rounds.slice(read))
      for (const [node, status] of digests) log.add({ node, at, status })
    read = rounds.length
    return log.list()
  }
}
