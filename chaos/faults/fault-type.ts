// The interface of a fault's module. table.ts lists the modules, and the schema of an experiment, its checks, the
// runner, the judge and the search all derive from that table. A module does no I/O of its own, but acts through
// `FaultRun`.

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

/**
 * The module of one kind of fault. `Schema` describes the field that the user writes, such as `kill`. `Action` is what
 * `resolve` makes of that field, and its `kind` is the field's name.
 */
export interface FaultType<Schema extends z.ZodType = z.ZodType, Action = ActionValues> {
  /** This text describes the field in the reference. */
  readonly meaning: string
  readonly page: FaultPage
  readonly schema: Schema
  /** Converts units to values. The result is stored in the record, so it must be plain JSON. */
  resolve(fields: z.infer<Schema>): Action
  /** True if the fault may omit `duration`, and then lasts until the end of the run. */
  readonly mayLast?: true
  /**
   * Gives the time limit of a fault that needs no `duration`. `inCel` is the same as a CEL expression, for the
   * Kubernetes API server.
   */
  readonly timeLimit?: {
    of(fields: z.infer<Schema>, duration: string | undefined): string
    readonly inCel: string
  }

  /**
   * This is present if the fault can hit a single process of a node, and says what it does to that process. When a
   * fault names a process, process/one-process.ts replaces most of this module.
   */
  readonly onOneProcess?: ProcessFault['does']

  /**
   * Returns what the fault does, which is all that other code knows about it. `selected` is absent where only a file
   * is checked.
   */
  traits(
    action: Action,
    when?: Trigger,
    selected?: readonly SelectableNode[],
  ): FaultTraits & Required<Pick<FaultTraits, 'tests'>>
  /** True if the fault needs only a process or its links, so that it can hit a service too. */
  readonly suitsServices?: true
  /** Returns whether `select` may choose the node. By default it may choose any node. */
  canSelect?(node: SelectableNode, action: Action): boolean
  /**
   * Returns the links that the fault cuts. Without this method, the trait `link` acts on all traffic to and from the
   * selected nodes.
   */
  cut?(action: Action, selected: readonly SelectableNode[], all: readonly SelectableNode[], rng: Rng): Cut

  /** Returns the rules between its fields, and between them and the other fields of the fault. */
  rules?(fields: z.infer<Schema>, fault: SharedFields): FaultRule[]
  /** These are the same rules for the Kubernetes API server, as far as CEL can express them. */
  readonly serverRules?: Partial<KindRules>
  /** Returns the names of groups or nodes in its fields, each with its field. The testnet must have them. */
  nodeNames?(action: Action): (readonly [field: string, name: string])[]
  /**
   * Returns the rules about the nodes of the testnet and the other faults. Only the first that is broken is reported.
   */
  testnetRules?(fault: CompiledFault<Action>, setting: FaultSetting): FaultRule[]
  /** Returns why this chain cannot have the fault, with the fix. The plan and the runner both refuse it then. */
  whyNotOnChain?(fault: CompiledFault<Action>, testnet: TestnetFacts, all: readonly CompiledFault[]): string | undefined
  /** Returns warnings for the plan, each with what to change. */
  warnings?(fault: CompiledFault<Action>, outlook: FaultOutlook): (string | false)[]
  /** Returns a text that names the user's accounts from which the fault spends. The plan and the verdict show it. */
  payers?(action: Action, testnet: TestnetFacts): string | undefined
  /** Returns its fields with the absolute paths of the user's programs that they name. */
  withPrograms?(fields: z.infer<Schema>, find: ProgramFinder): z.infer<Schema>

  /**
   * This is present if the fault has its own condition to wait for after its `when`, as an upgrade waits for the halt.
   * The fields of `adds` override those of the fault's `when`.
   */
  readonly trigger?: {
    readonly adds: Partial<Trigger>
    /** Resolves with the reason if the fault cannot begin, and never rejects. */
    wait(fault: CompiledFault<Action>, net: LiveTestnet): Promise<string | undefined>
  }
  /**
   * True if the client stays held at its failpoint while the fault lasts. Otherwise the runner releases it once the
   * fault is injected.
   */
  readonly keepsFailpoint?: true
  /**
   * Runs the fault from its start to its end, and reports the evidence. It continues from what `run.window` already
   * has, and never rejects.
   */
  act(fault: CompiledFault<Action>, run: FaultRun): Promise<void>
  /**
   * Undoes what an earlier run may have left behind and what does not expire by itself, such as running twins. The
   * runner calls it before every run, even one without this fault.
   */
  cleanUp?(net: LiveTestnet): Promise<void>
  /** Returns what the record shows of its effect. No run passes without that proof. */
  effect(history: RunHistory, window: Window<Action>): FaultEffect

  /**
   * Present if the fault hits all testnets of a run. It has the parts of the module that apply to the other testnets.
   */
  readonly inOtherTestnets?: Pick<FaultType, 'whyNotOnChain' | 'effect'>

  readonly search?: FaultSearch<Action>
}

/** The parts of a fault's module that only the search uses. */
interface FaultSearch<Action> {
  /** These are the ways in which a search draws the fault. A fault without variants is never drawn. */
  readonly variants?: readonly Variant[]
  /**
   * Returns the reason if even a correct chain may fail under this fault combined with `others`, which are the other
   * faults of its stage.
   */
  whyNotSurvived?(
    fault: CompiledFault<Action>,
    others: readonly CompiledFault[],
    chain: StoragePromises & { readonly testnet: TestnetFacts },
  ): string | false | undefined
  /** Returns how much longer than usual a chain may take to heal after it. */
  extraHealMs?(action: Action, testnet: TestnetFacts): number
  /** Shrinking tries to leave out these fields. */
  readonly extras?: readonly string[]
  /**
   * Returns the fields of a fault that repeats exactly what this one did at random until `until`. Returns undefined if
   * there is no such fault.
   */
  asRecorded?(fault: CompiledFault<Action>, record: RunRecord, until: number): WrittenAction | undefined
  /** Returns other faults that shrinking tries in its place, each with a name for that step. */
  simpler?(fault: CompiledFault<Action>): Iterable<SimplerFault>
  /** Returns the nodes among which shrinking tries smaller subsets. By default these are the selected nodes. */
  shrinkableTargets?(fault: CompiledFault<Action>): readonly string[]
}

/**
 * The hand-written parts of the fault's page in docs/reference/faults/, in Markdown. The list of sites where it works
 * follows from its traits.
 */
type FaultPage = {
  /** The title is what people usually call the fault. */
  readonly title: string
  /** This names the bugs that the fault can find. */
  readonly finds: string
  /** This completes the sentence "The fault took effect if". */
  readonly tookEffectWhen: string
  /**
   * The example is a file with an experiment and a file with its testnet, or else one entry of `spec.faults` in YAML.
   */
  readonly example: { readonly file: string; readonly on: string } | { readonly fault: string }
  /** These are the few facts that a user of the fault must know. */
  readonly notes: readonly string[]
  /**
   * If the sites where the fault works depend on the value of its field, this maps a label to each value that the page
   * lists. By default the page uses the value in the example.
   */
  readonly forms?: Readonly<Record<string, object>>
  readonly onlyOn?: 'built-in node' | 'clients' | 'several testnets'
  /** This says what the fault needs of a chain, if not every client has that. */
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

/**
 * A rule for a fault: whether it is broken, the path below the fault (such as `kill.wipe`), what is wrong, and the fix.
 */
export type FaultRule = readonly [isBroken: unknown, field: string, message: string, fix: string]

/** What `testnetRules` gets to know besides the fault itself. */
export interface FaultSetting {
  /** The list includes attackers and twins. */
  readonly nodes: readonly SelectableNode[]
  /** These faults come before this one in the file. */
  readonly earlier: readonly CompiledFault[]
  /** True if the experiment has `expect: apart`. */
  readonly staysApart: boolean
}

/** What `warnings` gets to know besides the fault itself. */
export interface FaultOutlook extends TestnetOutlook {
  readonly testnet: TestnetFacts
  /** These are all faults of the experiment. */
  readonly all: readonly CompiledFault[]
}

/**
 * Resolves the programs that a fault names to absolute paths. Each method throws if the program does not exist or does
 * not suit the testnet.
 */
export interface ProgramFinder {
  command<Fields extends { command: string[] }>(fields: Fields): Fields
  /** Finds the program of another build of the nodes. Containers take its image instead. */
  build(build: Partial<Record<'command' | 'image', string | undefined>>): { command: string | undefined }
  /** Finds the programs and scripts that a command in a node names by their paths. */
  nodeCommand(words: readonly string[]): string[]
  buildArguments(words: readonly string[]): string[]
}

/** A fault that shrinking tries in place of another, with a name for that step. */
export type SimplerFault = readonly [step: string, fields: WrittenAction]

/** What is known about the testnet besides the recorded facts. */
export interface TestnetOutlook {
  /** The whole testnet sends this many bytes of transactions a second. It is undefined if that is not known. */
  readonly loadBytes?: number | undefined
  /** True if large blocks are sent without their transactions. */
  readonly hasCompactRelay?: boolean
  /** The testnet's ttl removes it this many milliseconds from now. It is undefined without a ttl. */
  readonly endsInMs?: number | undefined
  /** Returns the abilities that a node lacks, besides those that the files show. */
  readonly lacksOf?: ((node: string) => Lacks | undefined) | undefined
}
