// The public types of the library.
import type { ApplicationAccount, ChainParameters } from '../../api/access.ts'
import type { SearchKind } from '../../api/results/search.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import type { ExperimentDocument, TestnetDocument } from './spec.ts'

type Head = 'apiVersion' | 'kind'
type WrittenSpec = ExperimentDocument['spec']

/** A Testnet: the path of its file, or its fields. Relative paths in an object start at the working directory. */
export type TestnetInput = string | URL | (Omit<TestnetDocument, Head> & Partial<Pick<TestnetDocument, Head>>)

/**
 * A ChaosExperiment: the path of its file, or its fields. It runs on the testnet of the call, whichever one it names.
 */
export type ExperimentInput =
  | string
  | URL
  | (Partial<Omit<ExperimentDocument, 'spec'>> & {
      spec: Omit<WrittenSpec, 'testnet'> & Partial<Pick<WrittenSpec, 'testnet'>>
    })

/** A fault as in a file. It begins when it is injected, and without a `duration` it lasts until it is lifted. */
export type FaultInput = Partial<Omit<WrittenSpec['faults'][number], 'stage' | 'at' | 'when' | 'repeat'>>

export interface AbortOptions {
  /**
   * Aborting this signal ends the call. The call lifts its faults or removes the nodes that it started, and then
   * rejects with the signal's reason.
   */
  readonly signal?: AbortSignal | undefined
}

export interface AttachOptions extends AbortOptions {
  /**
   * Uses a cluster with the Trellis operator instead of this machine. `true` means kubectl's current context
   * and namespace.
   */
  readonly cluster?: boolean | { readonly context?: string; readonly namespace?: string; readonly kubeconfig?: string }
}

export interface StartOptions extends AttachOptions {
  /** The default is the name in the file with a random suffix, so that parallel tests never collide. */
  readonly name?: string
  /**
   * Says when the testnet keeps running after `stop`, until `trellis down`. A failure is a verdict other than `passed`,
   * a script that throws, or an `until` that times out. Default: `never`.
   */
  readonly keep?: 'never' | 'on-failure' | 'always'
  /**
   * The nodes may take this long to become ready, such as `2m`. Default: 30s plus 1s for each node, or 5m in a cluster.
   */
  readonly within?: string
  /** The nodes begin with the chain in this saved testnet. It works only on this machine. */
  readonly from?: string | undefined
}

export interface JudgeOptions extends AbortOptions {
  /** Your own checks by their titles. They count like those of Trellis, and appear in the reports. */
  readonly checks?: Readonly<Record<string, OwnCheck>> | undefined
}

export interface RunOnceOptions extends StartOptions, JudgeOptions {
  /** The testnet that is started for the run. */
  readonly on: TestnetInput
  /** Your own workload. It needs real nodes on this machine. */
  readonly workload?: WorkloadFunction
  /** Runs Trellis' own nodes in virtual time. The same seed gives the same run. */
  readonly simulated?: boolean | { readonly seed: string }
}

interface SearchOptions extends AttachOptions, Pick<StartOptions, 'from'> {
  /** The search may take this long, such as `10m`. Default: `10m` for `explore`, `30m` for `shrink`. */
  readonly for?: string
  /** Runs Trellis' own nodes in virtual time. */
  readonly simulated?: boolean
  /** The folder for the finds and the state of the search. Default: `found` for `explore`, `shrunk` for `shrink`. */
  readonly out?: string
  /** Continues the search in that folder. */
  readonly resume?: boolean
  /**
   * This many runs execute at a time. Default: one for each core if simulated, and otherwise as many as the machine or
   * the cluster has room for.
   */
  readonly jobs?: number
  /**
   * For `explore`, this is the seed of the search, and a new one by default. For `shrink`, it is the seed of the
   * simulated run that fails.
   */
  readonly seed?: string
}

export interface ExploreOptions extends SearchOptions {
  /** The kinds of faults to draw. Default: all that the testnet can have and must survive. */
  readonly faults?: readonly SearchKind[]
  /** Instead of drawing random faults, the search crashes a node at each write, sync and rename of its client. */
  readonly crashPoints?: boolean
  /**
   * Leaves the testnet as it is, apart from the values that it lists. Otherwise its preset may let the search draw its
   * size, its load and more.
   */
  readonly asWritten?: boolean
  /** Limits and checks for every run, or the file of an experiment that has them. Its faults are not used. */
  readonly limits?:
    | string
    | URL
    | Pick<WrittenSpec, 'steadyState' | 'limits' | 'checks' | 'workload' | 'heal' | 'injector'>
  /** Timeouts of your client, such as `90s`. Some faults end just before or after them. */
  readonly timers?: readonly string[]
  /** The search ends after this many random experiments. Default: no limit. */
  readonly runs?: number
  /** The search ends after this many finds. Default: 10. */
  readonly finds?: number
}

export interface ShrinkOptions extends SearchOptions {
  /** The testnet that is started for each run. */
  readonly on: TestnetInput
}

type WrittenCheck = NonNullable<WrittenSpec['checks']>[number]

/** The options of a scripted experiment. Its limits are the same as in a file. */
export interface ScriptOptions
  extends AbortOptions,
    Pick<WrittenSpec, 'seed' | 'steadyState' | 'limits' | 'expect' | 'heal' | 'injector' | 'whenBusy'> {
  /** Your own checks: either a list as in a file, or an object by name, in which a check may also be a function. */
  readonly checks?:
    | readonly WrittenCheck[]
    | Readonly<Record<string, OwnCheck | Omit<WrittenCheck, 'name'>>>
    | undefined
  /** Your own workload: a program as in a file, or on this machine a function. */
  readonly workload?: WrittenSpec['workload'] | WorkloadFunction
  /** The name of the experiment in reports. Default: `script`. */
  readonly name?: string
  /** The longest time from the first fault to the end of the script. After it the faults are lifted. Default: `10m`. */
  readonly within?: string
}

/**
 * Sends transactions and reads until the signal aborts. Trellis calls it before the first fault, and checks what
 * it reports.
 */
export type WorkloadFunction = (context: {
  readonly report: (operation: ReportedOperation) => void
  readonly signal: AbortSignal
}) => unknown

/** One request and its answer. docs/guides/workload.md lists all fields. */
export interface ReportedOperation {
  readonly kind: 'send' | 'lookup' | 'read' | 'events'
  /** This is the name or a URL of the node that was asked. */
  readonly node: string
  /** This is `Date.now()` from before the request. */
  readonly start?: number
  /** `failed` means a definite refusal. The default is `ok`, or `unknown` if the operation has a `reason`. */
  readonly outcome?: 'ok' | 'failed' | 'unknown'
  readonly [field: string]: unknown
}

/** Judges a run from its record. A check that throws makes the run inconclusive. */
export type OwnCheck = (record: RunRecord) => OwnCheckResult | Promise<OwnCheckResult>

export type OwnCheckResult =
  | boolean
  | {
      /** This is null if the check could not be measured, which makes the run inconclusive. */
      readonly passed: boolean | null
      /** Says what was measured, for people to read. */
      readonly value: string
      /** These are the observations that decided the check. */
      readonly evidence?: readonly string[]
    }

/** What every node must reach. An empty goal means that it answers. */
export interface Goal {
  /** The head must be at least at this height. */
  readonly height?: number
  /** The newest final block must be at least at this height. */
  readonly finalized?: number
  /** Only these nodes count. Default: all that have joined. */
  readonly nodes?: readonly string[]
}

export interface UntilOptions extends AbortOptions {
  /** Default: `60s`. */
  readonly within?: string
}

export interface NodeHandle {
  /** The name consists of the node's group and its number, such as `validator-0`. */
  readonly name: string
  readonly group: string
  readonly role: string
  /**
   * URLs that work from this machine, also while a fault cuts the node off from its peers. A client has only those that
   * it serves.
   */
  readonly endpoints: {
    /**
     * The API of the client, such as the RPC of CometBFT or geth. For Trellis' own node it is the same as `trellis`.
     */
    readonly rpc: string
    /** The HTTP API that Trellis serves for every node: `/status`, `/metrics`, `/v1/blocks`. */
    readonly trellis: string
    readonly websocket?: string
    readonly grpc?: string
    readonly rest?: string
    /** The client's own metrics, in the format of Prometheus. */
    readonly metrics?: string
    /** Further ports of a program, by the names in its file. */
    readonly [name: string]: string | undefined
  }
}

/** A node at one moment. The figures are null when it does not answer. */
export interface NodeReading {
  readonly name: string
  /** The state that `trellis nodes` shows: `ready`, `starting`, `silent`, `paused`, `killed`, `failed` and others. */
  readonly state: string
  readonly height: number | null
  /** This is the hash of the node's head. */
  readonly head: string | null
  readonly finalized: number | null
  readonly peers: number | null
}

/** A running testnet. `await using` stops it at the end of the block. */
export interface RunningTestnet extends AsyncDisposable {
  /** Commands such as `trellis logs NAME` take this name. */
  readonly name: string
  /** Transactions are signed for this id. For Ethereum it is a number in decimal digits. */
  readonly chainId: string
  /** Holds what else the client reports about its chain, such as the `denom` of a Cosmos SDK chain. */
  readonly parameters: ChainParameters
  /**
   * These accounts have funds for your own transactions. The list is empty if the chain has none, as with CometBFT's
   * key-value application.
   */
  readonly accounts: readonly ApplicationAccount[]
  readonly nodes: readonly NodeHandle[]
  /** Returns the node with this name. @throws TrellisError `not-found` */
  node(name: string): NodeHandle
  /** Returns the state of every node. */
  status(options?: AbortOptions): Promise<NodeReading[]>
  /** Returns the last lines that a node's client has written, 100 by default. */
  logs(node: string, options?: AbortOptions & { readonly tail?: number }): Promise<string[]>
  /**
   * Waits until every node has reached the goal.
   * @throws TrellisError `timeout`, which shows the nodes that have not
   */
  until(goal: Goal, options?: UntilOptions): Promise<void>
  /**
   * Runs a script that injects faults, lifts those that are left, waits for the heal and returns the verdict. When the
   * script throws, its faults are lifted and its error is thrown again.
   */
  experiment(script: (chaos: Chaos) => unknown, options?: ScriptOptions): Promise<RunVerdict>
  /** Runs an experiment from a file or an object and returns the verdict. */
  experiment(
    experiment: ExperimentInput,
    options?: JudgeOptions & { readonly workload?: WorkloadFunction },
  ): Promise<RunVerdict>
  /**
   * Writes the data of all nodes into a new file for the option `from`, and returns the height of their head. The nodes
   * are restarted.
   * @throws TrellisError `refused` when the file exists, or `not-ready` when the nodes have no common head
   */
  save(path: string, options?: AbortOptions): Promise<{ readonly height: number }>
  /**
   * Lets the testnet keep running after `stop`, until `trellis down`.
   * @throws TrellisError `refused` for several Testnets on this machine, unless their option `keep` is `on-failure` or
   * `always`
   */
  keep(): Promise<void>
  /** Ends the nodes and deletes their data, unless the testnet is kept or was attached. Further calls do nothing. */
  stop(): Promise<void>
}

export interface Chaos {
  /**
   * Injects a fault and resolves when it is in force. The first call waits for a steady state, with which the recovery
   * is later compared.
   * @throws TrellisError `invalid-input`, `not-ready` without a steady state, or `interrupted` if the run has ended
   */
  inject(fault: FaultInput): Promise<InjectedFault>
}

/** A fault in force. `await using` lifts it at the end of the block. */
export interface InjectedFault extends AsyncDisposable {
  readonly name: string
  /** The fault hits these nodes. */
  readonly targets: readonly string[]
  /** A partition leaves each of these groups of nodes connected. */
  readonly sides: readonly (readonly string[])[]
  /** Ends the fault and resolves when it is gone. A step, or a fault with `stagger`, runs to its own end. */
  lift(): Promise<void>
}

/** Paths of files. Missing folders are created. */
export interface VerdictFiles {
  /** The report, as one HTML file. */
  readonly report?: string
  readonly junit?: string
  /** The recorded run, for `judge` and `trellis chaos judge`. */
  readonly record?: string
  /**
   * The experiment as YAML, for `trellis chaos run`. For a script, it has the faults with the times at which they
   * happened.
   */
  readonly experiment?: string
}

/** The verdict as `trellis chaos run -o json` prints it, and the run that it is about. */
export interface RunVerdict extends Verdict {
  /**
   * Throws for a run that failed without a record, as when a node crashed in a simulation. `save` then skips record
   * and report.
   */
  readonly record: RunRecord
  /**
   * The absolute path of the run's folder. It holds the input files, the record, the verdict and the report, and for a
   * run that did not pass also the logs of all nodes. It is undefined for a record that is judged again, and if the
   * folder could not be written.
   */
  readonly folder: string | undefined
  /** Returns the findings as the command prints them. */
  toString(): string
  /** Writes the files. */
  save(files: VerdictFiles): Promise<void>
}
