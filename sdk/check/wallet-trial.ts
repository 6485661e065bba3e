// Tests, for `trellis check FILE`, the commands or requests in `client.exec` with which Trellis sends and reads
// transactions (the *wallet*). It sends one transaction, finds it in a block, looks it up and reads back what it wrote.

import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey, shortHash } from '../../api/values/hash.ts'
import type { QueryResult } from '../../api/workload/operations.ts'
import type { SentTransaction, Wallet, WalletQuery } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import type { FirstTransaction } from './testnet-rows.ts'

export class WalletTrial {
  readonly #wallet: Wallet
  readonly #onRefusal: (reason: string | undefined) => void
  /**
   * Holds the hashes of the blocks that were read, or that existed before the transaction. The check's time limit
   * bounds its size.
   */
  readonly #seen = new Set<string>()
  /** The current step began at this time, in epoch milliseconds. It is 0 before the first attempt to send. */
  #since = 0
  #sent: SentTransaction | undefined
  #block: BlockRef | undefined
  #refusal: FirstTransaction['refusal']
  #wrongAnswer: FirstTransaction['wrongAnswer']
  #blocksSinceSent = 0
  isDone = false

  constructor(wallet: Wallet, onRefusal: (reason: string | undefined) => void) {
    this.#wallet = wallet
    this.#onRefusal = onRefusal
  }

  /** Describes the transaction. It is undefined before the first attempt, and once the trial is done. */
  get state(): FirstTransaction | undefined {
    if (this.isDone || this.#since === 0) return undefined
    const refusal = this.#refusal
    const wrongAnswer = this.#wrongAnswer
    const blocks = this.#block ? 0 : this.#blocksSinceSent
    return { id: this.#sent?.id, refusal, wrongAnswer, blocks, forMs: Date.now() - this.#since }
  }

  /**
   * Takes the next step. `recent` has the newest blocks of the node. If a request fails, the next call repeats the
   * step.
   */
  async step(recent: readonly BlockRef[]): Promise<void> {
    if (this.isDone) return
    const isReverted = recent.some(({ height, hash }) => height === this.#block?.height && hash !== this.#block.hash)
    if (isReverted) {
      this.#block = undefined
      this.#wrongAnswer = undefined
    }
    const fresh = recent.filter(({ hash }) => !this.#seen.has(hash))
    await this.#nextStep(fresh).catch(() => {})
  }

  #nextStep(fresh: readonly BlockRef[]): Promise<void> {
    if (!this.#sent) return this.#send(fresh)
    return this.#block ? this.#readBack(this.#sent, this.#block) : this.#findInBlocks(this.#sent, fresh)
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
      if (!this.#refusal) this.#onRefusal(sent.reason)
      this.#refusal = { text: sent.reason, isMistake: sent.isMistake === true }
    }
  }

  async #findInBlocks(sent: SentTransaction, fresh: readonly BlockRef[]): Promise<void> {
    let unread = 0
    for (const block of fresh) {
      // The wallet rejects this call until some block has listed a transaction, which never happens if the file has a
      // wrong path.
      const results = await this.#wallet.results(block).catch(() => void unread++)
      if (!results) continue
      this.#seen.add(block.hash)
      this.#blocksSinceSent++
      if (results.transactions.some(({ id }) => hashKey(id) === hashKey(idOf(sent)))) {
        this.#block = block
        this.#since = Date.now()
      }
    }
    this.#blocksSinceSent = Math.max(this.#blocksSinceSent, unread)
  }

  /** Looks the transaction up and reads the keys that it wrote. The trial is done if all answers are right. */
  async #readBack(sent: SentTransaction, block: BlockRef): Promise<void> {
    const { queries } = await this.#wallet.terms()
    const reads = (sent.changes ?? []).map(({ key }): WalletQuery => ({ kind: 'read', key }))
    const all: WalletQuery[] = [{ kind: 'lookup', id: idOf(sent) }, ...reads]
    const answers = await this.#wallet.query(all.filter(({ kind }) => queries.includes(kind)))
    this.#wrongAnswer = [sent, ...answers].map(answer => findMistake(answer, sent, block)).find(Boolean)
    this.isDone = !this.#wrongAnswer
  }
}

const idOf = ({ id }: SentTransaction): string => required(id, 'the id of the accepted transaction')

/** Compares an answer with the transaction that was sent, and with the block that lists it. */
function findMistake(
  answer: QueryResult | SentTransaction,
  sent: SentTransaction,
  block: BlockRef,
): FirstTransaction['wrongAnswer'] {
  const field = answer.kind === 'send' ? 'submit' : answer.kind
  const but = (what: string) => ({ field, text: `block ${block.height} lists ${shortHash(idOf(sent))}, but ${what}` })
  if (answer.outcome !== 'ok') return { field, text: answer.reason ?? 'it gives no answer' }
  if (answer.kind === 'read') {
    const [seen, written] = [answer.value, Object(required(sent.changes, 'the changes of the transaction')[0]).set].map(
      value => JSON.stringify(value),
    )
    return seen === written ? undefined : but(`${answer.key} is read as ${seen}, not as the written ${written}`)
  }
  if (answer.kind === 'lookup' && answer.found !== 'block')
    return but(`its lookup says that it is ${answer.found === 'pool' ? 'pending' : 'absent'}`)
  if ('height' in answer && answer.height !== undefined && answer.height !== block.height)
    return but(`\`exec.${field}\` gives the height ${answer.height}`)
  if (answer.kind === 'lookup' && answer.block && hashKey(answer.block) !== hashKey(block.hash))
    return but(`its lookup gives the block ${shortHash(answer.block)}`)
  return undefined
}
