// Runs the dashboard of `trellis watch`. The events of a feed and the user's keys change the state, and Ink shows it.
import { useWindowSize } from 'ink'
import { Fragment, createElement as h, useSyncExternalStore } from 'react'
import type { ExperimentControl } from '../sdk/driver.ts'
import type { Feed, OnFeed } from '../sdk/watch/feed.ts'
import { update } from '../sdk/watch/state.ts'
import { Keyboard } from './input/keyboard.ts'
import { type Action, focusOf, initialState, topOf } from './model/state.ts'
import { ScreenSession, stopJob } from './screen-session.ts'
import { DashboardStore } from './store.ts'
import { Screen } from './views/screen.ts'

export interface DashboardOptions {
  /** The header shows this as the place of the testnets, such as `this machine`. */
  readonly place: string
  readonly readonly: boolean
  /** The dashboard begins with the testnet of this key. If it is undefined, it begins with the list of all testnets. */
  readonly testnet: string | undefined
  readonly feed: (emit: OnFeed) => Feed
  readonly control: ExperimentControl
}

/** Shows the dashboard until the user quits. It restores the terminal before it throws an unexpected error. */
export async function showDashboard(options: DashboardOptions): Promise<void> {
  const { control } = options
  let feed: Feed | undefined
  let session: ScreenSession | undefined
  const store = new DashboardStore(initialState(options.place, options.readonly, options.testnet), {
    onFocus: focus => {
      feed?.setFocus(focus)
      // The library is read when its view is first opened, after that view is on screen.
      if (topOf(store.state).kind === 'library' && store.state.library === undefined)
        setImmediate(() => void readLibrary(store, control))
    },
    onAction: action => {
      if (action.kind === 'quit' || action.kind === 'suspend') session?.end(action.kind)
      else controlExperiment(store, control, action)
    },
  })
  try {
    feed = options.feed(event => store.handleFeedEvent(event))
    feed.setFocus(focusOf(store.state))
    for (;;) {
      session = new ScreenSession(h(Dashboard, { store }))
      const ending = await session.ended
      if (ending === 'quit') return
      if (ending === 'suspend') await stopJob()
    }
  } finally {
    feed?.close()
    store.close()
  }
}

function Dashboard({ store }: { readonly store: DashboardStore }) {
  const frame = useSyncExternalStore(store.subscribe, store.getFrame)
  const size = useWindowSize()
  return h(
    Fragment,
    null,
    h(Keyboard, { onInput: input => store.handleInput(input, size) }),
    h(Screen, { ...frame, size }),
  )
}

/** Starts or aborts an experiment, and reports the result in the last line of the screen. */
function controlExperiment(
  store: DashboardStore,
  control: ExperimentControl,
  action: Extract<Action, { kind: 'start' | 'abort' }>,
): void {
  const showNotice = (notice: string): void => store.setNow({ ...store.state, notice })
  showNotice(action.kind === 'abort' ? `aborting ${action.experiment}` : 'starting the experiment')
  const done =
    action.kind === 'abort'
      ? control.abort(action.testnet, action.experiment)
      : control.start(action.testnet, action.file)
  done.then(showNotice, (error: Error) => showNotice(error.message))
}

async function readLibrary(store: DashboardStore, control: ExperimentControl): Promise<void> {
  const { testnet } = store.state
  try {
    const entries = await control.library(testnet)
    if (store.state.testnet === testnet) store.setNow(update(store.state, { kind: 'library', entries }))
  } catch (error) {
    store.setNow({ ...store.state, notice: (error as Error).message })
  }
}
