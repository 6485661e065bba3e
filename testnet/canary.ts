// Signs the canary transactions of a chaos run, from the accounts that the genesis funds for them.
import { maySend } from '../api/attached.ts'
import { APPLICATION_ACCOUNTS, CANARY_ACCOUNTS } from '../api/testnet.ts'
import type { CanarySource } from '../chaos/target/target.ts'
import { signingKey } from '../foundation/ed25519.ts'
import { genesisBlock } from '../node/chain/genesis.ts'
import { transactionRoot } from '../node/chain/roots.ts'
import { encodeTransaction } from '../node/chain/ssz.ts'
import type { Transaction } from '../node/chain/types.ts'
import type { ExpandedTestnet } from './spec.ts'

/** More than load nodes pay, so that a canary's delay is caused by the network and not by the fee market. */
const CANARY_FEE = 1_000

export interface CanarySigner {
  /** Addresses of the accounts, hex. */
  readonly addresses: readonly string[]
  /** An encoded transaction with this nonce, from an account to itself. Throws RangeError for an unknown account. */
  sign(index: number, nonce: number): Promise<Uint8Array>
}

export function canarySigner({ canaries: funded, genesis }: ExpandedTestnet): CanarySigner {
  const canaries = funded.slice(0, -APPLICATION_ACCOUNTS)
  const { root } = genesisBlock(genesis)
  return {
    addresses: canaries.map(({ address }) => address),
    async sign(index, nonce) {
      const account = canaries[index]
      if (account === undefined) throw new RangeError(`canary account ${index} of ${canaries.length}`)
      const key = signingKey(account.seed)
      const message: Transaction = {
        sender: key.publicKey,
        recipient: key.publicKey,
        amount: 1,
        fee: CANARY_FEE,
        nonce,
        payload: new Uint8Array(),
      }
      return encodeTransaction({ message, signature: key.sign(transactionRoot(message, root)) })
    },
  }
}

/** Transactions for the testnet, whatever its nodes run; undefined where these take none. */
export const canarySource = (expanded: ExpandedTestnet): CanarySource | undefined =>
  expanded.protocol === 'trellis' && !expanded.genesis.execution ? canarySigner(expanded) : clientCanaries(expanded)

/** Undefined where a client takes none, or runs an application that may not know them. */
function clientCanaries({ nodes }: ExpandedTestnet): CanarySource | undefined {
  if (nodes.some(({ attached, client }) => attached && !maySend(client?.settings.exec))) return undefined
  const [first] = nodes
  if (!first?.client || nodes.some(({ client }) => client?.client.hasOtherApplication?.(client.settings)))
    return undefined
  const { canary } = first.client.client
  if (!canary || nodes.some(({ client }) => !client?.client.canary)) return undefined
  const runAt = Date.now()
  return {
    addresses: Array.from({ length: CANARY_ACCOUNTS }, () => null),
    sign: index => canary(runAt, index),
  }
}
