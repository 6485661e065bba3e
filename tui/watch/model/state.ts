// The state of the dashboard, and how events of the feed change it. Pure. Keys change it in press.ts.
import type { TestnetReport } from '../../model/testnet-summary.ts'
import { type EventLine, eventLine, experimentLines } from './event-text.ts'
import {
  type FeedEvent,
  type Focus,
  type LibraryEntry,
  type NodeDetail,
  type TestnetPicture,
  testnetKeyOf,
  type WatchedBlock,
} from './picture.ts'
import { freshList, type ListState } from './rows.ts'
import { type Side, sidesOf } from './sides.ts'

/** Recent events that are kept, for all nodes together. */
export const MAX_LISTED_EVENTS = 500
/** Samples of the height spread, one per picture. */
export const MAX_SPREADS = 240
/** Entries of `delays` and `producers`. */
const MAX_ENTRIES = 2_048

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

export interface DashboardState {
  /** `this machine`, or the context and namespace. */
  readonly place: string
  readonly readonly: boolean
  /** A stack whose top is shown; never empty. */
  readonly views: readonly OpenView[]
  readonly prompt: Prompt | undefined
  /** A sentence in the last line, until the next key. */
  readonly notice: string

  readonly testnets: readonly TestnetReport[]
  /** Why there are no testnets. */
  readonly note: string
  readonly testnetsAt: number | null
  /** Experiments that can be started; undefined before they were read. */
  readonly library: readonly LibraryEntry[] | undefined
  readonly picture: TestnetPicture | undefined
  readonly sides: readonly Side[]
  /** Greatest minus lowest height, oldest first; null while no node answered. */
  readonly spreads: readonly (number | null)[]
  readonly detail: NodeDetail | undefined
  readonly blocks: readonly WatchedBlock[]
  /** Milliseconds each block took to the nodes that reported it, by hash. */
  readonly delays: ReadonlyMap<string, readonly number[]>
  /** Node name by validator key, learned from blocks that nodes produced. */
  readonly producers: ReadonlyMap<string, string>
  /** Newest first. */
  readonly events: readonly EventLine[]
  /** Since when the source does not answer, and why; undefined while it does. */
  readonly lost: { readonly since: number; readonly reason: string } | undefined
}

export function initialState(place: string, readonly: boolean, testnet: string | undefined): DashboardState {
  const root = view('testnets')
  return {
    place,
    readonly,
    views: testnet === undefined ? [root] : [root, view('testnet', testnet)],
    prompt: undefined,
    notice: '',
    testnets: [],
    note: '',
    testnetsAt: null,
    library: undefined,
    ...noTestnet,
    lost: undefined,
  }
}

/** The part of the state that is reset when another testnet is opened. */
const noTestnet = {
  picture: undefined,
  sides: [],
  spreads: [],
  detail: undefined,
  blocks: [],
  delays: new Map(),
  producers: new Map(),
  events: [],
} satisfies Partial<DashboardState>

export const view = (kind: ViewKind, testnet = '', node = ''): OpenView => ({ kind, testnet, node, list: freshList })
export const topOf = ({ views }: DashboardState): OpenView => views.at(-1)!

export function focusOf(state: DashboardState): Focus {
  const { kind, testnet, node } = topOf(state)
  return {
    testnet: kind === 'testnets' ? undefined : testnet,
    node: node === '' ? undefined : node,
    blocks: kind === 'blocks',
  }
}

/** The state with another stack of views. */
export function withViews(state: DashboardState, views: readonly OpenView[]): DashboardState {
  const [before, now] = [topOf(state), views.at(-1)!]
  const next = { ...state, views }
  // The feed stops following a testnet that is closed, so its samples would have a gap.
  if (now.testnet !== before.testnet) return { ...next, ...noTestnet }
  return now.node === before.node ? next : { ...next, detail: undefined }
}

export function update(state: DashboardState, event: FeedEvent): DashboardState {
  switch (event.kind) {
    case 'testnets': {
      const next = { ...state, testnets: event.reports, note: event.note, testnetsAt: event.at }
      return topOf(state).kind === 'testnets' ? { ...next, lost: undefined } : next
    }
    case 'testnet':
      return shown(state, event.picture)
    case 'detail':
      return event.detail.node === topOf(state).node ? { ...state, detail: event.detail } : state
    case 'blocks':
      return event.testnet === topOf(state).testnet ? { ...state, blocks: event.blocks } : state
    case 'library':
      return { ...state, library: event.entries }
    case 'node-event':
      return event.testnet === topOf(state).testnet ? heard(state, event) : state
    case 'lost':
      return { ...state, lost: state.lost ?? { since: event.at, reason: event.reason } }
  }
}

function shown(state: DashboardState, picture: TestnetPicture): DashboardState {
  if (testnetKeyOf(picture.report) !== topOf(state).testnet) return state
  const { height, heads } = picture.report
  return {
    ...state,
    picture,
    lost: undefined,
    events: experimentLines(state.picture, picture).reduce((events, line) => newestFirst(line, events), state.events),
    sides: sidesOf(heads, state.sides),
    spreads: [...state.spreads, height === null ? null : height.max - height.min].slice(-MAX_SPREADS),
  }
}

function heard(state: DashboardState, { node, event }: Extract<FeedEvent, { kind: 'node-event' }>): DashboardState {
  const line = eventLine(node, event)
  const events = line ? newestFirst(line, state.events) : state.events
  if (event.kind !== 'block') return { ...state, events }
  const delays = bounded(state.delays).set(event.hash, [...(state.delays.get(event.hash) ?? []), event.delayMs])
  const own = event.from === 'self' && !state.producers.has(event.producer)
  const producers = own ? bounded(state.producers).set(event.producer, node) : state.producers
  return { ...state, events, delays, producers }
}

/** Inserts by time, as events of several nodes arrive mixed. */
function newestFirst(line: EventLine, events: readonly EventLine[]): readonly EventLine[] {
  const place = events.findIndex(({ at }) => at <= line.at)
  const at = place < 0 ? events.length : place
  return [...events.slice(0, at), line, ...events.slice(at)].slice(0, MAX_LISTED_EVENTS)
}

/** A copy with room for one more entry: the oldest is dropped. */
function bounded<V>(map: ReadonlyMap<string, V>): Map<string, V> {
  const copy = new Map(map)
  for (const key of copy.keys()) {
    if (copy.size < MAX_ENTRIES) break
    copy.delete(key)
  }
  return copy
}

/** A key is NAMESPACE/NAME, or NAME alone on this machine. */
export const testnetNameOf = (key: string): string => key.slice(key.lastIndexOf('/') + 1)
