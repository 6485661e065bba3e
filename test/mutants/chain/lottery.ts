// Validators find blocks by chance, the longest chain wins, and nothing is final.
import { Replica } from './replica.ts'

export class Lottery extends Replica {
  #dueAt: number | undefined
  #tickedAt = 0

  tick(now: number): void {
    // The clock may have been set back.
    if (now < this.#tickedAt) this.#dueAt = undefined
    this.#tickedAt = now
    if (this.#dueAt !== undefined && now < this.#dueAt) return
    if (this.#dueAt !== undefined) this.adopt([...this.chain, this.build(now)])
    this.#dueAt = now - Math.log(1 - Math.random()) * this.meanWaitMs()
  }

  meanWaitMs(): number {
    return this.genesis.blockIntervalMs / this.shareOf([this.name])
  }
}
