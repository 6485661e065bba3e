// The chain as one state machine without I/O. It takes headers, blocks and votes whose signatures the caller has
// verified, and returns what they changed. The head depends on the set of blocks and votes, and not on their order.
// The consensus is either a plain chain or a DAG, in which a block can also merge side branches (merge.ts).

import type { Genesis } from '../../api/configs/node-config.ts'
import { required } from '../../foundation/required.ts'
import { type BodyVerdict, CheckedBlock } from './body.ts'
import { type ChainBounds, defaultChainBounds } from './bounds.ts'
import { type BuildRequest, buildBlock, type UnsignedBlock } from './build.ts'
import { Dag } from './dag.ts'
import { Finality, finalizes, type VoteCheck } from './finality.ts'
import { type GenesisBlock, genesisBlock } from './genesis.ts'
import { HeaderChecks, type HeadersVerdict, type Placement } from './header-checks.ts'
import { childDifficulty, type ParentFacts } from './header-rules.ts'
import { equalBytes, fromHex, toHex } from './hex.ts'
import { waitOf } from './lottery.ts'
import { blockHash, ticketSigningRoot, voteSigningRoot } from './roots.ts'
import { headersAfter, locator } from './serving.ts'
import { type Account, emptyState, getAccount, type State, stateRoot } from './state/accounts.ts'
import { absorb, type Execution, execute, Overlay } from './state/execute.ts'
import { decodeSnapshot, decodeState, encodeSnapshot, encodeState, SNAPSHOT_HEADERS } from './state/snapshot.ts'
import { StateCache } from './state/states.ts'
import { BlockTree, checkpointOf, type ForkChoice, forkChoiceOf, recordOf } from './tree.ts'
import type {
  Address,
  Block,
  BlockRecord,
  Bodies,
  Certificate,
  Checkpoint,
  Equivocation,
  Hash,
  Header,
  HeaderTail,
  HeaderVerdict,
  Insertion,
  InsertResult,
  Invalid,
  Millis,
  MissingBodies,
  MissingState,
  Reorg,
  SignatureJob,
  SignedHeader,
  SignedTransaction,
  SignedVote,
  Vote,
  VoteResult,
} from './types.ts'

export type ReplayResult =
  { readonly kind: 'replayed' } | { readonly kind: 'unknown' } | MissingState | MissingBodies | Invalid

export type AbsorbedResult =
  { readonly kind: 'absorbed'; readonly transactions: readonly SignedTransaction[] } | MissingState | MissingBodies

export class Chain {
  readonly genesis: Genesis
  /** The genesis hash in hex. */
  readonly genesisHash: Hash
  /** The genesis hash as bytes. It is the `genesis` argument of the signing roots and transaction ids. */
  readonly domain: Uint8Array
  readonly #genesisBlock: GenesisBlock
  readonly #bounds: ChainBounds
  #tree!: BlockTree
  #states!: StateCache
  #finality!: Finality
  #headers!: HeaderChecks
  /** The fork choice, which tells whether its first block is a better head than its second. */
  readonly #better: ForkChoice
  /** This is undefined unless the consensus is a DAG. */
  #dag: Dag | undefined
  /** The justified checkpoint and its descendants. Only these blocks can become the head. */
  #eligible!: Set<Hash>
  #head!: BlockRecord
  /** The last state of a head that `account` found in memory. */
  #accounts!: State
  /** The block that `build` made last, so that `insert` does not execute it again. */
  #built: { readonly header: Header; readonly execution: Execution } | undefined

  /**
   * Starts at genesis, or at the finalized block of a snapshot of the same testnet.
   * Throws GenesisError when the configuration contradicts itself, DecodeError for a snapshot that is broken or
   * not ours.
   */
  constructor(genesis: Genesis, bounds: Partial<ChainBounds> = {}, snapshot?: Uint8Array) {
    this.genesis = genesis
    this.#genesisBlock = genesisBlock(genesis)
    this.#bounds = { ...defaultChainBounds, ...bounds }
    this.genesisHash = this.#genesisBlock.record.hash
    this.domain = this.#genesisBlock.root
    const { records, state } = snapshot
      ? decodeSnapshot(snapshot, this.domain)
      : { records: [this.#genesisBlock.record], state: this.#genesisBlock.state }
    this.#better = forkChoiceOf(genesis)
    this.startAt(records, state)
  }

  /**
   * Forgets all blocks and votes, and continues from a finalized block: the last of `records`, each of which is the
   * parent of the next. `state` is the one after that block.
   */
  startAt(records: readonly BlockRecord[], state: State | undefined): void {
    const { genesis } = this
    const root = required(records[0], 'the first block record')
    const record = required(records.at(-1), 'the last block record')
    this.#tree = new BlockTree(root)
    for (const above of records.slice(1)) this.#tree.add(above)
    this.#tree.setHead(root, record)
    this.#states = new StateCache(this.#tree, this.#bounds)
    if (state) this.#states.set(record.hash, state)
    this.#accounts = state ?? emptyState
    this.#finality = new Finality(genesis, this.#genesisBlock, this.#tree, checkpointOf(record))
    const { consensus, checkpointInterval, blockIntervalMs } = genesis
    if (consensus === 'dag')
      this.#dag = new Dag(this.#tree, this.#better, checkpointInterval, this.#bounds.maxBodyBytes)
    this.#headers = new HeaderChecks(this.#tree, this.#finality, this.#genesisBlock, blockIntervalMs, this.#dag?.merges)
    this.#eligible = new Set([record.hash])
    this.#head = record
  }

  get head(): BlockRecord {
    return this.#head
  }
  get justified(): Checkpoint {
    return this.#finality.justified
  }
  get finalized(): Checkpoint {
    return this.#finality.finalized
  }
  get genesisWork(): bigint {
    return this.#genesisBlock.record.work
  }
  get totalWeight(): number {
    return this.#genesisBlock.totalWeight
  }
  weightOf(validator: Address): number | undefined {
    return this.#genesisBlock.weights.get(validator)
  }
  has(hash: Hash): boolean {
    return this.#tree.get(hash) !== undefined
  }
  get(hash: Hash): BlockRecord | undefined {
    return this.#tree.get(hash)
  }
  /** Returns the block at this height on the main chain, which is the chain that ends in the head. */
  mainAt(height: number): BlockRecord | undefined {
    return this.#tree.mainAt(height)
  }
  isMain(hash: Hash): boolean {
    const record = this.#tree.get(hash)
    return record !== undefined && this.#tree.isMain(record)
  }
  children(hash: Hash): readonly Hash[] {
    return this.#tree.children(hash)
  }
  /** Returns the last records of the main chain, newest first. */
  recent(count: number): BlockRecord[] {
    const records: BlockRecord[] = []
    for (let at: BlockRecord | undefined = this.#head; at && records.length < count; at = this.#tree.get(at.parent)) {
      records.push(at)
    }
    return records
  }
  /**
   * Returns the tips of the branches above finality that no block has merged. The head comes first, and the others
   * follow in the order of the fork choice.
   */
  tips(): Hash[] {
    const others = this.#tree.tipsFrom(this.finalized.height).filter(({ hash }) => hash !== this.#head.hash)
    return [this.#head, ...others.sort((a, b) => (this.#better(a, b) ? -1 : 1))].map(({ hash }) => hash)
  }
  locator(): Hash[] {
    return locator(this.#tree, this.#head, this.genesisHash)
  }
  headersAfter(wanted: readonly Hash[], max: number): SignedHeader[] {
    return headersAfter(this.#tree, wanted, max)
  }
  /** Returns the highest block that both descend from, or undefined if one of the three is not in memory. */
  commonAncestor(a: Hash, b: Hash): BlockRecord | undefined {
    const left = this.#tree.get(a)
    const right = this.#tree.get(b)
    return left && right && this.#tree.commonAncestor(left, right)
  }

  /** Returns the state after a block, or undefined if it was evicted. `missingStates` then says what to replay. */
  stateAt(hash: Hash): State | undefined {
    return this.#states.get(hash)
  }
  /** Returns the account at the head. While the state of a new head is not in memory, it reads the last known state. */
  account(address: Uint8Array): Account {
    this.#accounts = this.#states.get(this.#head.hash) ?? this.#accounts
    return getAccount(this.#accounts, address)
  }

  /** Runs the cheap checks of a gossiped header, which come before any signature. `now` is our clock. */
  checkHeader(header: SignedHeader, now: Millis): HeaderVerdict {
    return this.#headers.check(header, now)
  }
  /** Checks a list that links to a held block (or to `after`) and to itself, without any body. */
  checkHeaders(list: readonly SignedHeader[], now: Millis, after?: HeaderTail): HeadersVerdict {
    return this.#headers.checkList(list, now, after)
  }

  /** Checks that the body is the one the header names and not too large; its transactions are not checked. */
  checkBody(block: Block): BodyVerdict {
    return CheckedBlock.check(block, this.genesis.maxBlockBytes, this.domain)
  }

  /**
   * Executes a block and adds it to the tree. The caller has verified every signature and has held back an `early`
   * block. `bodies` are those that an earlier result `missing-bodies` listed.
   */
  insert(block: CheckedBlock, bodies?: Bodies): InsertResult {
    const place = this.#headers.place(block.header)
    if (place.kind !== 'free') return place
    const executed = this.#execute(block, place.parent.hash, place.merged, bodies)
    if (executed.kind !== 'executed') return executed
    this.#states.set(place.hash, executed.state)
    this.#dag?.keep(place.hash, block.transactions)
    return this.#add(block.header, place, executed.absorbed)
  }

  /**
   * Adds a block without its body. After a restart that is a block which this node validated and stored; its state
   * follows by `attachState` or `replay`. In a light node it is a header whose signatures were verified.
   */
  insertStored(header: SignedHeader): Exclude<InsertResult, MissingState | MissingBodies> {
    const place = this.#headers.place(header)
    return place.kind === 'free' ? this.#add(header, place, []) : place
  }

  /** Computes the state of a held block again, from its parent's. */
  replay(block: CheckedBlock, bodies?: Bodies): ReplayResult {
    const hash = blockHash(block.header.message)
    const record = this.#tree.get(hash)
    if (!record) return { kind: 'unknown' }
    if (this.#states.get(hash)) return { kind: 'replayed' }
    const executed = this.#execute(block, record.parent, record.merged, bodies)
    if (executed.kind !== 'executed') return executed
    this.#states.set(hash, executed.state)
    this.#dag?.keep(hash, block.transactions)
    return { kind: 'replayed' }
  }

  /** Returns the transactions that a block executed from the blocks that it merged, as `insert` returned them. */
  absorbed(hash: Hash, bodies?: Bodies): AbsorbedResult {
    const record = this.#tree.get(hash)
    if (!record || record.merged.length === 0) return { kind: 'absorbed', transactions: [] }
    const merged = required(this.#dag, 'the DAG of a merging block').blocksOf(record.merged, bodies)
    if (!Array.isArray(merged)) return merged
    const state = this.#states.get(record.parent)
    if (!state) return { kind: 'missing-state', replay: this.missingStates(record.parent) }
    return { kind: 'absorbed', transactions: absorb(new Overlay(state), merged) }
  }

  /**
   * Lists the blocks to replay, oldest first, to bring the state after `hash` into memory. It is empty if the state is
   * there.
   */
  missingStates(hash: Hash): Hash[] {
    const missing: Hash[] = []
    for (let at = this.#tree.get(hash); at && !this.#states.get(at.hash); at = this.#tree.get(at.parent)) {
      missing.push(at.hash)
    }
    return missing.reverse()
  }

  /** Encodes the state after a block for the store. Returns undefined if the state is not in memory. */
  encodeState(hash: Hash): Uint8Array | undefined {
    const state = this.#states.get(hash)
    return state && encodeState(state)
  }
  /** Takes stored state bytes; false when the block is unknown or has another state root. Throws DecodeError. */
  attachState(hash: Hash, bytes: Uint8Array): boolean {
    const record = this.#tree.get(hash)
    if (!record) return false
    const state = decodeState(bytes)
    if (!equalBytes(stateRoot(state), record.header.message.stateRoot)) return false
    this.#states.set(hash, state)
    return true
  }

  /**
   * Encodes the finalized block with its state and the records below it, for a restart without a full replay. A light
   * node's snapshot has no state.
   * To restore it, pass it to the constructor, `insertStored` the headers above it, `addCertificate` the stored
   * certificates, and `replay` what `missingStates` lists.
   */
  snapshot(): Uint8Array {
    const records: BlockRecord[] = []
    for (
      let at = this.#tree.get(this.finalized.hash);
      at && records.length < SNAPSHOT_HEADERS;
      at = this.#tree.get(at.parent)
    ) {
      records.push(at)
    }
    return encodeSnapshot(this.domain, records.reverse(), this.#states.get(this.finalized.hash))
  }

  /** Returns the message that a validator signs to get its lottery ticket on a block, by default the head. */
  ticketRoot(parent: Hash = this.#head.hash): Uint8Array {
    return ticketSigningRoot(fromHex(parent), this.domain)
  }

  /**
   * Milliseconds from the parent's timestamp until this ticket may produce, by default on the head.
   * Throws RangeError for a non-validator or a parent that is not in memory.
   */
  waitMs(validator: Address, ticket: Uint8Array, parent: Hash = this.#head.hash): Millis {
    const weight = this.#genesisBlock.weights.get(validator)
    if (weight === undefined) throw new RangeError(`${validator} is not a validator`)
    return waitOf(ticket, childDifficulty(this.#parent(parent), this.genesis.blockIntervalMs), weight)
  }

  /** True when the next block on the head could merge a block that is built on `parent`. Always false on a chain. */
  mergeable(parent: Hash): boolean {
    const record = this.#tree.get(parent)
    if (!this.#dag || !record || !this.#states.get(parent)) return false
    return this.#dag.merges.reaches(this.#head, record)
  }

  /**
   * Builds an unsigned block from the candidates that apply and fit. In a DAG it merges the tips that the rules allow.
   * @throws RangeError if the parent or its state is not in memory.
   */
  build(request: BuildRequest & { readonly parent?: Hash }): UnsignedBlock {
    const parent = this.#parent(request.parent ?? this.#head.hash)
    const state = this.#states.get(parent.hash)
    if (!state) throw new RangeError(`state of ${parent.hash} is not in memory: replay missingStates() first`)
    const merging = this.#dag?.mergingOn(this.#tree.getKnown(parent.hash))
    const { header, transactions, execution } = buildBlock(parent, state, merging, request, this.genesis, this.domain)
    this.#built = { header, execution }
    return { header, transactions }
  }

  /**
   * Runs the cheap checks of a vote. `ok` and `early` carry the signature to verify before the vote is added or kept.
   */
  checkVote(
    vote: SignedVote,
  ): Exclude<VoteCheck, { kind: 'ok' | 'early' }> | { kind: 'ok' | 'early'; jobs: readonly SignatureJob[] } {
    const check = this.#finality.check(vote)
    if (check.kind !== 'ok' && check.kind !== 'early') return check
    const { validator: publicKey, signature } = vote
    return { kind: check.kind, jobs: [{ publicKey, message: voteSigningRoot(vote.message, this.domain), signature }] }
  }

  /** Counts a vote whose signature was verified. */
  addVote(vote: SignedVote): VoteResult {
    const check = this.#finality.check(vote)
    if (check.kind !== 'ok') return check
    return this.#applyProgress(this.#finality.add(vote, check.weight))
  }

  /**
   * Runs the cheap checks of a certificate. `ok` carries the signatures that must all be valid before `addCertificate`.
   */
  checkCertificate(
    certificate: Certificate,
  ): Exclude<VoteCheck, { kind: 'ok' }> | { kind: 'ok'; jobs: readonly SignatureJob[] } {
    const check = this.#finality.checkCertificate(certificate)
    return check.kind === 'ok' ? { kind: 'ok', jobs: this.#certificateJobs(certificate) } : check
  }

  /**
   * Checks a certificate about blocks that the chain does not have. Returns the signatures that prove its source
   * finalized, or undefined if it cannot prove that.
   */
  checkFinalizing(certificate: Certificate): SignatureJob[] | undefined {
    const isQuorum = this.#finality.checkVoters(certificate.signatures).kind === 'ok'
    return isQuorum && finalizes(certificate.vote, this.genesis) ? this.#certificateJobs(certificate) : undefined
  }

  /** Takes a certificate whose signatures were verified. */
  addCertificate(certificate: Certificate): VoteResult {
    const check = this.#finality.checkCertificate(certificate)
    if (check.kind !== 'ok') return check
    return this.#applyProgress(this.#finality.addCertificate(certificate))
  }

  /** Returns the certificates from which a new node learns our justified and finalized checkpoints. */
  certificates(): Certificate[] {
    return this.#finality.certificates()
  }

  /** Returns the validator's vote with the highest target of those that were counted, on any branch. */
  lastVoteOf(validator: Address): SignedVote | undefined {
    return this.#finality.lastVoteOf(validator)
  }

  /**
   * Returns the vote that an honest validator casts now, or undefined if none is due. `lastVote` is the one that it
   * stored last. Targets and sources never go down from vote to vote, so it never casts a double or a surround vote.
   */
  voteDue(validator: Address, lastVote?: Vote): Vote | undefined {
    if (!this.#genesisBlock.weights.has(validator)) return undefined
    const interval = this.genesis.checkpointInterval
    const height = Math.floor(this.#head.height / interval) * interval
    if (height <= (lastVote?.target.height ?? 0)) return undefined
    const target = this.#tree.ancestorAt(this.#head, height)
    const source = target && this.#finality.sourceFor(target.parent)
    if (!target || !source || source.height < (lastVote?.source.height ?? 0)) return undefined
    return { source, target: checkpointOf(target) }
  }

  #certificateJobs({ vote, signatures }: Certificate): SignatureJob[] {
    const message = voteSigningRoot(vote, this.domain)
    return signatures.map(({ validator, signature }) => ({ publicKey: validator, message, signature }))
  }

  #parent(hash: Hash): ParentFacts {
    const facts = this.#headers.facts(hash)
    if (!facts) throw new RangeError(`block ${hash} is not in memory`)
    return facts
  }

  /** Executes a block on its parent's state, after the blocks of its merge set `set`, and checks the state root. */
  #execute(
    block: CheckedBlock,
    parent: Hash,
    set: readonly Hash[],
    bodies: Bodies | undefined,
  ): Execution | MissingState | MissingBodies {
    const state = this.#states.get(parent)
    if (!state) return { kind: 'missing-state', replay: this.missingStates(parent) }
    const merged = this.#dag?.blocksOf(set, bodies) ?? []
    if (!Array.isArray(merged)) return merged
    if (this.#built?.header === block.header.message) return this.#built.execution
    const { producer, stateRoot: expected } = block.header.message
    const executed = execute(state, block.transactions, producer, merged)
    if (executed.kind === 'invalid') return executed
    if (!equalBytes(stateRoot(executed.state), expected)) {
      return {
        kind: 'invalid',
        code: 'wrong-state-root',
        message: `execution gives ${toHex(stateRoot(executed.state))}`,
      }
    }
    return executed
  }

  /** Adds a valid block to the tree, and makes it the head if the fork choice prefers it. */
  #add(header: SignedHeader, { parent, merged }: Placement, absorbed: readonly SignedTransaction[]): Insertion {
    const record = recordOf(header, parent.work + BigInt(header.message.difficulty), merged)
    const equivocation = this.#blockEquivocation(record)
    this.#tree.add(record)
    let head: Reorg | undefined
    if (this.#eligible.has(parent.hash)) {
      this.#eligible.add(record.hash)
      if (this.#better(record, this.#head)) head = this.#moveHead(record)
    }
    this.#enforceBounds()
    return { kind: 'inserted', record, absorbed, ...(head && { head }), ...(equivocation && { equivocation }) }
  }

  /** Returns the evidence if the block's producer has already made another block on the same parent. */
  #blockEquivocation({ parent, producer, height, hash }: BlockRecord): Equivocation | undefined {
    const first = this.#tree.children(parent).find(sibling => this.#tree.getKnown(sibling).producer === producer)
    return first === undefined ? undefined : { kind: 'block', producer, height, first, second: hash }
  }

  #moveHead(record: BlockRecord): Reorg {
    const { reverted, applied, ancestor } = this.#tree.setHead(this.#head, record)
    this.#head = record
    return { reverted, applied, ancestor: checkpointOf(ancestor) }
  }

  /** Chooses the head again after a vote has justified or finalized a checkpoint, and prunes after finalization. */
  #applyProgress(progress: ReturnType<Finality['add']>): VoteResult {
    if (!progress.justified && !progress.finalized) return { kind: 'counted', ...progress }
    this.#eligible = this.#tree.subtree(this.justified.hash)
    let best = this.#tree.getKnown(this.justified.hash)
    for (const hash of this.#eligible) {
      const record = this.#tree.getKnown(hash)
      if (this.#better(record, best)) best = record
    }
    const head = best.hash === this.#head.hash ? undefined : this.#moveHead(best)
    if (progress.finalized) this.#prune()
    return { kind: 'counted', ...progress, ...(head && { head }) }
  }

  /** Drops what does not descend from the finalized block, except its recent ancestors and what they merged. */
  #prune(): void {
    const { hash, height } = this.finalized
    const alive = this.#tree.subtree(hash)
    const lowest = height - this.#bounds.maxFinalizedRecords
    for (let at = this.#tree.get(hash); at && at.height >= lowest; at = this.#tree.get(at.parent)) {
      alive.add(at.hash)
      for (const merged of at.merged) alive.add(merged)
    }
    for (const { record } of [...this.#tree.records()]) {
      if (alive.has(record.hash)) continue
      this.#tree.delete(record.hash)
      this.#states.delete(record.hash)
    }
  }

  /** Drops states, and the worst side tip, when memory holds more than the bounds allow. */
  #enforceBounds(): void {
    const pinned = new Set([this.#head.hash, this.justified.hash, this.finalized.hash])
    this.#states.sweep(this.#head.height, this.finalized.height, pinned)
    if (this.#tree.size <= this.#bounds.maxRecords) return
    let worst: BlockRecord | undefined
    // A merged block stays as long as the block that executes it.
    for (const record of this.#tree.tipsFrom(0)) {
      if (this.#tree.isMain(record)) continue
      if (!worst || this.#better(worst, record)) worst = record
    }
    if (!worst) return
    this.#tree.delete(worst.hash)
    this.#states.delete(worst.hash)
    this.#eligible.delete(worst.hash)
  }
}
