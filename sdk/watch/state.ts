// What the dashboard and the page know of the testnets, and how events of the feed change it. Pure.
import type { HeadSummary, TestnetReport } from '../model/testnet-summary.ts'
import { boundaryLines, branchEventLines, type EventLine, eventLine, experimentLines } from './event-text.ts'
import {
  type FeedEvent,
  type LibraryEntry,
  type LinkedTestnetRow,
  type NodeDetail,
  type TestnetPicture,
  testnetKeyOf,
  type WatchedBlock,
} from './picture.ts'

/** Recent events that are kept, for all nodes together. */
export const MAX_LISTED_EVENTS = 500
/** Samples of the height spread, one per picture. */
export const MAX_SPREADS = 240
/** Entries of `delays`. */
const MAX_ENTRIES = 2_048

export interface WatchState {
  /** `this machine`, or the context and namespace. */
  readonly place: string
  readonly readonly: boolean
  /** Key of the testnet that is shown; empty in the list of all. */
  readonly testnet: string
  /** Name of the node that is shown; empty for none. */
  readonly node: string

  readonly testnets: readonly TestnetReport[]
  /** Why there are no testnets. */
  readonly note: string
  readonly testnetsAt: number | null
  /** The experiments that fit the testnet; undefined before they were read. */
  readonly library: readonly LibraryEntry[] | undefined
  readonly picture: TestnetPicture | undefined
  /** The testnet and those that belong to it, by name; empty for one that is alone. */
  readonly linked: readonly LinkedTestnetRow[]
  /** The branches of the picture. */
  readonly branches: readonly HeadSummary[]
  /** Greatest minus lowest height, oldest first; null while no node answered. */
  readonly spreads: readonly (number | null)[]
  readonly detail: NodeDetail | undefined
  readonly blocks: readonly WatchedBlock[]
  /** The branches when the blocks were read, whose heads these name. */
  readonly blockBranches: readonly HeadSummary[]
  /** Milliseconds each block took to the nodes that reported it, by hash. */
  readonly delays: ReadonlyMap<string, readonly number[]>
  /** Newest first. */
  readonly events: readonly EventLine[]
  /** The time since when the source does not answer, and why; undefined while it does. */
  readonly lost: { readonly since: number; readonly reason: string } | undefined
}

export function emptyWatchState(place: string, readonly: boolean, testnet = ''): WatchState {
  return {
    place,
    readonly,
    testnet,
    node: '',
    testnets: [],
    linked: [],
    note: '',
    testnetsAt: null,
    ...noTestnet,
    lost: undefined,
  }
}

/** The part of the state that is reset when another testnet is opened. */
const noTestnet = {
  library: undefined,
  picture: undefined,
  branches: [],
  spreads: [],
  detail: undefined,
  blocks: [],
  blockBranches: [],
  delays: new Map(),
  events: [],
} satisfies Partial<WatchState>

/** Returns the state that shows another testnet or node. */
export function withFocus<S extends WatchState>(state: S, testnet: string, node: string): S {
  const next = { ...state, testnet, node, linked: state.linked.some(({ key }) => key === testnet) ? state.linked : [] }
  // The feed stops following a testnet that is closed, so its samples would have a gap.
  if (testnet !== state.testnet) return { ...next, ...noTestnet }
  return node === state.node ? next : { ...next, detail: undefined }
}

export function update<S extends WatchState>(state: S, event: FeedEvent): S {
  switch (event.kind) {
    case 'testnets': {
      const next = { ...state, testnets: event.reports, note: event.note, testnetsAt: event.at }
      return state.testnet === '' ? { ...next, lost: undefined } : next
    }
    case 'testnet':
      return shown(state, event.picture)
    case 'linked':
      return { ...state, linked: state.linked.map(each => (each.key === event.testnet.key ? event.testnet : each)) }
    case 'detail':
      return event.detail.node === state.node ? { ...state, detail: event.detail } : state
    case 'blocks':
      return event.testnet === state.testnet ? { ...state, blocks: event.blocks, blockBranches: state.branches } : state
    case 'library':
      return { ...state, library: event.entries }
    case 'node-event':
      return event.testnet === state.testnet ? heard(state, event) : state
    case 'lost':
      return { ...state, lost: state.lost ?? { since: event.at, reason: event.reason } }
  }
}

function shown<S extends WatchState>(state: S, picture: TestnetPicture): S {
  if (testnetKeyOf(picture.report) !== state.testnet) return state
  const { height, heads } = picture.report
  const linked = (picture.linked ?? [])
    .toSorted()
    .map(
      (key): LinkedTestnetRow => state.linked.find(each => each.key === key) ?? { key, state: 'asking', tone: 'warn' },
    )
  const news = [
    ...experimentLines(state.picture, picture),
    ...branchEventLines(state.branches, picture),
    ...boundaryLines(state.picture, picture),
  ]
  return {
    ...state,
    picture,
    linked: linked.length > 1 ? linked : [],
    lost: undefined,
    events: news.reduce((events, line) => newestFirst(line, events), state.events),
    branches: heads,
    spreads: [...state.spreads, height === null ? null : height.max - height.min].slice(-MAX_SPREADS),
  }
}

function heard<S extends WatchState>(state: S, { node, event }: Extract<FeedEvent, { kind: 'node-event' }>): S {
  const line = eventLine(node, event, id => state.picture?.nodes.find(({ peerId }) => peerId === id)?.name)
  const events = line ? newestFirst(line, state.events) : state.events
  if (event.kind !== 'block') return { ...state, events }
  const delays = bounded(state.delays).set(event.hash, [...(state.delays.get(event.hash) ?? []), event.delayMs])
  return { ...state, events, delays }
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
