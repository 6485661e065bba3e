// Sends bank transfers through one node of a Cosmos SDK chain. Sequences and the fee follow the node's refusals, so they recover
// from restarts, partitions and lost answers.

import type { Submission } from '../../runtime/http/view.ts'
import { broadcast } from '../cometbft/load.ts'
import { askCometbft } from '../cometbft/rpc.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { feeAtPrice, requiredFee, withFeeAdvice } from './fee.ts'
import { bech32Address, type ChainFacts, cosmosPublicKey, RECIPIENT_KEY } from './preset/accounts.ts'
import {
  type Coin,
  decodeAccount,
  encodeAccountRequest,
  signTransferWithFixedNonce,
  type Transfer,
} from './transfer.ts'

/** One refusal may correct the fee, and another the sequence. */
const MAX_ATTEMPTS = 3

type Sender = Omit<Transfer['from'], 'sequence'> & { sequence: bigint }

export class CosmosWallet {
  readonly #target: ApiTarget
  readonly #facts: ChainFacts
  readonly #recipient: string
  /** The senders, by private key. They are at most the accounts of the canaries and of this node's load. */
  readonly #senders = new Map<string, Sender>()
  #fee: Coin | undefined

  constructor(target: ApiTarget, facts: ChainFacts) {
    this.#target = target
    this.#facts = facts
    this.#recipient = bech32Address(cosmosPublicKey(RECIPIENT_KEY), facts.prefix)
    this.#fee = feeAtPrice(facts.gasPrice ?? '')
  }

  /** Sends one token from each of these private keys (hex) in one request. @throws Error when the node does not answer */
  async transfer(keys: readonly string[], memo: string): Promise<Submission[]> {
    const senders: Sender[] = []
    for (const key of keys) senders.push(this.#senders.get(key) ?? (await this.#lookUp(key)))
    const answers = new Map<Sender, Submission>()
    for (let [due, attempt] = [senders, 0]; due.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
      const { chainId, denoms } = this.#facts
      const same = { chainId, to: this.#recipient, coin: { amount: '1', denom: denoms[0] }, fee: this.#fee, memo }
      const transactions = due.map(from => signTransferWithFixedNonce({ ...same, from }))
      const sent = await broadcast(this.#target, transactions)
      due = due.filter((sender, index) => {
        answers.set(sender, sent[index]!)
        return this.#learn(sender, sent[index]!)
      })
    }
    return senders.map(sender => withFeeAdvice(answers.get(sender)!))
  }

  /** Returns whether a refusal named the right value, so that another attempt may succeed. */
  #learn(sender: Sender, answer: Submission): boolean {
    if (!('reason' in answer)) {
      sender.sequence++
      return false
    }
    // Unlike a query, this counts the transactions in the node's pool.
    const [, expected] = /account sequence mismatch, expected (\d+)/.exec(answer.reason) ?? []
    if (expected) sender.sequence = BigInt(expected)
    const fee = requiredFee(answer.reason, this.#facts.denoms)
    this.#fee = fee ?? this.#fee
    return expected !== undefined || fee !== undefined
  }

  async #lookUp(key: string): Promise<Sender> {
    const privateKey = Uint8Array.fromHex(key)
    const publicKey = cosmosPublicKey(privateKey)
    const address = bech32Address(publicKey, this.#facts.prefix)
    const query = { path: '/cosmos.auth.v1beta1.Query/AccountInfo', data: encodeAccountRequest(address).toHex() }
    const { code, log, value } = (await askCometbft(this.#target, 'abci_query', query)).response
    if (code !== 0 || !value) throw new Error(`the account ${address} cannot be read: ${log}`)
    return this.#senders.getOrInsert(key, { address, publicKey, privateKey, ...decodeAccount(value) })
  }
}
