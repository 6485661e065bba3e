// The accounts of the generator. Each has one role, because a mempool has other rules for accounts that send blobs or
// have code. Pure.

import { ImpossibleDraft } from '../../generator/ledger.ts'
import { deriveEthereumAccounts, type EthereumAccount, type EthereumAccounts } from '../preset/accounts.ts'

/** Each role has the indexes of its accounts, and the number of transactions that one account may have pending. */
export const accountRoles = {
  plain: { indexes: [0, 1, 2, 3, 4, 5, 6, 7], maxPending: 8 },
  blobs: { indexes: [8, 9], maxPending: 2 },
  /** geth takes one transaction at a time from an account with code. */
  delegating: { indexes: [10, 11], maxPending: 1 },
  /** These accounts only sign authorizations, and get no funds. */
  sponsored: { indexes: [12, 13, 14, 15], maxPending: 0 },
} as const

export type AccountRole = keyof typeof accountRoles

export const accountPlaceholder = (index: number): string => `{account.${index}}`

const NAMES = Object.values(accountRoles).flatMap(({ indexes }) => indexes.map(index => `generator ${index}`))

export class GeneratorAccounts {
  readonly all: readonly EthereumAccount[]
  /**
   * These are the accounts that get funds, and the treasury that hands the funds out. The funder pays only the
   * treasury, which never has code. So no generated code ever has the funder as its caller.
   */
  readonly funded: EthereumAccounts

  constructor(funder: EthereumAccount) {
    const derived = deriveEthereumAccounts(funder.privateKey, NAMES)
    this.all = derived.senders
    this.funded = { ...derived, senders: derived.senders.slice(0, accountRoles.sponsored.indexes[0]) }
  }

  /**
   * Returns the account with this index.
   * @throws ImpossibleDraft if there is no such account
   */
  at(index: number | undefined): EthereumAccount {
    const account = index === undefined ? undefined : this.all[index]
    if (!account) throw new ImpossibleDraft(`it needs an account from 0 to ${this.all.length - 1}, and has ${index}`)
    return account
  }
}
