// The one interface to testnets. A driver runs them on this machine (local/), in a cluster (cluster/) or in virtual time
// (simulated/). The library, the commands, the dashboard and the page are its users.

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

/** All methods throw errors that `describeFailure` can explain. */
export interface Driver {
  /** `this machine`, or the context and namespace. */
  readonly place: string
  /** The folder of this machine in which each run leaves one of its own. */
  readonly runsFolder: string

  /** Starts the testnet. The signal ends the start, and also a testnet in the foreground. */
  up(request: UpRequest, progress: StepListener, signal: AbortSignal): Promise<StartedTestnet>
  /** Checks the experiment against its testnet and this world, and returns its runs: one for each combination of its matrix. */
  plan(request: PlanRequest, signal: AbortSignal): Promise<PlannedRun[]>
  /** Carries out one run. When the signal aborts, it lifts the faults. Only `run` (run.ts) calls it. */
  record(request: RunRequest, progress: StepListener, signal: AbortSignal): Promise<Recording>
  /** In a cluster: returns the function that reads the room for copies of the named testnet. */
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
  logs(request: LogRequest, onLines: OnLines, signal: AbortSignal): Promise<readonly string[]>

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
  finishedRun(testnet: string, experiment: string, signal: AbortSignal): Promise<FinishedRun>
  readonly control: ExperimentControl
  /** Absent in a cluster: a browser cannot reach pods. */
  readonly browsers?: BrowserAccess

  close(): void
}

/** The part that all three worlds have. A simulated testnet exists only during a run, so there is nothing to look at. */
export type RunDriver = Pick<Driver, 'runsFolder' | 'up' | 'plan' | 'record' | 'roomReader' | 'close'>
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

/** `from`, `allowsFailedNodes` and `force` are for this machine. A cluster prefers `written`. */
export interface UpRequest extends Pick<ProvisionOptions, 'testnet' | 'from'> {
  readonly written?: TestnetFile['written']
  /** Paths in the testnet are relative to this file. */
  readonly file: string
  /** A cluster cannot see this process end, so there only `stop` or a ttl ends the testnet. */
  readonly lifetime: Lifetime
  readonly timeoutMs?: number | undefined
  /** Whether the testnet counts as ready although some of its nodes cannot run. A new testnet of clients never does. */
  readonly allowsFailedNodes?: boolean
  /** When it aborts, the nodes are killed without waiting for a clean end. */
  readonly force?: AbortSignal
  /** Whether to take over the fields that another field manager has set in a cluster. */
  readonly forceConflicts?: boolean | undefined
}

export interface StartedTestnet {
  /** Resolves when the nodes are ready, and in a cluster with what the Testnet then says. */
  ready(): Promise<{ readonly isSuspended: boolean; readonly status?: TestnetStatus } | undefined>
  /** Waits for a limited time until the nodes agree. After that, the steady-state phase of a run decides. */
  converged?(finalizing: boolean): Promise<void>
  /** Ends this testnet and deletes its data. Another one that has taken its name stays. */
  stop(): Promise<void>
  /** Lets it outlive this process. */
  detach?(): void
  readonly local?: {
    /** Its state root, and its state folder in that. */
    readonly root: string
    readonly folder: string
    /** The file through which Prometheus finds the nodes. */
    readonly metricsTargets: string
    /** Returns the present state of its nodes. */
    record(): TestnetRecord
    /** Resolves with the cause when no process is left. */
    ended(): Promise<EndCause>
    /** Returns how to continue from its data or delete them; undefined when there are none. */
    dataAdvice(): string | undefined
  }
}

export interface PlanRequest {
  readonly document: ParsedDocument<ChaosExperiment>
  /** Paths in the experiment are relative to this file. */
  readonly file: string
  /** The name of a testnet that exists, or one that will be started for the runs. The name in the experiment does not count. */
  readonly on: string | Testnet
}

/** A run that `plan` has returned. With a script, its faults are only the plan that bounds the run. */
export interface RunRequest extends Pick<PlannedRun, 'testnet' | 'experiment'> {
  /** What `up` has started for the run. On this machine a private testnet cannot be found by its name. */
  readonly on?: StartedTestnet | undefined
  readonly script?: Script | undefined
  /** A function of a test with the library. Only on this machine. */
  readonly ownWorkload?: WorkloadProgram | undefined
  readonly onProgress?: ((progress: RunProgress) => void) | undefined
  /** Returns the experiment that repeats the run, where that is not `experiment`: the faults of a script, with their times. */
  readonly repeatedBy?: ((record: RunRecord) => ChaosExperiment) | undefined
  /** With this, only a run for which it returns true leaves a folder, or one that cannot be judged. For thousands of runs. */
  readonly needsFolder?: ((verdict: Verdict) => boolean) | undefined
  /** On this machine, no stage begins after which the run would not be over at this time, in milliseconds since the epoch. */
  readonly endsBy?: number | undefined
  /** On this machine: the run is there to show the gaps, so none keeps it from beginning. */
  readonly showsGaps?: boolean
  /** Whether the testnet is deleted after this run, so that a node may be ended for its stacks. */
  readonly endsTestnet?: boolean | undefined
  /** A trial of a search keeps the scene of its failure although it leaves no folder. */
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
  /** The same for a runner in another process that has no secrets. Returns the function that appends its text. */
  readonly openJournalFile?: () => (text: string) => void
  /** Puts the verdict so far of a soak into the run's folder, and returns that. `run` provides it too. */
  readonly keepSoFar?: (recording: Recording) => Promise<string | undefined>
  /** In a later round of a soak: how the one before has ended. */
  readonly previous?: PreviousRound | undefined
  /** Where a copy of the record is stored. */
  readonly recordFile?: string | undefined
  /** In the simulator all random choices follow from it. It is that of the testnet by default. */
  readonly seed?: string | undefined
  /** A cluster needs the experiment without its defaults. */
  readonly written?: ExperimentFile['written']
  /** With this, the experiment stays in the cluster under its own name. `replace` first deletes one of that name. */
  readonly keep?: { readonly replace: boolean; readonly detach: boolean }
  /** When it aborts, neither a cluster nor the scene of a failure is waited for. */
  readonly force?: AbortSignal
}

/** What a run has left. `reported` is the world's own result: that of the operator, or that a simulation has crashed. */
export type Recording = (
  | { readonly record: RunRecord; readonly reported?: Verdict | undefined }
  | { readonly record?: undefined; readonly reported: Verdict }
) & {
  /** The journal of a runner in another process. It has no secrets. */
  readonly journal?: string | undefined
  /** How long a run without a record took. */
  readonly seconds?: number
  readonly whyNoRecord?: string | undefined
  /**
   * Returns the lines of all nodes for this run, merged by time and bounded (logs/merge.ts). It works as long as the driver is open and
   * the testnet exists. The simulator runs the seed again for it.
   */
  readonly logs?: () => Promise<readonly LogLine[]>
  /** Saves the data of the nodes after a failure, and returns the path of the file; undefined where there are none to save. */
  readonly saveData?: () => Promise<string | undefined>
  /** Returns what the threads of the nodes are doing, if the verdict is about a hang. That may end them, so it comes last. */
  readonly threads?: (verdict: Verdict) => Promise<readonly ThreadDump[]>
  /** The tokens of the testnet and the secrets in its environment, which must stay out of the run's folder. */
  readonly secrets?: readonly string[]
  /** The folder to which the paths in the testnet are relative; absent where they are not those of this machine. */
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

interface AbortedExperiment {
  readonly name: string
  /** On this machine its testnet can name it too. */
  readonly testnet?: string
  /** Its status, if it ended by itself before the abort reached it. */
  readonly ended?: { readonly phase?: string | undefined; readonly message?: string | undefined }
}

interface DownRequest {
  readonly name: string | undefined
  readonly keepData: boolean
  readonly timeoutMs: number | undefined
}

interface EndedTestnet {
  readonly name: string
  /** The other testnets of its file, which have ended with it. */
  readonly others?: readonly string[]
  /** The folder in which its data is kept. */
  readonly keptIn?: string
  /** Whether its nodes run on, because Trellis did not start them. */
  readonly isDetached?: boolean
  /** How many node processes had lost their supervisor. */
  readonly orphans: number
}

export interface DumpSource {
  readonly name: string
  /** Undefined when its record is lost. */
  readonly testnet: Testnet | undefined
  /** The files that only this world has, by their path. Each function returns text, plain data or nothing. */
  readonly files: Record<string, () => unknown>
}

interface RestartRequest {
  /** Undefined means the only one. */
  readonly testnet: string | undefined
  readonly node: string
  /** Whether to delete the node's data first. */
  readonly wipe: boolean
  /** Whether to restart it even if an experiment runs on the testnet. */
  readonly force: boolean
}

export interface LogRequest extends LogSelection {
  /** Undefined means the only one. */
  readonly testnet: string | undefined
  /** Undefined means all nodes. */
  readonly node: string | undefined
  readonly follow: boolean
}

/** Takes lines in the order of their times. There may be none. */
export type OnLines = (lines: readonly LogLine[]) => void

/** Actions on experiments that outlive the caller. Each returns a sentence about what was done, or throws the reason. */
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
  /** Over which a browser can connect to the nodes, the preferred first. */
  transports(testnet: string): readonly BrowserTransport[]
  /** Makes the node accept browsers, and returns the address to dial. */
  listen(testnet: string, node: string, transport: BrowserTransport, signal: AbortSignal): Promise<string>
}
