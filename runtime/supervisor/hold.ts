// A *hold* keeps a node down or frozen until a given time. `NodeHold` is the one state machine behind every kill, pause
// and restart. A site supplies only the four *moves* (end, start, freeze and thaw), which it makes with signals, calls
// to a container engine, the user's commands or simulated events. See ADR 3.

import { type ActionOptions, type NodeAction, noProcess, type ProcessAct } from '../../api/control/node-action.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'

const RETRY_MS = 1_000
/** The key of the node's only lease. */
const HOLD = 'hold'

export type HoldState = 'free' | 'frozen' | 'down'
export type EndingAction = Extract<NodeAction, 'kill' | 'halt' | 'restart'>

/** The options of the action, with the state in which it found the node. */
export interface MoveTerms extends ActionOptions {
  readonly was: HoldState
}

export interface HoldMoves {
  /** Ends the process if there is one, frozen or not. Only a kill does so without a shutdown. */
  end(action: EndingAction, terms: MoveTerms): Promise<ProcessAct>
  /** Starts the node, which is not frozen. If it was `free`, it may have crashed. */
  start(was: HoldState): unknown
  /** Freezes the node, which is not held down. */
  freeze(terms: MoveTerms): Promise<ProcessAct>
  /** Continues the node, which is not held down. Even if it was `free`, a runner that has died may have frozen it. */
  thaw(was: HoldState): unknown
  /** Rejects if the node must be left alone. It comes before `end` and `freeze`. */
  admit?(was: HoldState): Promise<void>
  /** Makes the next start run the node's own build, and returns whether it had another. */
  dropOtherBuild?(): boolean
  /** Moves the end of another build, if the node has one. */
  extendOtherBuild?(until: number | undefined): void
  /** True if something that outlives this process ends each hold, so that no timer runs here. */
  readonly endsElsewhere?: boolean
}

/** Turns the actions on one node into moves, one action at a time, and ends each hold when its lease expires. */
export class NodeHold {
  readonly #moves: HoldMoves
  readonly #leases: LeaseKeeper<HoldState>
  #turn: Promise<unknown> = Promise.resolve()

  /** `now` is the clock in which `until` counts. */
  constructor(moves: HoldMoves, now = Date.now) {
    this.#moves = moves
    this.#leases = new LeaseKeeper({
      undo: was => (was === 'down' ? moves.start(was) : moves.thaw(was)),
      inTurn: expire => this.#inTurn(expire),
      now,
      onError: console.error,
      ...(!moves.endsElsewhere && { retryMs: RETRY_MS }),
    })
  }

  /**
   * Performs the action after all earlier ones. A hold begins even if its move fails, because the move may still have
   * taken effect.
   */
  act(action: NodeAction, options: ActionOptions = {}): Promise<ProcessAct> {
    return this.#inTurn(() => this.#act(action, { ...options, was: this.#leases.get(HOLD) ?? 'free' }))
  }

  /** Ends a hold of either kind, and returns whether there was one. */
  release(): Promise<boolean> {
    return this.#inTurn(() => this.#leases.end(HOLD))
  }

  /** Drops the hold without a move, because the site itself has started the node or has found nothing to hold. */
  forget(): void {
    this.#leases.forget(HOLD)
  }

  /** Lets no hold end by itself any more, because the site ends the node for good. */
  stop(): void {
    this.#leases.stop()
  }

  /** Resolves when no action runs or waits. */
  async untilIdle(): Promise<void> {
    const turn = this.#turn
    await turn
    if (turn !== this.#turn) await this.untilIdle()
  }

  async #act(action: NodeAction, terms: MoveTerms): Promise<ProcessAct> {
    const { was, until } = terms
    switch (action) {
      case 'kill':
      case 'halt':
        await this.#moves.admit?.(was)
        this.#enter('down', until)
        return await this.#moves.end(action, terms)
      case 'pause':
        if (was === 'down') return noProcess
        await this.#moves.admit?.(was)
        this.#enter('frozen', until)
        return await this.#moves.freeze(terms)
      case 'restart':
        await this.#moves.admit?.(was)
        this.#enter('down')
        return await this.#moves.end(action, terms).finally(() => this.#leases.end(HOLD))
      case 'revive':
        if (was === 'down') await this.#leases.end(HOLD)
        if (was === 'free') await this.#moves.start(was)
        return noProcess
      case 'resume':
        if (was === 'frozen') await this.#leases.end(HOLD)
        if (was === 'free') await this.#moves.thaw(was)
        return noProcess
      case 'restore':
        if (!this.#moves.dropOtherBuild?.() || was === 'down') return noProcess
        return await this.#act('restart', { was })
      case 'extend-build':
        this.#moves.extendOtherBuild?.(until)
        return noProcess
      case 'store-jumps':
        throw new Error('only a node that Trellis has started can follow a jump of the time')
      default:
        throw new Error(`there is no action ${JSON.stringify(action satisfies never)}`)
    }
  }

  /** Records the hold, and sets the time at which it ends by itself. */
  #enter(state: HoldState, until?: number): void {
    this.#leases.keep(HOLD, state, this.#moves.endsElsewhere ? undefined : until)
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work)
    this.#turn = done.catch(() => {})
    return done
  }
}
