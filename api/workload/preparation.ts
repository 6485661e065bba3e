import type { FundingSend } from './operations.ts'

/**
 * The result of `Wallet.prepare` (wallet.ts). Before a run can send transactions through a node, the node's wallet may
 * have to fund accounts or deploy a contract. The workload calls `prepare` repeatedly until that is done.
 */
export interface WalletPreparation {
  /**
   * The state tells the workload what to do next:
   * - `waiting`: call the same node again soon.
   * - `unable`: the file gives this node no way to send. Another node may have one.
   * - `failed`: the node has a way to send, which did not work this time. Another node may succeed.
   */
  readonly state: 'ready' | 'waiting' | 'unable' | 'failed'
  /** Why it is unable or has failed, with the fix. */
  readonly reason?: string | undefined
  /** What this call has taken from the user's account, in the chain's smallest unit. */
  readonly cost?: string | undefined
  /** The accounts with the user's funds that this call has spent from, or that the orders will. */
  readonly payers?: readonly string[] | undefined
  /** The transactions that this call has sent. The judge compares them with what the blocks have executed. */
  readonly sends?: readonly FundingSend[] | undefined
}
