// Defines the data that a *feed*, the live source of the dashboard and the page, sends to them. A *picture* is the
// complete state of a testnet at one moment, and not a difference, so a lost picture does no harm.

import type { BlockRef, NodeEvent, PeerStatus } from '../../api/observing/observation.ts'
import type { TrafficSeries } from '../../api/results/traffic.ts'
import type { RouteProgress } from '../../api/testnet/bridge.ts'
import type { FaultProgress } from '../../chaos/progress/progress.ts'
import { plural } from '../../foundation/text/format.ts'
import type { NodeRow } from '../model/node-rows.ts'
import type { HeadSummary, TestnetReport } from '../model/testnet-summary.ts'

/** A node with further fields for the dashboard's table. They are null if the source lacks them. */
export interface WatchedNode extends NodeRow {
  /** This is the size of the node's smallest mesh among its topics. */
  readonly mesh: number | null
  readonly stack: string | null
  readonly version: string | null
  readonly justified: BlockRef | null
}

/** Returns the size of the smallest mesh, or null if the node has no topics. */
export function smallestMeshSize(meshes: WatchedNode['meshes']): number | null {
  const sizes = Object.values(meshes ?? {})
  return sizes.length === 0 ? null : Math.min(...sizes)
}

/** A fault as the dashboard shows it. Times are milliseconds since the epoch. */
export interface WatchedFault extends Pick<FaultProgress, 'testnet' | 'linkTo' | 'mayEndEarly'> {
  readonly name: string
  readonly state: string
  readonly until: number | null
  readonly targets: number
  /** These are the sizes of a partition's sides. The list is empty for other faults. */
  readonly sides: readonly number[]
  /** These are the names of the nodes on each side. */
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

/** A past or future event of an experiment. `at` is in epoch milliseconds. */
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
  /** These are the findings that decided the verdict, one line each. */
  readonly verdict: readonly string[]
  /** The oldest entry comes first. */
  readonly timeline: readonly TimelineEntry[]
}

/** A partition with more sides is shown without them, because they would leave no room for their nodes. */
export const MAX_SHOWN_SIDES = 6

export interface CutSide {
  readonly members: readonly string[]
  /** The side's answering nodes have this share of the voting power, from 0 to 1. */
  readonly power: number
  /** This is null on a chain without votes, and if the partition alone does not decide it. */
  readonly hasQuorum: boolean | null
  /** This is the age of the side's newest head, or null if it has none. */
  readonly blockAgeMs: number | null
}

/** Whether the chain advances (chain-progress.ts). */
export interface ChainProgress {
  /** This is the age of the newest head, or null if there is none. */
  readonly blockAgeMs: number | null
  /** Says why the chain counts as halted. It is undefined while the chain advances. */
  readonly halt: string | undefined
  /** These are the sides of the active partition. */
  readonly sides: readonly CutSide[]
  /** During a halt or a partition, these lines say what the nodes wait for. Nodes that report the same share a line. */
  readonly rounds: readonly string[]
  /** The chain's time has jumped this far ahead. It is absent if it never has. */
  readonly aheadMs?: number
  /** This is absent for a chain without a calendar, and while no node answers. */
  readonly calendar?: CalendarProgress
}

/** Where the chain is in its calendar. */
export interface CalendarProgress {
  /** This is the nearest boundary, with a distance such as `12 blocks`. It is undefined if none is to come. */
  readonly next: { readonly name: string; readonly distance: string } | undefined
  /** These texts name the last boundary of each period and fork. */
  readonly crossed: readonly string[]
}

/** One testnet at one moment. */
export interface TestnetPicture {
  readonly at: number
  readonly report: TestnetReport
  readonly nodes: readonly WatchedNode[]
  readonly experiments: readonly WatchedExperiment[]
  /** This is absent if the testnet's document cannot be read. */
  readonly progress?: ChainProgress
  /** Describes a problem with the source. It is empty if there is none. */
  readonly note?: string
  /** These are the keys of the testnets that belong together, including this one. */
  readonly linked?: readonly string[]
}

/**
 * One of several testnets that belong together. It shows no heads, because they could be mistaken for a fork of another
 * chain.
 */
export interface LinkedTestnetRow {
  readonly key: string
  readonly state: string
  readonly tone: 'good' | 'warn' | 'bad'
  /** This is absent while the testnet does not answer. */
  readonly figures?: Pick<TestnetReport, 'ready' | 'nodes' | 'height' | 'finalized'>
}

export const faultsInForce = ({ report, experiments }: TestnetPicture): WatchedFault[] =>
  faultsOn(report.name, experiments).filter(({ state }) => state === 'active')

/** An experiment that can be started. */
export interface LibraryEntry {
  readonly name: string
  readonly file: string
  /** Lists the names and durations of the experiment's faults. */
  readonly faults: string
  /** Says what the experiment does. */
  readonly summary: string
}

export interface WatchedBlock {
  readonly hash: string
  readonly height: number
  readonly parent: string
  /** This is the producer's public key in hex. */
  readonly producer: string
  /** This is the node with that key. It is absent if no node of the testnet has it. */
  readonly producerName?: string | undefined
  /** This is the time on the producer's clock, in epoch milliseconds. */
  readonly timestamp: number
  /** This is null if only a light node has reported the block. */
  readonly transactions: number | null
  readonly finalized: boolean
  /** These are the hashes of the heads whose chains contain the block. */
  readonly heads: readonly string[]
}

export interface NodeDetail {
  readonly at: number
  readonly node: string
  readonly peers: readonly PeerStatus[]
  /** Says why the peers are unknown. It is empty if they are known. */
  readonly peersError: string
  /** These are the last lines of the node's log, the oldest first. */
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

/** A view can ask for at most this many blocks of one chain. */
export const MAX_WATCHED_BLOCKS = 60
/** The page lists this many blocks. */
export const PAGE_BLOCKS = 8

/** The data that the current view needs. */
export interface Focus {
  readonly testnet: string | undefined
  readonly node: string | undefined
  /** The view shows this many of the latest blocks of each chain. */
  readonly blocks: number
}

/** Returns the key that identifies a testnet: NAMESPACE/NAME, or NAME on this machine. */
export const testnetKeyOf = ({ namespace, name }: Pick<TestnetReport, 'namespace' | 'name'>): string =>
  namespace === '' ? name : `${namespace}/${name}`

export type { HeadSummary }
