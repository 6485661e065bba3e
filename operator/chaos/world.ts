// The input (the *world*) and the output (the *plan*) of a reconciliation of a testnet's experiments. They are
// reconciled together, because each is judged by all nodes of the testnet, so only one may run at a time.
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import type { ApiResource, Event, Job, Pod } from '../runtime/resource.ts'
import type { Notice, StoredTestnet } from '../testnet/world.ts'
import type { StoredExperiment } from './stored-experiment.ts'

export interface ChaosWorld {
  readonly namespace: string
  /** The name of the testnet, which need not exist. */
  readonly testnet: string
  readonly storedTestnet: StoredTestnet | undefined
  /**
   * The world of each linked testnet, because a run includes them all. It is read only while an experiment is not over.
   */
  readonly linked?: readonly ChaosWorld[] | undefined
  /** All experiments on the testnet, in no particular order. */
  readonly experiments: readonly StoredExperiment[]
  /** The Jobs of the runners on this testnet, including those of deleted experiments. */
  readonly jobs: readonly Job[]
  readonly pods: readonly Pod[]
  /** The warnings about Jobs in the namespace, the newest last. */
  readonly warnings: readonly Event[]
  /** Why the server refused an object of a run, by uid of the experiment. */
  readonly refusals: Pick<ReadonlyMap<string, string>, 'get'>
  /**
   * Since when the API server checks the authors of privileged fields. It is read only while an experiment has such
   * fields.
   */
  readonly policySince?: number | undefined
  /**
   * Why the selected pods may still be those of an earlier release. It is read only while an experiment with
   * `testnetVersion` waits.
   */
  readonly rollout?: string | undefined
}

export interface Removal {
  readonly resource: ApiResource
  readonly name: string
  readonly uid: string
  /** Deletes the object without waiting for its dependents, so that its name is free at once. */
  readonly atOnce?: boolean | undefined
}

/** The writes for one experiment, in this order: status, objects, removals. */
export interface ExperimentChanges {
  readonly experiment: StoredExperiment
  /** The status to write, or undefined if the stored one is equal. */
  readonly status: ExperimentStatus | undefined
  /** Objects are created once and never changed, so that an operator of another version does not disturb a run. */
  readonly create: readonly WantedObject[]
  readonly remove: readonly Removal[]
  readonly notices: readonly Notice[]
}

export interface ChaosPlan {
  readonly experiments: readonly ExperimentChanges[]
  /** When to reconcile again without an event. */
  readonly requeueAfterMs: number | undefined
}
