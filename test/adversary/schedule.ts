// Who produces the next block, and when.

import type { Chance } from '../../foundation/math/chance.ts'
import { shuffled } from '../../foundation/math/random.ts'
import type { Agenda } from './agenda.ts'
import type { SimulatedBlock } from './ledger.ts'
import type { Machine } from './machine.ts'
import type { SimulatedNode } from './node.ts'

export type ScheduleKind = 'lottery' | 'slots' | 'turns' | 'leader'

export interface ScheduleParts {
  readonly kind: ScheduleKind
  readonly agenda: Agenda
  readonly chance: Chance
  readonly machine: Machine
  readonly nodes: readonly SimulatedNode[]
  /** Mean time between blocks, now. */
  readonly intervalMs: () => number
  /** How long the others wait for a missing proposer or leader before one of them steps in. */
  readonly timeoutMs: readonly [number, number]
  /** Returns undefined when the validator cannot make a block. */
  readonly produce: (node: SimulatedNode) => SimulatedBlock | undefined
}

/** The share by which the time of a turn varies. */
const JITTER = 0.1

export class Schedule {
  /** Each chance that a validator had to produce a block. */
  readonly turns: { readonly node: SimulatedNode; readonly at: number; readonly block: SimulatedBlock | undefined }[] =
    []
  /** With this defect nobody steps in for a missing proposer or leader. */
  waitsForProposer = false
  /** The share of the turns that belong to a validator without a node, 0..1. */
  silentShare = 0
  #silentPriority = 0
  /** The validator that had the last turn. */
  last: SimulatedNode | undefined
  readonly #parts: ScheduleParts
  readonly #priorities: number[]

  constructor(parts: ScheduleParts) {
    this.#parts = parts
    this.#priorities = parts.nodes.map(() => 0)
    this.#next(false)
  }

  #next(wasMissed: boolean): void {
    const { kind, agenda, chance, machine, produce } = this.#parts
    agenda.after(this.#waitMs(wasMissed), () => {
      this.#silentPriority += this.silentShare
      if (this.#silentPriority >= 1) {
        this.#silentPriority--
        return this.#next(true)
      }
      let block: SimulatedBlock | undefined
      // A slot passes in true time, and a late proposer misses it.
      const isTooLate = kind === 'slots' && chance.is(machine.share)
      for (const node of this.#candidates(wasMissed)) {
        this.last = node
        block = isTooLate ? undefined : produce(node)
        if (block) break
      }
      this.turns.push({ node: this.last!, at: agenda.now, block })
      this.#next(!block)
    })
  }

  #waitMs(wasMissed: boolean): number {
    const { kind, chance, machine, intervalMs, timeoutMs } = this.#parts
    if (kind === 'slots') return intervalMs()
    if (kind === 'lottery') return machine.stretch(chance.wait(intervalMs()))
    return machine.stretch(
      wasMissed ? chance.between(...timeoutMs) : intervalMs() * chance.between(1 - JITTER, 1 + JITTER),
    )
  }

  /** An election is won by any validator that can make a block. */
  #candidates(wasMissed: boolean): SimulatedNode[] {
    const { kind, nodes, chance } = this.#parts
    if (this.last && (wasMissed ? this.waitsForProposer : kind === 'leader')) return [this.last]
    if (kind === 'leader')
      return shuffled(
        nodes.filter(({ weight }) => weight > 0),
        chance.rng,
      )
    return [kind === 'lottery' ? this.#draw() : this.#rotate()]
  }

  #draw(): SimulatedNode {
    const { nodes, chance } = this.#parts
    let lot = chance.between(0, totalWeight(nodes))
    for (const node of nodes) {
      lot -= node.weight
      if (lot < 0) return node
    }
    return nodes.at(-1)!
  }

  /** The weighted round robin of CometBFT's specification, "Proposer Selection Procedure". */
  #rotate(): SimulatedNode {
    const priorities = this.#priorities
    const validators = this.#parts.nodes.filter(({ weight }) => weight > 0)
    for (const { index, weight } of validators) priorities[index]! += weight
    const next = validators.reduce((a, b) => (priorities[b.index]! > priorities[a.index]! ? b : a))
    priorities[next.index]! -= totalWeight(validators)
    return next
  }
}

export const totalWeight = (nodes: readonly { readonly weight: number }[]): number =>
  nodes.reduce((sum, { weight }) => sum + weight, 0)
