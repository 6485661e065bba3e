// The replicated state, and the rotation of proposers that follows from it.
import { type Block, hashOf } from '../chain/block.ts'

/** The weight of each validator, by its key. */
export type Weights = Record<string, number>

export interface LifeBlock extends Block {
  /** The root of the state after the parent. */
  readonly parentRoot?: string
  /** The signers of the parent that the proposer knew. */
  readonly parentSigners?: readonly string[]
}

export interface State {
  height: number
  /** The day of the last block, or null before the first one. */
  day: number | null
  /** The set that decides the next block. */
  validators: Weights
  /** The set that the commands so far have chosen for the next epoch. */
  candidates: Weights
  /** The validator sets of the last epochs, by the number of the epoch. */
  pastSets: Record<number, Weights>
  /** The validator with the highest priority proposes, as in Tendermint. */
  priorities: Record<string, number>
  /** The seed breaks ties between priorities. */
  seed: string
  ceremony: { status: 'open' | 'succeeded' | 'failed'; contributors: string[] }
  /** What each validator has earned. It gets them as its balance when its unbonding ends. */
  rewards: Record<string, number>
  balances: Record<string, number>
  treasury: number
  /** When the unbonding of each former validator ends, in milliseconds. */
  unbonding: Record<string, number>
  /** The last height of protocol 1, if a command has scheduled the upgrade. */
  upgradeHeight: number | null
}

export const genesisState = (validators: Weights): State => ({
  height: 0,
  day: null,
  validators: { ...validators },
  candidates: { ...validators },
  pastSets: {},
  priorities: {},
  seed: hashOf(validators),
  ceremony: { status: 'open', contributors: [] },
  rewards: {},
  balances: {},
  treasury: 0,
  unbonding: {},
  upgradeHeight: null,
})

/** Returns the weight of these keys together. A key outside the set weighs nothing. */
export const weightOf = (weights: Weights, keys = Object.keys(weights)): number =>
  keys.reduce((sum, key) => sum + (weights[key] ?? 0), 0)

export function credit(accounts: Record<string, number>, key: string, amount: number): void {
  accounts[key] = (accounts[key] ?? 0) + amount
}

/** Returns the next proposer, and advances the priorities by one turn. */
export function takeTurn(priorities: Record<string, number>, weights: Weights, seed: string): string {
  const keys = Object.keys(weights).sort()
  const start = Number.parseInt(seed.slice(0, 8), 16) % keys.length
  const order = [...keys.slice(start), ...keys.slice(0, start)]
  for (const [key, weight] of Object.entries(weights)) credit(priorities, key, weight)
  const priorityOf = (key: string): number => priorities[key] ?? 0
  const proposer = order.reduce((best, key) => (priorityOf(key) > priorityOf(best) ? key : best))
  credit(priorities, proposer, -weightOf(weights))
  return proposer
}
