// The one interface to testnets. A driver runs them on this machine (local/), in a cluster (cluster/) or in virtual time
// (simulated/). The library, the commands, the dashboard and the page are its users.
import type { BrowserTransport } from '../api/browser-transports.ts'
import type { Genesis } from '../api/node-config.ts'
import type { PeerStatus } from '../api/observation.ts'
import type { Testnet } from '../api/testnet.ts'
import type { RunProgress } from '../chaos/runner/progress.ts'
import type { ProvisionOptions } from '../local/provision.ts'
import type { ExperimentFile, TestnetFile } from './documents.ts'
import { UsageError } from './errors.ts'
import type { TestnetAccess } from './model/access.ts'
import type { NodeRow } from './model/node-rows.ts'
import type { TestnetReport } from './model/testnet-summary.ts'
import type { WithNotes } from './model/with-notes.ts'
import type { RunResult } from './recorded-run.ts'
import type { Script } from './script.ts'
import type { Feed, OnFeed } from './watch/feed.ts'
import type { LibraryEntry } from './watch/picture.ts'

/** All methods throw errors that `describeFailure` can explain. */
export interface Driver {
  /** `this machine`, or the context and namespace. */
  readonly place: string

  /** Starts the testnet and resolves when its nodes are ready. It runs until `down`. */
  up(request: UpRequest, progress: StepListener, signal: AbortSignal): Promise<void>
  /** Runs one experiment. When the signal aborts, it lifts the faults and judges what was recorded. */
  run(request: RunRequest, progress: StepListener, signal: AbortSignal): Promise<RunResult>
  /** Returns the sentence that says what ended. */
  down(request: DownRequest, onProgress: (text: string) => void, signal: AbortSignal): Promise<string>
  /** Returns the sentence that says what was restarted. */
  restart(request: RestartRequest, onProgress: (text: string) => void, signal: AbortSignal): Promise<string>
  /** Writes the data of all nodes into a new file at this absolute path, and returns the height of their head. */
  save(
    request: { readonly name: string; readonly path: string },
    onProgress: (text: string) => void,
    signal: AbortSignal,
  ): Promise<{ readonly height: number }>

  /** Returns the document of a running testnet. */
  testnet(name: string): Promise<Testnet>
  /** Returns the named testnet, or all. A single one comes with its conditions. */
  reports(name: string | undefined): Promise<WithNotes<TestnetReport[]>>
  /** Returns the nodes of the named testnet, or of the only one. */
  nodes(name: string | undefined): Promise<WithNotes<NodeRow[]>>
  /**
   * Returns the same nodes with their endpoints, and the chain's id and accounts. Those of a cluster work inside it, or with
   * `forward` on this machine until `close`.
   */
  access(name: string | undefined, options?: { readonly forward: boolean }): Promise<WithNotes<TestnetAccess>>
  /** Resolves after the last line, or with the signal. Returns notes about nodes without a log. */
  logs(request: LogRequest, onLine: OnLine, signal: AbortSignal): Promise<readonly string[]>

  /** Returns the key (`testnetKeyOf`) of the named testnet or of the only one; undefined when there are none or several. */
  choose(name: string | undefined): Promise<string | undefined>
  /** Follows testnets live. This and the members below name testnets by their keys. */
  feed(emit: OnFeed): Feed
  peers(testnet: string, node: NodeRow, signal: AbortSignal): Promise<readonly PeerStatus[]>
  /** Sends a GET request to the node's public port. */
  read(node: NodeRow, path: string, signal: AbortSignal): Promise<NodeResponse>
  /** Reads the genesis from the configuration, not from a running node. Undefined for the chains of other projects. */
  genesis(testnet: string, signal: AbortSignal): Promise<Genesis | undefined>
  /** Returns the record and the verdict of an experiment that has ended on the testnet. */
  finishedRun(testnet: string, experiment: string, signal: AbortSignal): Promise<Pick<RunResult, 'record' | 'verdict'>>
  readonly control: ExperimentControl
  /** Absent in a cluster: a browser cannot reach pods. */
  readonly browsers?: BrowserAccess

  close(): void
}

/** The part that all three worlds have. A simulated testnet exists only during a run, so there is nothing to look at. */
export type RunDriver = Pick<Driver, 'up' | 'run' | 'down' | 'close'>
/** The part that only the dashboard and the page use. */
export type LiveDriver = Pick<
  Driver,
  'choose' | 'feed' | 'peers' | 'read' | 'genesis' | 'finishedRun' | 'control' | 'browsers'
>

/** Receives what a long call is doing. */
export interface StepListener {
  /** Replaces the text about what is awaited. */
  update(text: string): void
  /** Adds a line that stays. */
  line(text: string): void
}

/** `from` and `timeLapse` are only for this machine. */
interface UpRequest extends TestnetFile, Pick<ProvisionOptions, 'from' | 'timeLapse'> {
  /** Paths in the testnet are relative to this file. */
  readonly file: string
  readonly timeoutMs?: number | undefined
}

export interface RunRequest {
  /** Name of the testnet. The one in the experiment does not count. */
  readonly testnet: string
  /** One run, without a matrix. With a script, its faults are only the plan that bounds the run. */
  readonly experiment: ExperimentFile
  /** Paths in the experiment are relative to this file. */
  readonly file: string
  readonly script?: Script | undefined
  readonly onProgress?: ((progress: RunProgress) => void) | undefined
}

interface DownRequest {
  readonly name: string | undefined
  readonly keepData: boolean
  readonly timeoutMs: number | undefined
  /** When given, only a testnet with this `OWNER_ANNOTATION` counts. */
  readonly owner?: string
}

/** Identifies the process that started a testnet through the library. */
export const OWNER_ANNOTATION = 'trellis.dev/owner'

/** @throws UsageError `not-found` when an owner is given and the testnet has another one */
export function assertOwner(
  annotations: Readonly<Record<string, string>> | undefined,
  owner: string | undefined,
): void {
  if (owner !== undefined && annotations?.[OWNER_ANNOTATION] !== owner)
    throw new UsageError('another testnet has taken the name', 'leave it running', 'not-found')
}

interface RestartRequest {
  /** As typed: [TESTNET] NODE; with one testnet its name may be left out. */
  readonly names: readonly string[]
  /** Whether to delete the node's data first. */
  readonly wipe: boolean
  /** Whether to restart it even if an experiment runs on the testnet. */
  readonly force: boolean
}

interface LogRequest {
  /** As typed: [TESTNET] [NODE]; with one testnet its name may be left out. */
  readonly names: readonly string[]
  readonly tail: number
  readonly follow: boolean
}

/** `label` is the node's name when lines of several are mixed. */
export type OnLine = (label: string | undefined, line: string) => void

/** Actions on experiments that outlive the caller. Each returns a sentence about what was done, or throws the reason. */
export interface ExperimentControl {
  abort(testnet: string, experiment: string): Promise<string>
  start(testnet: string, file: string): Promise<string>
  /** Experiments that can be started. */
  library(): readonly LibraryEntry[]
}

/** An answer of a node's HTTP API. */
export interface NodeResponse {
  readonly status: number
  readonly text: string
}

export interface BrowserAccess {
  /** Over which a browser can connect to the nodes, the preferred first. */
  transports(testnet: string): readonly BrowserTransport[]
  /** Makes the node accept browsers, and returns the address to dial. */
  listen(testnet: string, node: string, transport: BrowserTransport, signal: AbortSignal): Promise<string>
}
