// Sends transactions at a rate, to some nodes in turn. What a slow or silent node cannot take goes to the others.
//
// The caller calls `step` several times a second. A *cursor* is what an account's next transaction builds on, such as a
// nonce, and accounts.ts keeps track of them.

import type { SentTransaction, TransactionOrder, UnsentOrder, Wallet, WalletTerms } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import { AccountPool, type SendingAccount } from './accounts.ts'

/** A node has at most this many open requests. */
const MAX_OPEN_REQUESTS = 4
/**
 * Requests are costly, so while the chain works, each step sends to only a part of the nodes, in larger batches. Every
 * node gets its turn within this many steps, or within one block interval if that is shorter.
 */
const ROUND_STEPS = 4
/**
 * Transactions that are overdue by more than this, and by more than two steps, are skipped, so that no burst follows a
 * stall.
 */
const MAX_BACKLOG_MS = 1_000
/** An account's cursor is read at most this often. A cursor that is urgently needed is read four times as often. */
const CHECK = { blocks: 2, ms: 2_000 }
/**
 * A transaction that its node does not have is given up after this wait on a working chain. The wait for an `accepted`
 * one is long, because some clients reload their own transactions ten seconds after a restart, and then once a minute.
 * A transaction is `doubtful` if its node did not clearly accept it, or was allowed to lose it.
 */
const PATIENCE = { accepted: { blocks: 30, ms: 90_000 }, doubtful: { blocks: 5, ms: 15_000 } }
/**
 * A node uses this share of its part of the accounts. The other accounts replace those that a crash or a reorg leaves
 * stuck.
 */
const USED_SHARE = { usually: 1 / 2, inFaults: 1 / 8 }

/**
 * An unclear answer ties up an account for the time in `PATIENCE`. So a node that gives only such answers gets single
 * transactions, with pauses that double within these limits. Otherwise it would soon have no account left, and nothing
 * would show that its errors last.
 */
const PROBE_MS = { least: 500, most: 4_000 }

/** A node that answers. */
export interface SendingNode {
  readonly name: string
  readonly wallet: Wallet
  readonly terms: WalletTerms
  /** This is the start time of the node's process, which changes when it restarts. */
  readonly startedAt: number
  /** True if the node has the newest blocks. */
  readonly isCurrent: boolean
}

type UnnumberedOrder = Omit<TransactionOrder, 'serial'>

export interface SenderParts {
  /** The list is empty if transactions need no account. */
  readonly accounts: readonly number[]
  readonly maxPending: number | undefined
  /** A node uses this share of its accounts while the chain works. */
  readonly usedShare?: number
  /** True if the chain promises that a mempool outlives a restart. */
  readonly keepsMempool?: boolean | undefined
  /** True if a full mempool excuses the loss of a transaction. */
  readonly mayOverflow?: boolean | undefined
  readonly now: () => number
  /** Returns one answer for each order. Never rejects. */
  readonly send: (node: SendingNode, orders: UnnumberedOrder[]) => Promise<readonly (SentTransaction | UnsentOrder)[]>
  readonly onSent: (sent: readonly SentTransaction[], node: string, start: number) => void
  readonly onSkipped: (count: number) => void
}

/** What a sender needs to know in each step. */
export interface SenderStep {
  /** The rate is in transactions per second. */
  readonly rate: number
  readonly stepMs: number
  readonly blockIntervalMs: number
  /** These nodes get the transactions. */
  readonly targets: readonly SendingNode[]
  /** These are all nodes that answer, by name. */
  readonly nodes: ReadonlyMap<string, SendingNode>
  /** True if the chain grows and no cut is in force, so that nothing keeps a transaction from a block. */
  readonly isWorking: boolean
}

export class LoadSender {
  readonly #parts: SenderParts
  readonly #pool: AccountPool
  readonly #open = new Map<string, number>()
  /** These nodes could not send all that they were given in this step. */
  readonly #exhausted = new Set<string>()
  /** Maps each node to the time at which it last showed a full mempool. */
  readonly #fullAt = new Map<string, number>()
  /**
   * For each node whose last call had an unclear answer, this says since when that is so, and when its next transaction
   * is due.
   */
  readonly #unclear = new Map<string, { readonly since: number; readonly dueAt: number }>()
  #latestStep: SenderStep | undefined
  #steppedAt: number
  /** This many transactions are due. It begins at 1, so that the first does not wait, however low the rate is. */
  #due = 1
  #turn = 0

  constructor(parts: SenderParts) {
    this.#parts = parts
    this.#pool = new AccountPool(parts.accounts, parts.maxPending)
    this.#steppedAt = parts.now()
  }

  /** Returns the latest step. All sending begins with a step, so there is one. */
  get #step(): SenderStep {
    return required(this.#latestStep, 'the step of the sender')
  }

  /**
   * Takes the cursors of all accounts by their index, so that a node can begin to use an account even while it is cut
   * off.
   */
  begin(cursors: readonly (string | null)[]): void {
    for (const account of this.#pool.all) account.read(cursors[account.index] ?? null, true)
  }

  /** Begins the requests that are due, and does not wait for them. */
  step(step: SenderStep): void {
    const { rate, stepMs, nodes } = step
    const now = this.#parts.now()
    const isSlower = this.#latestStep !== undefined && rate < this.#latestStep.rate
    this.#due = (isSlower ? 0 : this.#due) + (Math.max(0, now - this.#steppedAt) * rate) / 1_000
    this.#steppedAt = now
    this.#latestStep = step
    if (rate === 0) return
    const skipped = Math.floor(this.#due - 1 - (rate * Math.max(MAX_BACKLOG_MS, 2 * stepMs)) / 1_000)
    if (skipped > 0) this.#parts.onSkipped(skipped)
    this.#due -= Math.max(0, skipped)
    for (const account of this.#pool.all) account.isHalted ||= this.#hasRestarted(account)
    this.#exhausted.clear()
    this.#sendDue()
    // Another node can tell that the transactions of a silent one were executed, which frees their accounts.
    const other = nodes.values().find(({ isCurrent }) => isCurrent)
    const waiting = this.#pool.all.filter(account => account.pending > 0 && this.#needsCheck(account))
    const checkerOf = ({ node }: SendingAccount) => (node === undefined ? undefined : nodes.get(node)) ?? other
    for (const [node, accounts] of Map.groupBy(waiting, checkerOf)) if (node) void this.#checkCursors(node, accounts)
  }

  /** Counts the accounts that cannot send, because they have lost their funds or have an unexpected cursor. */
  get strandedAccounts(): number {
    return this.#pool.all.filter(({ isStranded }) => isStranded).length
  }

  /** Returns whether a mempool has been full, and no transaction that was sent after this time has been executed. */
  isJammedSince(time: number): boolean {
    const { all } = this.#pool
    return this.#fullAt.size > 0 && all.length > 0 && all.every(it => (it.lastExecuted?.sentAt ?? 0) < time)
  }

  /** Hands the transactions that are due to the nodes that have room for a request, in turn. */
  #sendDue(): void {
    const { targets, rate, stepMs, blockIntervalMs, isWorking } = this.#step
    const isFree = ({ name }: SendingNode): boolean => {
      const open = this.#open.get(name) ?? 0
      const unclear = this.#unclear.get(name)
      if (this.#exhausted.has(name)) return false
      return unclear ? open === 0 && unclear.dueAt <= this.#parts.now() : open < MAX_OPEN_REQUESTS
    }
    if (rate === 0 || this.#due < 1) return
    // The due transactions are split among the nodes whose turn is in this step. With 8 free nodes and 4 steps, 2 nodes
    // get half of them each.
    const steps = isWorking ? Math.min(ROUND_STEPS, Math.ceil(blockIntervalMs / stepMs)) : 1
    const part = Math.ceil(Math.floor(this.#due) / Math.ceil(targets.filter(isFree).length / steps))
    while (this.#due >= 1 && targets.some(isFree)) {
      const node = required(targets[this.#turn++ % targets.length], 'the next target')
      const most = this.#unclear.has(node.name) ? 1 : node.terms.batch
      if (isFree(node)) void this.#sendBatch(node, Math.min(part, most, Math.floor(this.#due)))
    }
  }

  /** Makes one request for `count` transactions. Those that the node could not send become due again. */
  async #sendBatch(node: SendingNode, count: number): Promise<void> {
    const { name } = node
    this.#due -= count
    this.#open.set(name, (this.#open.get(name) ?? 0) + 1)
    const sent = await this.#send(node, count)
    this.#open.set(name, required(this.#open.get(name), 'the count of open requests of', name) - 1)
    this.#due += count - sent
    if (sent < count) this.#exhausted.add(name)
    else this.#exhausted.delete(name)
    this.#sendDue()
  }

  /** Sends up to `count` transactions to the node, and returns how many it has sent. */
  async #send(node: SendingNode, count: number): Promise<number> {
    const { send, onSent, now, usedShare = USED_SHARE.usually } = this.#parts
    const hasAccounts = this.#pool.all.length > 0
    const part = Math.ceil(this.#pool.all.length / this.#step.targets.length)
    const wanted = Math.ceil(part * (this.#step.isWorking ? usedShare : USED_SHARE.inFaults))
    this.#pool.supply(node.name, wanted, part, node.isCurrent)
    const unchecked = this.#pool.of(node.name).filter(account => this.#needsCheck(account))
    if (unchecked.length > 0) await this.#checkCursors(node, unchecked)
    const chosen = this.#pool.choose(node.name, wanted, count)
    if (this.#step.rate === 0 || (hasAccounts && chosen.length === 0)) return 0
    const orders = chosen.map(account => {
      // Only an account's first order has the cursor. The wallet builds each further one on the one before.
      const order = { account: account.index, ...(!account.isBusy && { cursor: account.cursor }) }
      account.isBusy = true
      return order
    })
    const start = now()
    const answers = await send(node, hasAccounts ? orders : Array.from({ length: count }, () => ({})))
    const sent = [...Map.groupBy(answers, (_, position) => chosen[position])].flatMap(([account, own]) => {
      if (!account) return own.filter(answer => answer.kind === 'send')
      account.isBusy = false
      // The wait of a transaction begins now.
      if (account.pending === 0) account.checkedAt = start
      return account.sent(own, { node: node.name, startedAt: node.startedAt, sentAt: start })
    })
    if (sent.some(({ isPoolFull }) => isPoolFull)) this.#fullAt.set(node.name, now())
    if (sent.length === 0) return 0
    if (hasAccounts) this.#noteUnclearAnswers(node.name, sent)
    onSent(sent, node.name, start)
    return sent.length
  }

  /** Slows down the sending to a node whose answers all had the outcome `unknown`, until it gives a clear one. */
  #noteUnclearAnswers(node: string, sent: readonly SentTransaction[]): void {
    if (sent.some(({ outcome, isPoolFull }) => outcome !== 'unknown' || isPoolFull))
      return void this.#unclear.delete(node)
    const now = this.#parts.now()
    const { since = now } = this.#unclear.get(node) ?? {}
    this.#unclear.set(node, { since, dueAt: now + Math.min(PROBE_MS.most, Math.max(PROBE_MS.least, now - since)) })
  }

  /** Returns whether it is time to read the account's cursor again. */
  #needsCheck({ isBusy, isHalted, pending, checkedAt }: SendingAccount): boolean {
    if (isBusy || (pending === 0 && !isHalted && Number.isFinite(checkedAt))) return false
    // The read is urgent if the account cannot send, or has used half of its room for pending transactions.
    const isNeeded = isHalted || 2 * pending >= this.#pool.maxPending
    return this.#parts.now() - checkedAt >= this.#durationMs(CHECK) / (isNeeded ? 4 : 1)
  }

  /** Reads the cursors of these accounts at a node, and gives up what is lost. */
  async #checkCursors(node: SendingNode, accounts: readonly SendingAccount[]): Promise<void> {
    for (const account of accounts) account.isBusy = true
    const indices = accounts.map(({ index }) => index)
    const cursors = await readCursors(node, indices)
    const now = this.#parts.now()
    const settle = async (account: SendingAccount, position: number): Promise<void> => {
      // An account counts as stuck only while nothing kept its transactions from a block, and its own node says so.
      const couldMove = cursors && this.#step.isWorking && node.isCurrent && node.name === account.node
      if (couldMove && Number.isFinite(account.checkedAt))
        account.stuckMs += Math.min(now - account.checkedAt, this.#durationMs(CHECK))
      if (cursors) account.read(cursors[position] ?? null, node.isCurrent)
      if (couldMove && account.oldest?.cursor === cursors[position]) await this.#giveUpIfLost(account)
      account.checkedAt = now
      account.isBusy = false
    }
    await Promise.all(accounts.map(settle))
  }

  /** Gives up the account's pending transactions if the oldest has waited too long, and its node does not have it. */
  async #giveUpIfLost(account: SendingAccount): Promise<void> {
    const { id, outcome, node, sentAt } = required(account.oldest, 'the oldest pending transaction')
    const holder = this.#step.nodes.get(node)
    const hadNoRoom = this.#parts.mayOverflow && (this.#fullAt.get(node) ?? -Infinity) >= sentAt
    const isDoubtful = outcome !== 'ok' || hadNoRoom || (this.#hasRestarted(account) && !this.#parts.keepsMempool)
    if (!holder || account.stuckMs < this.#durationMs(isDoubtful ? PATIENCE.doubtful : PATIENCE.accepted)) return
    const canAsk = id !== undefined && holder.terms.queries.includes('lookup')
    const answers = canAsk ? await holder.wallet.query([{ kind: 'lookup', id }]).catch(() => undefined) : []
    // If the node still has the transaction, or the lookup has failed, it is asked again after half of the wait.
    const isAlive = answers?.some(it => it.kind === 'lookup' && (it.found === 'pool' || it.succeeded)) ?? true
    if (isAlive) account.stuckMs /= 2
    else account.giveUp()
  }

  /** Returns whether the node that got the account's oldest pending transaction has restarted since. */
  #hasRestarted({ oldest }: SendingAccount): boolean {
    const node = oldest && this.#step.nodes.get(oldest.node)
    return node !== undefined && node.startedAt !== oldest?.startedAt
  }

  /** Returns the longer of the two times, `ms` and `blocks` block intervals. */
  #durationMs({ blocks, ms }: typeof CHECK): number {
    return Math.max(ms, blocks * this.#step.blockIntervalMs)
  }
}

/** Returns the cursors of these accounts at a node; undefined when it does not answer. */
export const readCursors = async ({ wallet }: SendingNode, accounts: readonly number[]) =>
  accounts.length === 0 ? [] : await wallet.cursors(accounts).catch(() => undefined)
