// Validators propose in turn, and a block is final with the votes of more than two thirds in one round. As in Paxos, the proposer of a
// later round hears a quorum first and repeats the block with the newest vote, so two rounds never decide differently.
import type { Block } from './block.ts'
import { type Message, Replica } from './replica.ts'

/** A round without a decision ends after so many block intervals. */
const ROUND_INTERVALS = 2
/** A node compares a vote with so many earlier ones. */
const KEPT_VOTES = 256

interface Choice {
  readonly round: number
  readonly block: Block
}

/** What a validator has done at one height. */
interface Ballot {
  readonly height: number
  readonly round: number
  readonly proposal?: Choice
  readonly vote?: Choice
  /** The hash that it voted for at the height below, for peers that decided without that vote. */
  readonly signed?: string | undefined
}

export class Turns extends Replica {
  ballot: Ballot = { height: 1, round: 0 }
  readonly #heard = new Map<string, Ballot>()
  /** The hash of the first vote that was heard, by validator, height and round. */
  readonly #firstVotes = new Map<string, string>()
  /** Validators that voted twice, and that no block names yet. */
  #accused: readonly string[] = []
  #roundAt = Date.now()

  override start(): void {
    super.start()
    this.ballot = this.load('votes') ?? this.ballot
    this.#accused = this.load('accused') ?? []
  }

  proposerOf(round: number, height = this.chain.length): string {
    const names = Object.keys(this.weights())
    return names[(height + round) % names.length]!
  }

  pauseMs(): number {
    return this.genesis.blockIntervalMs
  }

  tick(now: number): void {
    // The clock may have been set back.
    this.#roundAt = Math.min(this.#roundAt, now)
    const height = this.chain.length
    if (this.ballot.height < height) this.#enter({ height, round: 0, signed: this.ballot.vote?.block.hash }, now)
    // A node that lost its blocks takes no part until it is back at the height of its last vote.
    if (this.ballot.height > height) return
    const newest = Math.max(...this.#ballots().map(([, { round }]) => round))
    if (newest > this.ballot.round) this.#enter({ ...this.ballot, round: newest }, now)
    const { round, proposal, vote } = this.ballot
    const present = this.#ballots().filter(([, ballot]) => ballot.round === round)
    const hasQuorum = this.isQuorum(present.map(([name]) => name))
    const isDue = round === 0 ? now >= this.head.time + this.pauseMs() : hasQuorum
    if (isDue && this.proposerOf(round) === this.name && proposal?.round !== round) this.propose(now)
    const offered = this.#ballots().find(([, ballot]) => ballot.proposal?.round === round)?.[1].proposal
    if (offered && vote?.round !== round) this.vote(offered)
    if (this.#decide()) this.tick(now)
    else if (hasQuorum && now >= this.#roundAt + this.pauseMs() + ROUND_INTERVALS * this.genesis.blockIntervalMs)
      this.#enter({ ...this.ballot, round: round + 1 }, now)
  }

  propose(now: number): void {
    const [newest] = this.#ballots()
      .flatMap(([, { vote }]) => vote ?? [])
      .sort((a, b) => b.round - a.round)
    const block = newest?.block ?? this.build(now, { doubleSigners: this.#accused })
    this.#publish({ ...this.ballot, proposal: { round: this.ballot.round, block } })
  }

  vote(vote: Choice): void {
    this.#publish({ ...this.ballot, vote })
  }

  #decide(): boolean {
    const voted = this.#ballots().filter(([, { vote }]) => vote)
    for (const same of Map.groupBy(voted, ([, { vote }]) => `${vote!.round} ${vote!.block.hash}`).values()) {
      const signers = same.map(([name]) => name)
      if (!this.isQuorum(signers)) continue
      this.adopt([...this.chain, { ...same[0]![1].vote!.block, signers }])
      return true
    }
    return false
  }

  #ballots(): (readonly [string, Ballot])[] {
    return [...this.#heard, [this.name, this.ballot] as const].filter(([, { height }]) => height === this.chain.length)
  }

  #enter(ballot: Ballot, now: number): void {
    this.#roundAt = now
    this.#accused = this.#accused.filter(name => !this.head.doubleSigners?.includes(name))
    this.#publish(ballot)
  }

  /** The ballot reaches the disk before any peer. */
  #publish(ballot: Ballot): void {
    this.ballot = ballot
    this.save('votes', ballot)
    this.announce()
  }

  override finalHeight(): number {
    return this.head.height
  }

  override votes(): unknown {
    return this.ballot
  }

  /** A turn that is due comes first. So both copies of a validator propose, and not only the faster one. */
  override receive(message: Message): Message | undefined {
    this.tick(Date.now())
    return super.receive(message)
  }

  override count(from: string, votes: unknown): void {
    const ballot = votes as Ballot
    const { height, vote } = ballot
    if (vote && this.#firstVotes.getOrInsert(`${from} ${height} ${vote.round}`, vote.block.hash) !== vote.block.hash) {
      this.#accused = [...new Set([...this.#accused, from])]
      this.save('accused', this.#accused)
    }
    if (this.#firstVotes.size > KEPT_VOTES) this.#firstVotes.delete(this.#firstVotes.keys().next().value!)
    this.#heard.set(from, ballot)
    const below = this.chain[ballot.height - 1]
    if (below?.signers && below.hash === ballot.signed) below.signers = [...new Set([...below.signers, from])]
    this.tick(Date.now())
  }
}
