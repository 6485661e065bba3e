// Each slot belongs to one validator. Blocks carry votes for checkpoints, which are justified and finalized as in Casper FFG
// (Buterin and Griffith, 2017).
import type { Attestation, Block } from './block.ts'
import { Replica } from './replica.ts'

const CHECKPOINT_BLOCKS = 3

export class Slots extends Replica {
  /** The own newest vote, with the height of its checkpoint. */
  #own: (Attestation & { readonly height: number }) | undefined
  readonly #heard = new Map<string, Attestation>()
  #lastSlot = 0

  override start(): void {
    super.start()
    this.#own = this.load('votes')
  }

  slotAt(time: number): number {
    return Math.floor(time / this.genesis.blockIntervalMs)
  }

  tick(now: number): void {
    this.attest()
    const slot = this.slotAt(now)
    if (slot === this.#lastSlot) return
    this.#lastSlot = slot
    const { validators } = this.genesis
    if (validators[slot % validators.length]!.name === this.name) this.propose(now)
  }

  propose(now: number): void {
    // A head from the future has a wrong time, and must not stop the chain until then.
    const { time } = this.head
    if (time <= now && this.slotAt(now) <= Math.floor(time / this.genesis.blockIntervalMs)) return
    const included = this.chain.flatMap(({ attestations = [] }) => attestations)
    const attestations = [...this.#heard.values()].filter(
      ({ validator, target }) => !included.some(other => other.validator === validator && other.target === target),
    )
    this.adopt([...this.chain, this.build(now, { attestations })])
  }

  attest(): void {
    const height = this.head.height - (this.head.height % CHECKPOINT_BLOCKS)
    if (height <= (this.#own?.height ?? 0)) return
    const source = this.checkpoints(this.chain).justified
    this.#own = { validator: this.name, source, target: this.chain[height]!.hash, height }
    this.save('votes', this.#own)
    this.count(this.name, this.#own)
    this.announce()
  }

  /** Returns the heights of the newest justified and the newest final checkpoint of a chain. */
  checkpoints(chain: readonly Block[]): { readonly justified: number; readonly final: number } {
    const byTarget = Map.groupBy(
      chain.flatMap(({ attestations = [] }) => attestations),
      ({ target }) => target,
    )
    const agree = (votes: readonly Attestation[]): boolean => this.isQuorum(votes.map(({ validator }) => validator))
    let justified = 0
    for (const { height, hash } of chain.toReversed()) {
      const votes = byTarget.get(hash)
      if (!votes || !agree(votes)) continue
      justified ||= height
      const final = height - CHECKPOINT_BLOCKS
      if (agree(votes.filter(({ source }) => source === final))) return { justified, final }
    }
    return { justified, final: 0 }
  }

  override finalHeight(): number {
    return this.checkpoints(this.chain).final
  }

  override prefers(chain: readonly Block[]): boolean {
    if (this.chain[chain.length - 1]?.hash === chain.at(-1)!.hash) return false
    const theirs = this.checkpoints(chain)
    const ours = this.checkpoints(this.chain)
    return (theirs.final - ours.final || theirs.justified - ours.justified || chain.length - this.chain.length) > 0
  }

  override votes(): unknown {
    return this.#own
  }

  override count(from: string, votes: unknown): void {
    this.#heard.set(from, votes as Attestation)
  }
}
