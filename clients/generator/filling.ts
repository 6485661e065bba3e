// Keeps a node supplied with filler: transactions that do nothing but take room (ADR 22).
//
// The filler is one sequence, which the chain executes in its order. Heavy transactions keep the next blocks full, and
// light ones pile up between them. So the backlog takes a known number of blocks, however large the mempool is.

import type { FillerReport, FillerRequest } from '../../api/workload/generator.ts'
import type { SendResult } from '../../api/workload/operations.ts'

/**
 * The *target* of the fault is to fill the blocks or the mempool. For each, this many blocks' worth of heavy
 * transactions are kept waiting. That is also about how many blocks the chain needs to drain them.
 */
const BACKLOG_BLOCKS = { blocks: 3, mempool: 15 }
/** Where it can, a family makes its heavy transactions so large that about this many fill a block. */
export const HEAVY_PER_BLOCK = 8
/** This many heavy transactions wait until a block has shown how many it takes. */
const FIRST_BACKLOG = 5 * HEAVY_PER_BLOCK
const MAX_WAITING_HEAVY = 512
/**
 * A mempool without a limit counts as full with this many transactions. By default CometBFT's takes 5,000, and geth's
 * 5,120.
 */
const MAX_WAITING = 6_000
/** After this many blocks without any filler, the node may have lost it, and is sent all of it again. */
const STALL_BLOCKS = 3
/** Batches are small, because the same process observes the node, and signing a batch holds that up for some 30 ms. */
const BATCH = { light: 64, heavy: 16 }
/**
 * A call spends this time on the heavy batches and as much on the light ones, so that the filler stops soon after its
 * fault has ended.
 */
const TURN_MS = 600
const IS_KNOWN = /already|\bknown/i

/**
 * Says where the sequence stands at a node. A *position* is a nonce, a sequence number or a place in a chain of
 * payments.
 */
export interface FillerState {
  readonly height: number
  /** The first position that the chain has not executed. */
  readonly next: number
  /** The first position that the mempool lacks, where the node tells that. */
  readonly nextInPool?: number
}

/** Each family of chains implements this to make and send its filler. */
export interface Filler {
  read(): Promise<FillerState>
  sign(position: number, isHeavy: boolean): Promise<string>
  /** Sends the transactions, and returns one result for each. */
  submit(raw: readonly string[]): Promise<readonly Pick<SendResult, 'outcome' | 'reason' | 'isPoolFull'>[]>
}

interface WaitingFiller {
  readonly raw: string
  readonly isHeavy: boolean
  /**
   * The height at which the node has accepted the transaction. It is undefined while the transaction still has to be
   * sent.
   */
  takenAt?: number | undefined
}

/**
 * Keeps the filler that the chain has not executed yet. Each call of `fill` tops it up, and sends what the node lacks.
 */
export class FillerBacklog {
  readonly #filler: Filler
  /** These are the signed transactions from the position `next` on. */
  #waiting: WaitingFiller[] = []
  #state: FillerState | undefined
  /** The height at which the filler last advanced, or was offered again. */
  #movedAt = 0
  /** This is the largest number of heavy transactions that a block has taken. */
  #heavyPerBlock = 0

  constructor(filler: Filler) {
    this.#filler = filler
  }

  /** Signs at most `most` new transactions, and sends those that the node lacks. `target` says what to keep full. */
  async fill({ target, most }: FillerRequest): Promise<FillerReport> {
    const state = await this.#filler.read()
    const report: FillerReport = { ...this.#advanceTo(state), signed: 0, waiting: 0 }
    if (report.hasLeftSome && !(await this.#confirmHeld(state, 0))) report.hasLeftSome = false
    // Heavy and light transactions each have their own time limit, so that a slow machine gets to the light ones too.
    for (const isHeavy of [true, false]) {
      const endsAt = performance.now() + TURN_MS
      while (!report.isPoolFull && report.refusal === undefined && performance.now() < endsAt) {
        let batch = this.#waiting.filter(({ takenAt }) => takenAt === undefined).slice(0, BATCH.light)
        if (batch.length === 0) {
          const missing = isHeavy ? this.#countMissingHeavy(target) : this.#countMissingLight(target)
          batch = await this.#signMore(state, isHeavy, Math.min(missing, most - report.signed))
          report.signed += batch.length
        }
        if (batch.length === 0) break
        Object.assign(report, await this.#offer(batch, state.height))
      }
    }
    if (this.#countTaken() >= MAX_WAITING) await this.#confirmHeld(state, this.#waiting.length - 1)
    const waiting = this.#countTaken()
    return { ...report, waiting, ...(waiting >= MAX_WAITING && { isAtBound: true }) }
  }

  #countTaken(): number {
    return this.#waiting.filter(({ takenAt }) => takenAt !== undefined).length
  }

  /**
   * Returns whether the node has kept the waiting transaction at `index`, which it shows by refusing it a second time.
   * A mempool may evict what it has accepted, and the node is then sent all of the filler again.
   */
  async #confirmHeld({ next }: FillerState, index: number): Promise<boolean> {
    const filler = this.#waiting[index]
    if (!filler) return false
    const [answer] = await this.#filler.submit([filler.raw])
    // A full mempool counts too, because CometBFT reports that before it checks whether it has the transaction.
    if (answer?.isPoolFull || IS_KNOWN.test(answer?.reason ?? '')) return true
    // A block may have taken the transaction since `next` was read. The node then refuses it for another reason, such
    // as a spent input.
    if (answer?.outcome === 'failed' && (await this.#filler.read()).next > next + index) return true
    for (const each of this.#waiting) each.takenAt = undefined
    return false
  }

  /** Forgets what the chain has executed, and notes what the node must get again. */
  #advanceTo(state: FillerState): Pick<FillerReport, 'executed' | 'hasLeftSome'> {
    const before = this.#state ?? state
    this.#state = state
    // After a reorg the sequence goes on from where the new branch has it.
    if (state.next < before.next) this.#waiting = []
    const executed = this.#waiting.splice(0, state.next - before.next)
    const heavy = executed.filter(({ isHeavy }) => isHeavy).length
    const blocks = Math.max(1, state.height - before.height)
    this.#heavyPerBlock = Math.max(this.#heavyPerBlock, Math.ceil(heavy / blocks))

    const isStalled = executed.length === 0 && state.height >= this.#movedAt + STALL_BLOCKS
    if (executed.length > 0 || isStalled) this.#movedAt = state.height
    // The node is assumed to have the first `kept` waiting transactions, and gets the others again.
    const kept = isStalled ? 0 : Math.max(0, (state.nextInPool ?? Infinity) - state.next)
    for (const lost of this.#waiting.slice(kept)) lost.takenAt = undefined
    // Blocks were full if they took some filler and left some waiting. A transaction that came during the last block
    // does not count as left, because it may not have reached the producer in time.
    const hasLeftSome = executed.length > 0 && (this.#waiting[0]?.takenAt ?? Infinity) < state.height - 1
    return { executed: executed.length, ...(hasLeftSome && { hasLeftSome }) }
  }

  #countMissingHeavy(target: FillerRequest['target']): number {
    const wanted = Math.min(MAX_WAITING_HEAVY, BACKLOG_BLOCKS[target] * this.#heavyPerBlock || FIRST_BACKLOG)
    return wanted - this.#waiting.filter(({ isHeavy }) => isHeavy).length
  }

  /** Returns how many light transactions are missing. They pile up only behind full blocks. */
  #countMissingLight(target: FillerRequest['target']): number {
    const areBlocksFull = this.#heavyPerBlock > 0 && this.#countMissingHeavy('blocks') <= 0
    return target === 'mempool' && areBlocksFull ? MAX_WAITING - this.#waiting.length : 0
  }

  /** Signs at most one batch, adds it to the backlog, and returns it. */
  async #signMore({ next }: FillerState, isHeavy: boolean, wanted: number): Promise<WaitingFiller[]> {
    const count = Math.min(wanted, isHeavy ? BATCH.heavy : BATCH.light)
    const added: WaitingFiller[] = []
    while (added.length < count)
      added.push({ raw: await this.#filler.sign(next + this.#waiting.length + added.length, isHeavy), isHeavy })
    this.#waiting.push(...added)
    return added
  }

  /** Sends a batch, and marks what the node has accepted. It stops marking at the first refusal, and reports that. */
  async #offer(batch: readonly WaitingFiller[], height: number): Promise<Pick<FillerReport, 'isPoolFull' | 'refusal'>> {
    const results = await this.#filler.submit(batch.map(({ raw }) => raw))
    const fullPool = results.some(({ isPoolFull }) => isPoolFull) && { isPoolFull: true }
    for (const [index, filler] of batch.entries()) {
      const { outcome, reason = 'no reason was given' } = results[index] ?? {}
      if (outcome === 'ok' || IS_KNOWN.test(reason)) filler.takenAt = height
      else if (fullPool) return fullPool
      else {
        // A refused transaction and those after it are signed anew, because the refusal may have named another fee.
        if (outcome === 'failed') this.#waiting.length = this.#waiting.indexOf(filler)
        return { refusal: reason }
      }
    }
    return { ...fullPool }
  }
}
