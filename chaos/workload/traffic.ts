// Sends all transfers of a run: its streams of transactions, and conflicting transactions to the two sides of each cut.
//
// A *stream* is transactions at one rate to some nodes. A *bulk* stream carries a heavy load, and a *modest* one a
// light load that is checked in full. A *cut* is a partition. A *cursor* is what an account's next transaction builds
// on, such as a nonce, so two transactions with the same cursor conflict.

import type { SentTransaction, WalletTerms } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import type { FaultWindow } from '../journal/record.ts'
import type { LoadStream } from '../model/load.ts'
import { LoadSender, readCursors, type SenderParts, type SenderStep, type SendingNode } from './sender.ts'

/**
 * `CONFLICT_SHARE` of the accounts is kept for conflicts. If there is a bulk stream, the modest stream beside it gets
 * `MODEST_SHARE` of the rest.
 */
const CONFLICT_SHARE = 1 / 8
const MODEST_SHARE = 1 / 3
const CONFLICTS_PER_CUT = 2
/** This many transactions per second go to the nodes that have yet to accept one after the heal. */
const PROBING_RATE = 4

interface TrafficParts extends Pick<SenderParts, 'now' | 'send' | 'keepsMempool' | 'mayOverflow'> {
  readonly streams: readonly LoadStream[]
  readonly terms: WalletTerms
  /** These are the cursors of all accounts, by index. */
  readonly cursors: readonly (string | null)[]
  readonly onSent: (sent: readonly SentTransaction[], node: string, start: number, isBulk: boolean) => void
}

/** After the heal only these nodes get transactions, until each has accepted one since that time. */
export interface LastSends {
  readonly since: number
  readonly nodes: readonly string[]
}

export class WorkloadTraffic {
  /** This many transactions were due and were not sent, because no node could take them in time. */
  skipped = 0
  /** This is set while the sending winds down after the heal. It is undefined while the whole rate is sent. */
  last: LastSends | undefined
  readonly #parts: TrafficParts
  readonly #streams: readonly (LoadStream & { readonly sender: LoadSender })[]
  /** These are the accounts for conflicts in the order of their next use, with the cursors that they have used. */
  readonly #conflictAccounts: { readonly account: number; readonly used: Set<string> }[]
  readonly #cuts = new Set<string>()
  /** These two say for each node when its last request began, and when its last accepted request did. */
  readonly #triedAt = new Map<string, number>()
  readonly #acceptedAt = new Map<string, number>()

  constructor(parts: TrafficParts) {
    const { terms, cursors, now, send, keepsMempool, mayOverflow } = parts
    this.#parts = parts
    const free = Array.from({ length: terms.accounts }, (_, account) => account)
    const kept = free.length > 2 ? Math.ceil(CONFLICT_SHARE * free.length) : 0
    this.#conflictAccounts = free.splice(free.length - kept).map(account => ({ account, used: new Set() }))
    // Each stream needs an account of its own, so with too few accounts the first streams are left out. If transactions
    // need no account, `slice(-0)` keeps all streams.
    const streams = parts.streams.slice(-free.length)
    this.#streams = streams.map(stream => {
      const sender = new LoadSender({
        accounts: free.splice(0, Math.ceil(free.length * (stream === streams.at(-1) ? 1 : MODEST_SHARE))),
        maxPending: terms.maxPending,
        keepsMempool,
        mayOverflow,
        now,
        send,
        onSent: (sent, node, start) => this.#noteSent(sent, node, start, stream.isBulk),
        onSkipped: count => {
          if (!this.last) this.skipped += count
        },
      })
      sender.begin(cursors)
      return { ...stream, sender }
    })
  }

  get strandedAccounts(): number {
    return this.#streams.reduce((sum, { sender }) => sum + sender.strandedAccounts, 0)
  }

  /**
   * Begins the requests that are due, and does not wait for them. `cuts` has the partitions in force. `factor`
   * multiplies every rate, and with 0 the conflicts wait too.
   */
  step(step: Omit<SenderStep, 'rate' | 'targets'>, cuts: readonly FaultWindow[], factor = 1): void {
    const all = [...step.nodes.values()]
    for (const { sender, rate, nodes, isBulk } of this.#streams) {
      if (this.last) {
        // After a full mempool, an accepted transaction proves little, because it may wait behind one that was dropped.
        // So the nodes keep getting transactions until one that was sent after the heal has been executed.
        const jammed = sender.isJammedSince(this.last.since) ? this.last.nodes : []
        const targets = isBulk ? [] : all.filter(({ name }) => jammed.includes(name) || this.#needsLastSend(name))
        sender.step({ ...step, targets, rate: targets.length > 0 ? PROBING_RATE : 0 })
      } else {
        const own = all.filter(({ name }) => nodes.has(name))
        sender.step({ ...step, rate: factor * rate, targets: own.length > 0 ? own : all })
      }
    }
    if (factor === 0) return
    for (const { fault, sides } of cuts.filter(({ fault }) => !this.#cuts.has(fault))) {
      const one = new Set(required(sides[0], 'the first side of fault', fault))
      const other = new Set(required(sides.at(-1), 'the last side of fault', fault))
      // A partition may have a bridge node that belongs to both sides. It gets neither of the conflicting transactions.
      const ends = [one.difference(other), other.difference(one)].map(side => all.filter(({ name }) => side.has(name)))
      if (ends.some(side => side.length === 0)) continue
      this.#cuts.add(fault)
      void this.#sendConflicts(ends)
    }
  }

  /** Returns whether the node did not accept its last request, or has yet to accept one after the heal. */
  #needsLastSend(node: string): boolean {
    const { since, nodes } = required(this.last, 'the plan of the last sends')
    const triedAt = this.#triedAt.get(node) ?? 0
    const acceptedAt = this.#acceptedAt.get(node) ?? 0
    return triedAt > acceptedAt || (acceptedAt < since && nodes.includes(node))
  }

  #noteSent(sent: readonly SentTransaction[], node: string, start: number, isBulk: boolean): void {
    this.#triedAt.set(node, start)
    if (sent.some(({ outcome }) => outcome === 'ok')) this.#acceptedAt.set(node, start)
    this.#parts.onSent(sent, node, start, isBulk)
  }

  /**
   * Sends pairs of transactions with one cursor, one to each side. An account is skipped unless both nodes show the
   * same cursor for it, and no earlier pair has used that cursor.
   */
  async #sendConflicts(sides: readonly (readonly SendingNode[])[]): Promise<void> {
    const { send, onSent, now } = this.#parts
    let pairs = 0
    for (let tries = 0; tries < this.#conflictAccounts.length && pairs < CONFLICTS_PER_CUT; tries++) {
      const rival = required(this.#conflictAccounts.shift(), 'an account for conflicts')
      this.#conflictAccounts.push(rival)
      const { account, used } = rival
      const nodes = sides.map(side => required(side[tries % side.length], 'a node of a side'))
      const [cursor, other] = (await Promise.all(nodes.map(node => readCursors(node, [account])))).flat()
      if (typeof cursor !== 'string' || cursor !== other || used.has(cursor)) continue
      used.add(cursor)
      pairs++
      const start = now()
      for (const node of nodes)
        void send(node, [{ account, cursor }]).then(([answer]) => {
          if (answer?.kind === 'send') onSent([answer], node.name, start, false)
        })
    }
  }
}
