// The state of the dashboard: the data of the feed, and the views that are open. Pure. Keys change it in press.ts.
import { type Focus, MAX_WATCHED_BLOCKS } from '../../sdk/watch/picture.ts'
import { emptyWatchState, type WatchState, withFocus } from '../../sdk/watch/state.ts'
import { freshList, type ListState } from './rows.ts'

export type ViewKind =
  | 'testnets'
  | 'testnet'
  | 'node'
  | 'log'
  | 'describe'
  | 'experiments'
  | 'library'
  | 'blocks'
  | 'help'

export interface OpenView {
  readonly kind: ViewKind
  /** Key of the testnet; empty in the list of all. */
  readonly testnet: string
  /** Name of the node; empty in views of a testnet. */
  readonly node: string
  readonly list: ListState
}

/** The input line at the bottom of the screen. */
export type Prompt =
  | { readonly kind: 'filter'; readonly text: string; readonly before: string }
  | { readonly kind: 'command'; readonly text: string }
  | { readonly kind: 'confirm'; readonly question: string; readonly action: Action }

/** Side effects for dashboard.ts. */
export type Action =
  | { readonly kind: 'quit' }
  /** Back to the shell until `fg`. */
  | { readonly kind: 'suspend' }
  | { readonly kind: 'abort'; readonly testnet: string; readonly experiment: string }
  | { readonly kind: 'start'; readonly testnet: string; readonly file: string }

export interface DashboardState extends WatchState {
  /** A stack whose top is shown; never empty. */
  readonly views: readonly OpenView[]
  readonly prompt: Prompt | undefined
  /** A sentence in the last line, until the next key. */
  readonly notice: string
}

export function initialState(place: string, readonly: boolean, testnet: string | undefined): DashboardState {
  const views = [view('testnets'), ...(testnet === undefined ? [] : [view('testnet', testnet)])]
  return { ...emptyWatchState(place, readonly, testnet), views, prompt: undefined, notice: '' }
}

export const view = (kind: ViewKind, testnet = '', node = ''): OpenView => ({ kind, testnet, node, list: freshList })
export const topOf = ({ views }: DashboardState): OpenView => views.at(-1)!

/** The view of a testnet fills its free rows with at most so many blocks. Each may cost a client a request. */
const OVERVIEW_BLOCKS = 20

export function focusOf(state: DashboardState): Focus {
  const { kind, testnet, node } = topOf(state)
  return {
    testnet: kind === 'testnets' ? undefined : testnet,
    node: node === '' ? undefined : node,
    blocks: kind === 'blocks' ? MAX_WATCHED_BLOCKS : kind === 'testnet' ? OVERVIEW_BLOCKS : 0,
  }
}

/** Returns the state with another stack of views. */
export function withViews(state: DashboardState, views: readonly OpenView[]): DashboardState {
  const { testnet, node } = views.at(-1)!
  return withFocus({ ...state, views }, testnet, node)
}
