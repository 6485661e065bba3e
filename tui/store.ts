// Keeps the state of the dashboard outside React, because the state outlives the components: Ctrl-Z unmounts them.
// The store also decides when a frame is drawn. Ink repaints the whole screen for each, so fewer frames save most
// CPU time.
import type { FeedEvent, Focus } from '../sdk/watch/picture.ts'
import { update } from '../sdk/watch/state.ts'
import { applyInput, type UserInput } from './input/apply-input.ts'
import { type Action, type DashboardState, focusOf, topOf } from './model/state.ts'
import type { ScreenSize } from './model/window.ts'

/** New data is shown after this delay, so that the events of many nodes cause one frame and not one each. */
const DATA_DELAY_MS = 100
/** If nothing else causes a frame for this long, one is drawn to advance the countdowns and ages. */
const MAX_FRAME_GAP_MS = 1_000

/** This is what the screen shows: a state, at a time in milliseconds since the epoch. */
export interface DashboardFrame {
  readonly state: DashboardState
  readonly now: number
}

export interface StoreCallbacks {
  /** Is called when the user opens another view, with the data that the view needs. */
  readonly onFocus: (focus: Focus) => void
  readonly onAction: (action: Action) => void
}

export class DashboardStore {
  /** This is the latest state, which may not be on screen yet. */
  state: DashboardState
  #frame: DashboardFrame
  #dataTimer: NodeJS.Timeout | undefined
  readonly #gapTimer = setTimeout(() => this.#show(), MAX_FRAME_GAP_MS)
  #focusKey = ''
  readonly #listeners = new Set<() => void>()
  readonly #callbacks: StoreCallbacks

  constructor(state: DashboardState, callbacks: StoreCallbacks) {
    this.state = state
    this.#frame = { state, now: Date.now() }
    this.#callbacks = callbacks
  }

  // React's `useSyncExternalStore` calls these two.
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
  readonly getFrame = (): DashboardFrame => this.#frame

  handleFeedEvent(event: FeedEvent): void {
    const state = update(this.state, event)
    // Every node reports every block. That only refines the block's delay, which can wait for the next frame.
    if (event.kind === 'node-event' && event.event.kind === 'block') this.state = state
    else this.#setSoon(state)
  }

  handleInput(input: UserInput, size: ScreenSize): void {
    const { state, action } = applyInput(this.state, input, size)
    // A long paste arrives in thousands of pieces, which must not cause a frame each.
    if (input.kind === 'paste') this.#setSoon(state)
    else this.setNow(state)
    if (action) this.#callbacks.onAction(action)
  }

  /** Changes the state, and shows it immediately. */
  setNow(state: DashboardState): void {
    if (state === this.state) return
    this.state = state
    const focusKey = JSON.stringify([topOf(state).kind, focusOf(state)])
    if (focusKey !== this.#focusKey) {
      this.#focusKey = focusKey
      this.#callbacks.onFocus(focusOf(state))
    }
    this.#show()
  }

  close(): void {
    clearTimeout(this.#dataTimer)
    clearTimeout(this.#gapTimer)
  }

  #setSoon(state: DashboardState): void {
    if (state === this.state) return
    this.state = state
    this.#dataTimer ??= setTimeout(() => this.#show(), DATA_DELAY_MS)
  }

  #show(): void {
    clearTimeout(this.#dataTimer)
    this.#dataTimer = undefined
    this.#gapTimer.refresh()
    this.#frame = { state: this.state, now: Date.now() }
    for (const listener of this.#listeners) listener()
  }
}
