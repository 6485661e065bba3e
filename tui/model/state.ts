// The state of the dashboard: the data from the feed, and the views that the user has opened.
// The feed changes it in sdk/watch/state.ts, and keys change it in press.ts. All of that is pure.
import { required } from '../../foundation/required.ts'
import { type Focus, MAX_WATCHED_BLOCKS } from '../../sdk/watch/picture.ts'
import { emptyWatchState, type WatchState, withFocus } from '../../sdk/watch/state.ts'
import { freshList, type ListState } from './rows.ts'

export type ViewKind =
  'testnets' | 'testnet' | 'node' | 'log' | 'describe' | 'experiments' | 'library' | 'blocks' | 'help'

export interface OpenView {
  readonly kind: ViewKind
  /** The view shows the testnet of this key. It is empty in the list of all testnets. */
  readonly testnet: string
  /** The view shows the node of this name. It is empty in the views of a whole testnet. */
  readonly node: string
  readonly list: ListState
}

/** A prompt takes the user's input in the last line of the screen. */
export type Prompt =
  /** A filter applies while it is typed, and esc restores `previousFilter`. */
  | { readonly kind: 'filter'; readonly text: string; readonly previousFilter: string }
  | { readonly kind: 'command'; readonly text: string }
  | { readonly kind: 'confirm'; readonly question: string; readonly action: Action }

/** An action is a side effect that a key asks for. dashboard.ts performs it. */
export type Action =
  | { readonly kind: 'quit' }
  /** This returns to the shell until the user types `fg`. */
  | { readonly kind: 'suspend' }
  | { readonly kind: 'abort'; readonly testnet: string; readonly experiment: string }
  | { readonly kind: 'start'; readonly testnet: string; readonly file: string }

export interface DashboardState extends WatchState {
  /** The views form a stack. The first is always the list of all testnets, and the last is on screen. */
  readonly views: readonly OpenView[]
  readonly prompt: Prompt | undefined
  /** The last line shows this message until the next key. It is empty if there is none. */
  readonly notice: string
}

export interface KeyEffect {
  readonly state: DashboardState
  readonly action?: Action
}

export function initialState(place: string, readonly: boolean, testnet: string | undefined): DashboardState {
  const views = [newView('testnets')]
  if (testnet !== undefined) views.push(newView('testnet', testnet))
  return { ...emptyWatchState(place, readonly, testnet), views, prompt: undefined, notice: '' }
}

export const newView = (kind: ViewKind, testnet = '', node = ''): OpenView => ({ kind, testnet, node, list: freshList })

/** Returns the view that is on screen. */
export const topOf = ({ views }: Pick<DashboardState, 'views'>): OpenView => required(views.at(-1), 'the open view')

/**
 * The view of a testnet fills its free rows with at most this many blocks, because each may cost a client a request.
 */
const OVERVIEW_BLOCKS = 20
const blocksByView: Partial<Record<ViewKind, number>> = { blocks: MAX_WATCHED_BLOCKS, testnet: OVERVIEW_BLOCKS }

/** Returns what the feed must deliver for the view that is on screen. */
export function focusOf(state: DashboardState): Focus {
  const { kind, testnet, node } = topOf(state)
  return {
    testnet: testnet === '' ? undefined : testnet,
    node: node === '' ? undefined : node,
    blocks: blocksByView[kind] ?? 0,
  }
}

/** Replaces the stack of views, and drops the data of a testnet or node that is no longer shown. */
export function withViews(state: DashboardState, views: readonly OpenView[]): DashboardState {
  const { testnet, node } = topOf({ views })
  return withFocus({ ...state, views }, testnet, node)
}

/** Closes all views except the list of all testnets, and opens these on top of it. */
export const withViewsAboveRoot = (state: DashboardState, ...views: readonly OpenView[]): DashboardState =>
  withViews(state, [...state.views.slice(0, 1), ...views])

/** Opens a view. If the stack already has such a view, the new one replaces it, so that esc never leads in a circle. */
export function openView(state: DashboardState, view: OpenView): DashboardState {
  const isSame = ({ kind, node }: OpenView): boolean => kind === view.kind && node === view.node
  if (isSame(topOf(state))) return state
  const needsNode = view.kind === 'log' || view.kind === 'describe'
  if (needsNode && view.node === '') return state
  const index = state.views.findIndex(isSame)
  const viewsBelow = index > 0 ? state.views.slice(0, index) : state.views
  return withViews(state, [...viewsBelow, view])
}

/** Replaces the cursor, filter and order of the view that is on screen. */
export const withListState = (state: DashboardState, list: ListState): DashboardState => ({
  ...state,
  views: [...state.views.slice(0, -1), { ...topOf(state), list }],
})
