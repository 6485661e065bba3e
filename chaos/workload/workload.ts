// The workload of a run sends transactions, reads their results and the state, and records all of that as operations.
// It decides no verdict (ADR 12).
//
// It begins with an opening, in which it funds its accounts and reads the first state. It then works in short steps,
// each of which starts the requests that are due. At the end it winds down and makes the closing reads.
//
// A *wallet* sends transactions to one node and queries it, and its *terms* say what it can do. A *cursor* is what an
// account's next transaction builds on, such as a nonce.

import { MAX_FUNDING_SENDS, type Operation } from '../../api/workload/operations.ts'
import type { Wallet, WalletPreparation, WalletTerms } from '../../api/workload/wallet.ts'
import { whyNotPermitted } from '../../api/workload/wallet.ts'
import { MAX_PAYERS } from '../../api/workload/wallet-calls.ts'
import { pause } from '../../foundation/async/pause.ts'
import { unlessAborted } from '../../foundation/async/unless-aborted.ts'
import { fastRng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { RunRound } from '../history/rounds.ts'
import type { JournalEntry } from '../journal/entries.ts'
import type { RecordedEvent, RunRecord, WorkloadFacts } from '../journal/record.ts'
import { highestHead, MAX_LAG_BLOCKS } from '../model/chain/convergence.ts'
import type { DraftOrder, GeneratorPlan } from '../model/drafts.ts'
import { type LoadStream, maySpend, planLoad } from '../model/load.ts'
import { type LoadShape, rateFactor, type ShapeInForce } from '../model/shapes.ts'
import { reasonOf } from '../target/reason.ts'
import { BlockReader, type ReadNode } from './block-reader.ts'
import { FailingWallets } from './failing-wallets.ts'
import { GeneratedLoad } from './generated/generated-load.ts'
import { GeneratorOpening } from './generated/opening.ts'
import { OperationLog } from './operation-log.ts'
import { OrderDesk } from './orders.ts'
import { WorkloadReader } from './reader.ts'
import { readCursors } from './sender.ts'
import { type LastSends, WorkloadTraffic } from './traffic.ts'

/** A step lasts half a block interval within these limits. */
const STEP_MS = { least: 50, most: 250 }
/**
 * A node is visited once in a block interval. But its visits are at least `least` apart on average, and at least
 * `perNode` times the number of nodes.
 */
const VISIT_MS = { least: 1_000, perNode: 50 }
/**
 * All nodes together get at most this many lookups in a second. If more are due, each node is asked about a sample of
 * each block.
 */
const LOOKUPS_PER_SECOND = 1_000
/** The counts are recorded this often, and a wallet that could not send is asked again this often. */
const REFRESH_MS = 2_000
/** The end of a run waits this long for open requests, and for the results of the newest blocks. */
const SETTLE_MS = 2_000
/** The end of a run waits this long for the closing queries. Those of a slow node go on while the run does. */
const CLOSING_MS = 10_000
/**
 * Each step of the opening waits this long, because the judge needs a sample of a node from well before its first read.
 */
const OPENING_MS = 300
/** Sending begins after this many tries of the opening reads, even if some keys have no value. */
const OPENING_TRIES = 8
/** A chain without a new block for this many intervals counts as standing still. */
const STILL_BLOCKS = 5

export interface WorkloadParts {
  readonly record: Readonly<RunRecord>
  readonly append: (entry: JournalEntry) => void
  readonly setFacts: (facts: WorkloadFacts) => void
  readonly now: () => number
  /** The run takes at most this long. */
  readonly lengthMs: number
  readonly wallet: (node: string) => Wallet | undefined
  /** Present if a fault needs a generator of transactions. */
  readonly generatorPlan?: GeneratorPlan | undefined
  readonly lastRound: () => RunRound | undefined
  /** Returns whether a node is known not to answer now, even if it did in the last round. */
  readonly isStopped: (node: string) => boolean
  readonly heightOf: (hash: string) => number | undefined
}

export class Workload {
  readonly #parts: WorkloadParts
  #streams: readonly LoadStream[]
  readonly #log: OperationLog
  readonly #desk: OrderDesk
  readonly #failing: FailingWallets
  readonly #ended = new AbortController()
  readonly #wallets = new Map<string, { readonly wallet: Wallet; terms?: WalletTerms; dueAt: number }>()
  /** Light nodes only get queries, because they have no mempool and no results of blocks. */
  readonly #light = new Set<string>()
  readonly #shapes = new Set<ShapeInForce>()
  #reading: { readonly blocks: BlockReader; readonly reader: WorkloadReader } | undefined
  #traffic: WorkloadTraffic | undefined
  /** Present until the generator that the run needs is ready. */
  #opening: GeneratorOpening | undefined
  #generated: GeneratedLoad | undefined
  /** The workload has spent from these accounts of the user. */
  #payers: string[] = []
  /** This says for each node why sending has not begun there. */
  readonly #obstacles = new Map<string, Pick<WorkloadFacts, 'whyNoSending' | 'whyUnsent'>>()
  #sending: WorkloadFacts['sending']
  #stopped: WorkloadFacts['stopped']
  #hasSent = false
  /** This is the highest head of the last round, and the time at which that height was first seen. */
  #highestHead = { height: 0, at: 0 }
  #closings = { count: 0, dueAt: 0 }

  constructor(parts: WorkloadParts) {
    const { testnet } = parts.record
    this.#parts = parts
    this.#streams = planLoad(testnet, parts.lengthMs)
    this.#log = new OperationLog(parts.append)
    const run = Math.floor(parts.now()).toString(36)
    this.#desk = new OrderDesk(run, testnet.load)
    this.#opening =
      parts.generatorPlan &&
      new GeneratorOpening({
        plan: parts.generatorPlan,
        run,
        options: testnet.load.generator ?? {},
        maySpend: maySpend(testnet.load),
        spend: takeStep => this.#spend(takeStep),
        signal: this.#ended.signal,
      })
    this.#failing = new FailingWallets(parts.now)
    for (const { name, role } of testnet.nodes) {
      if (role === 'light') this.#light.add(name)
      const wallet = parts.wallet(name)
      if (!wallet) continue
      const ending = endingWith(this.#ended.signal, wallet)
      this.#wallets.set(name, { wallet: { ...ending, ...this.#failing.watch(name, ending) }, dueAt: 0 })
    }
  }

  /**
   * Sends and reads until the signal aborts, and then finishes the blocks that it is reading. Other requests that are
   * still open get the outcome `unknown`.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { now } = this.#parts
    const opening = this.#open(signal).then(() => Promise.all([this.#keepFunded(signal), this.#generated?.run(signal)]))
    for (let recordAt = 0; !signal.aborted; await pause(this.#stepMs, signal)) {
      this.#step()
      if (now() < recordAt) continue
      recordAt = now() + REFRESH_MS
      this.#recordFacts()
    }
    await this.#finishReadings()
    this.#ended.abort(new Error('the run ended before the answer came'))
    this.#step()
    await Promise.all([opening, pause(1)])
    this.#recordFacts()
  }

  /** True while the workload is on its way to the first transaction, for which the faults should wait. */
  get isOpening(): boolean {
    return this.#streams.length > 0 && this.#wallets.size > 0 && !this.#traffic && !this.#obstacle?.whyNoSending
  }

  /**
   * Says what the generator that the run needs is waiting for. It is undefined once the generator is ready, or can
   * never be.
   */
  get awaitedGenerator(): string | undefined {
    return this.#opening && this.whyNoGenerator === undefined
      ? (this.#opening.reason ?? this.#obstacle?.whyUnsent ?? 'no node takes transactions')
      : undefined
  }

  /** Says why the run cannot have the generator that it needs. */
  get whyNoGenerator(): string | undefined {
    if (!this.#opening) return undefined
    return this.#obstacle?.whyNoSending ?? (this.#opening.isHopeless ? this.#opening.reason : undefined)
  }

  /** Begins to send the drafts of a fault. Returns a function that ends that; undefined without a generator. */
  sendDrafts(order: DraftOrder): (() => void) | undefined {
    return this.#generated?.begin(order)
  }

  /** Applies a *shape*, which varies the rate over time, to all that the run sends. Returns a function that ends it. */
  shapeLoad(shape: LoadShape): () => void {
    const inForce = { shape, since: this.#parts.now() }
    this.#shapes.add(inForce)
    this.#step()
    return () => this.#shapes.delete(inForce)
  }

  /** Notes a head, which may be replaced before a sample shows it. */
  readonly noteEvent = ({ node, event }: RecordedEvent): void => {
    if (event.kind === 'head' && this.#isActive) this.#reading?.blocks.note(event, node)
  }

  /** Records operations of the user's own workload, as far as the journal has room. */
  readonly report = (operations: readonly Operation[]): void => {
    for (const printed of operations) {
      const operation = { ...printed, isReported: true as const }
      if (operation.kind === 'send') this.#log.sent([operation], operation, true)
      else this.#log.asked(operation)
    }
  }

  /**
   * From now on, sends only these last transactions, so that the mempools drain. With undefined, it sends the whole
   * rate again.
   */
  windDown(last: LastSends | undefined): void {
    if (this.#traffic) this.#traffic.last = last
    this.#sending &&= { from: this.#sending.from, ...(last && { to: this.#sending.to ?? this.#parts.now() }) }
  }

  /** Reads what the judge needs at the end. Unless it is the last call, the nodes are asked less and less often. */
  async readTheEnd(isLast: boolean, signal: AbortSignal): Promise<void> {
    const { now, record } = this.#parts
    const [highest] = this.#step().toSorted((a, b) => b.chain.height - a.chain.height)
    if (!this.#reading || !highest) return
    const { blocks, reader } = this.#reading
    if (isLast || now() >= this.#closings.dueAt) {
      blocks.retry(highest.chain)
      await this.#awaitOpenRequests(blocks, signal)
      const closed = new AbortController()
      void reader.close(highest.chain, record.operations ?? []).then(() => closed.abort())
      await pause(CLOSING_MS, AbortSignal.any([signal, closed.signal]))
      this.#closings.dueAt = now() + Math.min(REFRESH_MS, ++this.#closings.count * STEP_MS.most)
    }
    await this.#awaitOpenRequests(blocks, signal)
    this.#recordFacts()
  }

  /**
   * Returns why sending has not begun. `whyNoSending` means that a wallet cannot send at all, which excuses a run
   * without transactions. `whyUnsent` means that an attempt has failed or still waits, which leaves a promise untested.
   * So one node with `whyUnsent` takes precedence over all others.
   */
  get #obstacle() {
    const all = [...this.#obstacles.values()]
    return all.find(({ whyUnsent }) => whyUnsent) ?? all[0]
  }

  get #rateFactor(): number {
    return rateFactor([...this.#shapes], this.#parts.now(), this.#parts.record.testnet.blockIntervalMs)
  }

  get #stepMs(): number {
    const halfMs = this.#parts.record.testnet.blockIntervalMs / 2
    return Math.max(STEP_MS.least, Math.min(STEP_MS.most, halfMs))
  }

  /** True if there is anything to check. The user's own workload needs the blocks too. */
  get #isActive(): boolean {
    return this.#traffic !== undefined || this.#parts.record.operations !== undefined
  }

  /**
   * Waits for the open readings of blocks, for at most `SETTLE_MS`. The newest block is read first, so a run that ended
   * amid them would leave an unread block below a read one, in which any missing transaction might be.
   */
  async #finishReadings(): Promise<void> {
    const blocks = this.#reading?.blocks
    for (let waitedMs = 0; blocks && !blocks.isIdle && waitedMs < SETTLE_MS; waitedMs += STEP_MS.least)
      await pause(STEP_MS.least)
  }

  /** Keeps taking steps until no send and no reading of a block is open, for at most `SETTLE_MS`. */
  async #awaitOpenRequests(blocks: BlockReader, signal: AbortSignal): Promise<void> {
    for (let waitedMs = 0; waitedMs < SETTLE_MS && !signal.aborted; waitedMs += STEP_MS.least) {
      this.#step()
      if (blocks.isIdle && this.#desk.isIdle) return
      await pause(STEP_MS.least, signal)
    }
  }

  /** Begins all requests that are due. Returns the nodes that are read. */
  #step(): readonly ReadNode[] {
    const { record, now, lengthMs, lastRound } = this.#parts
    const { blockIntervalMs, emptyBlocks } = record.testnet
    this.#log.flush()
    const round = lastRound()
    if (round?.views.length) this.#reading ??= this.#createReaders(round)
    if (!this.#reading || !this.#isActive) return []
    const nodes = this.#ended.signal.aborted || this.#log.isFull ? [] : this.#findNodes()
    const reason = this.#log.isFull ? 'the journal has no room for more operations' : this.#desk.whySpent
    if (reason !== undefined) this.#stopped ??= { at: now(), reason }
    if (this.#stopped || this.#ended.signal.aborted) this.windDown({ since: 0, nodes: [] })
    if (highestHead(round) !== this.#highestHead.height) this.#highestHead = { height: highestHead(round), at: now() }
    const isGrowing =
      !emptyBlocks || now() - this.#highestHead.at < Math.max(REFRESH_MS, STILL_BLOCKS * blockIntervalMs)
    const cuts = record.windows.filter(it => it.sides.length > 1 && it.injectedAt !== null && it.liftedAt === null)
    const sending = new Map(nodes.filter(node => !this.#stopped && canSend(node)).map(node => [node.name, node]))
    const stepMs = this.#stepMs
    const isWorking = isGrowing && cuts.length === 0
    this.#traffic?.step({ nodes: sending, stepMs, blockIntervalMs, isWorking }, cuts, this.#rateFactor)
    this.#reading.blocks.step(nodes.filter(({ name }) => !this.#light.has(name)))
    const leastMs = Math.max(VISIT_MS.least, VISIT_MS.perNode * nodes.length)
    this.#log.progress = (now() - required(record.phases[0], 'the first phase').at) / lengthMs
    this.#reading.reader.step(nodes, Math.max(blockIntervalMs, leastMs))
    return nodes
  }

  /** Creates the readers of blocks and of state, which begin at the heads of this round. */
  #createReaders({ views }: RunRound) {
    const { record, now, heightOf } = this.#parts
    const log = this.#log
    const nodes = this.#wallets.size
    const blocks = new BlockReader(views, { log, now, heightOf })
    const lookupsPerSecond = record.testnet.indexDepth === 0 ? 0 : LOOKUPS_PER_SECOND / nodes
    const rng = fastRng(`${record.experiment.seed}/workload`)
    const { readLag = 1 } = record.testnet
    return {
      blocks,
      reader: new WorkloadReader({ blocks, log, now, rng, nodes, lookupsPerSecond, readLag, pastReads: new Map() }),
    }
  }

  /** Returns the nodes that answer and whose terms are known, and requests the terms of the others. */
  #findNodes(): ReadNode[] {
    const round = this.#parts.lastRound()
    const top = highestHead(round)
    return (round?.views ?? []).flatMap(chain => {
      const { name, height } = chain
      const known = this.#wallets.get(name)
      if (!known || this.#parts.isStopped(name)) return []
      const { wallet, terms, dueAt } = known
      if (dueAt <= this.#parts.now()) void this.#readTerms(name)
      const { startedAt } = required(round?.digests.get(name), 'the status of', name)
      return terms ? { name, wallet, terms, chain, startedAt, isCurrent: height >= top - MAX_LAG_BLOCKS } : []
    })
  }

  /** Asks the node's wallet what it can do. If it cannot send, this notes why, and the next try is due later. */
  async #readTerms(node: string): Promise<void> {
    const known = required(this.#wallets.get(node), 'the wallet of', node)
    known.dueAt = Number.POSITIVE_INFINITY
    try {
      known.terms = await known.wallet.terms()
      this.#obstacles.delete(node)
      if (known.terms.whyNoSending === undefined || this.#light.has(node)) return
      const { load } = this.#parts.record.testnet
      // If the permission to spend is missing too, the message says so now, so that the user can fix both at once.
      const permission = load.payers && !maySpend(load) ? `. Also, ${whyNotPermitted(load.payers)}` : ''
      const whyNoSending = known.terms.whyNoSending + permission
      if (!this.#findNodes().some(canSend)) this.#obstacles.set(node, { whyNoSending })
    } catch (error) {
      const whyUnsent = `the wallet of ${node} does not answer: ${reasonOf(error)}`
      this.#obstacles.getOrInsert(node, { whyUnsent })
    }
    known.dueAt = this.#parts.now() + REFRESH_MS
  }

  /**
   * Waits for a node that takes transactions, prepares the chain, reads the cursors and the keys, and begins to send.
   */
  async #open(signal: AbortSignal): Promise<void> {
    let failures = 0
    let tries = 0
    while (this.#streams.length > 0 && !signal.aborted) {
      const nodes = this.#findNodes().filter(node => canSend(node) && node.isCurrent)
      await pause(nodes.length === 0 ? this.#stepMs : Math.min(REFRESH_MS, OPENING_MS * (1 + failures)), signal)
      const node = nodes[failures % nodes.length]
      if (!node || !this.#reading) continue
      const { state, reason } = await this.#prepare(node)
      const cursors = state === 'ready' && (await readCursors(node, [...Array(node.terms.accounts).keys()]))
      if (signal.aborted) return
      // An empty list means that transactions need no account. A null cursor means that the account has no funds.
      const canPay = cursors && (cursors.length === 0 || cursors.some(cursor => cursor !== null))
      const why = reason ?? `${node.name} shows no account that can pay${state === 'waiting' ? ' yet' : ''}`
      // If a node has said why it cannot send, that reason stays when a later call fails, as under a fault.
      if (state !== 'failed' || !this.#obstacles.get(node.name)?.whyNoSending)
        this.#obstacles.set(node.name, state === 'unable' ? { whyNoSending: why } : { whyUnsent: why })
      if (!canPay && state !== 'waiting') failures++
      // The funding of the generator changes a key, so it comes before the opening reads.
      if (canPay && !(await this.#openGenerator())) continue
      const { reader } = this.#reading
      if (canPay && ((await reader.open(nodes)) || ++tries === OPENING_TRIES))
        return this.#beginSending(node, cursors, reader)
    }
  }

  /** Takes the next step towards the generator. Returns whether there is none left to wait for. */
  async #openGenerator(): Promise<boolean> {
    const { record, generatorPlan, append, now } = this.#parts
    const opening = this.#opening
    if (!opening || !generatorPlan) return true
    const ready = await opening.step(this.#findNodes())
    if (opening.isHopeless && generatorPlan.isOptional) this.#opening = undefined
    if (!ready) return opening.isHopeless
    this.#opening = undefined
    this.#generated = new GeneratedLoad({
      ...ready,
      seed: record.experiment.seed,
      firstLabel: generatorPlan.firstLabel,
      blockIntervalMs: record.testnet.blockIntervalMs,
      nodes: () => this.#findNodes().filter(node => canSend(node) && node.isCurrent),
      desk: this.#desk,
      rateFactor: () => this.#rateFactor,
      isSilent: () => this.#shapes.values().some(({ shape }) => shape === 'silence'),
      append,
      now,
    })
    return true
  }

  /** Takes the next step of funding the workload's accounts through this node. */
  #prepare({ wallet }: ReadNode): Promise<WalletPreparation> {
    const sparesUser = !maySpend(this.#parts.record.testnet.load)
    return this.#spend(
      async budget => (await wallet.prepare?.({ sparesUser, ...(budget && { budget }) })) ?? { state: 'ready' },
    )
  }

  /** Takes a step of a preparation within the limit on fees, and records who has paid and what was sent. */
  async #spend<Step extends WalletPreparation>(
    takeStep: (budget: string | undefined) => Promise<Step>,
  ): Promise<Step | WalletPreparation> {
    const step = await this.#desk.prepare(takeStep)
    const { record, append } = this.#parts
    if (step.sends?.length)
      append({
        kind: 'facts',
        facts: { funding: [...(record.funding ?? []), ...step.sends].slice(0, MAX_FUNDING_SENDS) },
      })
    const known = this.#payers.length
    this.#payers = [...new Set([...this.#payers, ...(step.payers ?? [])])].slice(0, MAX_PAYERS)
    if (this.#payers.length > known) this.#recordFacts()
    return step
  }

  /** Prepares the chain again if the accounts have lost their funds, as in a crash that took the newest blocks. */
  async #keepFunded(signal: AbortSignal): Promise<void> {
    for (let turn = 0; this.#traffic && !this.#stopped && !signal.aborted;) {
      this.#hasSent = false
      await pause(REFRESH_MS, signal)
      const nodes = this.#findNodes().filter(node => canSend(node) && node.isCurrent && node.terms.accounts > 0)
      const node = nodes[turn % nodes.length]
      // The funds count as lost if nothing was sent during the pause, and the node knows no funds of account 0.
      if (this.#hasSent || !node || (await readCursors(node, [0]))?.[0] !== null) continue
      if ((await this.#prepare(node)).state !== 'waiting') turn++
    }
  }

  /** Plans the load, and creates the senders. The next step then sends the first transactions. */
  #beginSending({ terms }: ReadNode, cursors: readonly (string | null)[], reader: WorkloadReader): void {
    const { record, lengthMs, now } = this.#parts
    const usualRate = Math.min(...this.#findNodes().flatMap(node => node.terms.usualRate ?? []))
    this.#streams = planLoad(record.testnet, lengthMs, usualRate)
    this.#traffic = new WorkloadTraffic({
      streams: this.#streams,
      // The last account funds the generator.
      terms: this.#generated ? { ...terms, accounts: Math.max(0, terms.accounts - 1) } : terms,
      cursors,
      keepsMempool: record.testnet.losesTransactionsOn?.includes('restart') === false,
      mayOverflow:
        record.testnet.losesTransactionsOn?.includes('full-mempool') &&
        record.experiment.heal.lostTransactions === undefined,
      now,
      send: this.#desk.send,
      onSent: (sent, node, start, isBulk) => {
        this.#log.sent(sent, { node, start, end: now() }, isBulk)
        reader.noteSent(sent, node)
        this.#hasSent = true
        this.#sending ??= { from: start }
      },
    })
    this.#recordFacts()
  }

  /** Writes the queued operations, and the workload's present counts and obstacles, into the journal. */
  #recordFacts(): void {
    const whyNoWallet = this.#wallets.size === 0 ? 'Trellis has no wallet for these nodes' : undefined
    const whyNoSending = this.#parts.record.testnet.load.whyNoSending ?? whyNoWallet
    const strandedAccounts = this.#traffic?.strandedAccounts ?? 0
    const failingWallets = this.#failing.all
    this.#log.flush()
    this.#parts.setFacts({
      rate: this.#streams.reduce((sum, { rate }) => sum + rate, 0),
      ...(!this.#traffic && (whyNoSending ? { whyNoSending } : this.#obstacle)),
      ...(this.#payers.length > 0 && { payers: this.#payers }),
      queries: [...new Set(this.#wallets.values().flatMap(({ terms }) => terms?.queries ?? []))],
      ...(this.#reading && { fromHeight: this.#reading.blocks.fromHeight }),
      skipped: this.#traffic?.skipped ?? 0,
      ...(this.#desk.whyUnsent && { whyUnsent: this.#desk.whyUnsent }),
      ...(strandedAccounts > 0 && { strandedAccounts }),
      ...(failingWallets.length > 0 && { failingWallets }),
      ...(this.#sending && { sending: this.#sending }),
      ...(this.#stopped && { stopped: this.#stopped }),
      unchecked: this.#log.unchecked,
      lookups: this.#reading?.reader.countLookups() ?? { due: 0, made: 0 },
    })
  }
}

const canSend = ({ terms }: ReadNode): boolean => terms.whyNoSending === undefined

/** Returns the wallet with calls that reject once the signal has aborted. */
function endingWith(signal: AbortSignal, wallet: Wallet): Wallet {
  const call = async <T>(request: () => Promise<T>): Promise<T> => {
    signal.throwIfAborted()
    return await unlessAborted(request(), signal)
  }
  return {
    prepare: request => call(async () => (await wallet.prepare?.(request)) ?? { state: 'ready' }),
    terms: () => call(() => wallet.terms()),
    cursors: accounts => call(() => wallet.cursors(accounts)),
    send: request => call(() => wallet.send(request)),
    submit: raw => call(async () => (await wallet.submit?.(raw)) ?? []),
    ...(wallet.generator && { generator: wallet.generator }),
    query: queries => call(() => wallet.query(queries)),
    results: block => call(() => wallet.results(block)),
  }
}
