// Keeps an execution client on the node's chain. `build`, `check` and `follow` need a chain that does not change
// meanwhile: call them during an import or inside `Importer.exclusive`.
// An execution client, such as geth, builds and executes *payloads*, which are its own blocks. Each block of this chain
// carries one payload, split into transactions that are called *carriers* (carriers.ts).

import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import {
  type Block,
  type Chain,
  decodeBody,
  decodeHeader,
  type Hash,
  type Millis,
  type SignedTransaction,
  selectedParent,
  toHex,
} from '../chain/index.ts'
import type { Invalid } from '../chain/types.ts'
import type { Store } from '../store/store.ts'
import { carriersOf, payloadIn, payloadRoom, payloadsIn } from './carriers.ts'
import type { ExecutionPort, Payload, PayloadOrGenesis } from './port.ts'
import { BELOW_FINALIZED, ClientRestarted } from './port.ts'

export class Payloads {
  readonly #client: ExecutionPort
  readonly #chain: Chain
  readonly #store: Store

  constructor(client: ExecutionPort, chain: Chain, store: Store) {
    this.#client = client
    this.#chain = chain
    this.#store = store
  }

  /** Builds the body of a block on the head. Returns undefined if the client refuses the head or builds no payload. */
  build(key: SigningKey, timestamp: Millis): Promise<SignedTransaction[] | undefined> {
    return acrossRestarts(() => this.#build(key, timestamp))
  }

  async #build(key: SigningKey, timestamp: Millis): Promise<SignedTransaction[] | undefined> {
    const chain = this.#chain
    if (!(await this.follow())) return undefined
    const payload = await this.#client.build({
      parent: await this.#payloadOrGenesis(chain.head.hash),
      producer: toHex(key.publicKey),
      timestamp,
      maxBytes: payloadRoom(chain.genesis.maxBlockBytes),
    })
    return payload && carriersOf(payload, key, chain.account(key.publicKey).nonce, chain.domain)
  }

  /**
   * Lets the client execute a block's payload before the chain takes the block. Returns undefined unless the client
   * refuses it.
   */
  async check({ header, transactions }: Block): Promise<Invalid | undefined> {
    // `Chain.insert` reports a block that has no place in the chain.
    if (this.#chain.checkHeader(header, header.message.timestamp).kind !== 'ok') return undefined
    const parent = toHex(selectedParent(header.message))
    const message = await acrossRestarts(
      async () =>
        (await this.#replayTo(parent)) ??
        (await this.#client.execute(payloadIn(transactions), await this.#payloadOrGenesis(parent))),
    )
    if (message === undefined) return undefined
    return { kind: 'invalid', code: message === BELOW_FINALIZED ? 'below-finalized' : 'bad-payload', message }
  }

  /** Tells the client the head and the checkpoints. Returns false if the client refuses a block of the main chain. */
  follow(): Promise<boolean> {
    return acrossRestarts(() => this.#follow())
  }

  async #follow(): Promise<boolean> {
    const { head, justified, finalized } = this.#chain
    if ((await this.#replayTo(head.hash)) !== undefined) return false
    await this.#client.choose({
      head: await this.#payloadOrGenesis(head.hash),
      justified: await this.#payloadOrGenesis(justified.hash),
      finalized: await this.#payloadOrGenesis(finalized.hash),
    })
    return true
  }

  /** Returns the ids of the client's transactions in these bodies. */
  transactionIds(carriers: readonly SignedTransaction[]): Hash[] {
    return payloadsIn(carriers).flatMap(payload => this.#client.transactionIds(payload))
  }

  /** Returns the ids of the client's transactions that a reorg took out of the main chain. */
  returned(reverted: readonly SignedTransaction[], applied: readonly SignedTransaction[]): Hash[] {
    if (reverted.length === 0) return []
    const kept = new Set(this.transactionIds(applied))
    return this.transactionIds(reverted).filter(id => !kept.has(id))
  }

  /**
   * Gives the client the stored blocks up to this one that it lost in a crash. Returns why it refuses one,
   * or undefined.
   */
  async #replayTo(newest: Hash): Promise<string | undefined> {
    const missing: Hash[] = []
    let known = newest
    while (known !== this.#chain.genesisHash && !(await this.#client.has(await this.payloadOf(known)))) {
      missing.push(known)
      known = toHex(selectedParent(decodeHeader(await this.#stored('header', known)).message))
    }
    for (const hash of missing.reverse()) {
      const refusal = await this.#client.execute(await this.payloadOf(hash), await this.#payloadOrGenesis(known))
      if (refusal !== undefined) return refusal
      known = hash
    }
    return undefined
  }

  async #payloadOrGenesis(hash: Hash): Promise<PayloadOrGenesis> {
    return hash === this.#chain.genesisHash ? 'genesis' : await this.payloadOf(hash)
  }

  async payloadOf(hash: Hash): Promise<Payload> {
    return payloadIn(decodeBody(await this.#stored('body', hash)))
  }

  async #stored(part: 'header' | 'body', hash: Hash): Promise<Uint8Array> {
    const bytes = await this.#store[part](hash)
    if (bytes === undefined) throw new Error(`the ${part} of block ${hash} is not in the store`)
    return bytes
  }
}

/**
 * Runs `work`, and runs it again if the client restarted meanwhile, so that the client first gets the blocks that it
 * has lost.
 */
async function acrossRestarts<T>(work: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await work()
    } catch (error) {
      if (!(error instanceof ClientRestarted)) throw error
    }
  }
}
