// The one interface to testnets. Each world has a driver: this machine (local/), a cluster (cluster/) and the simulator
// (simulated/). The library, the commands, the dashboard and the page all use a driver.

import type { TestnetStatus } from '../api/cluster/status.ts'
import type { Genesis } from '../api/configs/node-config.ts'
import type { LogLine } from '../api/observing/log-line.ts'
import type { PeerStatus } from '../api/observing/observation.ts'
import type { ThreadDump } from '../api/observing/thread-dump.ts'
import type { ParsedDocument } from '../api/parsing/parse.ts'
import type { Verdict } from '../api/results/verdict.ts'
import type { BrowserTransport } from '../api/testnet/browser-transports.ts'
import type { Testnet } from '../api/testnet/testnet.ts'
import type { ChaosExperiment } from '../chaos/experiment/schema.ts'
import type { JournalSink } from '../chaos/journal/entries.ts'
import type { PreviousRound, RunRecord } from '../chaos/journal/record.ts'
import type { RunProgress } from '../chaos/progress/progress.ts'
import type { WorkloadProgram } from '../chaos/target/target.ts'
import type { ProvisionOptions } from '../local/start/provision.ts'
import type { TestnetRecord } from '../local/state/record.ts'
import type { RunPaths } from '../local/state/runs.ts'
import type { Lifetime } from '../local/supervisor/background-testnet.ts'
import type { EndCause } from '../local/supervisor/supervise.ts'
import type { ExperimentFile, TestnetFile } from './documents.ts'
import type { PlannedRun } from './experiment-plan.ts'
import type { LogSelection } from './logs/select.ts'
import type { TestnetAccess } from './model/access.ts'
import type { ExperimentRow } from './model/experiment-rows.ts'
import type { NodeRow } from './model/node-rows.ts'
import type { TestnetReport } from './model/testnet-summary.ts'
import type { WithNotes } from './model/with-notes.ts'
import type { ClusterReading } from './scheduling/cluster-concurrency.ts'
import type { Script } from './script.ts'
import type { Feed, OnFeed } from './watch/feed.ts'
import type { LibraryEntry } from './watch/picture.ts'

/** Starts, reads and breaks the testnets of one world. All methods throw errors that `describeFailure` can explain. */
export interface Driver {
  /** This is `this machine`, or a cluster's context and namespace. */
  readonly place: string
  /** Each run writes its own folder into this folder on this machine. */
  readonly runsFolder: string

  /**
   * Starts the testnet. Aborting the signal cancels the start, and also stops a testnet that runs in the foreground.
   */
  up(request: UpRequest, progress: StepListener, signal: AbortSignal): Promise<StartedTestnet>
  /**
   * Checks the experiment against its testnet and this world. Returns one run for each combination of its variations.
   */
  plan(request: PlanRequest, signal: AbortSignal): Promise<PlannedRun[]>
  /** Carries out one run. When the signal aborts, it lifts the faults. Only `run` (run.ts) calls it. */
  record(request: RunRequest, progress: StepListener, signal: AbortSignal): Promise<Recording>
  /** Returns a function that reads how much room there is for copies of the named testnet. Only a cluster has it. */
  roomReader?(testnet: string): (signal: AbortSignal) => Promise<ClusterReading>
  /** Aborts the named experiment, or the only one, and waits until its faults are lifted. */
  abort(name: string | undefined, onProgress: (text: string) => void, signal: AbortSignal): Promise<AbortedExperiment>
  down(request: DownRequest, onProgress: (text: string) => void, signal: AbortSignal): Promise<EndedTestnet>
  /** Waits until the node is ready again. In a cluster it only deletes the pod, and returns its name. */
  restart(
    request: RestartRequest,
    onProgress: (text: string) => void,
    signal: AbortSignal,
  ): Promise<{ readonly pod?: string }>
  /** Writes the data of all nodes into a new file at this absolute path, and returns the height of their head. */
  save(
    request: { readonly name: string; readonly path: string },
    onProgress: (text: string) => void,
    signal: AbortSignal,
  ): Promise<{ readonly height: number }>

  /** Finds the named testnet, or the only one, for `trellis dump`. */
  dump(name: string | undefined, signal: AbortSignal): Promise<DumpSource>
  /** Returns the running experiments, and in a cluster also those that have ended. */
  experiments(signal: AbortSignal): Promise<ExperimentRow[]>
  /** Returns the document of a running testnet. */
  testnet(name: string): Promise<Testnet>
  /** Returns the status of the named testnet, or of all. A single testnet comes with its conditions. */
  reports(name: string | undefined): Promise<WithNotes<TestnetReport[]>>
  /** Returns the nodes of the named testnet, or of the only one. */
  nodes(name: string | undefined): Promise<WithNotes<NodeRow[]>>
  /**
   * Returns the nodes with their endpoints, and the chain's id and accounts. A cluster's endpoints work only inside the
   * cluster. With `forward`, they work on this machine until `close` is called.
   */
  access(name: string | undefined, options?: { readonly forward: boolean }): Promise<WithNotes<TestnetAccess>>
  /**
   * Passes log lines to `onLines`, until the last line or until the signal aborts. Returns notes about nodes without a
   * log.
   */
  logs(request: LogRequest, onLines: OnLines, signal: AbortSignal): Promise<readonly string[]>

  /**
   * Returns the key (`testnetKeyOf`) of the named testnet or of the only one; undefined when there are none or several.
   */
  choose(name: string | undefined): Promise<string | undefined>
  /** Follows testnets live. This and the members below name testnets by their keys. */
  feed(emit: OnFeed): Feed
  peers(testnet: string, node: NodeRow, signal: AbortSignal): Promise<readonly PeerStatus[]>
  /** Sends a GET request to the node's public port. */
  read(node: NodeRow, path: string, signal: AbortSignal): Promise<NodeResponse>
  /**
   * Reads the genesis from the configuration, and not from a running node. Returns undefined for the chains of other
   * projects.
   */
  genesis(testnet: string, signal: AbortSignal): Promise<Genesis | undefined>
  /** Returns the record and the verdict of an experiment that has ended on the testnet. */
  finishedRun(testnet: string, experiment: string, signal: AbortSignal): Promise<FinishedRun | StoredReport>
  readonly control: ExperimentControl
  /** This is absent in a cluster, because a browser cannot reach pods. */
  readonly browsers?: BrowserAccess

  close(): void
}

/**
 * The part of a driver that all three worlds have. A simulated testnet exists only during a run, so it cannot be
 * inspected.
 */
export type RunDriver = Pick<Driver, 'runsFolder' | 'up' | 'plan' | 'record' | 'roomReader' | 'close'>
/** The part that only the dashboard and the page use. */
export type LiveDriver = Pick<
  Driver,
  'choose' | 'feed' | 'peers' | 'read' | 'genesis' | 'finishedRun' | 'control' | 'browsers'
>

/** Receives the progress of a long call. */
export interface StepListener {
  /** Replaces the text that says what the call is waiting for. */
  update(text: string): void
  /** Prints a line that later updates do not erase. */
  line(text: string): void
  /** Takes a line that even a caller which prints nothing must pass on. By default, `line` gets it. */
  warn?(text: string): void
}

/**
 * Describes a testnet to start. `from`, `allowsFailedNodes` and `force` apply only on this machine. A cluster applies
 * `written` if it is present.
 */
export interface UpRequest extends Pick<ProvisionOptions, 'testnet' | 'from'> {
  readonly written?: TestnetFile['written']
  /** Paths in the testnet are relative to this file. */
  readonly file: string
  /** A cluster cannot see this process end, so there the testnet ends only through `stop` or its ttl. */
  readonly lifetime: Lifetime
  readonly timeoutMs?: number | undefined
  /**
   * Whether the testnet counts as ready although some nodes cannot run. This never applies to a new testnet of clients.
   */
  readonly allowsFailedNodes?: boolean
  /** When this signal aborts, the nodes are killed without waiting for a clean shutdown. */
  readonly force?: AbortSignal
  /** Whether to take over the fields that another field manager has set in a cluster. */
  readonly forceConflicts?: boolean | undefined
}

export interface StartedTestnet {
  /** Waits until the nodes are ready. In a cluster it returns the Testnet's status at that time. */
  ready(): Promise<{ readonly isSuspended: boolean; readonly status?: TestnetStatus } | undefined>
  /** Waits for a limited time until the nodes agree. After that, the steady-state phase of a run decides. */
  converged?(finalizing: boolean): Promise<void>
  /** Stops this testnet and deletes its data. It leaves alone a newer testnet that has the same name. */
  stop(): Promise<void>
  /** Lets the testnet outlive this process. */
  detach?(): void
  readonly local?: {
    /** `root` holds the state folders of testnets, and `folder` is the one of this testnet. */
    readonly root: string
    readonly folder: string
    /** Prometheus finds the nodes through this file. */
    readonly metricsTargets: string
    /** Returns the present state of its nodes. */
    record(): TestnetRecord
    /** Waits until no process of the testnet is left, and returns why it ended. */
    ended(): Promise<EndCause>
    /** Returns advice on how to continue from the testnet's data or delete it, or undefined if no data is left. */
    dataAdvice(): string | undefined
  }
}

export interface PlanRequest {
  readonly document: ParsedDocument<ChaosExperiment>
  /** Paths in the experiment are relative to this file. */
  readonly file: string
  /**
   * This is the name of an existing testnet, or a Testnet that will be started for the runs. It overrides the name in
   * the experiment.
   */
  readonly on: string | Testnet
}

/**
 * Describes a run that `plan` has returned. With a script, the experiment's faults are only a plan that bounds the run.
 */
export interface RunRequest extends Pick<PlannedRun, 'testnet' | 'experiment'> {
  /**
   * This is the testnet that `up` has started for the run. On this machine, a private testnet cannot be found by its
   * name.
   */
  readonly on?: StartedTestnet | undefined
  readonly script?: Script | undefined
  /** A test that uses the library can pass its own workload function. It works only on this machine. */
  readonly ownWorkload?: WorkloadProgram | undefined
  readonly onProgress?: ((progress: RunProgress) => void) | undefined
  /**
   * Returns the experiment that repeats the run, if that differs from `experiment`. For a script, it has the faults
   * that the script injected, with their times.
   */
  readonly repeatedBy?: ((record: RunRecord) => ChaosExperiment) | undefined
  /**
   * If this is set, a run writes a folder only if it returns true or the run cannot be judged. It is meant for commands
   * with thousands of runs.
   */
  readonly needsFolder?: ((verdict: Verdict) => boolean) | undefined
  /** On this machine, a stage begins only if the run can still be over by this time, in epoch milliseconds. */
  readonly endsBy?: number | undefined
  /**
   * Whether the run's purpose is to show its gaps, so that no gap makes the runner refuse it. It applies only on this
   * machine.
   */
  readonly showsGaps?: boolean
  /** Whether the testnet is deleted after this run. If so, Trellis may end a node to get its stacks. */
  readonly endsTestnet?: boolean | undefined
  /**
   * Whether the run is a trial of a search. A trial keeps the evidence of its failure, although it writes no folder.
   */
  readonly isTrial?: boolean
  /** Whether the folders of older runs stay, however many there are. */
  readonly keepsOlderRuns?: boolean
  /** Whether the folder gets the logs even if the run passes. */
  readonly keepsLogs?: boolean | undefined
  /** Begins the journal in the run's folder. `run` provides it, for a driver whose runner is in this process. */
  readonly openJournal?: (
    origin: RunOrigin,
    copy?: (line: string) => void,
  ) => JournalSink & { readonly paths: RunPaths | undefined }
  /**
   * Opens the journal for a runner in another process, whose text has no secrets. Returns a function that appends text.
   */
  readonly openJournalFile?: () => (text: string) => void
  /** Writes a soak test's verdict so far into the run's folder, and returns the folder. `run` provides this too. */
  readonly keepSoFar?: (recording: Recording) => Promise<string | undefined>
  /** In a later round of a soak test, this says how the previous round ended. */
  readonly previous?: PreviousRound | undefined
  /** A copy of the record is written to this file. */
  readonly recordFile?: string | undefined
  /** In the simulator, all random choices derive from this seed. The default is the testnet's seed. */
  readonly seed?: string | undefined
  /** This is the experiment without its defaults, which a cluster needs. */
  readonly written?: ExperimentFile['written']
  /**
   * If this is set, the experiment stays in the cluster under its own name. `replace` first deletes an experiment of
   * that name.
   */
  readonly keep?: { readonly replace: boolean; readonly detach: boolean }
  /** When this signal aborts, the run stops waiting for the cluster, and stops collecting the evidence of a failure. */
  readonly force?: AbortSignal
}

/**
 * Holds what a run has produced. `reported` is the world's own result: the operator's verdict, or the failure of a
 * simulation that has crashed.
 */
export type Recording = (
  | { readonly record: RunRecord; readonly reported?: Verdict | undefined }
  | { readonly record?: undefined; readonly reported: Verdict }
) & {
  /** This is the journal of a runner in another process. It has no secrets. */
  readonly journal?: string | undefined
  /** For a run without a record, this is how long it took. */
  readonly seconds?: number
  readonly whyNoRecord?: string | undefined
  /**
   * Returns the log lines of all nodes for this run, merged by time and bounded (logs/merge.ts). It works as long as
   * the driver is open and the testnet exists. The simulator produces the logs by running the seed again.
   */
  readonly logs?: () => Promise<readonly LogLine[]>
  /**
   * Saves the data of the nodes after a failure. Returns the path of the file, or undefined if there is nothing to
   * save.
   */
  readonly saveData?: () => Promise<string | undefined>
  /**
   * Returns the stacks of the nodes' threads, if the verdict is about a hang. That may end the nodes, so call it last.
   */
  readonly threads?: (verdict: Verdict) => Promise<readonly ThreadDump[]>
  /** These are the testnet's tokens and the secrets in its environment. They must not appear in the run's folder. */
  readonly secrets?: readonly string[]
  /** The paths in the testnet are relative to this folder. It is absent if they are not paths of this machine. */
  readonly testnetFolder?: string
  /** Frees the testnet for the next run. */
  close?(): void | Promise<void>
}

export type RunOrigin = Pick<Recording, 'secrets' | 'testnetFolder'>

interface FinishedRun {
  readonly record: RunRecord
  readonly verdict: Verdict
  readonly logs?: readonly LogLine[] | undefined
  readonly threads?: readonly ThreadDump[] | undefined
}

/** The HTML report in the folder of a run, which is all that is left to show if its record cannot be read. */
interface StoredReport {
  readonly page: string
}

interface AbortedExperiment {
  readonly name: string
  /** On this machine, this is the experiment's testnet, by whose name it can also be aborted. */
  readonly testnet?: string
  /** This is the experiment's status, if it ended by itself before the abort reached it. */
  readonly ended?: { readonly phase?: string | undefined; readonly message?: string | undefined }
}

interface DownRequest {
  readonly name: string | undefined
  readonly keepData: boolean
  readonly timeoutMs: number | undefined
}

interface EndedTestnet {
  readonly name: string
  /** These are the other testnets of the same file, which have ended with this one. */
  readonly others?: readonly string[]
  /** If the testnet's data is kept, it is in this folder. */
  readonly keptIn?: string
  /** These are the paths that the user has put into the testnet's folder, and that were not deleted with it. */
  readonly spared?: readonly string[]
  /** Whether the nodes keep running, because Trellis did not start them. */
  readonly isDetached?: boolean
  /** This many node processes had lost their supervisor. */
  readonly orphans: number
}

export interface DumpSource {
  readonly name: string
  /** This is undefined if the testnet's record is lost. */
  readonly testnet: Testnet | undefined
  /** These are the files that only this world has, by their path. Each function returns text, plain data or nothing. */
  readonly files: Record<string, () => unknown>
  /** Returns the secrets that the files and logs may repeat, besides those that are written in them. */
  readonly secrets?: () => readonly string[]
}

interface RestartRequest {
  /** If this is undefined, the request is for the only testnet. */
  readonly testnet: string | undefined
  readonly node: string
  /** Whether to delete the node's data first. */
  readonly wipe: boolean
  /** Whether to restart it even if an experiment runs on the testnet. */
  readonly force: boolean
}

export interface LogRequest extends LogSelection {
  /** If this is undefined, the request is for the only testnet. */
  readonly testnet: string | undefined
  /** If this is undefined, the request is for all nodes. */
  readonly node: string | undefined
  readonly follow: boolean
}

/** Receives log lines in the order of their times. The list may be empty. */
export type OnLines = (lines: readonly LogLine[]) => void

/**
 * Starts and aborts experiments that outlive the caller. `start` and `abort` return a sentence about what they did, or
 * throw the reason why they could not.
 */
export interface ExperimentControl {
  abort(testnet: string, experiment: string): Promise<string>
  start(testnet: string, file: string): Promise<string>
  /** Returns the experiments of the library that fit the testnet. */
  library(testnet: string): Promise<readonly LibraryEntry[]>
}

/** An answer of a node's HTTP API. */
export interface NodeResponse {
  readonly status: number
  readonly text: string
}

export interface BrowserAccess {
  /** Returns the transports over which a browser can connect to the nodes, the preferred one first. */
  transports(testnet: string): readonly BrowserTransport[]
  /** Makes the node accept browsers, and returns the address to dial. */
  listen(testnet: string, node: string, transport: BrowserTransport, signal: AbortSignal): Promise<string>
}
