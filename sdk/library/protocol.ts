// Defines the calls that the library makes to its host process (sdk/host/).

import type { LogLine } from '../../api/observing/log-line.ts'
import type { ThreadDump } from '../../api/observing/thread-dump.ts'
import type { SearchReport } from '../../api/results/search.ts'
import type { Finding, Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import type {
  ExploreOptions,
  Goal,
  InjectedFault,
  NodeReading,
  RunningTestnet,
  RunOnceOptions,
  ScriptOptions,
} from './types.ts'

/** The absolute path of a file, or a document. */
export type HostInput = string | object

export type HostSettings = Pick<RunOnceOptions, 'cluster' | 'simulated' | 'name' | 'keep' | 'within' | 'from'>
export type ScriptSettings = Omit<ScriptOptions, 'signal'>

/** Holds what a workload function has reported since the last exchange, and how it has ended, if it has. */
export interface WorkloadNews {
  readonly lines: string
  readonly problem: string | undefined
}
export type WorkloadState = 'waiting' | 'running' | 'over'

export type SearchSettings = Omit<ExploreOptions, 'signal' | 'limits'> & { readonly limits?: HostInput | undefined }

export type TestnetLayout = Pick<RunningTestnet, 'name' | 'chainId' | 'parameters' | 'accounts' | 'nodes'>

export interface JudgedRun {
  /** This is absent only for a run that has failed without a record, as when a node crashed in a simulation. */
  readonly record?: RunRecord | undefined
  readonly verdict: Verdict
  /** This is absent for a record that is judged again. */
  readonly folder?: string | undefined
  /** This is the verdict as the command prints it. */
  readonly text: string
  /** This is the experiment's file. It is absent for a record that is judged again. */
  readonly yaml?: string
  /** This is the file from which the experiment or the record was read. */
  readonly input?: string | undefined
}

export interface LibraryOutput {
  readonly kind: 'report' | 'junit' | 'record' | 'experiment'
  readonly file: string
  readonly text?: string | undefined
}

/** A host has at most one testnet, which `start` or `attach` sets. The caller numbers each `script` and `workload`. */
export interface HostCalls {
  start(request: { testnet: HostInput; options: HostSettings }): TestnetLayout
  attach(request: { name: string; options: HostSettings }): TestnetLayout
  status(request: null): NodeReading[]
  logs(request: { node: string; tail: number }): string[]
  until(request: { goal: Goal; within: string | undefined }): void
  run(request: { experiment: HostInput; workload?: number | undefined }): JudgedRun
  exchange(request: WorkloadNews & { workload: number }): WorkloadState
  /** Returns how many faults of the running trial have begun, and whether its network has healed from the last one. */
  trialState(request: null): { readonly faults: number; readonly isHealed: boolean }
  /**
   * Runs a trial of a search, which stores the evidence itself. A failed trial comes with its logs, stacks and node
   * data.
   */
  trial(request: { experiment: HostInput; endsBy: number | undefined }): Pick<JudgedRun, 'record' | 'verdict'> & {
    logs: readonly LogLine[]
    journal: string | undefined
    threads: readonly ThreadDump[] | undefined
    dataFile: string | undefined
  }
  inject(request: {
    script: number
    settings: ScriptSettings
    fault: object
    workload: number | undefined
  }): Pick<InjectedFault, 'name' | 'targets' | 'sides'>
  lift(request: { script: number; fault: string }): void
  finish(request: { script: number }): JudgedRun
  cancel(request: { script: number; hasFailed: boolean }): void
  /**
   * Judges a record again. The result is never better than that of `earlier`, which may be the operator's verdict. The
   * new verdict replaces the one in `folder`.
   */
  judge(request: {
    record: HostInput
    own: readonly Finding[]
    earlier?: Verdict
    folder?: string | undefined
  }): JudgedRun
  reports(request: Pick<JudgedRun, 'record' | 'verdict' | 'folder'>): { report: string | undefined; junit: string }
  /** Writes regular files. An output without a text is the record. */
  writeOutputs(request: Pick<JudgedRun, 'record' | 'input'> & { outputs: readonly LibraryOutput[] }): void
  explore(request: { testnet: HostInput; options: SearchSettings }): SearchReport
  shrink(request: { experiment: HostInput; testnet: HostInput; options: SearchSettings }): SearchReport
  save(request: { path: string }): { height: number }
  keep(request: null): void
  stop(request: null): void
}

/** The RPC interface of the host. `abort` takes the id that the caller gave to `perform`. */
export interface HostRpc {
  perform(id: number, method: keyof HostCalls, request: unknown): unknown
  abort(id: number): void
}

/** The RPC interface that the library offers its host. */
export interface LibraryRpc {
  warn(text: string): void
}
