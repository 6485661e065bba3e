// What the module of a fault provides. table.ts lists the modules, and the schema of an experiment, its checks, the runner, the judge
// and the search all derive from that table. A module does no I/O of its own: it gets the means in `FaultRun`.

import type { z } from 'zod'
import type { Lacks } from '../../api/abilities.ts'
import type { KindRules } from '../../api/check/cluster/rules.ts'
import type { ProcessFault } from '../../api/control/host-faults.ts'
import type { Rng } from '../../foundation/math/random.ts'
import type { RunHistory, Window } from '../history/history.ts'
import type { RunRecord } from '../journal/record.ts'
import type { Cut } from '../model/network/grudge.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import type { Select, SelectableNode } from '../model/select.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import type { FaultTraits } from '../model/traits.ts'
import type { ActionValues, Trigger } from '../model/values.ts'
import type { StoragePromises, Variant, WrittenAction } from './choices.ts'
import type { FaultEffect } from './effect.ts'
import type { FaultRun, LiveTestnet } from './fault-run.ts'

/** `Schema` describes the field that the user writes, and `Action` its values, whose `kind` is the name of that field. */
export interface FaultType<Schema extends z.ZodType = z.ZodType, Action = ActionValues> {
  /** Describes the field in the reference. */
  readonly meaning: string
  readonly page: FaultPage
  readonly schema: Schema
  /** Converts units to values. The result is stored in the record, so it must be plain JSON. */
  resolve(fields: z.infer<Schema>): Action
  /** True when it may omit `duration`, and then lasts until the end of the run. */
  readonly mayLast?: true
  /** Gives the time limit of a fault that needs no `duration`. `inCel` does the same for an API server. */
  readonly timeLimit?: {
    of(fields: z.infer<Schema>, duration: string | undefined): string
    readonly inCel: string
  }

  /** What it does to one process of a node, if it can name one. one-process.ts then replaces most of this module. */
  readonly onOneProcess?: ProcessFault['does']

  /** Returns what the fault does, which is all that other code knows about it. `selected` is absent where only a file is checked. */
  traits(
    action: Action,
    when?: Trigger,
    selected?: readonly SelectableNode[],
  ): FaultTraits & Required<Pick<FaultTraits, 'tests'>>
  /** True when it needs nothing but a process or its links, so that it can hit a service too. */
  readonly suitsServices?: true
  /** Whether `select` may choose the node. Default: any node. */
  canSelect?(node: SelectableNode, action: Action): boolean
  /** Returns the links that it cuts. Without this, its link acts on all traffic to and from the selected nodes. */
  cut?(action: Action, selected: readonly SelectableNode[], all: readonly SelectableNode[], rng: Rng): Cut

  /** Returns the rules between its fields, and between them and the other fields of the fault. */
  rules?(fields: z.infer<Schema>, fault: SharedFields): FaultRule[]
  /** The same for an API server, as far as CEL can say it. */
  readonly serverRules?: Partial<KindRules>
  /** Returns the names of groups or nodes in its fields, each with its field. The testnet must have them. */
  nodeNames?(action: Action): (readonly [field: string, name: string])[]
  /** Returns the rules about the nodes of the testnet and the other faults. Only the first that is broken is reported. */
  testnetRules?(fault: CompiledFault<Action>, setting: FaultSetting): FaultRule[]
  /** Returns why this chain cannot have the fault, with the fix. The plan and the runner both refuse it then. */
  whyNotOnChain?(fault: CompiledFault<Action>, testnet: TestnetFacts, all: readonly CompiledFault[]): string | undefined
  /** Returns warnings for the plan, each with what to change. */
  warnings?(fault: CompiledFault<Action>, outlook: FaultOutlook): (string | false)[]
  /** Names the accounts from which it spends. */
  payers?(action: Action, testnet: TestnetFacts): string | undefined
  /** Returns its fields with the absolute paths of the user's programs that they name. */
  withPrograms?(fields: z.infer<Schema>, find: ProgramFinder): z.infer<Schema>

  /** What the fault itself waits for, after its `when`. */
  readonly trigger?: {
    readonly adds: Partial<Trigger>
    /** Resolves with the reason if the fault cannot begin, and never rejects. */
    wait(fault: CompiledFault<Action>, net: LiveTestnet): Promise<string | undefined>
  }
  /** True when its failpoint holds on while it lasts. Otherwise the runner ends that hold once the fault is injected. */
  readonly keepsFailpoint?: true
  /** Runs the fault from its start to its end, and fills in `run.window`. It continues from that window, and never rejects. */
  act(fault: CompiledFault<Action>, run: FaultRun): Promise<void>
  /** Ends what an earlier run may have left that has no lease. It is called before every run, also one without this fault. */
  cleanUp?(net: LiveTestnet): Promise<void>
  /** Returns what the record shows of its effect. No run passes without that proof. */
  effect(history: RunHistory, window: Window<Action>): FaultEffect

  /** Present if it hits all testnets of a run: the parts of the module that hold for the others. */
  readonly inOtherTestnets?: Pick<FaultType, 'whyNotOnChain' | 'effect'>

  readonly search?: FaultSearch<Action>
}

/** What only a search asks of a fault. */
interface FaultSearch<Action> {
  /** How a search draws it. It is never drawn without any. */
  readonly variants?: readonly Variant[]
  /** Returns why a chain need not survive it beside the other faults of its stage. */
  whyNotSurvived?(
    fault: CompiledFault<Action>,
    others: readonly CompiledFault[],
    chain: StoragePromises & { readonly testnet: TestnetFacts },
  ): string | false | undefined
  /** Returns how much longer than usual a chain may take to heal after it. */
  extraHealMs?(action: Action, testnet: TestnetFacts): number
  /** The fields that shrinking tries to leave out. */
  readonly extras?: readonly string[]
  /** Returns the fields of a fault that repeats what this one did at random until a time; undefined if there are none. */
  asRecorded?(fault: CompiledFault<Action>, record: RunRecord, until: number): WrittenAction | undefined
  /** Returns other faults that shrinking tries in its place, each with a name for that step. */
  simpler?(fault: CompiledFault<Action>): Iterable<SimplerFault>
  /** Returns the nodes of which shrinking tries fewer. Default: the selected ones. */
  shrinkableTargets?(fault: CompiledFault<Action>): readonly string[]
}

/** The written parts of the fault's page in docs/reference/faults, in Markdown. Where it works follows from its traits. */
type FaultPage = {
  /** What people call it. */
  readonly title: string
  /** The bugs that it can find. */
  readonly finds: string
  /** Completes "The fault took effect if". */
  readonly tookEffectWhen: string
  /** A file with an experiment and the file of a testnet for it, or else one entry of `spec.faults` in YAML. */
  readonly example: { readonly file: string; readonly on: string } | { readonly fault: string }
  /** The few facts that its user must know. */
  readonly notes: readonly string[]
  /** Values of its field that work in different places, each under a label. Default: that of the example. */
  readonly forms?: Readonly<Record<string, object>>
  readonly onlyOn?: 'built-in node' | 'clients' | 'several testnets'
  /** What it needs of a chain, if not every client has that. */
  readonly requires?: string
}

/** The fields that all faults have in a file, as far as the rules of a module read them. */
export interface SharedFields {
  readonly name: string
  readonly duration?: string
  readonly when?: { readonly after?: string; readonly event?: string }
  readonly repeat?: object
  readonly select?: Omit<Select, 'share'> & { readonly process?: string }
}

/** Whether the rule is broken, the field below the fault such as `kill.wipe`, what is wrong, and the fix. */
export type FaultRule = readonly [isBroken: unknown, field: string, message: string, fix: string]

export interface FaultSetting {
  /** With attackers and twins. */
  readonly nodes: readonly SelectableNode[]
  /** The faults that come before this one in the file. */
  readonly earlier: readonly CompiledFault[]
  readonly staysApart: boolean
}

export interface FaultOutlook extends TestnetOutlook {
  readonly testnet: TestnetFacts
  /** All faults of the experiment. */
  readonly all: readonly CompiledFault[]
}

/** Each function throws when the program does not exist or does not suit the testnet. */
export interface ProgramFinder {
  command<Fields extends { command: string[] }>(fields: Fields): Fields
  /** Finds the program of another build of the nodes. Containers take its image instead. */
  build(build: Partial<Record<'command' | 'image', string | undefined>>): { command: string | undefined }
  /** Finds the programs and scripts that a command in a node names by their paths. */
  nodeCommand(words: readonly string[]): string[]
  buildArguments(words: readonly string[]): string[]
}

export type SimplerFault = readonly [step: string, fields: WrittenAction]

/** What is known about the testnet besides the recorded facts. */
export interface TestnetOutlook {
  /** Bytes of transactions a second, of the whole testnet; undefined when not known. */
  readonly loadBytes?: number | undefined
  /** Whether large blocks are sent without their transactions. */
  readonly hasCompactRelay?: boolean
  /** When the testnet's ttl removes it, milliseconds from now; undefined without a ttl. */
  readonly endsInMs?: number | undefined
  /** Returns what a node lacks besides what the files show. */
  readonly lacksOf?: ((node: string) => Lacks | undefined) | undefined
}
