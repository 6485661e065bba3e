// Holds what the dashboard and the page know about the testnets, and applies the events of the feed to it. A *picture*
// is the feed's snapshot of a testnet.
import type { NodeEvent } from '../../api/observing/observation.ts'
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

/** This many recent events are kept, for all nodes together. */
export const MAX_LISTED_EVENTS = 500
/** This many samples of the spread in height are kept, one for each picture. */
export const MAX_SPREADS = 240
/** `delays` has at most this many entries. */
const MAX_DELAY_ENTRIES = 2_048

export interface WatchState {
  /** This is `this machine`, or a cluster's context and namespace. */
  readonly place: string
  readonly readonly: boolean
  /** This is the key of the testnet that is shown. It is empty in the list of all testnets. */
  readonly testnet: string
  /** This is the name of the node that is shown, or empty. */
  readonly node: string

  readonly testnets: readonly TestnetReport[]
  /** Says why there are no testnets. */
  readonly note: string
  readonly testnetsAt: number | null
  /** These are the experiments that fit the testnet. It is undefined until they have been read. */
  readonly library: readonly LibraryEntry[] | undefined
  readonly picture: TestnetPicture | undefined
  /** These are the testnet and those linked to it, sorted by name. The list is empty for a testnet without links. */
  readonly linked: readonly LinkedTestnetRow[]
  /** These are the branches of the picture. */
  readonly branches: readonly HeadSummary[]
  /** Each sample is the greatest minus the lowest height, the oldest first. It is null if no node answered. */
  readonly spreads: readonly (number | null)[]
  readonly detail: NodeDetail | undefined
  readonly blocks: readonly WatchedBlock[]
  /** These were the branches when the blocks were read. The `heads` of the blocks refer to them. */
  readonly blockBranches: readonly HeadSummary[]
  /** Holds, by block hash, how many milliseconds the block took to reach each node that reported it. */
  readonly delays: ReadonlyMap<string, readonly number[]>
  /** The newest event comes first. */
  readonly events: readonly EventLine[]
  /** Says since when the source has not answered, and why. It is undefined while the source answers. */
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

/** This part of the state is reset when another testnet is opened. */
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

/** Returns the state after one event of the feed. It ignores events about a testnet or node that is not shown. */
export function update<S extends WatchState>(state: S, event: FeedEvent): S {
  switch (event.kind) {
    case 'testnets': {
      const next = { ...state, testnets: event.reports, note: event.note, testnetsAt: event.at }
      return state.testnet === '' ? { ...next, lost: undefined } : next
    }
    case 'testnet':
      return withPicture(state, event.picture)
    case 'linked':
      return { ...state, linked: state.linked.map(each => (each.key === event.testnet.key ? event.testnet : each)) }
    case 'detail':
      return event.detail.node === state.node ? { ...state, detail: event.detail } : state
    case 'blocks':
      return event.testnet === state.testnet ? { ...state, blocks: event.blocks, blockBranches: state.branches } : state
    case 'library':
      return { ...state, library: event.entries }
    case 'node-event':
      return event.testnet === state.testnet ? withNodeEvent(state, event) : state
    case 'lost':
      return { ...state, lost: state.lost ?? { since: event.at, reason: event.reason } }
  }
}

function withPicture<S extends WatchState>(state: S, picture: TestnetPicture): S {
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

/** Returns the line for the event of a node, or undefined if the event is routine. */
export const nodeEventLine = ({ picture }: WatchState, node: string, event: NodeEvent): EventLine | undefined =>
  eventLine(node, event, id => picture?.nodes.find(({ peerId }) => peerId === id)?.name)

function withNodeEvent<S extends WatchState>(state: S, { node, event }: Extract<FeedEvent, { kind: 'node-event' }>): S {
  const line = nodeEventLine(state, node, event)
  const events = line ? newestFirst(line, state.events) : state.events
  if (event.kind !== 'block') return { ...state, events }
  const delays = bounded(state.delays).set(event.hash, [...(state.delays.get(event.hash) ?? []), event.delayMs])
  return { ...state, events, delays }
}

/** Inserts a line by its time, because the events of several nodes arrive out of order. */
function newestFirst(line: EventLine, events: readonly EventLine[]): readonly EventLine[] {
  const place = events.findIndex(({ at }) => at <= line.at)
  const at = place < 0 ? events.length : place
  return [...events.slice(0, at), line, ...events.slice(at)].slice(0, MAX_LISTED_EVENTS)
}

/** Returns a copy with room for one more entry. It drops the oldest entry if necessary. */
function bounded<V>(map: ReadonlyMap<string, V>): Map<string, V> {
  const copy = new Map(map)
  for (const key of copy.keys()) {
    if (copy.size < MAX_DELAY_ENTRIES) break
    copy.delete(key)
  }
  return copy
}

/** Returns the name in a key, which is NAMESPACE/NAME, or only NAME on this machine. */
export const testnetNameOf = (key: string): string => key.slice(key.lastIndexOf('/') + 1)
