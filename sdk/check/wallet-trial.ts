// Tries the wallet that a file maps: sends one transaction, finds it in a block, looks it up and reads what it wrote.

import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey, shortHash } from '../../api/values/hash.ts'
import type { QueryResult } from '../../api/workload/operations.ts'
import type { SentTransaction, Wallet, WalletQuery } from '../../api/workload/wallet.ts'
import type { FirstTransaction } from './testnet-rows.ts'

export class WalletTrial {
  readonly #wallet: Wallet
  readonly #onRefusal: (reason: string) => void
  /** The blocks that were read, or were there before the transaction. A run has a time limit, and so this has a bound. */
  readonly #seen = new Set<string>()
  #since = 0
  #sent: SentTransaction | undefined
  #block: BlockRef | undefined
  #refusal: FirstTransaction['refusal']
  #wrongAnswer: FirstTransaction['wrongAnswer']
  #blocks = 0
  isDone = false

  constructor(wallet: Wallet, onRefusal: (reason: string) => void) {
    this.#wallet = wallet
    this.#onRefusal = onRefusal
  }

  /** Undefined before the first attempt, and once there is nothing to wait for. */
  get state(): FirstTransaction | undefined {
    if (this.isDone || this.#since === 0) return undefined
    const refusal = this.#refusal
    const wrongAnswer = this.#wrongAnswer
    const blocks = this.#block ? 0 : this.#blocks
    return { id: this.#sent?.id, refusal, wrongAnswer, blocks, forMs: Date.now() - this.#since }
  }

  /** Takes the next step. `recent`: the newest blocks of the node. A step whose request fails is taken again. */
  async step(recent: readonly BlockRef[]): Promise<void> {
    if (this.isDone) return
    const isReverted = recent.some(({ height, hash }) => height === this.#block?.height && hash !== this.#block.hash)
    if (isReverted) {
      this.#block = undefined
      this.#wrongAnswer = undefined
    }
    const fresh = recent.filter(({ hash }) => !this.#seen.has(hash))
    const sent = this.#sent
    await (sent ? (this.#block ? this.#ask(sent, this.#block) : this.#find(sent, fresh)) : this.#send(fresh)).catch(
      () => {},
    )
  }

  async #send(earlier: readonly BlockRef[]): Promise<void> {
    for (const { hash } of earlier) this.#seen.add(hash)
    this.#since ||= Date.now()
    const [sent] = await this.#wallet.send({ run: `check${Date.now()}`, orders: [{ serial: 0 }], payloadBytes: 0 })
    if (sent?.kind !== 'send') return
    if (sent.outcome === 'ok') {
      this.#sent = sent
      this.#since = Date.now()
    } else {
      if (!this.#refusal) this.#onRefusal(sent.reason!)
      this.#refusal = { text: sent.reason!, isMistake: sent.isMistake === true }
    }
  }

  async #find(sent: SentTransaction, fresh: readonly BlockRef[]): Promise<void> {
    let unread = 0
    for (const block of fresh) {
      // A wallet rejects while no block has listed any transaction, as with a wrong path.
      const results = await this.#wallet.results(block).catch(() => void unread++)
      if (!results) continue
      this.#seen.add(block.hash)
      this.#blocks++
      if (results.transactions.some(({ id }) => hashKey(id) === hashKey(sent.id!))) {
        this.#block = block
        this.#since = Date.now()
      }
    }
    this.#blocks = Math.max(this.#blocks, unread)
  }

  async #ask(sent: SentTransaction, block: BlockRef): Promise<void> {
    const { queries } = await this.#wallet.terms()
    const reads = (sent.changes ?? []).map(({ key }): WalletQuery => ({ kind: 'read', key }))
    const all: WalletQuery[] = [{ kind: 'lookup', id: sent.id! }, ...reads]
    const answers = await this.#wallet.query(all.filter(({ kind }) => queries.includes(kind)))
    this.#wrongAnswer = [sent, ...answers].map(answer => findMistake(answer, sent, block)).find(Boolean)
    this.isDone = !this.#wrongAnswer
  }
}

/** Compares an answer with the transaction that was sent, and with the block that lists it. */
function findMistake(
  answer: QueryResult | SentTransaction,
  sent: SentTransaction,
  block: BlockRef,
): FirstTransaction['wrongAnswer'] {
  const field = answer.kind === 'send' ? 'submit' : answer.kind
  const but = (what: string) => ({ field, text: `block ${block.height} lists ${shortHash(sent.id!)}, but ${what}` })
  if (answer.outcome !== 'ok') return { field, text: answer.reason ?? 'it gives no answer' }
  if (answer.kind === 'read') {
    const [seen, written] = [answer.value, Object(sent.changes![0]).set].map(value => JSON.stringify(value))
    return seen === written ? undefined : but(`${answer.key} is read as ${seen}, not as the written ${written}`)
  }
  if (answer.kind === 'lookup' && answer.found !== 'block')
    return but(`its lookup says that it is ${answer.found === 'pool' ? 'pending' : 'absent'}`)
  if ('height' in answer && answer.height !== undefined && answer.height !== block.height)
    return but(`\`exec.${field}\` gives the height ${answer.height}`)
  const isOtherBlock = answer.kind === 'lookup' && answer.block && hashKey(answer.block) !== hashKey(block.hash)
  return isOtherBlock ? but(`its lookup gives the block ${shortHash(answer.block!)}`) : undefined
}
