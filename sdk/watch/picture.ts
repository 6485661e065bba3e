// The data from a feed: complete pictures, not differences, so that a lost one does no harm.

import type { BlockRef, NodeEvent, PeerStatus } from '../../api/observing/observation.ts'
import type { TrafficSeries } from '../../api/results/traffic.ts'
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import type { FaultProgress } from '../../chaos/progress/progress.ts'
import { plural } from '../../foundation/text/format.ts'
import type { NodeRow } from '../model/node-rows.ts'
import type { HeadSummary, TestnetReport } from '../model/testnet-summary.ts'

/** A node with further fields for its table; null where the source lacks them. */
export interface WatchedNode extends NodeRow {
  /** Mesh peers of the topic with the fewest. */
  readonly mesh: number | null
  readonly stack: string | null
  readonly version: string | null
  readonly justified: BlockRef | null
}

/** Mesh peers of the topic with the fewest; null without topics. */
export function fewest(meshes: WatchedNode['meshes']): number | null {
  const sizes = Object.values(meshes ?? {})
  return sizes.length === 0 ? null : Math.min(...sizes)
}

/** A fault as the dashboard shows it. Times are milliseconds since the epoch. */
export interface WatchedFault extends Pick<FaultProgress, 'testnet' | 'linkTo' | 'mayEndEarly'> {
  readonly name: string
  readonly state: string
  readonly until: number | null
  readonly targets: number
  /** Sizes of the sides of a partition; empty for other faults. */
  readonly sides: readonly number[]
  /** Names of the nodes on each side. */
  readonly members?: readonly (readonly string[])[]
}

export const watchedFault = ({
  name,
  state,
  until,
  mayEndEarly,
  targets,
  sides,
  testnet,
  linkTo,
}: FaultProgress): WatchedFault => ({
  name,
  state,
  until,
  ...(mayEndEarly && { mayEndEarly }),
  targets: targets.length,
  sides: sides.map(({ length }) => length),
  members: sides,
  ...(testnet && { testnet, linkTo }),
})

/** Returns what a fault acts on, such as `2 nodes of hub`. */
export function faultAimText({
  targets,
  sides,
  testnet,
  linkTo,
}: Omit<WatchedFault, 'name' | 'state' | 'until'>): string {
  if (linkTo) return `link from ${testnet} to ${linkTo}`
  const nodes = sides.length > 1 ? `cuts ${sides.join(' from ')} nodes` : plural(targets, 'node')
  return testnet ? `${nodes} of ${testnet}` : nodes
}

/** Returns the faults of the running experiment that hit the testnet of this name, or one of its links. */
export const faultsOn = (name: string, experiments: readonly WatchedExperiment[]): WatchedFault[] =>
  experiments
    .flatMap(({ over, faults }) => (over ? [] : faults))
    .filter(({ testnet = name, linkTo }) => testnet === name || linkTo === name)

/** A past or future event of an experiment. `at`: milliseconds since the epoch. */
export interface TimelineEntry {
  readonly at: number
  readonly text: string
}

export interface WatchedExperiment {
  readonly name: string
  readonly testnet: string
  readonly phase: string
  readonly message: string
  readonly startedAt: number | null
  readonly over: boolean
  readonly faults: readonly WatchedFault[]
  readonly traffic?: TrafficSeries | undefined
  readonly routes?: readonly RouteProgress[] | undefined
  /** The findings that decided the verdict, one line each. */
  readonly verdict: readonly string[]
  /** The oldest first. */
  readonly timeline: readonly TimelineEntry[]
}

/** A cut with more sides is shown without them, because they would leave no room for their nodes. */
export const MAX_SHOWN_SIDES = 6

export interface CutSide {
  readonly members: readonly string[]
  /** The share of the voting power that its answering nodes have, from 0 to 1. */
  readonly power: number
  /** Null on a chain without votes, and where the cut does not settle it. */
  readonly hasQuorum: boolean | null
  /** The age of its newest head; null without one. */
  readonly blockAgeMs: number | null
}

/** Whether the chain advances (chain-progress.ts). */
export interface ChainProgress {
  /** The age of the newest head; null without one. */
  readonly blockAgeMs: number | null
  /** Why the chain counts as halted; undefined while it does not. */
  readonly halt: string | undefined
  /** The sides of the partition that is in force. */
  readonly sides: readonly CutSide[]
  /** What the nodes wait for, during a halt or a cut. Nodes that report the same share a line. */
  readonly rounds: readonly string[]
  /** How far the chain's time has jumped ahead; absent if it never has. */
  readonly aheadMs?: number
  /** Absent for a chain without a calendar, and while no node answers. */
  readonly calendar?: CalendarProgress
}

/** Where the chain is in its calendar. */
export interface CalendarProgress {
  /** The nearest boundary, with its distance such as `12 blocks`; undefined when none is to come. */
  readonly next: { readonly name: string; readonly distance: string } | undefined
  /** The last boundary of each period and fork, for people. */
  readonly crossed: readonly string[]
}

/** One testnet at one moment. */
export interface TestnetPicture {
  readonly at: number
  readonly report: TestnetReport
  readonly nodes: readonly WatchedNode[]
  readonly experiments: readonly WatchedExperiment[]
  /** Absent when the document of the testnet cannot be read. */
  readonly progress?: ChainProgress
  /** A problem with the source; empty without one. */
  readonly note?: string
  /** The keys of the testnets that belong together, this one among them. */
  readonly linked?: readonly string[]
}

/** One of several testnets that belong together. It has no heads, which could be mistaken for a fork of another. */
export interface LinkedTestnetRow {
  readonly key: string
  readonly state: string
  readonly tone: 'good' | 'warn' | 'bad'
  /** Absent while it does not answer. */
  readonly figures?: Pick<TestnetReport, 'ready' | 'nodes' | 'height' | 'finalized'>
}

export const faultsInForce = ({ report, experiments }: TestnetPicture): WatchedFault[] =>
  faultsOn(report.name, experiments).filter(({ state }) => state === 'active')

/** An experiment that can be started. */
export interface LibraryEntry {
  readonly name: string
  readonly file: string
  /** Names and durations of its faults. */
  readonly faults: string
  /** What it does. */
  readonly summary: string
}

export interface WatchedBlock {
  readonly hash: string
  readonly height: number
  readonly parent: string
  /** Public key, hex. */
  readonly producer: string
  /** The node with that key; absent when it is none of the testnet. */
  readonly producerName?: string | undefined
  /** Producer's clock, milliseconds since the epoch. */
  readonly timestamp: number
  /** Null when only a light node reported the block. */
  readonly transactions: number | null
  readonly finalized: boolean
  /** Hashes of the heads whose chains contain it. */
  readonly heads: readonly string[]
}

export interface NodeDetail {
  readonly at: number
  readonly node: string
  readonly peers: readonly PeerStatus[]
  /** Why the peers are unknown; empty when they are known. */
  readonly peersError: string
  /** Last lines, oldest first. */
  readonly log: readonly string[]
}

export type FeedEvent =
  | {
      readonly kind: 'testnets'
      readonly at: number
      readonly reports: readonly TestnetReport[]
      readonly note: string
    }
  | { readonly kind: 'testnet'; readonly picture: TestnetPicture }
  | { readonly kind: 'linked'; readonly testnet: LinkedTestnetRow }
  | { readonly kind: 'detail'; readonly detail: NodeDetail }
  | {
      readonly kind: 'blocks'
      readonly at: number
      readonly testnet: string
      readonly blocks: readonly WatchedBlock[]
    }
  | { readonly kind: 'library'; readonly entries: readonly LibraryEntry[] }
  | { readonly kind: 'node-event'; readonly testnet: string; readonly node: string; readonly event: NodeEvent }
  /** The source does not answer; the screen keeps its last data. */
  | { readonly kind: 'lost'; readonly at: number; readonly reason: string }

/** The most blocks of one chain that a view can ask for. */
export const MAX_WATCHED_BLOCKS = 60
/** The blocks that the page lists. */
export const PAGE_BLOCKS = 8

/** The data that the current view needs. */
export interface Focus {
  readonly testnet: string | undefined
  readonly node: string | undefined
  /** How many of the latest blocks of each chain it shows. */
  readonly blocks: number
}

/** Identifies a testnet: NAMESPACE/NAME, or NAME on this machine. */
export const testnetKeyOf = ({ namespace, name }: Pick<TestnetReport, 'namespace' | 'name'>): string =>
  namespace === '' ? name : `${namespace}/${name}`

export type { HeadSummary }
