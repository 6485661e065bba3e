// The transactions with which operators govern the chain. The id of such a transaction spells out its command.
import { randomUUID } from 'node:crypto'
import type { State } from './state.ts'

const MAX_WEIGHT = 1_000_000
const kinds = ['join', 'leave', 'weight', 'upgrade'] as const

export interface Command {
  readonly kind: (typeof kinds)[number]
  /** The validator that the command is about. `upgrade` ignores it. */
  readonly key: string
  /** A weight, or with `upgrade` a height. `leave` ignores it. */
  readonly amount: number
}

/** Returns a new id at each call, so that an operator can repeat a command. */
export const encodeCommand = ({ kind, key, amount }: Command): string => [kind, key, amount, randomUUID()].join(':')

/** Returns undefined for a plain transaction. */
export function decodeCommand(id: string): Command | undefined {
  const [word, key, amount] = id.split(':')
  const kind = kinds.find(known => known === word)
  return kind && key ? { kind, key, amount: Number(amount) } : undefined
}

/** Returns why the command cannot be executed in the next block, or undefined if it can. */
export function refusalOf(state: State, { kind, key, amount }: Command): string | undefined {
  if (kind === 'upgrade') {
    if (state.upgradeHeight !== null) return `an upgrade is already scheduled for height ${state.upgradeHeight}`
    const isAhead = Number.isInteger(amount) && amount > state.height + 1
    return isAhead ? undefined : `the height must be a whole number above ${state.height + 1}`
  }
  const isCandidate = Object.hasOwn(state.candidates, key)
  if (kind === 'join' && isCandidate) return `${key} has already joined`
  if (kind !== 'join' && !isCandidate) return `${key} has not joined, or has already left`
  if (kind === 'leave') return Object.keys(state.candidates).length > 1 ? undefined : 'the last validator cannot leave'
  const isWeight = Number.isInteger(amount) && amount >= 1 && amount <= MAX_WEIGHT
  return isWeight ? undefined : `the weight must be a whole number from 1 to ${MAX_WEIGHT}`
}

/** A command that is refused stays in its block, and changes nothing. */
export function executeCommand(state: State, command: Command): void {
  if (refusalOf(state, command) !== undefined) return
  if (command.kind === 'upgrade') state.upgradeHeight = command.amount
  else if (command.kind === 'leave') delete state.candidates[command.key]
  else state.candidates[command.key] = command.amount
}
