// Executes final blocks. Each step is a method, so that a planted bug can replace it.
import { hashOf } from '../chain/block.ts'
import { CEREMONY_BLOCKS, closesEpoch, dayOf, epochOf, KEPT_EPOCHS, positionOf, UNBONDING_MS } from './calendar.ts'
import { decodeCommand, executeCommand } from './commands.ts'
import { credit, type LifeBlock, type State, takeTurn, type Weights, weightOf } from './state.ts'

export type Protocol = 1 | 2

const BLOCK_REWARDS: Readonly<Record<Protocol, number>> = { 1: 1, 2: 2 }
const FEES = { plain: 1, command: 10 }
const DAILY_INFLATION = 1_000
/** The ceremony succeeds if more than this share of the weight contributes. */
const CEREMONY_SHARE = 4 / 5

export class Ledger {
  state: State
  readonly #haltHeight: number

  /** `haltHeight` is the height of an upgrade that the operators have agreed on outside the chain, or Infinity. */
  constructor(state: State, haltHeight: number) {
    this.state = state
    this.#haltHeight = haltHeight
  }

  get root(): string {
    return hashOf(this.state)
  }

  /** The last height of protocol 1. It is Infinity while no upgrade is planned. */
  get upgradeHeight(): number {
    return Math.min(this.#haltHeight, this.state.upgradeHeight ?? Number.POSITIVE_INFINITY)
  }

  protocolAt(height: number): Protocol {
    return height > this.upgradeHeight ? 2 : 1
  }

  /** @throws Error if the validators had another state than this node before the block */
  apply(block: LifeBlock): void {
    const { state, root } = this
    if (block.parentRoot !== root) {
      throw new Error(`wrong state root before block ${block.height}: expected ${block.parentRoot}, got ${root}`)
    }
    takeTurn(state.priorities, state.validators, state.seed)
    this.beginDay(dayOf(block.time))
    for (const [key, endsAt] of Object.entries(state.unbonding)) if (block.time >= endsAt) this.endUnbonding(key)
    credit(state.rewards, block.producer, BLOCK_REWARDS[this.protocolAt(block.height)])
    for (const id of block.transactions) this.executeTransaction(id)
    this.advanceCeremony(block)
    if (closesEpoch(block.height)) this.closeEpoch(block)
    state.height = block.height
  }

  /** The treasury also gets the inflation of days without a block. */
  beginDay(day: number): void {
    const { state } = this
    state.treasury += DAILY_INFLATION * (day - (state.day ?? day))
    state.day = day
  }

  endUnbonding(key: string): void {
    const { balances, rewards, unbonding } = this.state
    credit(balances, key, rewards[key] ?? 0)
    delete rewards[key]
    delete unbonding[key]
  }

  feeOf(id: string): number {
    return decodeCommand(id) ? FEES.command : FEES.plain
  }

  executeTransaction(id: string): void {
    this.state.treasury += this.feeOf(id)
    const command = decodeCommand(id)
    if (command) executeCommand(this.state, command)
  }

  advanceCeremony({ height, parentSigners = [] }: LifeBlock): void {
    const { ceremony, validators } = this.state
    // The parent of the first block belongs to the epoch before.
    if (ceremony.status !== 'open' || positionOf(height) === 1) return
    ceremony.contributors = [...new Set([...ceremony.contributors, ...parentSigners])].sort()
    if (positionOf(height) < CEREMONY_BLOCKS) return
    const share = weightOf(validators, ceremony.contributors) / weightOf(validators)
    ceremony.status = share > CEREMONY_SHARE ? 'succeeded' : 'failed'
  }

  closeEpoch({ height, time }: LifeBlock): void {
    const { state } = this
    const epoch = epochOf(height)
    this.payValidators(state.validators)
    state.pastSets[epoch] = state.validators
    delete state.pastSets[epoch - KEPT_EPOCHS]
    state.seed = this.nextSeed(epoch)
    state.ceremony = { status: 'open', contributors: [] }
    this.changeValidators({ ...state.candidates }, time)
  }

  payValidators(validators: Weights): void {
    for (const [key, weight] of Object.entries(validators)) credit(this.state.rewards, key, weight)
  }

  /** After a failed ceremony the seed follows from the old one alone. */
  nextSeed(epoch: number): string {
    const { seed, ceremony } = this.state
    return hashOf([seed, epoch, ceremony.status === 'succeeded' ? ceremony.contributors : []])
  }

  changeValidators(next: Weights, timeMs: number): void {
    const { state } = this
    for (const key of Object.keys(state.validators)) if (!(key in next)) state.unbonding[key] = timeMs + UNBONDING_MS
    for (const key of Object.keys(next)) delete state.unbonding[key]
    if (hashOf(next) !== hashOf(state.validators)) state.priorities = {}
    state.validators = next
  }
}
