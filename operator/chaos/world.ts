// The input and the output of a reconciliation of a testnet's experiments. They are reconciled together, because only one
// may run at a time: each is judged by all nodes of the testnet.
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import type { WantedObject } from '../build/testnet-objects.ts'
import type { ApiResource, Event, Job, Pod } from '../runtime/resource.ts'
import type { Notice, StoredTestnet } from '../testnet/world.ts'
import type { StoredExperiment } from './stored-experiment.ts'

export interface ChaosWorld {
  readonly namespace: string
  /** Name of the testnet, which need not exist. */
  readonly testnet: string
  readonly storedTestnet: StoredTestnet | undefined
  /** The same for each linked testnet, because a run has them all; read only while an experiment is not over. */
  readonly linked?: readonly ChaosWorld[] | undefined
  /** All experiments on the testnet, in no particular order. */
  readonly experiments: readonly StoredExperiment[]
  /** Jobs of runners on this testnet, also those of deleted experiments. */
  readonly jobs: readonly Job[]
  readonly pods: readonly Pod[]
  /** Warnings about Jobs of the namespace, newest last. */
  readonly warnings: readonly Event[]
  /** Why the server refused an object of a run, by uid of the experiment. */
  readonly refusals: Pick<ReadonlyMap<string, string>, 'get'>
  /** The time since when the API server checks the authors of privileged fields; read only while an experiment has some. */
  readonly policySince?: number | undefined
  /** Why the selected pods may not be those of the last release; read only while an experiment with `testnetVersion` waits. */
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
  /** Undefined when the stored one is equal. */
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
