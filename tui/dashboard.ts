// Runs the dashboard on a terminal: feeds and keys change the state, and Ink shows it.
import { Box, Text, useWindowSize } from 'ink'
import { createElement, useEffect, useReducer, useSyncExternalStore } from 'react'
import type { Paint } from '../foundation/text/theme.ts'
import type { ExperimentControl } from '../sdk/driver.ts'
import type { Feed, OnFeed } from '../sdk/watch/feed.ts'
import type { Focus } from '../sdk/watch/picture.ts'
import { update } from '../sdk/watch/state.ts'
import type { Input } from './input/parser.ts'
import { take } from './input/take.ts'
import { type Action, type DashboardState, focusOf, initialState, topOf } from './model/state.ts'
import { ScreenSession, stopJob } from './screen-session.ts'
import { paintLine } from './views/line.ts'
import { type Size, screen } from './views/screen.ts'

/** Frames per second. */
const MAX_FPS = 10
/** How often countdowns and ages are redrawn while no data arrives. */
const TICK_MS = 1_000

export interface DashboardOptions {
  readonly place: string
  readonly readonly: boolean
  /** Key of the first testnet to show; by default the list of all. */
  readonly testnet: string | undefined
  readonly feed: (emit: OnFeed) => Feed
  readonly paint: Paint
  readonly control: ExperimentControl
}

/** The state and its listeners, called at once after a key, and at most `MAX_FPS` times a second for data. */
class Store {
  state: DashboardState
  #shown: DashboardState
  #timer: NodeJS.Timeout | undefined
  readonly #listeners = new Set<() => void>()
  readonly #onFocus: (focus: Focus) => void
  readonly #onAction: (action: Action) => void
  #focus = ''

  constructor(state: DashboardState, onFocus: (focus: Focus) => void, onAction: (action: Action) => void) {
    this.state = state
    this.#shown = state
    this.#onFocus = onFocus
    this.#onAction = onAction
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }
  readonly current = (): DashboardState => this.#shown

  /** Changes the state and redraws soon: for data, as many nodes may send theirs at the same time. */
  setSoon(state: DashboardState): void {
    if (state === this.state) return
    this.state = state
    this.#timer ??= setTimeout(() => this.#show(), 1_000 / MAX_FPS)
  }

  /** Changes the state and redraws at once. */
  setNow(state: DashboardState): void {
    if (state === this.state) return
    this.state = state
    const focus = JSON.stringify([topOf(state).kind, focusOf(state)])
    if (focus !== this.#focus) {
      this.#focus = focus
      this.#onFocus(focusOf(state))
    }
    this.#show()
  }

  #show(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#shown = this.state
    for (const listener of this.#listeners) listener()
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  take(input: Input, size: Size): void {
    const { state, action } = take(this.state, input, size)
    // A long paste arrives in thousands of pieces.
    if (input.kind === 'paste') this.setSoon(state)
    else this.setNow(state)
    if (action) this.#onAction(action)
  }
}

/** Resolves when the user quits. Restores the screen before it throws an unexpected error. */
export async function showDashboard(options: DashboardOptions): Promise<void> {
  let feed: Feed | undefined
  let session: ScreenSession | undefined
  const store = new Store(
    initialState(options.place, options.readonly, options.testnet),
    focus => {
      feed?.setFocus(focus)
      // Read on first use, after the view is on screen.
      if (topOf(store.state).kind === 'library' && store.state.library === undefined)
        setImmediate(() => void readLibrary(store, options.control))
    },
    action => {
      if (action.kind === 'quit' || action.kind === 'suspend') return session?.end(action.kind)
      const notice = (text: string): void => store.setNow({ ...store.state, notice: text })
      const { control } = options
      notice(action.kind === 'abort' ? `aborting ${action.experiment}` : 'starting the experiment')
      const done =
        action.kind === 'abort'
          ? control.abort(action.testnet, action.experiment)
          : control.start(action.testnet, action.file)
      done.then(notice, (error: Error) => notice(error.message))
    },
  )
  feed = options.feed(event => store.setSoon(update(store.state, event)))
  const { stdout } = process
  const onInput = (input: Input): void => store.take(input, { columns: stdout.columns || 80, rows: stdout.rows || 24 })
  try {
    feed.setFocus(focusOf(store.state))
    for (;;) {
      session = new ScreenSession(createElement(Dashboard, { store, paint: options.paint }), MAX_FPS, onInput)
      const ending = await session.ended
      if (ending === 'quit') return
      if (ending === 'suspend') await stopJob()
    }
  } finally {
    feed.close()
    store.close()
  }
}

async function readLibrary(store: Store, control: ExperimentControl): Promise<void> {
  const { testnet } = store.state
  try {
    const entries = await control.library(testnet)
    if (store.state.testnet === testnet) store.setNow(update(store.state, { kind: 'library', entries }))
  } catch (error) {
    store.setNow({ ...store.state, notice: (error as Error).message })
  }
}

function Dashboard({ store, paint }: { readonly store: Store; readonly paint: Paint }) {
  const state = useSyncExternalStore(store.subscribe, store.current)
  const size: Size = useWindowSize()
  const [, tick] = useReducer((count: number) => count + 1, 0)
  useEffect(() => {
    const timer = setInterval(tick, TICK_MS)
    return () => clearInterval(timer)
  }, [])
  const lines = screen(state, size, Date.now()).map(each => paintLine(each, size.columns, paint))
  return createElement(
    Box,
    { flexDirection: 'column', width: size.columns, height: size.rows },
    // A line without a character would have no height.
    ...lines.map((text, index) => createElement(Text, { key: index, wrap: 'truncate-end' }, text === '' ? ' ' : text)),
  )
}
