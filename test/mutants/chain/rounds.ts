// Tendermint consensus. Line numbers refer to algorithm 1 of Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus" (2018).
// The `signers` of a block are its commit certificate, with which a node that is behind catches up.
import { type Block, firstBlock } from './block.ts'
import { Log } from './log.ts'
import { type Message, Replica } from './replica.ts'
import { type Kind, kinds, type Proposal, type Signed, slotOf, Tally } from './tally.ts'

/** `wait` is the pause between a commit and the first round of the next height. */
export type Step = 'wait' | 'propose' | 'prevote' | 'precommit'

/** The pause takes this share of the block interval, and the votes take the rest. */
const WAIT_SHARE = 0.85
const PROPOSE_TIMEOUT = { firstMs: 800, perRoundMs: 500 }
const VOTE_TIMEOUT = { firstMs: 200, perRoundMs: 150 }
/** The time of a new block may differ from a node's clock by this much, in either direction. */
const CLOCK_TOLERANCE_MS = 500
const MAX_AGE = { firstMs: 2_000, perRoundMs: 1_000 }
/** A node compares a message with so many earlier ones. */
const KEPT_SLOTS = 512
/** The write-ahead log begins anew after so many heights. */
const WAL_HEIGHTS = 32

const inRound = ({ firstMs, perRoundMs }: typeof MAX_AGE, round: number): number => firstMs + perRoundMs * round

/** A message, or the state of the node. `locked` and `valid` are rounds. */
export type WalEntry =
  | Signed
  | {
      readonly kind: 'state'
      readonly height: number
      readonly round: number
      readonly locked: number
      readonly valid: number
    }

export class Rounds extends Replica {
  round = 0
  step: Step = 'wait'
  locked: Proposal | undefined
  valid: Proposal | undefined
  tally = new Tally()
  lastSigned: Signed | undefined
  /** When the timeout of each step of this round is due, by `timerNow`. */
  readonly timers = new Map<Step, number>()
  readonly wal = new Log<WalEntry>('consensus.wal')
  readonly #blocks = new Log<Block>('blocks.log')
  #walHeight = 0
  /** Messages that the next write adds to the write-ahead log. */
  #unlogged: Signed[] = []
  /** Messages for the next height. */
  #early = new Tally()
  readonly #firstHashes = new Map<string, string | null>()
  /** Validators that signed twice, and that no block names yet. */
  #accused: readonly string[] = []

  /** The height that is being decided. */
  get height(): number {
    return this.chain.length
  }

  override start(): void {
    super.start()
    this.lastSigned = this.load('votes')
    this.#accused = this.load('accused') ?? []
    this.replay(this.wal.open().filter(({ height }) => height === this.height))
    console.log(`started at height ${this.height}, round ${this.round}`)
  }

  override loadChain(): readonly Block[] {
    return [firstBlock, ...this.#blocks.open()]
  }

  override storeChain(added: readonly Block[]): void {
    this.#blocks.append(added)
    this.#blocks.sync()
  }

  replay(entries: readonly WalEntry[]): void {
    for (const entry of entries) {
      if (entry.kind !== 'state') {
        this.tally.add(entry)
        continue
      }
      this.round = entry.round
      this.locked = this.tally.proposal(entry.locked)
      this.valid = this.tally.proposal(entry.valid)
    }
    this.restoreLastSigned()
  }

  /** A crash can come between a signature and its entry in the log, and a wipe leaves only the signature. */
  restoreLastSigned(): void {
    if (this.lastSigned?.height !== this.height) return
    this.record(this.lastSigned)
    this.round = Math.max(this.round, this.lastSigned.round)
  }

  /** Stores the state, after the messages that led to it. */
  writeAhead(): void {
    const { height, round, locked, valid } = this
    const state = { kind: 'state', height, round, locked: locked?.round ?? -1, valid: valid?.round ?? -1 } as const
    this.wal.append([...this.#unlogged.splice(0), state])
    this.syncWal()
  }

  syncWal(): void {
    this.wal.sync()
  }

  proposerOf(round: number, height = this.height): string {
    const { validators } = this.genesis
    return validators[(height + round) % validators.length]!.name
  }

  /** The clock for the times of blocks. */
  wallNow(): number {
    return Date.now()
  }

  /** The clock for timeouts, which never jumps. */
  timerNow(): number {
    return performance.now()
  }

  timeoutMs(step: Step): number {
    if (step === 'wait') return WAIT_SHARE * this.genesis.blockIntervalMs
    return inRound(step === 'propose' ? PROPOSE_TIMEOUT : VOTE_TIMEOUT, this.round)
  }

  schedule(step: Step): void {
    if (!this.timers.has(step)) this.timers.set(step, this.timerNow() + this.timeoutMs(step))
  }

  tick(): void {
    if (this.step === 'wait') this.schedule('wait')
    for (const [step, dueAt] of this.timers) {
      if (this.timerNow() < dueAt) continue
      this.timers.delete(step)
      this.expire(step)
      this.advance()
    }
  }

  /** Handles the timeout of a step (lines 57 to 67). */
  expire(step: Step): void {
    if (step === 'precommit') this.enterRound(this.round + 1)
    else if (step !== this.step) return
    else if (step === 'wait') this.enterRound(this.round)
    else this.vote(step === 'propose' ? 'prevote' : 'precommit', null)
  }

  /** Starts a round (lines 11 to 21). After a restart, the node continues after its last vote. */
  enterRound(round: number): void {
    if (round > 0) console.log(`entering round ${round} of height ${this.height}`)
    this.round = round
    this.timers.clear()
    const hasSigned = (kind: Kind): boolean => this.tally.signers(round, kind).includes(this.name)
    this.step = (['precommit', 'prevote'] as const).find(hasSigned) ?? 'propose'
    if (this.step !== 'propose') return
    this.schedule('propose')
    if (this.proposerOf(round) === this.name && !hasSigned('proposal')) this.propose()
  }

  propose(): void {
    const { height, round, name: validator, valid, head } = this
    const block = valid?.block ?? this.build(Math.max(this.wallNow(), head.time + 1), { doubleSigners: this.#accused })
    const validRound = valid?.round ?? -1
    const proposal: Proposal = { kind: 'proposal', height, round, validator, hash: block.hash, block, validRound }
    this.publish(proposal)
  }

  vote(kind: 'prevote' | 'precommit', hash: string | null): void {
    this.step = kind
    this.publish({ kind, height: this.height, round: this.round, validator: this.name, hash })
  }

  /**
   * A validator never signs below its last signature. So one that has lost its blocks stays silent until it has caught
   * up to that point.
   */
  maySign({ height, round, kind }: Signed): boolean {
    const last = this.lastSigned
    return !last || (height - last.height || round - last.round || kinds.indexOf(kind) - kinds.indexOf(last.kind)) > 0
  }

  /** The message reaches the disk before any peer. */
  publish(signed: Signed): void {
    if (!this.maySign(signed)) return
    this.lastSigned = signed
    this.save('votes', signed)
    this.record(signed)
    this.writeAhead()
    this.broadcast({ from: this.name, blocks: [], pool: [], votes: [signed] })
  }

  record(signed: Signed): void {
    if (this.tally.add(signed)) this.#unlogged.push(signed)
  }

  /** Applies rules until none is left that applies. */
  advance(): void {
    while (this.#decide() || this.#skipRounds() || this.#prevote() || this.#precommit());
    if (this.step === 'prevote' && this.hasQuorum(this.round, 'prevote')) this.schedule('prevote')
    if (this.step !== 'wait' && this.hasQuorum(this.round, 'precommit')) this.schedule('precommit')
  }

  hasQuorum(round: number, kind: Kind, hash?: string | null): boolean {
    return this.isQuorum(this.tally.signers(round, kind, hash))
  }

  /** Decides on a block that has a quorum of precommits (line 49). */
  #decide(): boolean {
    const decided = this.tally.proposals().find(({ round, hash }) => this.hasQuorum(round, 'precommit', hash))
    if (decided) this.commit(decided)
    return decided !== undefined
  }

  commit({ block, round, hash }: Proposal): void {
    this.adopt([...this.chain, { ...block, round, signers: this.tally.signers(round, 'precommit', hash) }])
  }

  /**
   * Skips to a later round that other validators have reached (line 55). A proposal also ends the pause after a commit.
   */
  #skipRounds(): boolean {
    const later = this.tally
      .all()
      .findLast(({ round }) => round > this.round && this.shareOf(this.tally.signers(round)) > 1 / 3)
    if (!later && !(this.step === 'wait' && this.tally.proposal(this.round))) return false
    this.enterRound(later?.round ?? this.round)
    return true
  }

  /** Prevotes on the proposal of this round (lines 22 to 33). */
  #prevote(): boolean {
    const proposal = this.tally.proposal(this.round)
    if (this.step !== 'propose' || !proposal || !this.isReady(proposal)) return false
    const { locked } = this
    const isFree = !locked || locked.round <= proposal.validRound || locked.hash === proposal.hash
    this.vote('prevote', isFree && this.isValid(proposal.block) ? proposal.hash : null)
    return true
  }

  /** Whether the node can vote on a proposal. It doubts its own clock when more than a third accept the time of a block. */
  isReady({ block, round, validRound, hash }: Proposal): boolean {
    if (validRound >= 0) return this.hasQuorum(validRound, 'prevote', hash)
    return this.isTimely(block, round) || this.shareOf(this.tally.signers(round, 'prevote', hash)) > 1 / 3
  }

  /** The earliest possible time is always accepted, because a proposer whose clock is behind the head has no other. */
  isTimely({ time }: Block, round: number): boolean {
    const ageMs = this.wallNow() - time
    return time === this.head.time + 1 || (ageMs >= -CLOCK_TOLERANCE_MS && ageMs <= inRound(MAX_AGE, round))
  }

  isValid({ parent, time }: Block): boolean {
    return parent === this.head.hash && time > this.head.time
  }

  /** Precommits after a quorum of prevotes (lines 36 to 46). */
  #precommit(): boolean {
    if (this.step === 'wait' || this.step === 'propose') return false
    const proposal = this.tally.proposal(this.round)
    if (proposal && this.hasQuorum(this.round, 'prevote', proposal.hash)) {
      this.valid = proposal
      if (this.step !== 'prevote') return false
      // The lock reaches the disk before the signature that promises it.
      this.locked = proposal
      this.writeAhead()
      this.vote('precommit', proposal.hash)
      return true
    }
    if (this.step !== 'prevote' || !this.hasQuorum(this.round, 'prevote', null)) return false
    this.vote('precommit', null)
    return true
  }

  override finalHeight(): number {
    return this.head.height
  }

  override prefers(chain: readonly Block[]): boolean {
    return super.prefers(chain) && chain.slice(this.height).every(({ signers = [] }) => this.isQuorum(signers))
  }

  override adopt(chain: readonly Block[]): void {
    const named = chain.slice(this.height).flatMap(({ doubleSigners = [] }) => doubleSigners)
    const early = this.#early.all().filter(({ height }) => height === chain.length)
    this.tally = new Tally()
    this.#early = new Tally()
    this.#unlogged = []
    this.round = 0
    this.step = 'wait'
    this.locked = undefined
    this.valid = undefined
    this.timers.clear()
    this.schedule('wait')
    super.adopt(chain)
    console.log(`committed block ${this.head.height}`)
    if (this.#accused.some(name => named.includes(name)))
      this.#setAccused(this.#accused.filter(name => !named.includes(name)))
    if (this.height >= this.#walHeight + WAL_HEIGHTS) {
      this.wal.clear()
      this.#walHeight = this.height
    }
    for (const signed of early) this.record(signed)
    this.restoreLastSigned()
  }

  /** Each heartbeat repeats what a peer needs to reach this round and to accept the valid block, from all validators. */
  override votes(): readonly Signed[] {
    return this.tally.all().filter(({ round }) => round >= this.round - 1 || round === this.valid?.round)
  }

  override receive(message: Message): Message | undefined {
    const reply = super.receive(message)
    this.advance()
    return reply
  }

  override count(_from: string, votes: unknown): void {
    for (const signed of votes as readonly Signed[]) this.hear(signed)
  }

  hear(signed: Signed): void {
    const { kind, height, round, validator, hash } = signed
    if (this.#firstHashes.getOrInsert(slotOf(signed), hash) !== hash) this.accuse(validator)
    if (this.#firstHashes.size > KEPT_SLOTS) this.#firstHashes.delete(this.#firstHashes.keys().next().value!)
    if (height === this.height) this.record(signed)
    if (height === this.height + 1) this.#early.add(signed)
    const block = this.chain[height]
    if (kind === 'precommit' && block?.hash === hash && block.round === round)
      block.signers = [...new Set([...block.signers!, validator])]
  }

  accuse(validator: string): void {
    if (!this.#accused.includes(validator)) this.#setAccused([...this.#accused, validator])
  }

  #setAccused(names: readonly string[]): void {
    this.#accused = names
    this.save('accused', names)
  }
}
