// Who produces the next block, and when.

import type { Chance } from '../../foundation/chance.ts'
import type { Agenda } from './agenda.ts'
import type { SimulatedBlock } from './ledger.ts'
import type { SimulatedNode } from './node.ts'

export type ScheduleKind = 'lottery' | 'slots' | 'turns'

export interface ScheduleParts {
  readonly kind: ScheduleKind
  readonly agenda: Agenda
  readonly chance: Chance
  readonly nodes: readonly SimulatedNode[]
  /** Mean time between blocks, now. */
  readonly intervalMs: () => number
  /** Returns undefined when the validator cannot make a block. */
  readonly produce: (node: SimulatedNode) => SimulatedBlock | undefined
}

/** How long the next validator waits for a missing one before it steps in. */
const TURN_TIMEOUT_MS = [500, 3_000] as const

export class Schedule {
  /** Each chance that a validator had to produce a block. */
  readonly turns: { readonly node: SimulatedNode; readonly at: number; readonly block: SimulatedBlock | undefined }[] =
    []
  readonly #parts: ScheduleParts
  readonly #priorities: number[]

  constructor(parts: ScheduleParts) {
    this.#parts = parts
    this.#priorities = parts.nodes.map(() => 0)
    this.#next(false)
  }

  #next(wasMissed: boolean): void {
    const { kind, agenda, chance, intervalMs, produce } = this.#parts
    const timeoutMs = kind === 'turns' && wasMissed ? chance.between(...TURN_TIMEOUT_MS) : undefined
    agenda.after(kind === 'lottery' ? chance.wait(intervalMs()) : (timeoutMs ?? intervalMs()), () => {
      const node = kind === 'lottery' ? this.#draw() : this.#rotate()
      const block = produce(node)
      this.turns.push({ node, at: agenda.now, block })
      this.#next(!block)
    })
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
