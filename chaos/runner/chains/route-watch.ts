// Sends transfers in one direction of a bridge throughout a run, and records what both chains have of them.
//
// A *route* is one direction of a bridge. A *reading* asks both chains for the state of the transfers, and the record
// keeps what has changed since the reading before.

import { isDeepStrictEqual } from 'node:util'
import { aheadMsAt } from '../../../api/control/time-jumps.ts'
import {
  type BridgeRoute,
  bridgeStateSchema,
  type ChainVariables,
  MAX_TRANSFER_TEXT,
  MAX_TRANSFERS,
  type RouteEnds,
  type Transfer,
  type TransferLimit,
} from '../../../api/testnet/bridge.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import type { RouteRecord } from '../../journal/record.ts'
import { runLength } from '../../model/run-length.ts'
import { reasonOf } from '../../target/reason.ts'
import type { Session } from '../session.ts'

const LEAST_PERIOD_MS = 1_000
const CALL_WITHIN_MS = 30_000
/** During the faults, one in this many transfers has a short timeout, so that some time out and must be refunded. */
const URGENT_EVERY = 3
/**
 * Amounts count up from here. They differ so that each transfer can be matched with its send, and two wrong payments
 * seldom cancel each other.
 */
const FIRST_AMOUNT = 1_001

/** One of the two chains of a route. */
export interface RouteEnd {
  readonly session: Session
  variablesAt(node: string): ChainVariables
}

type EndNodes = Readonly<Record<'source' | 'destination', string>>

export interface WatchedRoute extends Pick<RouteRecord, 'bridge'>, TransferLimit {
  readonly route: BridgeRoute
}

export class RouteWatch {
  /** This is the route's part of the run's record, which grows in place. */
  readonly record: RouteRecord
  isSending = true
  readonly #first: Session
  readonly #route: BridgeRoute
  readonly #ends: readonly [RouteEnd, RouteEnd]
  readonly #number: number
  readonly #afterCut: TransferLimit['afterCut']
  #known = new Map<string, Transfer>()

  /** `first` is the session of the first chain, whose journal has the whole run. */
  constructor(first: Session, { route, afterCut, ...facts }: WatchedRoute, chains: ReadonlyMap<string, RouteEnd>) {
    const { from, to, hasTotals } = route
    first.recorder.append({ kind: 'route', route: { ...facts, from, to, hasTotals, sends: [], readings: [] } })
    const routes = required(first.record.routes, 'the list of routes')
    this.#number = routes.length - 1
    this.record = required(routes.at(-1), 'the record of the route')
    this.#first = first
    this.#route = route
    this.#afterCut = afterCut
    this.#ends = [required(chains.get(from), 'chain', from), required(chains.get(to), 'chain', to)]
  }

  /**
   * Raises the time limit of the transfers by the length of a cut, for faults whose length is known only when they end.
   * A relayer retries with backoff, so the longer it was cut off, the later it tries again.
   */
  allowForCut(cutMs: number): void {
    const withinMs = this.#afterCut ? this.#afterCut.usualMs + cutMs : 0
    if (withinMs > this.record.withinMs)
      this.#first.recorder.append({ kind: 'route-limit', route: this.#number, withinMs })
  }

  /** Sends transfers and takes readings at a steady pace, until the signal aborts or the record is full. */
  async run(signal: AbortSignal): Promise<void> {
    const { experiment, compiled, testnet } = this.#first
    const { steadyMs, restMs } = runLength(experiment, compiled, testnet)
    // The record holds `MAX_TRANSFERS` sends and as many readings. At this pace the longest run needs half of them.
    const periodMs = Math.max(LEAST_PERIOD_MS, (2 * (steadyMs + restMs)) / MAX_TRANSFERS)
    const repeat = async (done: readonly unknown[], step: () => Promise<void>): Promise<void> => {
      for (; !signal.aborted && done.length < MAX_TRANSFERS; await pause(periodMs, signal)) await step()
    }
    await Promise.all([
      repeat(this.record.sends, () => this.#send(signal)),
      repeat(this.record.readings, () => this.#read(signal)),
    ])
  }

  /** Sends one transfer, and records it with its payer or its error. */
  async #send(signal: AbortSignal): Promise<void> {
    const { sends, readings } = this.record
    // Nothing is sent until a reading has succeeded. That reading lists the transfers from before this run, so that the
    // judge can tell them from ours.
    if (!this.isSending || readings.every(({ failure }) => failure)) return
    const { record, recorder, now } = this.#first
    const isUrgent = record.phases.at(-1)?.phase === 'inject' && sends.length % URGENT_EVERY === 0
    const at = now()
    const amount = FIRST_AMOUNT + sends.length
    const ends = this.#endsAt(this.#chooseNodes(), signal)
    const outcome = await this.#route
      .send({ amount, isUrgent }, ends)
      .then(() => ({ payer: this.#route.payer?.(ends) }), failureOf)
    if (!signal.aborted) recorder.append({ kind: 'route-send', route: this.#number, send: { at, amount, ...outcome } })
  }

  /** Takes one reading, and records it. */
  async #read(signal: AbortSignal): Promise<void> {
    const { recorder, now } = this.#first
    const at = now()
    const nodes = this.#chooseNodes()
    const state = await this.#route
      .read(this.#endsAt(nodes, signal))
      .then(bridgeStateSchema.parse)
      .then(
        ({ transfers, ...rest }) => ({ ...rest, transfers: this.#changesIn(transfers) }),
        error => ({ transfers: [], ...failureOf(error) }),
      )
    if (!signal.aborted)
      recorder.append({ kind: 'route-reading', route: this.#number, reading: { at, ...nodes, ...state } })
  }

  /**
   * Returns the transfers that have changed since the last reading. A transfer that neither chain lists any more is
   * returned without `sent` and without payments, so that the record shows that it is gone.
   */
  #changesIn(transfers: readonly Transfer[]): Transfer[] {
    const before = this.#known
    this.#known = new Map(transfers.map(transfer => [transfer.id, transfer]))
    return [
      ...transfers.filter(transfer => !isDeepStrictEqual(transfer, before.get(transfer.id))),
      ...[...before.keys()].flatMap(id => (this.#known.has(id) ? [] : { id, arrived: [], refunded: [] })),
    ]
  }

  /** Returns the node of each chain at which to send and to read. */
  #chooseNodes(): EndNodes {
    const [source, destination] = this.#ends
    // `turn` counts the readings that have failed since the last good one. Each failure moves on to the next node,
    // because a reading may fail only at this node, for example if it lacks old blocks.
    const turn = this.record.readings.length - 1 - this.record.readings.findLastIndex(({ failure }) => !failure)
    return { source: chooseNode(source, destination, turn), destination: chooseNode(destination, source, turn) }
  }

  /** Returns what one call of the bridge needs: the variables of these two nodes, and a time limit. */
  #endsAt({ source, destination }: EndNodes, signal: AbortSignal): RouteEnds {
    return {
      aheadMs: aheadMsAt(this.#first.record.timeJumps, this.#first.now()),
      source: this.#ends[0].variablesAt(source),
      destination: this.#ends[1].variablesAt(destination),
      blockIntervalMs: Math.max(...this.#ends.map(({ session }) => session.testnet.blockIntervalMs)),
      signal: AbortSignal.any([signal, AbortSignal.timeout(CALL_WITHIN_MS)]),
    }
  }
}

const failureOf = (error: unknown) => ({ failure: truncated(reasonOf(error), MAX_TRANSFER_TEXT) })

/**
 * Chooses the running node at which to read and send. It prefers the nodes that the other testnet uses, for example
 * through its relayer, so that during a fork the transfers are on the branch which that testnet sees. `turn` skips that
 * many nodes.
 */
function chooseNode({ session }: RouteEnd, other: RouteEnd, turn: number): string {
  const { name: own, nodes } = session.testnet
  const used = (other.session.testnet.uses ?? []).flatMap(({ testnet, name }) => (testnet === own ? name : []))
  const names = [...used, ...nodes.flatMap(({ name, role }) => (role === 'bootstrap' ? [] : name))]
  const running = [...new Set(names)].filter(name => session.fullClients.has(name) && !session.isStopped(name))
  return running[turn % running.length] ?? required(names[0], 'a node of testnet', own)
}
