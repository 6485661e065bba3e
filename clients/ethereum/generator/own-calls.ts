// Chooses who calls a function of the user's own contracts, at which address, and with which arguments. It learns from
// the values in the events and results of earlier *drafts*, which are generated transactions or simulations. Pure.

import type { Draft, GeneratorOptions } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import { accountPlaceholder, accountRoles } from './accounts.ts'
import { ArgumentChoice, type ShownDraft } from './arguments.ts'
import type { EthereumContent } from './content.ts'
import type { AbiValue, OwnContracts, OwnFunction } from './own-contracts.ts'
import { sizeBetween } from './random-values.ts'

/** This account deploys the contracts, so it is usually their owner. */
const OWNER = accountRoles.plain.indexes[0]
/**
 * A contract that exists is deployed again in this share of the draws, because a call may pause it for good, and a
 * reorg may take it away.
 */
const REDEPLOYMENT_SHARE = 0.2
/** This share of the calls follows up on an earlier one. */
const FOLLOW_UP_SHARE = 0.6

/** What a draft that has succeeded showed in its events or in its result. */
export interface DraftShowing {
  readonly values: readonly AbiValue[]
  /** The generator's accounts among the values. */
  readonly accounts: readonly number[]
}

/**
 * A precedent is an earlier draft. A call that follows up on it goes to the same address, from one of its parties, with
 * its values.
 */
interface Precedent extends ShownDraft {
  readonly address: string
  readonly parties: readonly number[]
}

export class OwnCallChoice {
  readonly #own: OwnContracts
  readonly #arguments: ArgumentChoice
  /** This pool and the next one are keyed by the name of the contract. */
  readonly #deployed = new ValuePool()
  readonly #precedents = new ValuePool<Precedent>()

  constructor(own: OwnContracts, options: GeneratorOptions) {
    this.#own = own
    this.#arguments = new ArgumentChoice(options)
  }

  /**
   * Learns from a draft that has succeeded in a block, or from the simulation of a function that only reads. A draft
   * from a block still has its placeholders, so `content.to` may be a text such as `{3.contract}`.
   */
  learn({ label, type, from = OWNER, content }: Draft, { values, accounts }: DraftShowing, isInBlock: boolean): void {
    const called = this.#own.find(type)
    if (!called || !(isInBlock || called.isView)) return
    const { name } = called.contract
    const address = called.isConstructor ? `{${label}.contract}` : String(content.to)
    if (called.isConstructor) this.#deployed.add(name, address)
    this.#arguments.learn({ label, values })
    // Only drafts in blocks become precedents. There are many more results of simulations than events, and they would
    // push the events out.
    if (isInBlock && values.length > 0)
      this.#precedents.add(name, { label, values, address, parties: accounts.length > 0 ? accounts : [from] })
  }

  /** Returns whether the function can be called now. `senders` are the accounts that can send. */
  isPossible(called: OwnFunction, senders: readonly number[], chance: Chance): boolean {
    const exists = this.#addressesOf(called).length > 0
    if (!called.isConstructor) return exists && senders.length > 0
    return senders.includes(OWNER) && (!exists || chance.is(REDEPLOYMENT_SHARE))
  }

  /** Returns a call of a function for which `isPossible` holds. */
  callOf(called: OwnFunction, senders: readonly number[], chance: Chance): { from: number; content: EthereumContent } {
    const { contract, isConstructor, isPayable } = called
    const isFollowUp = !isConstructor && chance.is(FOLLOW_UP_SHARE)
    const precedent = isFollowUp ? this.#precedents.pick(contract.name, chance) : undefined
    const wanted = precedent?.parties ?? (isConstructor || chance.is(0.4) ? [OWNER] : [])
    const from = chance.pick(wanted.filter(account => senders.includes(account))) ?? chance.pick(senders)
    const args = this.#arguments.argumentsOf(called, {
      chance,
      precedent,
      sender: accountPlaceholder(from),
      accounts: accountRoles.plain.indexes.map(accountPlaceholder),
      contracts: [...new Set(this.#own.functions.flatMap(each => this.#addressesOf(each).slice(0, 1)))],
    })
    const content = {
      ...(!isConstructor && { to: precedent?.address ?? this.#anyAddressOf(called, chance) }),
      args: args as EthereumContent['args'],
      ...(isPayable && { value: chance.is(0.1) ? 0 : sizeBetween(chance, 1, 1e12) }),
    }
    return { from, content }
  }

  /** Returns the addresses of the function's contract, the oldest first. */
  #addressesOf({ contract }: OwnFunction): string[] {
    return contract.address ? [contract.address] : this.#deployed.values(contract.name)
  }

  #anyAddressOf(called: OwnFunction, chance: Chance): string | undefined {
    // The oldest contract has the most state, and the newest is the least likely to have been paused by a call.
    return this.#addressesOf(called).at(chance.is(0.6) ? 0 : -1)
  }
}
